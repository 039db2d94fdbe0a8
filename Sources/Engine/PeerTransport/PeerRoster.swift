import Raft
import ZeroMQ

/// The identity that a connection has proved.
enum PeerProof {
    /// The transport runs without encryption, and everybody is believed.
    case notNeeded
    /// This frame's user id is the Z85 text of the key.
    case userID(of: Frame)
    /// The Z85 text of the key, however it was proved.
    case key([UInt8])

    var isNotNeeded: Bool { if case .notNeeded = self { true } else { false } }

    /// - Parameter text: a key's Z85 text.
    func isOwner(of text: [UInt8]) -> Bool {
        switch self {
        case .notNeeded: true
        case .userID(let message): message.has(.userID, equalTo: text)
        case .key(let key): key == text
        }
    }
}

/// The servers that this one believes: members by their node ids, and servers of the plan by their names, each with their keys. A pure value.
struct PeerRoster {
    struct Peer {
        var id: NodeID
        var name: String
        /// The address and keys. The keys are the one in force and, while it is being changed, the next one. If a member's keys do not have 32 bytes
        /// each, there are none here, and nobody can be authenticated as that member.
        var target: PeerTarget
        /// The Z85 text of the keys, as the authenticator writes it on each message.
        var keyTexts: [[UInt8]]

        init(_ member: Member) {
            id = member.id
            name = member.name
            let keys = [member.publicKey, member.nextPublicKey ?? []].compactMap { CurvePublicKey(bytes: $0) }
            target = PeerTarget(address: member.peerAddress, keys: keys)
            keyTexts = keys.map { Array($0.z85.utf8) }
        }

        func owns(_ proof: PeerProof) -> Bool { keyTexts.contains(where: proof.isOwner(of:)) }
    }

    let cluster: ClusterID
    let own: NodeID
    /// The members in order of id, without this server.
    private(set) var peers: [Peer] = []
    private var planned: [Peer] = []

    init(cluster: ClusterID, own: NodeID) {
        self.cluster = cluster
        self.own = own
    }

    mutating func update(members: [Member]) {
        peers = members.filter { $0.id != own }.map(Peer.init).sorted { $0.id < $1.id }
    }

    mutating func update(planned: [Member]) { self.planned = planned.map(Peer.init) }

    func planned(_ name: String) -> Peer? { planned.first { $0.name == name } }

    /// The servers of the plan that may introduce themselves. If one is a member already, its planned keys must still be in the members' list.
    private var introducible: [Peer] {
        planned.filter { planned in
            guard let member = peers.first(where: { $0.name == planned.name }) else { return true }
            return planned.target.keys.allSatisfy(member.target.keys.contains)
        }
    }

    var allowedKeys: Set<CurvePublicKey> { Set((peers + introducible).flatMap(\.target.keys)) }

    /// This is a scan, because there are only a few peers, and hashing would cost more.
    func position(of id: NodeID) -> Int? { peers.firstIndex { $0.id == id } }

    /// Reads a frame, if it may be believed.
    func event(of frame: UnsafeRawBufferPointer, proof: PeerProof) throws(DropReason) -> PeerEvent {
        let (envelope, payload) = try PeerEnvelope.read(frame)
        guard envelope.cluster == cluster else { throw .foreignCluster }
        switch envelope.kind {
        case .message, .blob:
            guard envelope.to == own else { throw .wrongAddressee }
            guard let position = position(of: envelope.from) else { throw .unknownSender }
            guard proof.isNotNeeded || peers[position].owns(proof) else { throw .wrongKey }
            return envelope.kind == .blob ? .blob(from: envelope.from, payload) : .message(from: envelope.from, payload)
        case .introduction:
            guard envelope.to.rawValue == 0 || envelope.to == own else { throw .wrongAddressee }
            if proof.isNotNeeded { return .introduction(from: nil, payload) }
            guard let sender = introducible.first(where: { $0.owns(proof) }) else { throw .wrongKey }
            return .introduction(from: sender.name, payload)
        }
    }
}
