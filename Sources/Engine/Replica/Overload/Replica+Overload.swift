import Raft
import TupleSpace

/// The reason why a server cannot commit in time.
public enum OverloadCause: Sendable, Equatable {
    /// This server's own disk is slow.
    case disk
    /// This server's own link to the others is too slow for the load.
    case link
    /// This leader waits for these followers, whose links or disks are too slow for the load.
    case followers([NodeID])
    /// The leader refuses this follower's commands or cannot commit, or the link to it is slow.
    case leader(NodeID)
    /// This follower receives or applies committed entries too slowly.
    case behind
    /// Clients send more than this leader can process.
    case load
}

/// A server's knowledge of whether commands commit in time.
struct Overload: Sendable {
    /// Failures count as an overload once they have gone on for this many nanoseconds.
    private static let onset: UInt64 = 1_000_000_000
    /// An overload ends after this many nanoseconds without a failure or stall, so that readiness does not flap.
    private static let calm: UInt64 = 2_000_000_000

    /// Operators are told of syncs that take this many nanoseconds, unless that was so within the pause before.
    static let reportedSync: UInt64 = 500_000_000
    static let slowDisksPause: UInt64 = 60_000_000_000

    var lag = ApplyLag()
    /// The same for entries that the leader has applied, and its last result in nanoseconds.
    var behindLeader = ApplyLag()
    var timeBehind: UInt64 = 0
    /// The nanoseconds by which slow disks extend all time limits.
    var diskAllowance: UInt64 = 0
    var slowDisksAt: MonotonicTime?
    /// The nanoseconds for which the oldest unconfirmed command or entry has waited.
    var delay: UInt64 = 0
    /// The delay from which on new commands are refused at once, unless they fit into the reserve.
    var stallLimit = UInt64.max
    /// Nil unless operators have been told of an overload.
    var cause: OverloadCause?
    private var failures: (first: MonotonicTime, last: MonotonicTime)?

    var isStalled: Bool { delay >= stallLimit }
    /// Whether even a small command would not be committed in time.
    var refusesAll: Bool { delay / 3 * 2 >= stallLimit }

    /// Notes that a command was refused or timed out, or that new ones would be refused.
    mutating func noteFailure(at now: MonotonicTime) {
        failures = (isCalm(at: now) ? now : failures?.first ?? now, now)
    }

    func isCalm(at now: MonotonicTime) -> Bool { failures.map { now.since($0.last) >= Self.calm } ?? true }

    func isLasting(at now: MonotonicTime) -> Bool {
        guard let failures, !isCalm(at: now) else { return false }
        return isStalled || failures.last.since(failures.first) >= Self.onset
    }
}

/// Detects that this server cannot commit in time, and tells operators why.
extension Replica {
    /// Nil if this server commits in time, as far as it knows.
    public var overloadCause: OverloadCause? { overload.cause }
    /// The nanoseconds for which the oldest command or entry that this server knows of has waited to be applied here.
    public var commitDelay: UInt64 { overload.delay }

    /// The nanoseconds for which this server has lacked an entry that its leader has applied; 0 without a leader.
    public var timeBehindLeader: UInt64 { overload.timeBehind }

    /// Updates the delay. After a pause of this process, the confirmations may have arrived unread, so the old value stays for a moment.
    mutating func detectStall() {
        guard !standstill.isRecent else { return }
        // Long commands delay short ones in the log, but not on a follower's link.
        let other =
            raft.role == .leader
            ? commands[.long].window.delay(at: now) : overload.lag.measure(applied: appliedIndex, at: now)
        overload.delay = max(commands[.short].window.delay(at: now), other)
    }

    mutating func reviewOverload() {
        overload.timeBehind = overload.behindLeader.measure(applied: appliedIndex, at: now)
        if overload.isStalled { overload.noteFailure(at: now) }
        guard let leader = raft.leader else { return }
        if overload.cause == nil, overload.isLasting(at: now) {
            let cause = findCause(leader)
            overload.cause = cause
            effects.notices.append(.overloaded(cause))
        } else if overload.cause != nil, overload.isCalm(at: now) {
            overload.cause = nil
            effects.notices.append(.overloadEnded)
        } else if overload.isStalled {
            overload.cause = findCause(leader)
        }
    }

    private func findCause(_ leader: NodeID) -> OverloadCause {
        let status = raft.status
        let isDiskSlow = raft.diskDelay >= commands[.short].window.horizon / 2
        guard leader == id else {
            // Entries arrive late at all followers if the leader is the cause.
            if strain(of: leader)?.isStalled == true { return .leader(leader) }
            if hasSlowLink { return .link }
            if peers.commit(of: leader) ?? .zero > appliedIndex, overload.isStalled {
                return isDiskSlow ? .disk : .behind
            }
            return .leader(leader)
        }
        if isDiskSlow { return .disk }
        let awaited = status.peers.filter { $0.match <= status.commit && raft.configuration[$0.id]?.role == .voter }
        if status.commit == status.last || awaited.isEmpty { return .load }
        // Several healthy followers that all lag have only this server's link in common.
        let idle = votersWithIdleDisks
        let healthy = awaited.filter { idle.contains($0.id) && supports(FeatureLevels.slowMachines, $0.id) }
        let isLink = hasSlowLink || healthy.count > 1 && handOver.congestion != nil
        return isLink ? .link : .followers(awaited.map(\.id))
    }
}
