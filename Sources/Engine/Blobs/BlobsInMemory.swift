import Synchronization

/// The blobs of a tuplespace in a single process that ends with it, for tests.
public final class BlobsInMemory: BlobStore {
    private let contents = Mutex<[BlobID: [UInt8]]>([:])
    private let capacity: UInt64

    public init(capacity: UInt64 = 1 << 30) { self.capacity = capacity }

    public func isOpen() async -> Bool { true }

    public func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID {
        let id = BlobID(of: content)
        contents.withLock { $0[id] = content }
        return id
    }

    public func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? {
        contents.withLock { $0[id] }.map(BytesInMemory.init)
    }

    public var room: UInt64? {
        let used = contents.withLock { $0.values.reduce(0) { $0 + UInt64($1.count) } }
        return capacity - min(capacity, used)
    }

    public func refer(_ change: BlobReferences) {}
}

/// Bytes in memory, because they are few or are stored nowhere else.
public struct BytesInMemory: OpenBlob {
    private let content: [UInt8]

    public init(_ content: [UInt8]) { self.content = content }

    public var byteCount: Int { content.count }

    public func read(at offset: Int, upTo count: Int) async throws(BlobFailure) -> [UInt8] {
        Array(content.dropFirst(offset).prefix(count))
    }
}
