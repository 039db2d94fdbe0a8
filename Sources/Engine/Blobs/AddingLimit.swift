import Synchronization

/// Limits the memory of the blobs that a server adds at the same time.
public final class AddingLimit: Sendable {
    private static let bytes = 256 << 20

    private let held = Mutex(0)

    public init() {}

    /// Adds a blob.
    /// - Throws: `unavailable` if too many bytes are being added already; otherwise the closure's error.
    public func run<Value: Sendable>(
        _ byteCount: Int, _ add: () async throws(BlobFailure) -> Value
    ) async throws(BlobFailure) -> Value {
        let hasRoom = held.withLock { held in
            guard held + byteCount <= Self.bytes else { return false }
            held += byteCount
            return true
        }
        guard hasRoom else {
            throw BlobFailure(.unavailable, "Too many files are being stored at once. Try again in a moment.")
        }
        defer { held.withLock { $0 -= byteCount } }
        return try await add()
    }
}
