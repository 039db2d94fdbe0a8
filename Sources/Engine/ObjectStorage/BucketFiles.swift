import Blobs
import Glibc
import Sodium

/// Files in a bucket, by their names. `ObjectStorage` ignores them, so both may use the same bucket.
public struct BucketFiles: Sendable {
    let client: BucketClient
    public let bucket: Bucket

    /// - Parameter now: seconds since 1970.
    public init(_ bucket: Bucket, now: @escaping @Sendable () -> Int = { time(nil) }) {
        self.bucket = bucket
        // The latest state is one file, and a restore fails if it cannot read it.
        client = BucketClient(bucket, timeouts: .inBackground, objectBytes: 1 << 30, now: now)
    }

    /// - Parameter name: letters, digits, hyphens, full stops and slashes.
    public func put(_ name: String, _ content: [UInt8]) async throws(BlobFailure) {
        try await client.put(name, content, hash: SHA256.hash(content))
    }

    /// Nil if there is no such file.
    /// - Parameter count: the number of bytes to read from the beginning; nil for all.
    public func get(_ name: String, upTo count: Int? = nil) async throws(BlobFailure) -> [UInt8]? {
        guard let content = try await client.get(name, upTo: count)?.content else { return nil }
        return count.map { Array(content.prefix($0)) } ?? content
    }

    public func delete(_ name: String) async throws(BlobFailure) { try await client.delete(name) }

    /// The sizes of the files whose names begin with `beginning`. If that has a slash, they may be in folders.
    /// - Parameter name: only names that are sorted after this one.
    public func list(_ beginning: String, after name: String? = nil) async throws(BlobFailure) -> [String: Int] {
        let objects = try await client.list(beginning, after: name).filter {
            $0.name.hasPrefix(beginning) && $0.name > name ?? ""
        }
        return Dictionary(objects.map { ($0.name, $0.byteCount ?? 0) }) { $1 }
    }
}
