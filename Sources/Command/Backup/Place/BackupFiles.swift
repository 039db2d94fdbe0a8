import ObjectStorage

/// The files of a folder or a bucket, by their paths in it. `BackupPlace` knows what they mean.
protocol BackupFiles: Sendable, CustomStringConvertible {
    /// The paths that begin with a prefix. A prefix without a slash finds only files at the top.
    /// - Parameter path: only paths that are sorted after this one.
    func paths(_ prefix: String, after path: String) async throws -> [String]
    /// The files at the top that may be backups or their parts, with their sizes.
    func topFiles() async throws -> [String: Int]
    /// Nil if the file is missing.
    /// - Parameter count: the number of bytes to read from its beginning; nil for all.
    func content(of path: String, upTo count: Int?) async throws -> [UInt8]?
    /// The file gets its name once it is complete.
    func save(_ content: [UInt8], as path: String) async throws
    /// A missing file is no error.
    func delete(_ path: String) async throws
}

/// Backups are not encrypted, so this writes nothing to a bucket that strangers can read.
struct BackupBucket: BackupFiles {
    /// A bucket's policy may open only some of its folders.
    private static let probes = ["starling-probe.txt", "pictures/probe.txt", "copied-log/probe.txt"]

    let files: BucketFiles
    let privacy: BucketPrivacy

    init(files: BucketFiles) {
        self.files = files
        let text = Array("Starling reads this file without a key, to check that the bucket is private.\n".utf8)
        privacy = BucketPrivacy(of: files, probes: Self.probes, content: text)
    }

    var description: String { "\(files.bucket.url)" }

    func paths(_ prefix: String, after path: String) async throws -> [String] {
        Array(try await files.list(prefix, after: path.isEmpty ? nil : path).keys)
    }

    func topFiles() async throws -> [String: Int] { try await files.list("starling-") }
    func content(of path: String, upTo count: Int?) async throws -> [UInt8]? { try await files.get(path, upTo: count) }
    func save(_ content: [UInt8], as path: String) async throws {
        try await privacy.require()
        try await files.put(path, content)
    }
    func delete(_ path: String) async throws { try await files.delete(path) }
}
