import Raft
import TupleSpace

/// Decides when the next pass must come if nothing happens before. An idle server sleeps until something is due.
///
/// Only tasks that must be punctual have a part here. All others, such as the exchange of statuses and clocks, are done by whichever pass comes after
/// their time, and `longestPause` limits their delay.
extension Replica {
    /// The maximum time between two passes, in milliseconds.
    private static let longestPause: UInt64 = 250
    /// The time between two passes while something waits that has no known time.
    private static let shortPause: UInt64 = 5
    /// The interval at which commands and reads in progress are reviewed.
    static let reviewMilliseconds: UInt64 = 50

    /// Call this after each pass, before the thread sleeps.
    /// - Parameter time: the present time. Promises to the leader count from now on, because its messages have arrived by now.
    /// - Returns: the milliseconds after which the next pass should come if nothing happens before.
    public mutating func planPass(at time: MonotonicTime) -> Int {
        raft.learnTime(time)
        let within = nextPassWithin
        standstill.awaits(passAt: time.advanced(byMilliseconds: UInt64(within)))
        return within
    }

    /// The milliseconds after which the next pass should come if nothing happens before.
    public var nextPassWithin: Int {
        if needsAnotherPass { return 0 }
        if raft.owesCommit { return 1 }
        if !commands.batch.isEmpty, commands.pace.isTiming(isDiskIdle: lastStored == lastWrite, now: now) { return 1 }
        if !commands.batch.isEmpty || hasUnplannedWork { return Int(Self.shortPause) }
        let nextRead = reads.deferred.isEmpty ? nil : readPause
        let due = min(raft.nextTick, nextLook, nextReview, nextExpiry, nextRead ?? MonotonicTime(nanoseconds: .max))
        if nextRead == due { return Int(due.since(now) / 1_000_000 + 1) }
        // Round up, because a pass that comes too early is in vain.
        return Int(min(max(due.since(now) / 1_000_000 + 1, 2), Self.longestPause))
    }

    /// Whether the next pass should come at once, because there is something to apply or to answer, or because reads wait for the present time.
    public var needsAnotherPass: Bool {
        !reads.deferred.isEmpty && readPause == nil || raft.readsAwaitTick || reads.backlog.isCutShort
            || commands.batch.isEmpty && (commands[.short].canAdvance || commands[.long].canAdvance)
            || snapshots.installing == nil && reads.canBeginLane || canBeginInspections
            || snapshots.installing == nil && applying.apart == nil
                && (!applying.entries.isEmpty || settings.tupleFile != nil && machine.hasCopies)
    }

    /// Whether there is work that continues in every pass, or that waits for something else than a time.
    private var hasUnplannedWork: Bool {
        if commands.postponed != nil || commands.queuedBytes > 0 || reads.rounds.hasGathered { return true }
        if !reads.backlog.waiting.isEmpty || !snapshots.sender.outgoing.isEmpty || !requests.isIdle { return true }
        if !floor.subscriptions.isEmpty { return true }
        // After its start, a server hurries to hear the others.
        return standstill.isRecent || now.since(startedAt) < 1_000_000_000 || isLeader && awaitsClocks
    }

    /// A server looks for messages once more shortly before it stands for election. If it slept until then, it could not tell the silence of others
    /// from a pause of its own process.
    private var nextLook: MonotonicTime {
        let margin = Standstill.lookMilliseconds * 1_000_000
        guard let election = raft.nextElection, election.since(now) > margin else {
            return MonotonicTime(nanoseconds: .max)
        }
        return MonotonicTime(nanoseconds: election.nanoseconds - margin)
    }

    private var nextReview: MonotonicTime {
        let next = timers.pending.advanced(byMilliseconds: Self.reviewMilliseconds)
        if commands.pending.inFlightCount > 0 || reads.rounds.count > 0 || !unreached.isEmpty { return next }
        return max(next, reads.watches.nextDeadline)
    }

    /// The earliest lease time at which something expires, or a time of day comes.
    private func nextDeadline(at lease: UInt64) -> UInt64? {
        guard let time = machine.nextTimeOfDay, !awaitsClocks else { return machine.nextDeadline }
        return min(machine.nextDeadline ?? .max, lease + time - min(time, wallStamp))
    }

    /// When the leader must propose that something expires, or a follower must tell it of sessions that are alive.
    private var nextExpiry: MonotonicTime {
        // Without a leader, there is nobody to tell.
        if !keepAlives.isEmpty, raft.leader != nil {
            return timers.keepAlives.advanced(byMilliseconds: Self.keepAliveMilliseconds)
        }
        guard raft.leaderIsCurrent, let lease = leaseClock.now(now), let deadline = nextDeadline(at: lease),
            !settings.mutations.contains(.deadlinesNotPlanned)
        else { return MonotonicTime(nanoseconds: .max) }
        // After a proposal, the leader waits until it is applied.
        if commands.isExpiryProposed { return now.advanced(byMilliseconds: Self.expiryMilliseconds) }
        return now.advanced(byMilliseconds: deadline > lease ? min(deadline - lease, Self.longestPause) : 0)
    }
}
