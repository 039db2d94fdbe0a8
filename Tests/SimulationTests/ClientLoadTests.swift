import Testing
import TupleSpace

@testable import Simulation

@Suite("The load of simulated clients")
struct ClientLoadTests {
    @Test("Without a majority, a client that gives up a take has at most one cancellation under way for each attempt")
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
        #expect((2...attempts).contains(client.operations.count))
    }
}
