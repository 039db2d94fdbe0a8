import Raft
import Replica
import Testing
import TupleSpace

@testable import Simulation

@Suite("The recording of a run")
struct RecordingTests {
    private let cluster = SimulatedCluster.scripted(servers: 3, spares: 1, isRecorded: true)

    private var steps: [RunRecording.Step] { cluster.recording()?.steps ?? [] }

    private func step(_ words: String) throws -> RunRecording.Step {
        try #require(steps.first { $0.sentence.contains(words) }, "no step says “\(words)”")
    }

    /// Only this server's requests for pre-votes arrive.
    private func nominate(_ server: Int) {
        cluster.drops = { message, from, _ in
            if case .raft(let raft) = message, case .preVoteRequest = raft.body { from != server } else { false }
        }
    }

    private func elect(_ server: Int) throws {
        nominate(server)
        try #require(cluster.awaitLeader(among: [server]) == server)
        cluster.run(milliseconds: 60)
    }

    private func write(by client: SimulatedClient) {
        _ = cluster.begin(.write(space: "s", tuple: Tuple([.string("x")])), by: client, at: 0, once: true)
        cluster.run(milliseconds: 60)
    }

    @Test("a new leader has votes and indices, and the others have timers")
    func election() throws {
        try elect(0)
        let state = try step("Server a is now the leader in term 1, with the votes of a").state
        #expect(state.servers[0].followers.map(\.name) == ["b", "c"])
        #expect(state.timers.map { $0 != nil } == [false, true, true, false])
        #expect(steps.last?.state.servers[0].followers.allSatisfy { $0.match > 0 && $0.next == $0.match + 1 } == true)
    }

    @Test("each refusal has the reason for which the server refused")
    func refusals() throws {
        try elect(0)
        let client = cluster.addScriptedClient()
        cluster.separate([0], from: [2])
        write(by: client)
        nominate(2)
        cluster.run(milliseconds: 700)
        _ = try step("Server b says to c: “I would not vote for you, because I have recently heard from the leader, a”")
        cluster.crash(0)
        cluster.run(milliseconds: 700)
        _ = try step("Server b says to c: “I would not vote for you, because my log is more up to date")
        try elect(1)
        _ = try step("Server c says to b: “I refuse, because I have no entry")
    }

    @Test("a crash keeps the synced entries, and names the others")
    func crash() throws {
        try elect(0)
        let client = cluster.addScriptedClient()
        cluster.run(milliseconds: 60)
        let synced = try #require(steps.last).state.servers[1].log
        cluster.stallDisk(1, milliseconds: 1_000)
        write(by: client)
        cluster.crash(1)
        #expect(try step("Server b crashes, and loses only what it has not synced").state.servers[1].log == synced)
        _ = try step("Server b had not finished syncing entr")
    }

    @Test("a change of voters shows both sets, and the viewer opens where the story begins")
    func joint() throws {
        try elect(0)
        cluster.beginStory()
        cluster.tell("Server d joins.", as: .story)
        #expect(cluster.change([.add(cluster.startJoiner(3))], at: 0))
        cluster.run(milliseconds: 1_000)
        _ = try step("a decision now needs a majority of a, b and c, and also a majority of a, b, c and d")
        #expect(steps[try #require(cluster.recording()).opening].sentence == "Server d joins.")
    }
}
