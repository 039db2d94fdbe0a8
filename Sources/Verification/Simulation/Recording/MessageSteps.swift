import PluralNouns
import Raft
import Replica

/// Follows the messages between servers, and makes a sentence of each that is no repetition.
struct MessageSteps {
    enum Obstacle: CaseIterable {
        case cut, down, dropped, lost

        fileprivate func words(_ names: [String]) -> String {
            switch self {
            case .cut: "the way to \(names.inWords) is cut"
            case .down: "\(names.inWords) \(Plural.form(for: names.count, "is", "are")) down at the moment"
            case .dropped: "the script drops it for \(names.inWords)"
            case .lost: "it is lost on the way to \(names.inWords)"
            }
        }
    }

    private struct Channel: Hashable {
        var from: Int
        var to: Int
        /// Nil for messages that are ignored.
        var kind: RunRecording.Message.Kind?
    }

    private var words = MessageWords()
    /// The messages of the present event, each with the reason for its loss.
    private var sent: [(message: RunRecording.Message, loss: Obstacle?)] = []
    private var ignored: [String] = []
    private var latest: [Channel: String] = [:]
    private(set) var onTheirWay: [RunRecording.Message] = []

    mutating func noteArrival(of message: Message, at node: Node, in cluster: SimulatedCluster) {
        guard let sentence = words.noteArrival(of: message, at: node, name: { cluster.name($0) }),
            let from = cluster.numbers[message.from], let to = cluster.numbers[node.id],
            latest.updateValue(sentence, forKey: Channel(from: from, to: to)) != sentence
        else { return }
        ignored.append(sentence)
    }

    /// - Parameter arrival: nil if the network loses the message. It may reach a server that is down now, and starts in time.
    mutating func note(
        _ message: PeerMessage, from: SimulatedServer, to: SimulatedServer, loss: Obstacle?, now: UInt64,
        arrival: UInt64?
    ) {
        guard let sender = from.process?.replica.consensus,
            let said = words.words(of: message, from: sender, to: loss == nil ? to.process?.replica.consensus : nil)
        else { return }
        let mark = "\(said.words) \(String(describing: loss)) \(sender.term) \(from.life) \(to.life)"
        let isRepeated =
            latest.updateValue(mark, forKey: Channel(from: from.number, to: to.number, kind: said.kind)) == mark
        guard !isRepeated || loss == nil && Self.isAlwaysNews(message, said.kind) else { return }
        let recorded = RunRecording.Message(
            from: from.number, to: to.number, kind: said.kind, words: said.words,
            microseconds: now / 1_000...(arrival ?? now) / 1_000)
        sent.append((recorded, loss))
        if arrival != nil { onTheirWay.append(recorded) }
    }

    /// Each round of an election has its own outcome, and equal words may stand for different commands or reads.
    private static func isAlwaysNews(_ message: PeerMessage, _ kind: RunRecording.Message.Kind) -> Bool {
        if case .forward = message { return true }
        if case .raft(let raft) = message, case .preVoteResponse = raft.body { return true }
        return kind == .vote || kind == .read
    }

    /// Ends the present event. Equal messages of a server share one sentence.
    mutating func takeSentences(now: UInt64, name: (Int) -> String) -> [String] {
        onTheirWay.removeAll { $0.microseconds.upperBound <= now / 1_000 }
        var sentences = ignored
        ignored = []
        while let first = sent.first?.message {
            let equal = sent.filter { ($0.message.from, $0.message.words) == (first.from, first.words) }
            sent.removeAll { ($0.message.from, $0.message.words) == (first.from, first.words) }
            let obstacles = Obstacle.allCases.compactMap { obstacle in
                let missed = Set(equal.filter { $0.loss == obstacle }.map(\.message.to)).sorted().map(name)
                return missed.isEmpty ? nil : obstacle.words(missed)
            }
            let recipients = Set(equal.map(\.message.to)).sorted().map(name).inWords
            let end = obstacles.isEmpty ? "" : " But \(obstacles.joined(separator: ", and "))."
            let stop = first.words.hasSuffix("?") ? "" : "."
            sentences.append("Server \(name(first.from)) says to \(recipients): “\(first.words)”\(stop)\(end)")
        }
        return sentences
    }
}
