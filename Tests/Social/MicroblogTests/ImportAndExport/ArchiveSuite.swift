@testable import AccountArchives
import Foundation
import InputFiles
import Microblog
import RichText
import Testing

/// A suite that needs archives as services write them. Python's zipfile and tarfile make these.
protocol ArchiveSuite {
    /// The file that scripts know as `picture`.
    var picture: [UInt8] { get }
}

extension ArchiveSuite {
    static var mastodon: String {
        """
        post = {'type': 'Create', 'actor': 'https://old.example/users/ann', 'object': {
            'id': 'https://old.example/1', 'published': '2020-01-02T03:04:05Z', 'content': '<p>a garden</p>',
            'to': ['https://www.w3.org/ns/activitystreams#Public'], 'attachment': [
                {'type': 'Document', 'url': '/media_attachments/files/1/original/a.png', 'name': 'roses', 'focalPoint': [0.5, -0.5]},
                {'type': 'Document', 'url': '/media_attachments/files/1/original/b.mp4', 'name': None}]}}
        wordless = json.loads(json.dumps(post).replace('example/1', 'example/2').replace('a garden', '').replace('04:05', '05:06'))
        files = {
            'outbox.json': json.dumps({'@context': 'x', 'id': 'outbox.json', 'orderedItems': [post, wordless]}).encode(),
            'actor.json': json.dumps({'@context': 'x', 'id': 'actor.json', 'type': 'Person', 'name': 'Ann',
                'icon': {'type': 'Image', 'url': 'avatar.png', 'summary': 'a face'}}).encode(),
            'likes.json': json.dumps({'@context': 'x', 'id': 'likes.json', 'orderedItems': ['https://old.example/9']}).encode(),
            'avatar.png': picture, 'media_attachments/files/1/original/a.png': picture,
            'media_attachments/files/1/original/b.mp4': b'film', '../../outside.png': picture}

        """
    }

    static var zip: String {
        """
        with zipfile.ZipFile(output, 'w', zipfile.ZIP_DEFLATED) as archive:
            for name, content in files.items(): archive.writestr(folder + name, content)

        """
    }

    static func tar(_ mode: String, _ format: String) -> String {
        """
        with tarfile.open(fileobj=output, mode='\(mode)', format=tarfile.\(format)_FORMAT) as archive:
            for name, content in files.items():
                entry = tarfile.TarInfo(folder + name)
                entry.size = len(content)
                archive.addfile(entry, io.BytesIO(content))

        """
    }

    /// - Parameter script: writes to `output` what `files` has.
    func made(by script: String, folder: String = "") throws -> [UInt8] {
        let file = try file(by: "output = io.BytesIO()\n\(script)sys.stdout.buffer.write(output.getvalue())", folder)
        return try file.bytes()
    }

    /// - Parameter script: writes it to its standard output.
    func file(by script: String, _ folder: String = "") throws -> TemporaryFile {
        let head = """
            import io, json, sys, tarfile, zipfile
            picture, folder = sys.stdin.buffer.read(), sys.argv[1]

            """
        let file = try TemporaryFile(in: NSTemporaryDirectory())
        let (process, input) = (Process(), Pipe())
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = ["python3", "-c", head + script, folder]
        process.standardInput = input
        process.standardOutput = FileHandle(fileDescriptor: file.descriptor, closeOnDealloc: false)
        try process.run()
        try input.fileHandleForWriting.write(contentsOf: Data(picture))
        try input.fileHandleForWriting.close()
        process.waitUntilExit()
        try #require(process.terminationStatus == 0)
        return file
    }

    func bring(_ bytes: [UInt8], to blog: Microblog, as user: SignedInUser) async throws -> AccountImport {
        var data = IncomingData(to: blog.imports, by: user.name, address: "https://starling.example")
        for start in stride(from: 0, to: bytes.count, by: 100_000) {
            try data.add(Array(bytes[start..<min(start + 100_000, bytes.count)]))
        }
        #expect(data.isPacked || bytes.count < 512)
        return try await blog.imports.importData(try data.end(fileName: "archive"), as: user)
    }

    static var links: SiteLinks {
        SiteLinks(
            person: { "https://here.example/users/\($0)" }, post: { "https://here.example/posts/\($0)" },
            topic: { "https://here.example/tags/\($0)" }, html: { "<p>\($0.visibleText)</p>" })
    }
}
