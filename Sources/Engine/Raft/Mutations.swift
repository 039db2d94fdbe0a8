/// Deliberate faults, for tests only. Each switches off one safeguard, and the simulator must then find a violation. The numbers refer to the
/// scenarios in the documentation of consensus.
public struct Mutations: OptionSet, Sendable {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    /// 1: a follower acknowledges entries before they are durable.
    public static let ackBeforeDurable = Mutations(rawValue: 1 << 0)
    /// 1: the leader counts its own copy of an entry before it is durable.
    public static let leaderCountsItselfBeforeDurable = Mutations(rawValue: 1 << 1)
    /// 4: an append request deletes everything after its previous index.
    public static let truncateOnOverlap = Mutations(rawValue: 1 << 2)
    /// 5: an entry of an older term is committed by counting.
    public static let countOlderTermCommit = Mutations(rawValue: 1 << 3)
    /// 6: a term that was learned from others is not written.
    public static let termNotSaved = Mutations(rawValue: 1 << 4)
    /// 7: a truncation does not lower the durable index.
    public static let phantomDurability = Mutations(rawValue: 1 << 5)
    /// 8: a new leader confirms reads before it committed an entry of its own term.
    public static let readBeforeOwnTermCommit = Mutations(rawValue: 1 << 6)
    /// 9: a leader confirms reads without checking that it is still leader.
    public static let confirmReadWithoutRound = Mutations(rawValue: 1 << 7)
    /// 10: votes compare the logs' lengths before their terms.
    public static let logComparedByLengthFirst = Mutations(rawValue: 1 << 8)
    /// 11: one fewer than a majority commits.
    public static let commitWithoutMajority = Mutations(rawValue: 1 << 9)
    /// 12: one fewer than a majority confirms a read.
    public static let readQuorumMinusOne = Mutations(rawValue: 1 << 10)
    /// 13: a candidate does not adopt the newer term from a refused pre-vote (nobody may ever be elected).
    public static let preVoteTeachesNoTerm = Mutations(rawValue: 1 << 11)
    /// 14: a leader without a majority stays leader (nobody else may ever be elected).
    public static let noCheckQuorum = Mutations(rawValue: 1 << 12)
    /// 16: votes are counted and sent before they are durable.
    public static let voteBeforeDurable = Mutations(rawValue: 1 << 13)
    /// 16: votes are not written at all.
    public static let voteNotSaved = Mutations(rawValue: 1 << 14)
    /// 16: a server votes for every candidate, even twice in a term.
    public static let voteTwice = Mutations(rawValue: 1 << 15)
    /// 21: after a snapshot that conflicts with the log, the tail of the log is kept.
    public static let keepConflictingTailAfterSnapshot = Mutations(rawValue: 1 << 16)
    /// 24: an installed snapshot's configuration is taken for the newest even if the log has a newer one.
    public static let staleConfigurationFromSnapshot = Mutations(rawValue: 1 << 17)
    /// 25: a request skips an entry that is too big for it.
    public static let skipOversizedEntry = Mutations(rawValue: 1 << 18)
    /// A follower commits up to its last index, although the leader has confirmed only a part of it.
    public static let commitBeyondMatch = Mutations(rawValue: 1 << 19)
    /// A server whose log was damaged votes at once.
    public static let damagedVotes = Mutations(rawValue: 1 << 20)
    /// A server votes even after others have told it that it lost entries.
    public static let olderCopyVotes = Mutations(rawValue: 1 << 60)

    // MARK: Members

    /// 11: after a change, a leader goes on counting the old voters.
    public static let staleVoters = Mutations(rawValue: 1 << 21)
    /// 15: a learner that does not know yet that it was promoted refuses to vote.
    public static let learnersRefuseVotes = Mutations(rawValue: 1 << 22)
    /// 17: a leader changes members before it has committed an entry of its own term. Joint consensus prevents harm from this. So it must be combined
    /// with `oneStepChanges`, and with changes of one voter at a time.
    public static let changeBeforeOwnTermCommit = Mutations(rawValue: 1 << 23)
    /// 18: only the leader that began a joint configuration leaves it.
    public static let onlyBeginnerLeaves = Mutations(rawValue: 1 << 24)
    /// 19: a configuration is in force when it is committed, not when it is appended.
    public static let configurationInForceWhenCommitted = Mutations(rawValue: 1 << 25)
    /// 20: a leader that was removed remains leader.
    public static let removedLeadsOn = Mutations(rawValue: 1 << 26)
    /// 23: compacting the log twice loses the configuration.
    public static let compactionLosesMembers = Mutations(rawValue: 1 << 27)
    /// Two changes may be in progress at the same time.
    public static let changesOverlap = Mutations(rawValue: 1 << 28)
    /// In a joint configuration a majority of the new voters is enough.
    public static let jointCountsNewVotersOnly = Mutations(rawValue: 1 << 29)
    /// A leader counts itself although it is not a voter.
    public static let nonVoterCountsItself = Mutations(rawValue: 1 << 30)

