@testable import ObjectStorage
import Foundation
import Repository
import OutgoingHTTP
import Testing

/// A service with the interface of Amazon S3, with an empty bucket, as long as it is held. It checks signatures.
final class ObjectStore: Sendable {
    let bucket: Bucket
    /// The process runs as long as this pipe is open.
    private let input: Pipe

    private init(_ bucket: Bucket, _ input: Pipe) { (self.bucket, self.input) = (bucket, input) }

    deinit { try? input.fileHandleForWriting.close() }

    static func start() async throws -> ObjectStore {
        let folder = URL(filePath: #filePath).deletingLastPathComponent()
        // As `script/bootstrap test` makes it; some machines have the packages anyway.
        let python = Repository.url(".build/python/storage/bin/python").path
        let isPresent = FileManager.default.isExecutableFile(atPath: python)
        let (process, input, output) = (Process(), Pipe(), Pipe())
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = [isPresent ? python : "python3", folder.appending(path: "object_store.py").path]
        (process.standardInput, process.standardOutput, process.standardError) = (input, output, FileHandle.nullDevice)
        try process.run()
        let line = await withCheckedContinuation { continuation in
            Thread.detachNewThread {
                var text = Data()
                while text.last != UInt8(ascii: "\n") {
                    let part = output.fileHandleForReading.availableData
                    guard !part.isEmpty else { break }
                    text += part
                }
                continuation.resume(returning: String(decoding: text, as: UTF8.self))
            }
        }
        let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
        try #require(words.count == 3, "no object store runs: script/environment storage installs one")
        let url = try #require(OutgoingURL("http://127.0.0.1:\(words[0])/pictures"))
        return ObjectStore(Bucket(url, keyID: words[1], secret: words[2]), input)
    }
}
