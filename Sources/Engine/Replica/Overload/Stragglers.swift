import Raft
import StarlingCollections

/// Keeps a flood that fills the leader's uplink from starving the clients of one follower.
///
/// The windows follow the fastest majority. The connections to the followers share the uplink, but seldom evenly. So the follower with the smallest
/// share would fall further and further behind, and could answer none of its clients. While such a straggler lags, heavy callers wait, and it gets
/// the whole uplink. If its lag grows even then, the follower is slow by itself, and the leader does not wait for it for a while.
struct Stragglers: Sendable {
    /// The leader waits for no follower that lags by this many nanoseconds, such as one that was down.
    static let longestLag: UInt64 = 10_000_000_000
    /// The nanoseconds by which a lag may grow during a pause. TCP may need this long to repeat a lost packet.
    private static let tolerance: UInt64 = 1_000_000_000
    private static let backOffMilliseconds: UInt64 = 20_000

    /// The commit indexes of the last `longestLag`, each with the time at which it was first seen.
    private var commits: Deque<(index: LogIndex, at: MonotonicTime)> = []
    /// The follower for which heavy callers wait, and its least lag since they began to.
    private var awaited: (id: NodeID, lag: UInt64)?
    private var ignoredUntil: [NodeID: MonotonicTime] = [:]

    var isPausing: Bool { awaited != nil }

    mutating func note(commit: LogIndex, at now: MonotonicTime) {
        if commit != commits.last?.index { commits.append((commit, now)) }
        while commits.count > 1, now.since(commits[1].at) >= Self.longestLag { commits.removeFirst() }
    }

    /// Begins, continues or ends a pause.
    /// - Parameters:
    ///   - followers: those that are heard, and whose disks keep up.
    ///   - allowed: the lag in nanoseconds that needs no pause.
    ///   - isCongested: whether the leader's own commits wait for its link. Otherwise the uplink has room for all followers.
    mutating func review(_ followers: [Status.Peer], allowed: UInt64, isCongested: Bool, at now: MonotonicTime) {
        let lagging = followers.filter { now >= ignoredUntil[$0.id] ?? .zero }
            .map { (id: $0.id, lag: lag(of: $0.match, at: now)) }
            .filter { $0.lag > allowed && $0.lag < Self.longestLag }
        guard let before = awaited, let present = lagging.first(where: { $0.id == before.id }) else {
            awaited = isCongested ? lagging.first : nil
            return
        }
        awaited?.lag = min(before.lag, present.lag)
        guard present.lag > before.lag + Self.tolerance else { return }
        ignoredUntil = ignoredUntil.filter { $0.value > now }
        ignoredUntil[before.id] = now.advanced(byMilliseconds: Self.backOffMilliseconds)
        awaited = nil
    }

    /// The nanoseconds for which a follower with this log has lacked a committed entry.
    private func lag(of match: LogIndex, at now: MonotonicTime) -> UInt64 {
        commits.first { $0.index > match }.map { now.since($0.at) } ?? 0
    }
}

extension Replica {
    mutating func reviewStragglers() {
        guard isLeader, !settings.mutations.contains(.stragglersAreIgnored) else { return }
        commands.stragglers.note(commit: raft.commit, at: now)
        let isCongested = handOver.congestion != nil
        guard isCongested || commands.stragglers.isPausing else { return }
        let voters = votersWithIdleDisks
        let followers = raft.status.peers.filter { voters.contains($0.id) }
        let allowed = commands[.short].window.horizon / 2
        commands.stragglers.review(followers, allowed: allowed, isCongested: isCongested, at: now)
        let isPausing = commands.stragglers.isPausing
        for kind in CommandLane.Kind.allCases { commands[kind].pausesHeavyCallers = isPausing }
    }
}
