import Raft
import TupleSpace

/// Carries lease time from one leader to the next while no entry records it.
extension Replica {
    mutating func beginLeaseTime() {
        let told = fitsLog(leaseClock.told) ? leaseClock.told.milliseconds : 0
        leaseClock.begin(from: max(machine.leaseTime, told), at: now)
    }

    /// The lease time for a status.
    mutating func tellLeaseTime() -> ToldLeaseTime {
        if let lease = leaseClock.now(now) { leaseClock.told = ToldLeaseTime(term: raft.term, milliseconds: lease) }
        return leaseClock.told
    }

    /// A leader may have been elected before it heard the time, so it takes it, too.
    mutating func hear(_ time: ToldLeaseTime) {
        let known = leaseClock.told
        guard time.milliseconds > known.milliseconds || time.term > known.term && !fitsLog(known), fitsLog(time),
            commands.postponed == nil, time.milliseconds < 1 << 62
        else { return }
        leaseClock.told = time
        leaseClock.raise(to: time.milliseconds, at: now)
    }

    /// Whether the time's leader knew all stamps in this log. A later leader may have gone on from an earlier time, and the leases that it has
    /// granted would end too soon after a jump.
    private func fitsLog(_ time: ToldLeaseTime) -> Bool {
        var index = raft.lastIndex
        while let term = raft.term(at: index), term > time.term {
            guard let entry = raft.entries(from: index, through: index, maximumBytes: 1).first, entry.kind != .command
            else { return false }
            index = index.previous
        }
        return raft.term(at: index) == time.term
    }

    /// Makes a leader write its lease time to the log before it stops, because no server may remain to remember it.
    public mutating func recordLeaseTime() {
        guard raft.leaderIsCurrent, stateRepair == nil, machine.nextDeadline != nil, !awaitsClocks,
            let lease = leaseClock.now(now), lease > machine.leaseTime + 1_000
        else { return }
        proposeNow()
    }
}
