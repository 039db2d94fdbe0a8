import Raft
import Replica

/// The result of a long quiet time, in a network that only loses messages.
package struct DayResult: Sendable {
    package var linkMilliseconds: Double
    package var lossPerMillion: Int
    package var hours: Double
    package var servers: Int
    package var events: UInt64
    /// Real time.
    package var seconds: Double
    /// Elections after the first one. There was no reason for them.
    package var needlessElections: Int
    /// The shortest election timeout to which the cluster has adapted.
    package var timeoutMilliseconds: UInt64
    /// The time after each death of a leader until another one had committed an entry of its term.
    package var failoverMilliseconds: [UInt64]
    /// Another violation, or nil if there was none.
    package var violation: String?

    package var longestFailover: UInt64 { failoverMilliseconds.max() ?? 0 }

    /// The maximum time of a failover. The crash is noticed within twice the shortest timeout plus a message's delay. Then a pre-vote, a vote and an
    /// entry follow. Each of them needs a round trip, and may be lost and repeated once.
    package var failoverBound: UInt64 { 6 * timeoutMilliseconds + UInt64(20 * linkMilliseconds) + 500 }

    /// The failure in words, or nil if there was none.
    var failure: String? {
        holds ? nil : violation ?? "\(needlessElections) needless elections, failover in \(longestFailover) ms"
    }

    package var holds: Bool { violation == nil && needlessElections == 0 && longestFailover <= failoverBound }
}

extension Simulator {
    /// Keeps a cluster with adaptive timeouts idle for a long time, and then kills its leader several times.
    /// - Parameters:
    ///   - linkMilliseconds: the delay of every link in one direction. A tenth of it is jitter.
    ///   - lossPerMillion: how many of a million messages are lost.
    package static func day(
        linkMilliseconds: Double, lossPerMillion: Int = 20_000, hours: Double = 24, servers: Int = 3, seed: UInt64 = 1,
        mutations: Mutations = []
    ) -> DayResult {
        let clock = ContinuousClock()
        let began = clock.now
        let cluster = quietCluster(
            linkMilliseconds, lossPerMillion: lossPerMillion, servers: servers, seed: seed, mutations: mutations)
        var result = DayResult(
            linkMilliseconds: linkMilliseconds, lossPerMillion: lossPerMillion, hours: hours, servers: servers,
            events: 0,
            seconds: 0, needlessElections: 0, timeoutMilliseconds: 0, failoverMilliseconds: [])
        if cluster.awaitLeader(within: 60_000) == nil { result.violation = "nobody is elected within a minute" }
        // Wait until the timeouts have adapted.
        cluster.run(milliseconds: 10_000)
        let before = cluster.statistics.elections
        cluster.run(milliseconds: UInt64(hours * 3_600_000))
        result.needlessElections = Int(cluster.statistics.elections - before)
        result.timeoutMilliseconds = cluster.leader.flatMap { cluster.status($0) }?.electionTimeoutMilliseconds ?? 0
        for _ in 0..<5 where cluster.violationText == nil {
            guard let leader = cluster.leader else { break }
            let dies = cluster.now
            cluster.crash(leader)
            let others = cluster.servers.indices.filter { $0 != leader }
            if cluster.awaitLeader(among: others, within: 120_000) == nil {
                result.violation = "no failover within two minutes"
            }
            result.failoverMilliseconds.append((cluster.now - dies) / 1_000_000)
            // A dead machine does not return at once. If it did, it would only have been late.
            cluster.run(milliseconds: 3_000)
            cluster.restart(leader)
            cluster.run(milliseconds: 17_000)
        }
        result.violation = cluster.violationText ?? result.violation
        result.events = cluster.step
        result.seconds = (clock.now - began).inSeconds
        return result
    }

    static func quietCluster(
        _ linkMilliseconds: Double, lossPerMillion: Int = 20_000, servers: Int = 3, seed: UInt64 = 1,
        mutations: Mutations = []
    ) -> SimulatedCluster {
        var options = SimulationOptions()
        options.servers = servers
        options.linkMilliseconds = linkMilliseconds
        options.mutations = mutations
        var settings = ReplicaSettings()
        settings.statusIntervalMilliseconds = 5_000
        settings.raft.mutations = mutations
        let cluster = SimulatedCluster(seed: seed, options: options, faults: Faults.none, settings: settings)
        cluster.network.profile.lossPerMillion = lossPerMillion
        cluster.tick = 18_000_000...20_000_000
        return cluster
    }
}
