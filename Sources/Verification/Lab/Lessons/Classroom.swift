import Raft
import Replica
import Simulation
import TupleSpace

/// A recorded cluster in which a lesson decides who may stand for election. So its story does not depend on chance.
final class Classroom {
    let cluster: SimulatedCluster
    /// Returns true for further messages that are lost.
    var loses: (_ body: Message.Body, _ from: Int, _ to: Int) -> Bool = { _, _, _ in false }
    /// The server that may stand for election.
    private var candidate: Int?

    init(servers: Int, _ options: SimulationOptions, _ adjust: (inout ReplicaSettings) -> Void = { _ in }) {
        var options = options
        options.isRecorded = true
        cluster = SimulatedCluster.scripted(servers: servers, options, adjust)
        cluster.mayRepeatTuples = true
        cluster.drops = { [unowned self] message, from, to in
            guard case .raft(let raft) = message else { return false }
            if case .preVoteRequest = raft.body, from != candidate { return true }
            return loses(raft.body, from, to)
        }
    }

    func tell(_ sentence: String) { cluster.tell(sentence) }

    /// From now on, only this server's requests for pre-votes arrive.
    func nominate(_ server: Int?) { candidate = server }

    /// Runs until something is so. If it never is, the lesson has gone wrong, and says so.
    func wait(for what: String, _ condition: () -> Bool) {
        if !cluster.run(upTo: 10_000, until: { _ in condition() }) {
            cluster.report(Lesson.stuck, "it waits for \(what)")
        }
    }

    /// Runs until this server leads, and has committed its first entry.
    func elect(_ server: Int) {
        nominate(server)
        if cluster.awaitLeader(among: [server]) == nil {
            cluster.report(Lesson.stuck, "server number \(server) is not elected")
        }
    }

    /// Elects server a, and opens a client's session.
    func begin() -> SimulatedClient {
        tell("First, server a is elected (the lesson drops the others’ pre-votes), and a client opens its session.")
        elect(0)
        let client = cluster.addScriptedClient()
        cluster.run(milliseconds: 60)
        return client
    }

    func last(_ server: Int) -> UInt64 { cluster.status(server)?.last.rawValue ?? 0 }

    static func write(_ word: String) -> TupleSpace.Operation { .write(space: "class", tuple: Tuple([.string(word)])) }

    /// Sends a request, and runs until it has a response.
    func ask(_ operation: TupleSpace.Operation, by client: SimulatedClient, at server: Int) {
        let number = cluster.begin(operation, by: client, at: server)
        wait(for: "a response") { cluster.reply(to: number, of: client, within: 0) != nil }
    }

    /// Runs until all running servers have applied the same entries.
    func settle() {
        cluster.run(milliseconds: 60)
        wait(for: "equal logs") {
            Set((0..<cluster.serverCount).filter(cluster.isUp).map { cluster.appliedIndex($0) }).count == 1
        }
    }
}
