import StarlingCollections
import Raft
import Replica
import TupleSpace

/// Watches a simulated cluster, and makes a step with one sentence of each change.
final class Recorder {
    typealias Step = RunRecording.Step

    private var steps = Deque<Step>()
    private var omitted = 0
    private var servers: [RunRecording.Server] = []
    private var reader = StateReader()
    var messages = MessageSteps()
    private var said: [(kind: Step.Kind, sentence: String)] = []
    /// The server to which each operation of a client was last sent.
    private var asked: [UInt64: Int] = [:]
    /// The number of steps before the story, including omitted ones.
    private var preparations = 0
    private var faults = 0
    private var hasShownViolation = false

    func say(_ kind: RunRecording.Step.Kind, _ sentence: String) { said.append((kind, sentence)) }

    func beginStory() { preparations = omitted + steps.count }

    func note(_ operation: ClientOperation, of client: Int, to server: SimulatedServer) {
        let earlier = asked.updateValue(server.number, forKey: operation.id)
        // Clients repeat a request all the time while they wait, unless a script decides that.
        guard earlier != server.number || operation.isSentOnce else { return }
        if case .command(let command) = operation.kind { reader.note(command) }
        let verb = earlier == nil ? "asks" : "repeats its request at"
        say(.client, "Client \(client + 1) \(verb) server \(server.name): \(operation.kind.plainWords.prefix(120)).")
    }

    /// Makes the steps for everything that has happened since the last call.
    func look(at cluster: SimulatedCluster) {
        if hasShownViolation, !cluster.playsOn { return }
        if !hasShownViolation, let violation = cluster.violation {
            say(
                .violation,
                "This breaks the invariant “\(violation.invariant)”: \(Self.countingClientsFromOne(violation.details))."
            )
            hasShownViolation = true
        }
        let now = reader.servers(of: cluster)
        var news = said.filter { $0.kind == .story }
        news += cluster.trace.schedule.dropFirst(faults).map { (.fault, Self.sentence(ofFault: $0)) }
        for (old, new) in zip(servers, now) where old != new { news += ServerChange(old: old, new: new).sentences }
        news += messages.takeSentences(now: cluster.now) { now[$0].name }.map { (.message, $0) }
        news += said.filter { $0.kind != .story }
        (servers, faults, said) = (now, cluster.trace.schedule.count, [])
        guard !news.isEmpty else { return }
        var state = reader.state(of: cluster, now)
        state.messages = messages.onTheirWay
        steps += news.map {
            Step(kind: $0.kind, microseconds: cluster.now / 1_000, sentence: $0.sentence, state: state)
        }
        let excess = max(0, steps.count - RunRecording.maximumSteps)
        steps.removeFirst(excess)
        omitted += excess
    }

    func recording(of cluster: SimulatedCluster) -> RunRecording {
        look(at: cluster)
        return RunRecording(steps: Array(steps), omitted: omitted, opening: opening, violation: cluster.violationText)
    }

    private var opening: Int { max(0, min(preparations - omitted, steps.count - 1)) }

    /// Leaves out the time and the fault's number.
    private static func sentence(ofFault line: String) -> String {
        let text = line.split(separator: " ").dropFirst(2).drop { $0.hasPrefix("#") }
        let isServer = text.first?.dropFirst().allSatisfy(\.isNumber) == true && text.dropFirst().first != "coming"
        let words = countingClientsFromOne(text.joined(separator: " "))
        return (isServer ? "Server " + words : words.prefix(1).uppercased() + words.dropFirst()) + "."
    }

    /// The trace and the checkers count clients from 0.
    private static func countingClientsFromOne(_ text: String) -> String {
        text.replacing(#/client (\d{1,3})\b/#) { "client \((Int($0.1) ?? 0) + 1)" }
    }
}
