import BlogModel
import Federation
import TupleSpace

/// The result of a sweep: which remote posts must go, and how full the quotas are. `RetentionSweep` makes it.
package struct RetentionPlan: Equatable, Sendable {
    /// The facts that decide whether a post stays, apart from its replies.
    package struct Post: Hashable, Sendable {
        /// The id of the post's tuple, which tells when it arrived.
        package internal(set) var tuple: TupleID
        var bytes: Int
        /// When the post arrived, or was last boosted or quoted.
        var active: WallTime
        var parent: TupleID?
        var claim: Claim
        var lifetime = Lifetime.usual
    }

    /// A post's reasons to stay for good.
    struct Claim: Hashable, Sendable {
        /// The author's instance.
        var host: String
        /// Whether the post is a message or reply to a local user, or mentions one.
        var isAddressed = false
        /// Whether a local user follows the author.
        var isFollowed = false
        /// The local users who liked, boosted, bookmarked, quoted or replied to the post.
        var choosers: [AccountName] = []

        var wantsQuota: Bool { isAddressed || !choosers.isEmpty }
    }

    /// How long a post stays that is within no quota.
    enum Lifetime: UInt8, BitwiseCopyable, Sendable {
        case usual
        /// A followed account has pinned the post.
        case pinned
        /// The post is here only because a relay offered it.
        case relayed

        func end(after active: WallTime) -> WallTime {
            switch self {
            case .usual: active + .milliseconds(FederationLimits.postMilliseconds)
            case .pinned: .distantFuture
            case .relayed: active + .milliseconds(FederationLimits.relayedPostMilliseconds)
            }
        }
    }

    package struct Limits: Sendable {
        /// The bytes of each of the two quotas.
        var quota: Int
        /// The number and the bytes of all other posts.
        package internal(set) var count: Int
        package internal(set) var bytes: Int

        package init(quota: Int, count: Int, bytes: Int) {
            self.quota = quota
            self.count = count
            self.bytes = bytes
        }
    }

    /// The sums over all posts that want a place in a quota.
    package struct Totals: Equatable, Sendable {
        /// The number and the bytes of the posts that are within a quota.
        package internal(set) var count = 0
        package internal(set) var bytes = 0
        /// By instance or `@user`, the bytes that stay for good.
        package internal(set) var held: [String: Int] = [:]
        /// By the same holders, the number of posts that will expire because the quota is full.
        package internal(set) var overQuota: [String: Int] = [:]
        /// The number of these posts that each user chose.
        package internal(set) var usersOverQuota: [AccountName: Int] = [:]
    }

    /// The posts to delete, each with the `RetentionLedger.fingerprint` of the `Post` that the decision rests on.
    package internal(set) var doomed: [TupleID: UInt64] = [:]
    /// Whether a kept post has outlived its time since the earlier sweep, so that this sweep must be recorded.
    package internal(set) var keepsMore = false
    package internal(set) var totals = Totals()
}

extension RetentionPlan.Claim: StorableValue {
    var stored: Value { .list([.string(host), .bool(isAddressed), .bool(isFollowed), choosers.stored]) }

    init?(stored: Value) {
        guard case .list(let list) = stored, list.count == 4, let host = list[0].text,
            let choosers = [AccountName](stored: list[3])
        else { return nil }
        self.init(
            host: host, isAddressed: list[1] == .bool(true), isFollowed: list[2] == .bool(true), choosers: choosers)
    }
}
