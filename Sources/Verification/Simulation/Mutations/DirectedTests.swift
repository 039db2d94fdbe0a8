extension KnownMutation {
    /// A test file below `Tests` that needs this defence, and checks what happens without it. Nil if only the simulator tests the defence.
    package var directedTest: String? {
        KnownMutation.directedTests.first { $0.value.contains(name) }?.key
    }

    /// The names of the mutations that each test file covers.
    static let directedTests: [String: Set<String>] = [
        "Engine/RaftTests/ElectionScenarioTests.swift": [
            "newsAskedAsCandidate", "foreignMessagesTaken", "logComparedByLengthFirst", "preVoteTeachesNoTerm",
            "noCheckQuorum", "voteNotSaved",
        ],
        "Engine/RaftTests/SlowLinkTests.swift": [
            "lateAnswersRepeatProbes", "untellableCommitOwed",
        ],
        "Engine/RaftTests/LearnerTests.swift": [
            "learnersCount", "departingNotTold", "levelRaisedUnheard", "promotedBehind",
        ],
        "Engine/RaftTests/LeaseScenarioTests.swift": [
            "stickyServerStands", "votesBreakLease", "leaseFromArrival", "leaseTrustsOldTime",
            "stickinessForgottenInCrash",
        ],
        "Engine/RaftTests/LogScenarioTests.swift": [
            "ackBeforeDurable", "leaderCountsItselfBeforeDurable", "truncateOnOverlap", "countOlderTermCommit",
            "termNotSaved", "phantomDurability", "skipOversizedEntry",
        ],
        "Engine/RaftTests/MemberChangeTests.swift": [
            "changesOutOfReach", "changesOverlap", "jointCountsNewVotersOnly", "oneStepChanges",
        ],
        "Engine/RaftTests/MembershipScenarioTests.swift": [
            "staleVoters", "learnersRefuseVotes", "changeBeforeOwnTermCommit", "onlyBeginnerLeaves",
            "configurationInForceWhenCommitted", "removedLeadsOn", "compactionLosesMembers", "nonVoterCountsItself",
            "removedCampaigns",
        ],
        "Engine/RaftTests/TimeoutFloorTests.swift": [
            "pauseIsSilence"
        ],
        "Engine/RaftTests/ReadScenarioTests.swift": [
            "readBeforeOwnTermCommit", "confirmReadWithoutRound", "readQuorumMinusOne",
        ],
        "Engine/RaftTests/RememberingTests.swift": [
            "olderCopyVotes"
        ],
        "Engine/RaftTests/SnapshotScenarioTests.swift": [
            "oldSnapshotInstalled", "keepConflictingTailAfterSnapshot", "staleConfigurationFromSnapshot",
        ],
        "Engine/RaftTests/TimingTests.swift": [
            "lateAnswersAreLost", "paceGrowsAtOnce", "roundTripsIncludeDisk", "leaderStaysLost", "hangingDiskStands",
        ],
        "Engine/RaftTests/TransferScenarioTests.swift": [
            "leaseSurvivesTransfer", "anyoneHandsOver", "transferNeverGivenUp", "proposalsDuringTransfer",
        ],
        "Engine/ReplicaTests/ClockTests.swift": [
            "leaderTrustsItsClock"
        ],
        "Engine/ReplicaTests/PlanningTests.swift": [
            "deadlinesNotPlanned"
        ],
        "Engine/ReplicaTests/ReadFloorTests.swift": [
            "readsBelowFloor"
        ],
        "Verification/SimulationTests/SeedTests.swift": [
            "lostStateCostsLog"
        ],
        "Engine/ReplicaTests/TransferTests.swift": [
            "repairedStaysMute"
        ],
        "Engine/TupleFilesTests/DamageTests.swift": [
            "anyTupleFileFits"
        ],
        "Engine/TupleFilesTests/PlacementTests.swift": [
            "changedRowsCount", "changedTuplesAreEvicted", "evictedTuplesAreFree",
        ],
        "Verification/SimulationTests/BusyMachineTests.swift": [
            "needlessElectionsForgotten"
        ],
        "Verification/SimulationTests/LastingFaultTests.swift": [
            "compactionIgnoresCatchUps"
        ],
        "Verification/SimulationTests/OverloadTests.swift": [
            "appendsRepetitions", "admitsEverything", "heartbeatsWaitBehindData",
        ],
        "Verification/SimulationTests/ScenarioTests.swift": [
            "leaseTimeFromWallClock"
        ],
        "Engine/WriteAheadLogTests/MutationTests.swift": [
            "snapshotNotSynced", "directoryNotSynced", "hardStateNotRestated", "syncRetried", "lastBatchNotRewritten",
            "nothingReserved", "tornTailIncluded", "tornSegmentReused", "gapAccepted", "damageIsCut",
            "termOfDamageForgotten", "partialSnapshotBelieved",
        ],
    ]
}
