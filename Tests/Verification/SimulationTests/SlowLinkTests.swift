import Raft
import Replica
import Testing
import TupleSpace

@testable import Simulation

/// Long writes over links on which each takes most of a second.
@Suite("Slow links")
struct SlowLinkTests {
    private static let bytes = 90_000

    private func longWrite(_ number: Int) -> TupleSpace.Operation {
        .write(
            space: "jobs", tuple: Tuple([.string(String(repeating: "x", count: Self.bytes)), .int(Int64(number))]))
    }

    /// The leader's log would grow by repetitions: what stands in it, in bytes.
    private func committedBytes(_ cluster: SimulatedCluster) -> Int {
        cluster.checker.committed.reduce(0) { $0 + $1.entry.payload.count }
    }

    @Test(
        "Ten long writes at once depose nobody, take as long as their bytes do, and hold up short ones for a moment",
        arguments: [true, false], 1...3 as ClosedRange<UInt64>)
    func burst(atLeader: Bool, seed: UInt64) throws {
        let cluster = SimulatedCluster.scripted(servers: 3, seed: seed) {
            $0.resendMilliseconds = 1_000
            $0.raft.maximumRequestBytes = 100_000
        }
        let client = cluster.addScriptedClient()
        let leader = try #require(cluster.awaitLeader())
        let server = atLeader ? leader : (leader + 1) % 3
        cluster.run(milliseconds: 500)
        let elections = cluster.elections
        cluster.slowLinks(bytesPerSecond: 100_000)
        let writes = (0..<10).map { cluster.begin(longWrite($0), by: client, at: server, once: true) }
        for number in 0..<5 {
            let short = cluster.begin(Scripts.write(number), by: client, at: server, once: true)
            let reply = cluster.reply(to: short, of: client, within: 3_500)
            #expect(reply?.isWritten ?? false, "short write \(number): \(String(describing: reply))")
        }
        for (number, write) in writes.enumerated() {
            let reply = cluster.reply(to: write, of: client, within: 15_000)
            #expect(reply?.isWritten ?? false, "long write \(number): \(String(describing: reply))")
        }
        #expect(cluster.elections == elections)
        #expect(committedBytes(cluster) < 11 * Self.bytes)
        #expect(cluster.violationText == nil)
    }
}
