@testable import BlogIndexing
import BlogModel
@testable import IndexFixtures
import TestIDs
import TupleSpace

/// The rules for keeping remote posts in their simplest form, which looks at all posts each time.
struct RetentionModel {
    private typealias Item = (id: TupleID, post: RetentionPlan.Post, hash: UInt64)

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

    private(set) var plan = RetentionPlan()

    init(
        _ posts: [TupleID: RetentionPlan.Post], _ limits: RetentionPlan.Limits, swept: WallTime, now: WallTime,
        fingerprint: (RetentionPlan.Post) -> UInt64
    ) {
        var (followed, strangers) = (Quota(free: limits.quota / 2), Quota(free: limits.quota / 2))
        var (chosen, others) = (Quota(free: limits.quota), [Item]())
        for item in Self.withThreads(posts, fingerprint).sorted(by: { $0.post.tuple < $1.post.tuple }) {
            let (claim, bytes, end) = (
                item.post.claim, item.post.bytes, item.post.lifetime.end(after: item.post.active)
            )
            let isKept =
                claim.isAddressed
                && (claim.isFollowed && followed.take(bytes, for: claim.host)
                    || strangers.take(bytes, for: claim.host, evenIfFull: end <= swept))
                || claim.choosers.contains { chosen.take(bytes, for: $0.text, evenIfFull: end <= swept) }
            let holder = claim.isAddressed ? claim.host : claim.choosers.first.map { "@\($0)" }
            if isKept {
                plan.totals.held[holder ?? "", default: 0] += bytes
                plan.totals.count += 1
                plan.totals.bytes += bytes
                if swept < end, end <= now { plan.keepsMore = true }
                continue
            }
            if let holder { plan.totals.overQuota[holder, default: 0] += 1 }
            for name in claim.choosers { plan.totals.usersOverQuota[name, default: 0] += 1 }
            if end <= now { plan.doomed[item.id] = item.hash } else { others.append(item) }
        }
        evict(others, limits)
    }

    /// Passes each reply's time and choosers on to its ancestors.
    private static func withThreads(
        _ posts: [TupleID: RetentionPlan.Post], _ fingerprint: (RetentionPlan.Post) -> UInt64
    ) -> [Item] {
        var times: [TupleID: WallTime] = [:]
        var chosen: [TupleID: (by: [AccountName], distance: Int)] = [:]
        return posts.sorted { $0.key > $1.key }.map { id, original in
            var post = original
            let choice = post.claim.choosers.isEmpty ? chosen[id] : (by: post.claim.choosers, distance: 0)
            post.active = max(post.active, times[id] ?? 0)
            post.claim.choosers = choice?.by ?? []
            if let parent = post.parent {
                times[parent] = max(times[parent] ?? 0, post.active)
                if let choice, choice.distance < chosen[parent]?.distance ?? 20 {
                    chosen[parent] = (choice.by, choice.distance + 1)
                }
            }
            return (id, post, fingerprint(original))
        }
    }

    private mutating func evict(_ items: [Item], _ limits: RetentionPlan.Limits) {
        var (count, bytes) = (items.count, items.reduce(0) { $0 + $1.post.bytes })
        guard count > limits.count || bytes > limits.bytes else { return }
        var newer: [String: Int] = [:]
        let ranked = items.reversed().map { item in
            let claim = item.post.claim
            newer[claim.host, default: 0] += item.post.bytes
            return (rank: (claim.isFollowed ? 0 : 1, newer[claim.host] ?? 0, ~item.post.tuple.rawValue), item: item)
        }
        for (_, item) in ranked.sorted(by: { $0.rank > $1.rank }) {
            guard count > limits.count - limits.count / 100 || bytes > limits.bytes - limits.bytes / 100 else { return }
            plan.doomed[item.id] = item.hash
            count -= 1
            bytes -= item.post.bytes
        }
    }
}
