import Raft
import Replica

/// What the lab needs to stage a story, and to explain it.
extension SimulatedCluster {
    /// An entry of a log.
    package struct LogPlace {
        package let index: LogIndex
        let term: Term
    }

    /// Runs the body without reporting broken invariants.
    package func withoutChecks(_ body: () -> Void) {
        checker.reports = false
        body()
        checker.reports = true
    }

    // MARK: - Elections

    /// Advances the server's clock, so that its election timer runs out.
    package func endElectionTimeout(of server: Int) {
        guard let settings = servers[server].process?.replica.settings else { return }
        servers[server].advanceClock(milliseconds: settings.raft.electionTimeoutMilliseconds.upperBound)
    }

    /// The server for which a running server has voted in its present term.
    package func vote(of server: Int) -> Int? {
        servers[server].process?.replica.consensus.vote.flatMap { numbers[$0] }
    }

    /// Whether one running pre-candidate gives up when it gets the other's request for a pre-vote.
    package func givesWay(_ one: Int, to other: Int) -> Bool {
        guard let own = servers[one].process?.issued, let rival = servers[other].process?.issued else { return false }
        return (own.lastTerm, own.last, id(one)) < (rival.lastTerm, rival.last, id(other))
    }

    // MARK: - Logs

    /// The last entry that a running server has applied.
    package func lastApplied(at server: Int) -> LogPlace? {
        let index = appliedIndex(server)
        return servers[server].process?.issued.term(at: index).map { LogPlace(index: index, term: $0) }
    }

    /// Whether the disks of a majority have the entry.
    package func majorityHas(_ entry: LogPlace) -> Bool {
        checker.configuration.isMajority { server($0)?.durable.holds(entry.index, entry.term) ?? false }
    }
}
