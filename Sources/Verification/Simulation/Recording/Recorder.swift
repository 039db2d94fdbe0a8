import StarlingCollections
import Raft
import ReferenceModel
import Replica
import TupleSpace

/// Watches a simulated cluster, and makes a step with one sentence of each change. It leaves out heartbeats and their responses.
final class Recorder {
    typealias Step = RunRecording.Step

    private var steps = Deque<Step>()
    private var omitted = 0
    private var servers: [RunRecording.Server] = []
    private var flights: [(message: RunRecording.Message, arrival: UInt64)] = []
    /// The messages of the present event: those that were sent, and those that the network has lost.
    private var sent: [(message: RunRecording.Message, isLost: Bool)] = []
    private var said: [(kind: Step.Kind, sentence: String)] = []
    /// The last message on each link. Servers repeat their messages, and a repetition is no step.
    private var latest: [[Int]: String] = [:]
    private var words: [UInt64: String] = [:]
    private var faults = 0
    /// Whether an invariant is broken. The recording ends there, even if a script goes on.
    private var hasEnded = false

    func say(_ kind: RunRecording.Step.Kind, _ sentence: String) { said.append((kind, sentence)) }

    /// - Parameter arrival: nil if the message is lost.
    func note(_ message: PeerMessage, from: Int, to: Int, arrival: UInt64?) {
        guard let words = message.plainWords,
            latest.updateValue("\(words) \(arrival == nil)", forKey: [from, to]) != "\(words) \(arrival == nil)"
        else { return }
        let message = RunRecording.Message(from: from, to: to, words: words)
        sent.append((message, arrival == nil))
        if let arrival { flights.append((message, arrival)) }
    }

    /// Makes the steps for everything that has happened since the last call.
    func look(at cluster: SimulatedCluster) {
        guard !hasEnded else { return }
        if let violation = cluster.violation {
            say(.violation, "This breaks the invariant “\(violation.invariant)”: \(violation.details).")
            hasEnded = true
        }
        let now = cluster.servers.map { server(of: $0, cluster) }
        var news = said.filter { $0.kind == .story }
        news += cluster.trace.schedule.dropFirst(faults).map { (.fault, Self.sentence(ofFault: $0)) }
        for (old, new) in zip(servers, now) where old != new { news += Self.changes(from: old, to: new) }
        news += sentences(about: now.map(\.name)) + said.filter { $0.kind != .story }
        (servers, faults, sent, said) = (now, cluster.trace.schedule.count, [], [])
        flights.removeAll { $0.arrival <= cluster.now }
        guard !news.isEmpty else { return }
        let state = state(of: cluster)
        steps += news.map {
            Step(kind: $0.kind, microseconds: cluster.now / 1_000, sentence: $0.sentence, state: state)
        }
        let excess = max(0, steps.count - RunRecording.maximumSteps)
        steps.removeFirst(excess)
        omitted += excess
    }

    func recording(of cluster: SimulatedCluster) -> RunRecording {
        look(at: cluster)
        return RunRecording(steps: Array(steps), omitted: omitted, violation: cluster.violationText)
    }

    // MARK: - State

    private static let shownEntries: UInt64 = 24
    private static let shownTuples = 30

    private func server(of server: SimulatedServer, _ cluster: SimulatedCluster) -> RunRecording.Server {
        guard !server.isRetired else { return .init(name: server.name, role: "unused") }
        let (status, log) = (server.process?.replica.status, server.process?.issued ?? server.durable)
        let last = log.last.rawValue
        let entries = (last - min(last, Self.shownEntries)...last).compactMap { log.stamped(LogIndex($0)) }.map {
            stamped in
            let text = words[stamped.hash] ?? stamped.entry.words
            words[stamped.hash] = text
            return RunRecording.Entry(
                index: stamped.entry.index.rawValue, term: stamped.entry.term.rawValue, words: text)
        }
        return .init(
            name: server.name, role: server.isPaused ? "paused" : status?.role.rawValue ?? "down",
            term: (status?.term ?? log.hardState.term).rawValue, vote: log.hardState.vote.map { cluster.name($0) },
            commit: status?.commit.rawValue ?? 0, snapshot: log.snapshot.index.rawValue, log: entries)
    }