    /// Any change of voters, even of many, is made in one step, without a joint configuration.
    public static let oneStepChanges = Mutations(rawValue: 1 << 31)
    /// Learners count in every majority.
    public static let learnersCount = Mutations(rawValue: 1 << 32)
    /// 20: removed members are cut off at once, without being told.
    public static let departingNotTold = Mutations(rawValue: 1 << 33)
    /// 20: a server stands for election although it is not a voter, or knows that it was removed.
    public static let removedCampaigns = Mutations(rawValue: 1 << 34)
    /// The feature level is raised before every member has reported that it supports it.
    public static let levelRaisedUnheard = Mutations(rawValue: 1 << 35)
    /// A learner is promoted at once, however far behind.
    public static let promotedBehind = Mutations(rawValue: 1 << 36)

    // MARK: Leadership

    /// A leader with a slow disk steps down even if no other server could do better (nothing is written while all disks are slow).
    public static let slowLeaderAlwaysStepsDown = Mutations(rawValue: 1 << 37)
    /// Servers begin the next election while the votes of the last one are being written (with slow disks nobody is ever elected).
    public static let electionsIgnoreDisks = Mutations(rawValue: 1 << 38)
    /// 31: a leader that has told another to stand for election keeps its lease.
    public static let leaseSurvivesTransfer = Mutations(rawValue: 1 << 40)
    /// A server votes although it has heard a leader within the time of a lease.
    public static let votesBreakLease = Mutations(rawValue: 1 << 41)
    /// A lease begins when the answer arrives, not when the request was sent.
    public static let leaseFromArrival = Mutations(rawValue: 1 << 42)
    /// A lease is judged by a time that was known before the read came.
    public static let leaseTrustsOldTime = Mutations(rawValue: 1 << 43)
    /// A server votes right after a start, though it may have heard a leader just before its crash.
    public static let stickinessForgottenInCrash = Mutations(rawValue: 1 << 44)
    /// A server stands for election if anybody tells it to, whatever its own state is.
    public static let anyoneHandsOver = Mutations(rawValue: 1 << 45)
    /// A failed transfer of leadership is never given up (nothing may ever be written again).
    public static let transferNeverGivenUp = Mutations(rawValue: 1 << 46)
    /// A leader takes proposals during a transfer (its target may never be up to date).
    public static let proposalsDuringTransfer = Mutations(rawValue: 1 << 47)
    /// A repeated pre-vote forgets the answers to the first one (with slow links nobody is ever elected).
    public static let lateAnswersAreLost = Mutations(rawValue: 1 << 48)
    /// Heartbeats become less frequent before the followers know it (unnecessary elections).
    public static let paceGrowsAtOnce = Mutations(rawValue: 1 << 49)
    /// Answers that waited for the disk count as round trips of the network (failover takes unnecessarily long).
    public static let roundTripsIncludeDisk = Mutations(rawValue: 1 << 50)
    /// A leader whose connection broke counts as lost even if it is heard again (unnecessary elections).
    public static let leaderStaysLost = Mutations(rawValue: 1 << 51)
    /// A server whose disk hangs stands for election.
    public static let hangingDiskStands = Mutations(rawValue: 1 << 52)
    /// A server stands for election although it has heard a leader within the time of a lease.
    public static let stickyServerStands = Mutations(rawValue: 1 << 53)
    /// Members are changed even if no majority of the new voters can be reached (nothing may ever be written again).
    public static let changesOutOfReach = Mutations(rawValue: 1 << 54)

    /// A server that cannot lead sends pre-vote requests like one that can (others give way to it again and again).
    public static let newsAskedAsCandidate = Mutations(rawValue: 1 << 55)

    /// After a pause, a process takes its own missed time for silence of the others (unnecessary elections).
    public static let pauseIsSilence = Mutations(rawValue: 1 << 58)
    /// An unnecessary election does not increase the timeout (the next one comes as soon).
    public static let needlessElectionsForgotten = Mutations(rawValue: 1 << 59)

    // MARK: Messages and snapshots

    /// A late report of a peer's log counts as proof that the peer has lost entries (healthy servers are called damaged).
    public static let lateReportsBelieved = Mutations(rawValue: 1 << 61)
    /// A silent follower gets no urgent heartbeats unless many entries are on their way (a slow link causes elections).
    public static let heartbeatsWaitBehindData = Mutations(rawValue: 1 << 62)
    /// Late answers to old requests end a probe, and begin the next (the same entries are sent again and again).
    public static let lateAnswersRepeatProbes = Mutations(rawValue: 1 << 39)
    /// A leader owes a commit index that no heartbeat can tell (each answer causes another heartbeat).
    public static let untellableCommitOwed = Mutations(rawValue: 1 << 63)
    /// 35: a server accepts messages to other nodes, and of other clusters.
    public static let foreignMessagesTaken = Mutations(rawValue: 1 << 56)
    /// 30: a snapshot is installed although this server has committed as much.
    public static let oldSnapshotInstalled = Mutations(rawValue: 1 << 57)
}

extension Node {
    /// Whether a test has planted this fault. It is never so in a real server.
    ///
    /// A rule of the dissertation calls a small function that is named after one safeguard, and only that function has the switch. So the rule
    /// reads as in the dissertation, and the simulator can still show that each safeguard is needed.
    func isPlanted(_ fault: Mutations) -> Bool { settings.mutations.contains(fault) }
}
