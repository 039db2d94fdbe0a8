import ByteCoding
import Raft
import Replica
import TupleSpace

/// Watches all messages between the servers, and tells the story of those that contain a user's command.
final class MessageWatch {
    var story: Story
    var isUp: [Bool]
    var isOver = false
    /// The commands of users. Their bytes are the same in all messages and in the log.
    private var commands: [(bytes: [UInt8], words: String)] = []
    /// The last entry with a user's command that was sent to each server.
    private var sent: [LogIndex]
    private var latest = LogIndex.zero

    init(_ story: Story) {
        self.story = story
        isUp = story.places.map { _ in true }
        sent = story.places.map { _ in .zero }
    }

    /// Notes that a server has stopped. Entries that it gets later are part of the story, even if it had them before.
    func stops(_ server: Int) {
        isUp[server] = false
        sent[server] = .zero
    }

    static func name(_ server: Int) -> String { "server \(Character(UnicodeScalar(UInt8(97 + server))))" }
    func name(_ server: Int) -> String { Self.name(server) }

    func expect(_ command: TupleSpace.Operation, _ words: String) {
        var writer = ByteWriter()
        command.encode(into: &writer)
        commands.append((writer.take(), words))
    }

    /// The order in which running servers become the leader: first c, then a, then b. `loses` drops the other servers' requests for votes. So the
    /// story does not depend on chance, and different leaders stop.
    private static let candidates = [2, 0, 1]

    /// Drops requests for votes from servers that must not lead. All other messages arrive.
    func loses(_ message: PeerMessage, from: Int, to: Int) -> Bool {
        guard !isOver else { return false }
        switch message {
        case .forward(let commands) where isUp[to]: see(commands, from: from, to: to)
        case .raft(let message):
            switch message.body {
            case .preVoteRequest: return from != Self.candidates.first { isUp[$0] }
            case .appendRequest(let request) where isUp[to]:
                for entry in request.entries where entry.kind == .command { see(entry, from: from, to: to) }
            default: break
            }
        default: break
        }
        return false
    }

    private func see(_ forwarded: [[UInt8]], from: Int, to: Int) {
        let words = words(in: forwarded)
        guard !words.isEmpty else { return }
        let sentence = "\(name(from)) passes \"\(words)\" on to \(name(to)), the leader."
        story.steps.append(Step(.message(from: from, to: [to]), words, sentence))
    }

    private func see(_ entry: Entry, from: Int, to: Int) {
        let words = words(in: [entry.payload])
        guard entry.index > sent[to], !words.isEmpty else { return }
        sent[to] = entry.index
        let isNew = entry.index > latest
        latest = max(latest, entry.index)
        if !isNew, case .message(from, let others) = story.steps.last?.shape, story.steps.last?.label == "log: \(words)"
        {
            story.steps[story.steps.count - 1].shape = .message(from: from, to: others + [to])
            return
        }
        let sentence =
            isNew
            ? "\(name(from)) puts \"\(words)\" into the log, and sends the entry to the others."
            : "\(name(from)) sends \(name(to)) the entry that it missed: \"\(words)\"."
        story.steps.append(Step(.message(from: from, to: [to]), "log: \(words)", sentence))
    }

    private func words(in payloads: [[UInt8]]) -> String {
        commands.filter { command in payloads.contains { $0.contains(command.bytes) } }.map(\.words).unique
            .joined(separator: ", ")
    }
}
