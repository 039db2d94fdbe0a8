extension KnownMutation {
    /// A test file below `Tests` that needs this defence, and checks what happens without it. Nil if only the simulator tests the defence.
    package var directedTest: String? {
        KnownMutation.directedTests.first { $0.value.contains(name) }?.key
    }

    /// The names of the mutations that each test file covers.
    static let directedTests: [String: Set<String>] = [
        "RaftTests/ElectionScenarioTests.swift": [
            "newsAskedAsCandidate", "foreignMessagesTaken", "logComparedByLengthFirst", "preVoteTeachesNoTerm",
            "noCheckQuorum", "voteNotSaved",
        ],
        "RaftTests/LearnerTests.swift": [
            "learnersCount", "departingNotTold", "levelRaisedUnheard", "promotedBehind",
        ],
        "RaftTests/LeaseScenarioTests.swift": [
            "stickyServerStands", "votesBreakLease", "leaseFromArrival", "leaseTrustsOldTime",
            "stickinessForgottenInCrash",
        ],
        "RaftTests/LogScenarioTests.swift": [
            "ackBeforeDurable", "leaderCountsItselfBeforeDurable", "truncateOnOverlap", "countOlderTermCommit",
            "termNotSaved", "phantomDurability", "skipOversizedEntry",
        ],
        "RaftTests/MemberChangeTests.swift": [
            "changesOutOfReach", "changesOverlap", "jointCountsNewVotersOnly", "oneStepChanges",
        ],
        "RaftTests/MembershipScenarioTests.swift": [
            "staleVoters", "learnersRefuseVotes", "changeBeforeOwnTermCommit", "onlyBeginnerLeaves",
            "configurationInForceWhenCommitted", "removedLeadsOn", "compactionLosesMembers", "nonVoterCountsItself",
            "removedCampaigns",
        ],
        "RaftTests/PatienceTests.swift": [
            "pauseIsSilence"
        ],
        "RaftTests/ReadScenarioTests.swift": [
            "readBeforeOwnTermCommit", "confirmReadWithoutRound", "readQuorumMinusOne",
        ],
        "RaftTests/RememberingTests.swift": [
            "olderCopyVotes"
        ],
        "RaftTests/SnapshotScenarioTests.swift": [
            "oldSnapshotInstalled", "keepConflictingTailAfterSnapshot", "staleConfigurationFromSnapshot",
        ],
        "RaftTests/TimingTests.swift": [
            "lateAnswersAreLost", "paceGrowsAtOnce", "roundTripsIncludeDisk", "leaderStaysLost", "hangingDiskStands",
        ],
        "RaftTests/TransferScenarioTests.swift": [
            "leaseSurvivesTransfer", "anyoneHandsOver", "transferNeverGivenUp", "proposalsDuringTransfer",
        ],
        "ReplicaTests/ClockTests.swift": [
            "leaderTrustsItsClock"
        ],
        "ReplicaTests/PlanningTests.swift": [
            "deadlinesNotPlanned"
        ],
        "ReplicaTests/TransferTests.swift": [
            "repairedStaysMute"
        ],
        "SimulationTests/BusyMachineTests.swift": [
            "needlessElectionsForgotten"
        ],
        "SimulationTests/OverloadTests.swift": [
            "appendsRepetitions", "admitsEverything", "heartbeatsWaitBehindData",
        ],
        "SimulationTests/ScenarioTests.swift": [
            "leaseTimeFromWallClock"
        ],
        "WriteAheadLogTests/MutationTests.swift": [
            "snapshotNotSynced", "directoryNotSynced", "hardStateNotRestated", "syncRetried", "lastBatchNotRewritten",
            "nothingReserved", "tornTailIncluded", "tornSegmentReused", "gapAccepted", "damageIsCut",
            "termOfDamageForgotten", "partialSnapshotBelieved",
        ],
    ]
}
