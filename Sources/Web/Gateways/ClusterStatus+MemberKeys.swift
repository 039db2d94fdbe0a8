import ClusterStatus
import Raft

extension ClusterStatus {
    /// The public keys for which secrets are sealed. A member that is changing its key has two.
    var memberKeys: [[UInt8]] {
        members.flatMap { [$0.member.publicKey, $0.member.nextPublicKey ?? []].filter { !$0.isEmpty } }
    }
}