    private func state(of cluster: SimulatedCluster) -> RunRecording.State {
        let (numbers, model) = (servers.indices, cluster.checker.reference.model)
        let cuts = numbers.flatMap { one in numbers.map { [one, $0] } }.filter {
            $0[0] < $0[1]
                && (cluster.network.isBlocked(from: $0[0], to: $0[1])
                    || cluster.network.isBlocked(from: $0[1], to: $0[0]))
        }
        return .init(
            servers: servers, messages: flights.map(\.message), cuts: cuts,
            tuples: model.visibleTuples.suffix(Self.shownTuples).map { String($0.words.prefix(80)) },
            takes: model.waitingTemplates.suffix(Self.shownTuples).map { $0?.words ?? "a transaction" })
    }

    // MARK: - Sentences

    /// Leaves out the time and the fault's number.
    private static func sentence(ofFault line: String) -> String {
        let text = line.split(separator: " ").dropFirst(2).drop { $0.hasPrefix("#") }
        let isServer = text.first?.dropFirst().allSatisfy(\.isNumber) == true && text.dropFirst().first != "coming"
        let words = text.joined(separator: " ")
        return (isServer ? "Server " + words : words.prefix(1).uppercased() + words.dropFirst()) + "."
    }

    private static func changes(from old: RunRecording.Server, to new: RunRecording.Server) -> [(
        kind: Step.Kind, sentence: String
    )] {
        func entries(_ some: [RunRecording.Entry]) -> String {
            some.count == 1
                ? "entry \(some[0].index) (\(some[0].words))"
                : "entries \(some[0].index) to \(some[some.count - 1].index)"
        }
        let name = "Server \(new.name)"
        guard !["down", "unused"].contains(new.role) else { return [] }
        guard !["down", "unused"].contains(old.role) else {
            return [(.role, "\(name) starts, with the term and the log on its disk.")]
        }
        var news: [(kind: Step.Kind, sentence: String)] = []
        if (old.role, old.term) != (new.role, new.term), new.role != "paused" {
            news.append(
                (.role, "\(name) is now \(new.role == "leader" ? "the" : "a") \(new.role) in term \(new.term)."))
        }
        if let vote = new.vote, (old.vote, old.term) != (new.vote, new.term) {
            news.append((.role, "\(name) votes for \(vote == new.name ? "itself" : vote) in term \(new.term)."))
        }
        if new.snapshot > old.snapshot {
            news.append((.log, "\(name) has a snapshot of everything up to entry \(new.snapshot)."))
        }
        let first = max(new.log.first?.index ?? 0, new.snapshot + 1)
        let (gone, added) = (
            old.log.filter { $0.index >= first && !new.log.contains($0) }, new.log.filter { !old.log.contains($0) }
        )
        if !gone.isEmpty { news.append((.log, "\(name) drops \(entries(gone)), which the leader does not have.")) }
        if !added.isEmpty { news.append((.log, "\(name) appends \(entries(added)) to its log.")) }
        if new.commit > old.commit {
            news.append(
                (
                    .log,
                    new.role == "leader"
                        ? "\(name) commits its log up to entry \(new.commit)."
                        : "\(name) learns that entry \(new.commit) is committed."
                ))
        }
        return news
    }

    /// One sentence for equal messages of a server.
    private func sentences(about names: [String]) -> [(kind: Step.Kind, sentence: String)] {
        var (rest, sentences) = (sent[...], [(kind: Step.Kind, sentence: String)]())
        while let first = rest.first {
            let equal = rest.prefix {
                ($0.message.from, $0.message.words, $0.isLost) == (
                    first.message.from, first.message.words, first.isLost
                )
            }
            rest = rest.dropFirst(equal.count)
            let recipients = equal.map { names[$0.message.to] }.joined(separator: ", ")
            let end = first.isLost ? ", but the message is lost." : "."
            sentences.append(
                (.message, "Server \(names[first.message.from]) says to \(recipients): “\(first.message.words)”\(end)"))
        }
        return sentences
    }
}
