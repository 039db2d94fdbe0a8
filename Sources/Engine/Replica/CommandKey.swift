import TupleSpace

/// Identifies a command permanently in the whole cluster.
public struct CommandKey: Hashable, Sendable {
    public var session: SessionID
    public var sequence: UInt64

    public init(session: SessionID, sequence: UInt64) {
        self.session = session
        self.sequence = sequence
    }

    /// Reads the key from the first 16 bytes of a command.
    init?(ofCommand command: UnsafeRawBufferPointer) {
        guard command.count > 16 else { return nil }
        let session = command.loadUnaligned(as: UInt64.self)
        let sequence = command.loadUnaligned(fromByteOffset: 8, as: UInt64.self)
        self.init(session: SessionID(UInt64(littleEndian: session)), sequence: UInt64(littleEndian: sequence))
    }

    public func _rawHashValue(seed: Int) -> Int { SaltedHash.of(session.rawValue, sequence, seed: seed) }
}
