import Raft

/// The reason why a server cannot commit in time.
public enum OverloadCause: Sendable, Equatable {
    /// This server's own disk is slow.
    case disk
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

    var lag = ApplyLag()
    /// The nanoseconds for which the oldest unconfirmed command or entry has waited.
    var delay: UInt64 = 0
    /// The delay from which on new commands are refused at once.
    var stallLimit = UInt64.max
    /// Nil unless operators have been told of an overload.
    var cause: OverloadCause?
    private var failures: (first: MonotonicTime, last: MonotonicTime)?

    var isStalled: Bool { delay >= stallLimit }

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
            if peers.commit(of: leader) ?? .zero > appliedIndex, overload.isStalled {
                return isDiskSlow ? .disk : .behind
            }
            return .leader(leader)
        }
        if isDiskSlow { return .disk }
        let awaited = status.peers.filter { $0.match <= status.commit && raft.configuration[$0.id]?.role == .voter }
        return status.commit == status.last || awaited.isEmpty ? .load : .followers(awaited.map(\.id))
    }
}
