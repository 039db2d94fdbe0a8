/// Stores data that is too large for tuples. A tuple has the hash, and this store has the bytes.
public protocol BlobStore: Sendable {
    /// False while a member runs an earlier release, which cannot store blobs. The bytes then stay in tuples.
    func isOpen() async -> Bool

    /// Returns once a majority of the servers has the blob on disk. Adding an existing blob is quick.
    /// - Throws: if no majority has it within some seconds. Nothing refers to the blob yet, so it is deleted later.
    func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID

    /// Nil if no server that answers has the blob.
    func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)?

    /// The number of bytes for which every server still has room, by their reports; nil if it is not known yet.
    var room: UInt64? { get }

    /// Tells the store which blobs tuples refer to. Blobs without references are deleted some hours later, and missing ones are fetched.
    func refer(_ change: BlobReferences)

    /// Lets the other servers read copies of blobs that this server keeps outside this store.
    func lend(_ copies: @escaping BlobCopies)

    /// Deletes a blob at once if this server got it from another one only for a reader. Otherwise, it would stay for some hours.
    func release(_ id: BlobID)
}

extension BlobStore {
    public func lend(_ copies: @escaping BlobCopies) {}
    public func release(_ id: BlobID) {}
}

/// Reads a part of a blob, from any thread. Nil if there is no such blob.
public typealias BlobCopies =
    @Sendable (
        _ id: BlobID, _ offset: UInt64, _ count: UInt64
    ) -> (total: UInt64, bytes: [UInt8])?

public enum BlobReferences: Sendable {
    /// The source of all references, which has changed in unknown ways. Nothing is deleted before the store has got one.
    case all(any ReferredBlobs)
    /// There is now a first tuple that refers to this blob.
    case added(BlobID)
    /// The last tuple that referred to this blob is gone.
    case removed(BlobID)
}

/// Bytes that stay readable as long as this object exists, even if the blob is deleted.
public protocol OpenBlob: Sendable {
    var byteCount: Int { get }
    /// At most `count` bytes from an offset on. Fewer are returned only at the end.
    func read(at offset: Int, upTo count: Int) async throws(BlobFailure) -> [UInt8]
}

extension OpenBlob {
    public func bytes() async throws(BlobFailure) -> [UInt8] { try await read(at: 0, upTo: byteCount) }
}

/// The reason why bytes could not be stored or read, as a sentence for a person.
public struct BlobFailure: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Kind: Sendable {
        /// No majority has the blob, or no server that has it answers. This may work later.
        case unavailable
        case diskFull
        case damaged
        /// A service outside the cluster does not work, such as an object store. Users can only wait until an operator
        /// fixes it.
        case outOfOrder
    }

    public var kind: Kind
    public var description: String

    public init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }
}
