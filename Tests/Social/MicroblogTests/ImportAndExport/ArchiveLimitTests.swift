@testable import AccountArchives
import Blobs
import Foundation
@testable import IndexFixtures
import InputFiles
import Localization
import Microblog
@testable import MicroblogFixtures
import Pictures
import Testing
import TupleSpace

@Suite("Large and damaged archives")
struct ArchiveLimitTests: ArchiveSuite {
    let picture: [UInt8]

    init() throws { picture = try samplePicture("transparent.png") }

    @Test("an archive whose pictures do not fit is refused before anything is imported")
    func noRoom() async throws {
        let bytes = try made(by: Self.mastodon + Self.zip)
        let capacity = BlogLimits.pictureBytesForStaff + UInt64(picture.count)
        try await TestMicroblog.use({ $0.blobs = BlobsInMemory(capacity: capacity) }) { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            do {
                _ = try await bring(bytes, to: blog, as: carol)
                Issue.record("it was imported")
            } catch let problem as BlogError {
                #expect(problem.kind == .noRoom && problem.description.contains("Nothing was imported"))
            }
            #expect(try await blog.exports.export(of: carol).posts.isEmpty && blog.pictures.pictureUsage().isEmpty)
        }
    }

    @Test("zip entries at offsets beyond 4 GiB are read")
    func large() throws {
        // The file has a hole, which takes neither time nor disk space.
        let file = try file(
            by: """
                with zipfile.ZipFile(open(1, 'wb', closefd=False), 'w', zipfile.ZIP_DEFLATED) as archive:
                    archive.writestr('first.txt', b'near')
                    archive.start_dir = 5 << 30
                    archive.writestr('last.txt', b'far')
                """)
        #expect(file.byteCount > 5 << 30)
        let archive = try Archive(file) { (file) throws(BlogError) in file }
        for (name, text) in [("first.txt", "near"), ("last.txt", "far")] {
            var bytes: [UInt8] = []
            try archive.read(try #require(archive.entries[name])) { (piece) throws(BlogError) in bytes += piece }
            #expect(String(decoding: bytes, as: UTF8.self) == text)
        }
    }

    @Test("a zip entry of more than 4 GiB can be written, as a large site's backup needs")
    func largeFile() throws {
        var zip = ZipWriter()
        let size = 5 << 30
        let head = zip.begin("backup", byteCount: size, checksum: 0, time: 0)
        let file = try TemporaryFile(head, in: NSTemporaryDirectory())
        // The file has a hole, which takes neither time nor disk space.
        #expect(lseek(file.descriptor, off_t(size), SEEK_CUR) == off_t(head.count + size))
        try file.append(zip.begin("last", byteCount: 0, checksum: 0, time: 0) + zip.end())
        let archive = try Archive(file) { (file) throws(BlogError) in file }
        let backup = try #require(archive.entries["backup"])
        #expect(backup.size == size && backup.packedSize == size)
        // The first header must say how long it is itself.
        #expect(try Archive.zipContent(at: backup.offset, in: file) == head.count)
        try archive.read(try #require(archive.entries["last"])) { _ in }
    }

    @Test("truncated archives, archives without known files and decompression bombs are refused")
    func refusals() async throws {
        let whole = try made(by: Self.mastodon + Self.zip)
        let packed = try made(by: Self.mastodon + Self.tar("w:gz", "PAX"))
        let bomb = try made(by: "files = {'outbox.json': bytes(100 << 20)}\n" + Self.zip)
        let packedBomb = try made(by: "files = {'outbox.json': bytes(100 << 20)}\n" + Self.tar("w:gz", "PAX"))
        let strange = try made(by: "files = {'letter.txt': picture * 9}\n" + Self.zip)
        let excel = try made(by: "files = {'[Content_Types].xml': picture, 'xl/workbook.xml': picture}\n" + Self.zip)
        let calc = try made(by: "files = {'mimetype': picture, 'content.xml': picture}\n" + Self.zip)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            for (bytes, words) in [
                (whole.dropLast(100), "not completely saved"), (packed.dropLast(100), "not completely saved"),
                (bomb[...], "a hundred times"), (packedBomb[...], "a hundred times"),
                (strange[...], "neither starling.json"), (excel[...], "save it as CSV"), (calc[...], "save it as CSV"),
            ] {
                do {
                    _ = try await bring(Array(bytes), to: blog, as: carol)
                    Issue.record("was taken, but \(words)")
                } catch let problem as BlogError {
                    #expect(problem.kind == .invalid && problem.description.contains(words), "\(problem)")
                }
            }
            #expect(try await blog.exports.export(of: carol).posts.isEmpty)
        }
    }

    @Test("a user can upload only one archive at a time")
    func oneAtATime() async throws {
        let bytes = try made(by: Self.mastodon + Self.zip)
        try await TestMicroblog.use { test in
            var first = IncomingData(to: test.microblog.imports, by: "carol", address: "")
            try first.add(bytes)
            var second = IncomingData(to: test.microblog.imports, by: "carol", address: "")
            #expect(throws: BlogError.self) { try second.add(bytes) }
            #expect(first.isPacked)
        }
    }
}
