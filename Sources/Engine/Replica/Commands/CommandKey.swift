import ByteCoding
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

    /// Replaces SipHash in `Set` and `Dictionary`. SipHash is too slow here, because a leader hashes each key five times.
    ///
    /// Clients choose their keys. Because the salt is secret, they cannot choose many keys that collide.
    public func _rawHashValue(seed: Int) -> Int {
        var hash = StableHash(Self.salt &+ UInt64(truncatingIfNeeded: seed))
        hash.mix(session.rawValue)
        hash.mix(sequence)
        return Int(truncatingIfNeeded: hash.value)
    }

    private static let salt = UInt64.random(in: .min ... .max)
}
