import Raft
import Replica

/// Follows the messages between servers, and makes a sentence of each that is no repetition.
struct MessageSteps {
    enum Fate {
        case arrives(at: UInt64)
        /// The reason continues "…, but".
        case lost(String)
    }

    private struct Channel: Hashable {
        var from: Int
        var to: Int
        /// Nil for messages that are ignored.
        var kind: RunRecording.Message.Kind?
    }

    private var words = MessageWords()
    /// The messages of the present event, each with the reason for its loss.
    private var sent: [(message: RunRecording.Message, loss: String?)] = []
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

    mutating func note(_ message: PeerMessage, from: SimulatedServer, to: SimulatedServer, _ fate: Fate, now: UInt64) {
        var (arrival, loss) = (now, String?.none)
        switch fate {
        case .arrives(let time): arrival = time
        case .lost(let reason): loss = reason
        }
        guard let sender = from.process?.replica.consensus,
            let said = words.words(of: message, from: sender, to: loss == nil ? to.process?.replica.consensus : nil)
        else { return }
        let mark = "\(said.words) \(loss ?? "") \(sender.term) \(from.life) \(to.life)"
        let isRepeated =
            latest.updateValue(mark, forKey: Channel(from: from.number, to: to.number, kind: said.kind)) == mark
        guard !isRepeated || loss == nil && Self.isAlwaysNews(message, said.kind) else { return }
        let recorded = RunRecording.Message(
            from: from.number, to: to.number, kind: said.kind, words: said.words,
            microseconds: now / 1_000...arrival / 1_000)
        sent.append((recorded, loss))
        if loss == nil { onTheirWay.append(recorded) }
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
        while let (first, loss) = sent.first {
            func isEqual(_ other: (message: RunRecording.Message, loss: String?)) -> Bool {
                other.message.from == first.from && other.message.words == first.words && other.loss == loss
            }
            let recipients = Set(sent.filter(isEqual).map(\.message.to)).sorted().map(name).inWords
            sent.removeAll(where: isEqual)
            let end = loss.map { ", but \($0)." } ?? (first.words.hasSuffix("?") ? "" : ".")
            sentences.append("Server \(name(first.from)) says to \(recipients): “\(first.words)”\(end)")
        }
        return sentences
    }
}
