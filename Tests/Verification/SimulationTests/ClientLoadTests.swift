import Testing
import TupleSpace

@testable import Simulation

@Suite("The load of simulated clients")
struct ClientLoadTests {
    @Test("A client that gives up a take waits for one round of cancellations before the next, and the take ends")
    func cancellations() throws {
        let cluster = SimulatedCluster.scripted(servers: 3)
        let client = cluster.addScriptedClient()
        let take = TupleSpace.Operation.take(space: "jobs", template: Template([.any]), timeout: .forever, holds: false)
        cluster.crash(0)
        cluster.crash(1)
        let number = cluster.begin(.keyed(key: "k", digest: [1], take), by: client)
        client.isWindingDown = true
        cluster.run(milliseconds: 6_000)
        let attempts = try #require(client.operations.first { $0.id == number }).attempts
        #expect(attempts >= 10)
        #expect(client.operations.count == 2)
        cluster.restart(0)
        cluster.restart(1)
        #expect(cluster.reply(to: number, of: client) != nil)
        #expect(cluster.violationText == nil)
    }

    @Test("A client that floods the cluster fails the run")
    func flood() {
        let cluster = SimulatedCluster.scripted(servers: 1)
        let client = cluster.addScriptedClient()
        let count = Query.count(space: "jobs", template: Template([.any]))
        for _ in 0..<5_000 { _ = cluster.begin(count, by: client) }
        #expect(cluster.violationText == nil)
        _ = cluster.begin(count, by: client)
        #expect(cluster.violationText?.contains("clients do not flood the cluster") == true)
    }
}
