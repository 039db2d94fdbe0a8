import Raft
import Simulation
import TupleSpace

/// Sends a script's requests, tells their results, and ends the run when one of them breaks a promise.
final class ScriptClients {
    private static let space = "class"

    private let cluster: SimulatedCluster
    private var clients: [SimulatedClient] = []
    private var calls: [ClientCall] = []
    /// The calls without a response, each with the simulator's number for it.
    private var open: [(call: Int, operation: UInt64)] = []
    private var spellings = Set<String>()
    /// An entry that is at least as late as the last change that a client was told of.
    private var acknowledged: SimulatedCluster.LogPlace?
    /// For each read that was sent to a server that had not applied `acknowledged`, that entry.
    private var missedEntries: [Int: SimulatedCluster.LogPlace] = [:]
    private(set) var areHarmed = false

    init(_ cluster: SimulatedCluster) { self.cluster = cluster }

    func openSessions(_ count: Int) {
        clients = (0..<count).map { _ in cluster.addScriptedClient() }
        for client in clients { client.keepsFailedOperations = true }
    }

    /// - Returns: the number of the call.
    func send(_ request: RunScript.Request, by client: Int, to server: Int) -> Int {
        open.append((calls.count, begin(request, by: clients[client], at: server)))
        calls.append(ClientCall(request: request, client: client, server: server, began: cluster.now))
        noteMissedEntry(of: calls.count - 1)
        return calls.count - 1
    }

    func isOpen(_ call: Int) -> Bool { open.contains { $0.call == call } }

    /// Sends the latest open request again.
    func retry(at server: Int?) {
        guard let (call, operation) = open.last else { return cluster.tell("No request waits for its result.") }
        if let server { calls[call].server = server }
        noteMissedEntry(of: call)
        cluster.resend(operation, by: clients[calls[call].client], to: calls[call].server)
    }

    func tellNoResult(of call: Int) { tell(calls[call], "has no result so far") }

    func tellOpenCalls() { for (call, _) in open { tell(calls[call], "ends without a result") } }

    /// Call it after every event.
    func collectResults() {
        for (number, operation) in open {
            guard let reply = clients[calls[number].client].replies[operation] else { continue }
            open.removeAll { $0.call == number }
            finish(number, with: reply)
        }
    }

    private func noteMissedEntry(of call: Int) {
        guard calls[call].isRead else { return }
        missedEntries[call] = acknowledged.flatMap { cluster.appliedIndex(calls[call].server) < $0.index ? $0 : nil }
    }

    private func begin(_ request: RunScript.Request, by client: SimulatedClient, at server: Int) -> UInt64 {
        let operation: TupleSpace.Operation
        switch request {
        case .write(let word, nil): operation = .write(space: Self.space, tuple: Tuple([value(word)]))
        case .write(let word, let lease?):
            operation = .writeLeased(space: Self.space, tuple: Tuple([value(word)]), leaseMilliseconds: lease)
        case .take(let word, let blocks):
            let template = Template([word.map { .literal(value($0)) } ?? .any])
            operation = .take(space: Self.space, template: template, timeout: blocks ? .forever : .none, holds: false)
        case .read:
            let page = Page(limit: RunScript.maximumLines)
            return cluster.begin(
                .readAll(space: Self.space, template: Template([.any]), page: page), by: client, at: server, once: true)
        }
        return cluster.begin(operation, by: client, at: server, once: true)
    }

    /// The space compares bytes, and Unicode has two spellings of “é”. So a word keeps its first spelling.
    private func value(_ word: String) -> Value { .string(spellings.insert(word).memberAfterInsert) }

    private func finish(_ number: Int, with reply: Reply) {
        let tuples: [StoredTuple]
        switch (calls[number].request, reply) {
        case (.write, _), (_, .noMatch): tuples = []
        case (_, .found(let one, _)): tuples = [one]
        case (_, .tuples(let all, _)): tuples = all
        default: return tell(calls[number], "gets a response that does not say what it has found")
        }
        calls[number].found = tuples.flatMap(\.tuple.fields).compactMap {
            if case .string(let word) = $0 { word } else { nil }
        }
        calls[number].ended = cluster.now
        let call = calls[number]
        let found = call.found.isEmpty ? "nothing" : call.found.map { "“\($0)”" }.joined(separator: ", ")
        if case .write = call.request { tell(call, "is acknowledged") } else { tell(call, "returns \(found)") }
        if !call.isRead { acknowledged = cluster.lastApplied(at: call.server) ?? acknowledged }
        guard let harm = ClientPromises(calls: calls).harm(in: call) else { return }
        areHarmed = true
        cluster.end(withHarm: explanation(of: harm, in: number))
    }

    /// Clients cannot tell a stale read from a lost change, and know nothing of leaders. So this asks the servers.
    private func explanation(of harm: ClientPromises.Harm, in number: Int) -> String {
        let call = calls[number]
        if let missed = missedEntries[number], cluster.majorityHas(missed) {
            return "A read is stale: \(harm.evidence). A majority has the change, but \(RunScript.name(call.server)) "
                + "has answered from an earlier state."
        }
        let rival = calls.last { $0.ended != nil && $0.server != call.server && cluster.isLeader($0.server) }
        guard let rival, cluster.isLeader(call.server) else { return harm.sentence }
        let leaders = [rival.server, call.server].sorted().map(RunScript.name).joined(separator: " and ")
        return "Two leaders disagree, \(leaders). \(harm.sentence)"
    }

    private func tell(_ call: ClientCall, _ outcome: String) {
        let request =
            switch call.request {
            case .write(let word, _): "write of “\(word)”"
            case .take(let word?, _): "take of “\(word)”"
            case .take: "take"
            case .read: "read"
            }
        cluster.tell("Client \(call.client + 1)’s \(request) \(call.place) \(outcome).")
    }
}
