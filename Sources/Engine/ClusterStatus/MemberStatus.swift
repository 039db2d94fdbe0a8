import Raft
import ZeroMQ

/// A server of the cluster, or one that asks to be added, as another server sees it.
package struct MemberStatus: Sendable, Equatable {
    package enum Role: String, Sendable, CaseIterable {
        case leader, follower, candidate, learner, unknown
    }

    /// The server's entry in the configuration.
    package var member: Member
    package var role = Role.unknown
    /// Whether the reporting server heard from this one within the last second, or has just started itself. True for itself.
    package var isReachable = false
    /// Milliseconds since the server's last message; nil if there was none.
    package var silentMilliseconds: UInt64?
    /// The version of the server's program; nil if it is unknown.
    package var version: String?
    /// This and the following figures are nil if the reporting server cannot know them.
    package var term: Term?
    package var commitIndex: LogIndex?
    package var appliedIndex: LogIndex?
    package var lastIndex: LogIndex?
    /// The last index on the reporting server's own disk. Nil for other members, and before release 0.6.0.
    package var durableIndex: LogIndex?
    /// The highest index that is known to be durable there. The leader alone knows it.
    package var matchIndex: LogIndex?
    /// The number of entries by which the server is behind the leader.
    package var trailsBy: UInt64?
    package var roundTripMilliseconds: Double?
    /// Nil if it is unknown, as for earlier releases.
    package var clock: ClockDeviation?
    /// The number of picture files that this server still has to get. Nil if it has not reported this lately, as earlier releases never do.
    package var missingPictures: UInt64?
    /// Bytes of pictures for which the server's disk still has room. Nil if it has not reported this. The reporting server's page alone shows this.
    package var pictureRoom: UInt64?

    /// Nil if the server has sent none lately, as below feature level 13. Programs are not told.
    package var report: ServerReport?

    package init(_ member: Member) { self.member = member }

    package var id: NodeID { member.id }
    package var name: String { member.name }
    package var peerAddress: String { member.peerAddress }
    package var clientAddress: String { member.clientAddress }
    package var httpAddress: String { member.httpAddress }
    package var isVoter: Bool { member.role == .voter }
    /// Whether this is a learner that becomes a voter when it has caught up.
    package var isPromoted: Bool { member.promoteWhenCaughtUp }
    /// The public key in Z85; empty without encryption.
    package var publicKey: String { Self.text(member.publicKey) }
    /// The key to which the server is changing.
    package var nextPublicKey: String? { member.nextPublicKey.map(Self.text) }

    private static func text(_ key: [UInt8]) -> String { CurvePublicKey(bytes: key)?.z85 ?? "" }
}
