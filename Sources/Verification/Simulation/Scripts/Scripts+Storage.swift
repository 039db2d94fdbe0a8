import Raft
import Replica
import TupleSpace

extension Scripts {
    static let storage: [Script] = [
        Script(
            name: "the first segments are gone", claim: "what is durable survives a crash", seeds: 3,
            failure: { compactedHardState($0, $1) }),
        Script(
            name: "a disk goes back in time", claim: "committed entries stay", seeds: 8,
            failure: { olderCopy($0, $1) }),
    ]

    private static func filler(_ number: Int, bytes: Int = 20_000) -> TupleSpace.Operation {
        .write(space: "jobs", tuple: Tuple([.string(String(repeating: "x", count: bytes)), .int(Int64(number))]))
    }

    /// Two of three servers write entries that the third one does not get. Then the disk of one of the two is replaced with an older copy, so that
    /// the servers without the entries are the majority. The server that has them is slow to stand for election.
    package static func olderCopy(_ seed: UInt64, _ options: SimulationOptions) -> String? {
        let cluster = SimulatedCluster.scripted(servers: 3, seed: seed, options)
        let client = cluster.addScriptedClient()
        guard let leader = cluster.awaitLeader() else { return "no leader" }
        cluster.run(milliseconds: 200)
        let (away, forgetful) = ((leader + 1) % 3, (leader + 2) % 3)
        cluster.copyDisk(forgetful)
        cluster.isolate(away)
        for number in 0..<10 {
            let written = cluster.begin(write(number), by: client, at: leader)
            guard cluster.reply(to: written, of: client)?.isWritten ?? false else {
                return cluster.violationText ?? "nothing is written"
            }
        }
        cluster.putBack(forgetful)
        cluster.run(milliseconds: 400)
        cluster.setClockRate(leader, percent: 10)
        cluster.healNetwork()
        cluster.restart(forgetful)
        cluster.run(milliseconds: 1_500)
        return cluster.recover()
    }

    /// The log segment that contains the term and the vote is compacted away.
    package static func compactedHardState(_ seed: UInt64, _ options: SimulationOptions) -> String? {
        let cluster = SimulatedCluster.scripted(servers: 1, seed: seed, options) {
            $0.snapshotEntries = 6
            $0.trailingEntries = 0
        }
        let client = cluster.addScriptedClient()
        for number in 0..<40 {
            let written = cluster.begin(filler(number), by: client)
            guard cluster.reply(to: written, of: client)?.isWritten ?? false else {
                return cluster.violationText ?? "nothing is written"
            }
            cluster.run(milliseconds: 20)
        }
        cluster.crash(0)
        cluster.restart(0)
        return cluster.recover()
    }
}
