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

struct BackupBucket: BackupFiles {
    let files: BucketFiles
    var description: String { "\(files.bucket.url)" }

    func paths(_ prefix: String, after path: String) async throws -> [String] {
        Array(try await files.list(prefix, after: path.isEmpty ? nil : path).keys)
    }

    func topFiles() async throws -> [String: Int] { try await files.list("starling-") }
    func content(of path: String, upTo count: Int?) async throws -> [UInt8]? { try await files.get(path, upTo: count) }
    func save(_ content: [UInt8], as path: String) async throws { try await files.put(path, content) }
    func delete(_ path: String) async throws { try await files.delete(path) }
}
