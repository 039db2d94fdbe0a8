import Raft
import StarlingCollections

/// Keeps a flood that fills the leader's uplink from starving the clients of one follower.
///
/// The windows follow the fastest majority. The connections to the followers share the uplink, but seldom evenly. So the follower with the smallest
/// share would fall further and further behind, and could answer none of its clients. While such a straggler lags, heavy callers wait, and it gets
/// the whole uplink. If it receives little even then, the follower is slow by itself, and the leader does not wait for it for a while.
struct Stragglers: Sendable {
    typealias Follower = (id: NodeID, match: LogIndex)

    /// The leader waits for no follower that lags by this many nanoseconds, such as one that was down.
    static let longestLag: UInt64 = 10_000_000_000
    /// The nanoseconds by which a follower may miss the expected rate. TCP may need this long to repeat a lost packet.
    private static let tolerance: UInt64 = 1_000_000_000
    /// Short, because the judgement can be wrong. The lag of a follower that is slow by itself soon reaches `longestLag`, which ends these attempts.
    private static let backOffMilliseconds: UInt64 = 3_000

    /// A time in which heavy callers wait for a follower.
    private struct Pause {
        let follower: NodeID
        /// The last entry from before the pause.
        let last: LogIndex
        /// Since when the follower has had the uplink to itself.
        var beganAt: MonotonicTime
        /// The committed bytes that the follower had then, and the logs of all followers.
        var bytes: Int
        var followers: [Follower]
        /// Half the bytes per second of the commits before. TCP takes a while to use the room that other connections have left.
        let expectedRate: UInt64

        /// This counts bytes, not the lag. If the missing entries were committed in a burst, the lag grows while they arrive at full speed.
        func isUseful(withBytes present: Int, at now: MonotonicTime) -> Bool {
            let seconds = (Double(now.since(beganAt)) - Double(Stragglers.tolerance)) / 1e9
            return Double(present &- bytes) >= seconds * Double(expectedRate)
        }
    }

    /// The commit indexes of the last `longestLag`, each with the time at which it was first seen, and the bytes that were committed until then.
    private var commits: Deque<(index: LogIndex, at: MonotonicTime, bytes: Int)> = []
    private var pause: Pause?
    private var ignoredUntil: [NodeID: MonotonicTime] = [:]

    /// The majority's entries wait for the uplink. They may still be in time, if they take the share of a straggler.
    var congestion: Congestion?

    var isPausing: Bool { pause != nil }

    /// - Parameter bytes: counts all committed bytes, and may wrap around.
    mutating func note(commit: LogIndex, bytes: Int, at now: MonotonicTime) {
        if commit != commits.last?.index { commits.append((commit, now, bytes)) }
        while commits.count > 1, now.since(commits[1].at) >= Self.longestLag { commits.removeFirst() }
    }

    /// Begins, continues or ends a pause.
    /// - Parameters:
    ///   - followers: those that are heard, and whose disks keep up.
    ///   - last: the end of the leader's log.
    ///   - allowed: the lag in nanoseconds that needs no pause.
    ///   - congestedRate: the bytes per second of the leader's commits, if they wait for its link. Otherwise the uplink has room for all followers.
    mutating func review(
        _ followers: [Follower], last: LogIndex, allowed: UInt64, congestedRate: UInt64?, at now: MonotonicTime
    ) {
        let lagging = followers.filter {
            let lag = lag(of: $0.match, at: now)
            return now >= ignoredUntil[$0.id] ?? .zero && lag > allowed && lag < Self.longestLag
        }
        guard let present = pause, let awaited = lagging.first(where: { $0.id == present.follower }) else {
            guard let congestedRate, let next = lagging.min(by: { $0.match < $1.match }) else { return pause = nil }
            pause = Pause(
                follower: next.id, last: last, beganAt: now, bytes: bytes(upTo: next.match), followers: followers,
                expectedRate: congestedRate / 2)
            return
        }
        if othersUseUplink(during: present, followers, at: now) {
            let received = bytes(upTo: awaited.match)
            pause?.beganAt = now
            pause?.bytes = received
            pause?.followers = followers
            return
        }
        guard !present.isUseful(withBytes: bytes(upTo: awaited.match), at: now) else { return }
        ignoredUntil = ignoredUntil.filter { $0.value > now }
        ignoredUntil[awaited.id] = now.advanced(byMilliseconds: Self.backOffMilliseconds)
        pause = nil
    }

    /// Whether the other followers still receive entries from before the pause at the expected rate. Until then, the straggler's rate shows only
    /// its share of the uplink, and not whether it is slow by itself.
    private func othersUseUplink(during pause: Pause, _ followers: [Follower], at now: MonotonicTime) -> Bool {
        var received = 0
        for before in pause.followers where before.id != pause.follower && before.match < pause.last {
            guard let present = followers.first(where: { $0.id == before.id }) else { continue }
            received &+= bytes(upTo: min(present.match, pause.last)) &- bytes(upTo: before.match)
        }
        return Double(received) > Double(now.since(pause.beganAt)) / 1e9 * Double(pause.expectedRate)
    }

    /// The nanoseconds for which a follower with this log has lacked a committed entry.
    private func lag(of match: LogIndex, at now: MonotonicTime) -> UInt64 {
        commits.first { $0.index > match }.map { now.since($0.at) } ?? 0
    }

    /// The committed bytes up to an index. Many entries can be committed at once, so it assumes that those are of equal size.
    private func bytes(upTo index: LogIndex) -> Int {
        guard let next = commits.firstIndex(where: { $0.index > index }) else { return commits.last?.bytes ?? 0 }
        guard next > 0 else { return commits[next].bytes }
        let (before, after) = (commits[next - 1], commits[next])
        return before.bytes &+ (after.bytes &- before.bytes) / (after.index - before.index) * (index - before.index)
    }
}

extension Replica {
    mutating func reviewStragglers() {
        guard isLeader, !settings.mutations.contains(.stragglersAreIgnored) else { return }
        commands.stragglers.note(commit: raft.commit, bytes: commands.confirmedBytes, at: now)
        let congestion = updated(commands.stragglers.congestion, lateFrom: commands[.short].window.horizon / 4)
        commands.stragglers.congestion = congestion
        let rate = congestion?.rate(confirmedBytes: commands.confirmedBytes, inFlight: commands.bytesInFlight)
        guard rate != nil || commands.stragglers.isPausing else { return }
        let voters = votersWithIdleDisks
        let followers = raft.status.peers.filter { voters.contains($0.id) }.map { (id: $0.id, match: $0.match) }
        let allowed = commands[.short].window.horizon / 2
        commands.stragglers.review(followers, last: raft.lastIndex, allowed: allowed, congestedRate: rate, at: now)
        let isPausing = commands.stragglers.isPausing
        for kind in CommandLane.Kind.allCases { commands[kind].pausesHeavyCallers = isPausing }
    }
}
