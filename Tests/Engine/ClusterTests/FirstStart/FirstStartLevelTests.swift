import ByteCoding
import Raft
import Testing

@testable import Cluster

@Suite("The feature level of a first configuration")
struct FirstStartLevelTests {
    private let plans: [ServerPlan]

    init() throws { plans = try makePlans(["a", "b", "c"]) }

    /// A message to server `a`. Servers `b` and `c` have the ids 2 and 3.
    private func message(from index: Int, level: UInt32? = nil, holding: Configuration? = nil) -> FirstStartMessage {
        FirstStartMessage(
            name: plans[index].name, node: NodeID(UInt64(index + 1)), plan: plans[index].digest,
            configuration: holding, isFinished: false, asks: true, featureLevel: level)
    }

    private func configuration(level: UInt32) -> Configuration {
        let members = plans[0].servers.enumerated().map { $1.member(id: NodeID(UInt64($0 + 1))) }
        return Configuration(members: members, featureLevel: level)
    }

    /// Server `a`, after it has received these messages.
    private func server(after messages: [FirstStartMessage]) -> FirstStartServer {
        var server = FirstStartServer(plans[0], node: 1)
        server.featureLevel = 14
        server.boot()
        for message in messages { _ = server.step(.message(message, from: message.name)) }
        return server
    }

    private func encoded(_ message: FirstStartMessage) -> [UInt8] {
        var writer = ByteWriter()
        message.encode(into: &writer)
        return writer.take()
    }

    private func decoded(_ bytes: [UInt8]) -> FirstStartMessage? {
        bytes.withUnsafeBytes { try? FirstStartMessage(decoding: $0) }
    }

    @Test(
        "It is the lowest level of the founders", arguments: [[14, 14, 14], [15, 14, 16], [14, 14, 5]] as [[UInt32]])
    func lowest(_ levels: [UInt32]) {
        var world = FirstStartWorld(plans)
        for index in levels.indices { world.servers[index].featureLevel = levels[index] }
        world.heal()
        #expect(world.violation == nil)
        #expect(world.servers.allSatisfy { $0.adopted?.featureLevel == levels.min() })
    }

    @Test("A server waits for a level that was lost, and keeps those that it has heard")
    func lostLevel() {
        let heard = message(from: 1, level: 14).forAllReleases + [message(from: 2)]
        #expect(server(after: heard).storing == nil)
        #expect(server(after: heard).machine?.waitingFor.map(\.name) == ["c"])
        #expect(server(after: heard + [message(from: 2, level: 14)]).storing == configuration(level: 14))
    }

    @Test("A level does not count for a server's next data directory")
    func wiped() {
        var wiped = message(from: 1)
        wiped.node = NodeID(22)
        #expect(server(after: [message(from: 1, level: 14), wiped, message(from: 2, level: 14)]).storing == nil)
    }

    @Test("Beside a release that states no level, a server adopts that release's configuration")
    func olderFounder() {
        let first = configuration(level: 1)
        var server = server(after: [message(from: 1, level: 14), message(from: 2), message(from: 2, holding: first)])
        let sent = server.step(.persisted)
        #expect(sent.map(\.message.configuration) == [first])
        #expect(sent.allSatisfy { encoded($0.message).first == 1 }, "older releases can read it")
        _ = server.step(.message(message(from: 1, holding: first), from: "b"))
        #expect(server.adopted == first)
    }

    @Test("A server refuses a configuration at a level that it does not support", arguments: [0, 15] as [UInt32])
    func unsupported(_ level: UInt32) {
        let server = server(after: [message(from: 1, holding: configuration(level: level))])
        #expect(server.storing == nil && server.refusal == .conflict("b"))
    }

    @Test("A message with a level is sent in both versions")
    func versions() {
        let forms = message(from: 1, level: 14).forAllReleases
        #expect(forms == [message(from: 1, level: 14), message(from: 1)])
        #expect(forms.map { encoded($0).first } == [2, 1])
        #expect(forms.compactMap { decoded(encoded($0)) } == forms)
        #expect(decoded(encoded(message(from: 1, level: 0))) == nil)
        #expect(message(from: 1).forAllReleases.count == 1)
    }
}
