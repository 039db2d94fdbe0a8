import Raft

/// The header before every payload between servers. docs/formats/peer-envelope.md describes it.
struct PeerEnvelope: Equatable {
    enum Kind: UInt8 {
        case message = 1
        case introduction = 4
        /// A message about picture files, of which consensus knows nothing. Send it only to servers whose program supports it.
        case blob = 5
    }

    var kind: Kind
    var cluster: ClusterID
    var from: NodeID
    /// This is 0 in an introduction, which is for any server at the address.
    var to: NodeID

    static let byteCount = 40
    static let version: UInt8 = 1
    private static let magic: [UInt8] = [0x53, 0x50]  // "SP"

    /// Writes the envelope at the start of `target`, followed by the payload.
    /// - Precondition: `target` has room for exactly both, and the payload is shorter than 4 GiB.
    func write(to target: UnsafeMutableRawBufferPointer, followedBy payload: UnsafeRawBufferPointer) {
        write(to: target, payloadCount: payload.count)
        UnsafeMutableRawBufferPointer(rebasing: target[Self.byteCount...]).copyMemory(from: payload)
    }

    /// Writes only the envelope, at the start of `target`.
    func write(to target: UnsafeMutableRawBufferPointer, payloadCount: Int) {
        target[0] = Self.magic[0]
        target[1] = Self.magic[1]
        target[2] = Self.version
        target[3] = kind.rawValue
        target.storeBytes(of: UInt32(payloadCount).littleEndian, toByteOffset: 4, as: UInt32.self)
        target.storeBytes(of: cluster.rawValue.littleEndian, toByteOffset: 8, as: UInt64.self)
        target.storeBytes(of: from.rawValue.littleEndian, toByteOffset: 16, as: UInt64.self)
        target.storeBytes(of: to.rawValue.littleEndian, toByteOffset: 24, as: UInt64.self)
        target.storeBytes(of: 0, toByteOffset: 32, as: UInt64.self)
    }

    /// Reads a frame, which may contain anything.
    static func read(
        _ frame: UnsafeRawBufferPointer
    ) throws(DropReason) -> (envelope: PeerEnvelope, payload: UnsafeRawBufferPointer) {
        guard frame.count >= byteCount, frame[0] == magic[0], frame[1] == magic[1] else { throw .malformed }
        guard frame[2] == version else { throw .unknownVersion }
        guard let kind = Kind(rawValue: frame[3]) else { throw .unknownKind }
        let payload = UnsafeRawBufferPointer(rebasing: frame[byteCount...])
        func word(_ offset: Int) -> UInt64 {
            UInt64(littleEndian: frame.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
        }
        let length = UInt32(littleEndian: frame.loadUnaligned(fromByteOffset: 4, as: UInt32.self))
        guard Int(length) == payload.count, word(32) == 0 else { throw .malformed }
        let envelope = PeerEnvelope(
            kind: kind, cluster: ClusterID(word(8)), from: NodeID(word(16)), to: NodeID(word(24)))
        return (envelope, payload)
    }
}

/// The reason why a frame was dropped. Each reason has a counter, and no other effect.
package enum DropReason: Int, Error, CaseIterable, Sendable {
    /// The frame is cut short, has a wrong length, or is not of this format at all.
    case malformed
    case unknownVersion
    case unknownKind
    case foreignCluster
    /// The frame is for another server. The sender has a wrong address for that server or for this one.
    case wrongAddressee
    /// No member has this node id.
    case unknownSender
    /// The connection is not authenticated as the member that the message names.
    case wrongKey
    /// This no longer happens, because there are no requests and responses any more. It stays among the labels of `/metrics`.
    case unexpectedResponse
}
