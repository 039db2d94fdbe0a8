/// The extra time that slow disks need in elections. A vote counts only once it is durable, so each election takes two syncs in a row.
struct SlowElections: Sendable {
    /// When this server first stood for election since it last knew a leader.
    var beganAt: MonotonicTime?
    /// The milliseconds that a candidate waits for votes beyond its election timeout, because votes have come too late.
    var extraWait: UInt64 = 0

    static let longestExtraWait: UInt64 = 10_000
}

/// An entry that the other voters have committed before this leader's disk had it.
struct OutrunEntry: Sendable {
    let index: LogIndex
    /// The nanoseconds that the others took.
    let committedAfter: UInt64

    /// A write may wait for the one before it, so a disk that is as fast as the others can take twice as long.
    static let slowerByFactor: UInt64 = 4
}

/// The rules for disks whose syncs take longer than an election timeout. They affect only when a server acts, never what it may promise.
extension Node {
    /// The nanoseconds that even a small write takes on this server's disk; 0 if the disk is fast, or hangs.
    public var syncTime: UInt64 { disk.syncTime(durability, at: now) }
    /// Whether the disk has delayed a write noticeably within the last second.
    public var isDiskBusy: Bool { disk.isBusy(durability, at: now) }

    /// Whether a write takes so long that another server should lead, if one can. Busy disks stall now and then, so even fast networks need a long
    /// timeout.
    public var diskHangs: Bool { durability.oldestAge(at: now) >= diskTimeout }

    private var diskTimeout: UInt64 { max(leastElectionTimeout, Timing.leastDiskTimeout) * 1_000_000 }

    /// Whether this leader should step down for its disk. It does so only if the others commit much faster without it. Otherwise the next leader
    /// would wait for a slow disk, too, and so would its election.
    mutating func isOutrunByOthers() -> Bool {
        if isPlanted(.slowLeaderAlwaysStepsDown) { return diskHangs }
        guard commit > durability.durable else { return false }
        let index = durability.durable.next
        let age = durability.age(ofWriteMaking: index, at: now)
        if outrun?.index != index { outrun = OutrunEntry(index: index, committedAfter: age) }
        return age >= max(diskTimeout, OutrunEntry.slowerByFactor * (outrun?.committedAfter ?? age))
    }

    /// Gives the other voters' disks time, now that this server's vote is durable. A candidate's requests leave only now, and so does a voter's answer.
    mutating func awaitVotes() {
        let extra = max(2 * syncTime / 1_000_000, slowElections.extraWait)
        guard extra > 0, !isPlanted(.electionsIgnoreDisks) else { return }
        resetElectionDeadline()
        electionDeadline = electionDeadline.advanced(byMilliseconds: extra)
    }

    /// Notes a vote for this server. If it comes after its election was given up, the next election waits longer.
    mutating func noteVote(in voteTerm: Term) {
        guard role != .candidate || voteTerm < term, let beganAt = slowElections.beganAt else { return }
        let waited = now.since(beganAt) / 1_000_000
        guard waited >= settings.electionTimeoutMilliseconds.lowerBound else { return }
        slowElections.extraWait = min(2 * waited, SlowElections.longestExtraWait)
    }

    /// Whether this server is still writing a term or vote. That election is not over, so the server does not help to begin another.
    var isStoringVote: Bool {
        durability.stored < hardStateWrite && !isPlanted(.electionsIgnoreDisks)
    }
}
