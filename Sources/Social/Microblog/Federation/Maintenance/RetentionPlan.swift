import Federation

/// Decides which remote posts stay.
///
/// Posts that were written to a local user share one quota, and posts that a local user chose share another. Room is
/// given in the order of arrival, so a flood never displaces an older message. All other posts expire.
struct RetentionPlan: Sendable {
    struct Post: Equatable, Sendable {
        var id: UInt64
        /// The id of the post's tuple, which tells when it arrived.
        var tuple: UInt64
        var bytes: Int
        /// The author's instance.
        var host: String
        /// When the post arrived, or was last boosted or replied to, in milliseconds since 1970.
        var active: UInt64
        var parent: UInt64?
        /// Whether the post is a message or reply to a local user, or mentions one.
        var isAddressed = false
        /// Whether a local user follows the author.
        var isFollowed = false
        /// The local users who liked, boosted, bookmarked, quoted or replied to the post.
        var choosers: [AccountName] = []
        /// Whether a followed account has pinned the post.
        var isPinned = false
        /// Whether the post is here only because a relay offered it.
        var isRelayed = false

        /// When the post expires, unless it is within a quota.
        var end: UInt64 {
            isPinned
                ? .max
                : active + (isRelayed ? FederationLimits.relayedPostMilliseconds : FederationLimits.postMilliseconds)
        }
    }

    struct Limits: Sendable {
        /// The bytes of each of the two quotas.
        var quota: Int
        /// The number and the bytes of all other posts.
        var count: Int
        var bytes: Int
    }

    /// Memory that several holders share. None of them may hold more than is left for all others.
    private struct Quota {
        var free: Int
        var held: [String: Int] = [:]

        mutating func take(_ bytes: Int, for holder: String, evenIfFull: Bool = false) -> Bool {
            guard evenIfFull || held[holder, default: 0] + bytes <= free - bytes else { return false }
            held[holder, default: 0] += bytes
            free -= bytes
            return true
        }
    }

    /// The number of a chosen post's ancestors that stay with it.
    private static let ancestors = 20

    private let swept: UInt64
    private let now: UInt64
    /// Whether a kept post has outlived its time since the earlier sweep, so that this sweep must be recorded.
    private(set) var keepsMore = false
    /// The ids of the posts to delete.
    private(set) var doomed: [UInt64] = []
    /// The posts that are within a quota.
    private(set) var kept = (count: 0, bytes: 0)
    /// By instance or `@user`, the number of posts that will expire because the quota is full.
    private(set) var overQuota: [String: Int] = [:]
    /// The bytes that stay for good, by the same holders.
    private(set) var held: [String: Int] = [:]
    /// The users who chose a post that will expire.
    private(set) var usersOverQuota: Set<AccountName> = []

    /// - Parameters:
    ///   - posts: all remote posts, in the order of their ids.
    ///   - swept: the time of an earlier sweep. The posts that it kept beyond their time stay, even if the quota has shrunk.
    ///   - now: milliseconds since 1970.
    init(_ posts: [Post], _ limits: Limits, swept: UInt64 = 0, now: UInt64) {
        self.swept = min(swept, now)
        self.now = now
        var others: [Post] = []
        for post in keep(Self.withThreads(posts).sorted { $0.tuple < $1.tuple }, within: limits.quota) {
            if post.end <= now {
                doomed.append(post.id)
            } else {
                others.append(post)
            }
        }
        evict(others, limits)
    }

    /// Passes each reply's time and choosers on to its ancestors. A reply would be hard to understand without them.
    private static func withThreads(_ posts: [Post]) -> [Post] {
        var posts = posts
        var times: [UInt64: UInt64] = [:]
        var chosen: [UInt64: (by: [AccountName], distance: Int)] = [:]
        // A reply has a higher id than its parent.
        for index in posts.indices.reversed() {
            let post = posts[index]
            let choice = post.choosers.isEmpty ? chosen[post.id] : (by: post.choosers, distance: 0)
            posts[index].active = max(post.active, times[post.id] ?? 0)
            posts[index].choosers = choice?.by ?? []
            guard let parent = post.parent else { continue }
            times[parent] = max(times[parent] ?? 0, posts[index].active)
            if let choice, choice.distance < chosen[parent]?.distance ?? ancestors {
                chosen[parent] = (choice.by, choice.distance + 1)
            }
        }
        return posts
    }

    /// - Returns: the posts that are within no quota.
    private mutating func keep(_ posts: [Post], within bytes: Int) -> [Post] {
        // Strangers have a half of their own, so that a flood from many domains leaves room for followed accounts.
        var followed = Quota(free: bytes / 2)
        var strangers = Quota(free: bytes / 2)
        var chosen = Quota(free: bytes)
        return posts.filter { post in
            let isKept =
                post.isAddressed
                && (post.isFollowed && followed.take(post.bytes, for: post.host)
                    || strangers.take(post.bytes, for: post.host, evenIfFull: post.end <= swept))
                || post.choosers.contains { chosen.take(post.bytes, for: $0.text, evenIfFull: post.end <= swept) }
            let holder = post.isAddressed ? post.host : post.choosers.first.map { "@\($0)" }
            if isKept {
                held[holder ?? "", default: 0] += post.bytes
                kept = (kept.count + 1, kept.bytes + post.bytes)
                if swept < post.end, post.end <= now { keepsMore = true }
            } else if let holder {
                overQuota[holder, default: 0] += 1
                usersOverQuota.formUnion(post.choosers)
            }
            return !isKept
        }
    }

    /// Deletes posts before their time if there are too many: those of authors whom nobody follows first, and among
    /// these the oldest posts of the instances that have most.
    private mutating func evict(_ posts: [Post], _ limits: Limits) {
        var (count, bytes) = (posts.count, posts.reduce(0) { $0 + $1.bytes })
        guard count > limits.count || bytes > limits.bytes else { return }
        var newer: [String: Int] = [:]
        let ranked = posts.reversed().map { post in
            newer[post.host, default: 0] += post.bytes
            return (rank: (post.isFollowed ? 0 : 1, newer[post.host] ?? 0, ~post.tuple), post: post)
        }
        for (_, post) in ranked.sorted(by: { $0.rank > $1.rank }) {
            // One more percent is deleted, so that the next posts fit without another plan.
            guard count > limits.count - limits.count / 100 || bytes > limits.bytes - limits.bytes / 100 else { return }
            doomed.append(post.id)
            count = count - 1
            bytes = bytes - post.bytes
        }
    }
}
