import ClientProtocol
import Raft
import Sodium
import TupleSpace
import ZeroMQ

/// Finds out who a client is, from the token in its hello and the key of its connection.
struct ClientCredentials {
    /// The Z85 text of the operators' keys. Nil without encryption, when everybody may change the cluster.
    private let operators: [[UInt8]]?
    /// Judges from a proof whether a server of this name was invited.
    private let judge: (_ proof: [UInt8], _ name: String) -> Invitation.Verdict

    /// - Parameter keys: this server's keys; nil without encryption.
    init(operators: [CurvePublicKey], keys: CurveKeyPair?, clock: ClusterClock) {
        self.operators = keys.map { _ in operators.map { Array($0.z85.utf8) } }
        judge = { proof, name in
            guard let keys else { return .good }
            // An operator on this server's machine may invite with the server's own key.
            let inviting = operators + [keys.publicKey]
            return Invitation.judge(proof, of: name, keys, operators: inviting, now: clock.now / 1_000)
        }
    }

    var isEncrypted: Bool { operators != nil }

    /// Whether the connection of this frame uses an operator's key. The key of a member counts as one: the leader carries out the requests of all
    /// members anyway. So operators on any server's machine can change the cluster, even if the first machine is lost.
    func isFromOperator(_ frame: Frame, _ members: [Member]) -> Bool {
        guard let operators else { return false }
        if operators.contains(where: { frame.has(.userID, equalTo: $0) }) { return true }
        guard let key = frame.property(.userID).flatMap({ CurvePublicKey(z85: $0)?.bytes }) else { return false }
        return members.contains { $0.publicKey == key || $0.nextPublicKey == key }
    }

    /// A client without a token is an operator by its key, or anonymous. An operator may speak for a user, as the gateways of a server do.
    func credential(showing token: String, in hello: Frame, _ members: [Member]) -> Credential {
        let isFromOperator = isFromOperator(hello, members)
        if let user = Hello.user(spokenForBy: token), !isEncrypted || isFromOperator { return .user(user) }
        guard token.isEmpty else {
            return TokenDigest(sha256: SHA256.hash(token)).map { .token($0) } ?? .anonymous
        }
        return isFromOperator ? .operator : .anonymous
    }

    /// Without encryption, nobody can prove to be an operator. So everybody may administer rights, as everybody may change the cluster.
    func credential(of connection: ClientConnection, for kind: ClientRequestKind, _ code: UInt8?) -> Credential {
        guard !isEncrypted, connection.credential == .anonymous, let code else { return connection.credential }
        let administers = kind == .command ? Operation.administers(code: code) : Query.administers(code: code)
        return administers ? .operator : .anonymous
    }

    /// The reason to refuse a frame that only operators may send; nil if an operator sent it.
    func reasonNotToOperate(_ frame: Frame, _ members: [Member]) -> Failure? {
        guard let operators, !isFromOperator(frame, members) else { return nil }
        return Failure(
            .notAllowed,
            operators.isEmpty
                ? "this server's plan file lists no operator"
                : "only an operator may change the cluster: use the operator file of this cluster, or `sudo` on the machine of a server"
        )
    }

    /// The reason not to add a server of this name with this proof; nil if it may be added.
    func reasonNotToLetIn(_ name: String, showing proof: [UInt8]) -> Failure? {
        switch judge(proof, name) {
        case .good: nil
        case .expired:
            Failure(
                .notAllowed,
                "the invitation of \(name) has expired: `starling cluster invite \(name)` makes another"
            )
        case .wrong:
            Failure(
                .notAllowed,
                "this server issued no such invitation for \(name): `starling cluster invite \(name)` makes one")
        }
    }
}
