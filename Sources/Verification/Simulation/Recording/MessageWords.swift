import Raft
import Replica

/// Puts the messages between servers into the words that their senders might say.
///
/// A response does not say why it refuses, and it may wait for the disk. So this type asks the node for its reason when the request arrives.
struct MessageWords {
    typealias Said = (kind: RunRecording.Message.Kind, words: String)

    /// The fields of a refusal that lead to its request.
    private enum Subject: Hashable {
        case preVote(sentAt: UInt64)
        case vote(Term)
        case append(after: LogIndex)
        case oldLeader(sentAt: UInt64, Term)
    }

    private struct Refusal: Hashable {
        var from: NodeID
        var to: NodeID
        var subject: Subject
    }

    private var reasons: [Refusal: String] = [:]
    /// The latest round of confirmation for reads, by sender, recipient and term.
    private var readRounds: [[UInt64]: UInt64] = [:]

    /// Call this just before the node handles the message.
    /// - Returns: a sentence if the node is going to ignore it.
    mutating func noteArrival(of message: Message, at node: Node, name: (NodeID) -> String) -> String? {
        guard let (refusal, isSilent) = node.refusal(of: message) else { return nil }
        let reason = Self.words(refusal, of: message, name)
        if isSilent {
            let what = if case .voteRequest = message.body { "request for a vote" } else { "claim to lead" }
            return
                "Server \(name(node.id)) ignores \(name(message.from))’s \(what) in term \(message.term): “\(reason)”."
        }
        let subject: Subject =
            switch (message.body, refusal) {
            case (.preVoteRequest(let request), _): .preVote(sentAt: request.sentAt)
            case (.appendRequest(let request), .term): .oldLeader(sentAt: request.sentAt, node.term)
            case (.appendRequest(let request), _): .append(after: request.previousIndex)
            default: .vote(max(node.term, message.term))
            }
        reasons[Refusal(from: node.id, to: message.from, subject: subject)] = reason
        return nil
    }

    /// Nil for heartbeats without news, and for messages that are not part of Raft.
    /// - Parameter recipient: nil if the message will not arrive.
    mutating func words(of message: PeerMessage, from sender: Node, to recipient: Node?) -> Said? {
        switch message {
        case .raft(let message):
            confirmation(in: message, to: recipient) ?? words(of: message, from: sender, to: recipient)
        case .forward: (.other, "Please append my clients’ commands")
        case .refused: (.refusal, "I refuse your clients’ commands, because I am overloaded or they need an upgrade")
        case .snapshotPiece(let chunk): (.append, "Here is my snapshot up to entry \(chunk.index)")
        case .snapshotProgress(let index, _, true): (.consent, "I have the snapshot up to entry \(index)")
        case .snapshotRefused(let index, let reason):
            (.refusal, "I refuse the snapshot up to entry \(index): \(reason)")
        default: nil
        }
    }

    /// Words for the first heartbeat or response of a round in which a leader checks that it may answer reads (dissertation 6.4).
    private mutating func confirmation(in message: Message, to recipient: Node?) -> Said? {
        let link = [message.from.rawValue, message.to.rawValue, message.term.rawValue]
        switch message.body {
        case .appendRequest(let request) where request.readRound > readRounds[link] ?? 0:
            readRounds[link] = request.readRound
            guard request.entries.isEmpty, recipient?.refusal(of: message) == nil else { return nil }
            return (.read, "A read waits. Do I still lead in term \(message.term)?")
        case .appendResponse(let response) where response.readRound > readRounds[link] ?? 0:
            readRounds[link] = response.readRound
            if case .rejected = response.result { return nil }
            return (.read, "I still follow you in term \(message.term)")
        default: return nil
        }
    }

    private func words(of message: Message, from sender: Node, to recipient: Node?) -> Said? {
        func refusal(_ words: String, _ subject: Subject) -> Said? {
            reasons[Refusal(from: message.from, to: message.to, subject: subject)].map {
                (.refusal, "\(words), because \($0)")
            }
        }
        let term = message.term
        switch message.body {
        case .preVoteRequest where !sender.mayStand: return (.other, "I hear no leader. Have the members changed?")
        case .preVoteResponse(let response) where recipient?.mayStand == false:
            return response.newerConfiguration == nil ? nil : (.other, "Here are the present members")
        case .preVoteRequest(let request):
            return (.vote, "Would you vote for me in term \(term)? \(Self.logEnd(request))")
        case .preVoteResponse(let response):
            if response.granted { return (.consent, "I would vote for you") }
            return refusal("I would not vote for you", .preVote(sentAt: response.sentAt))
        case .voteRequest(let request): return (.vote, "Vote for me in term \(term). \(Self.logEnd(request))")
        case .voteResponse(let response):
            if response.granted { return (.consent, "You have my vote in term \(term)") }
            return refusal("You do not get my vote", .vote(term))
        case .appendRequest(let request): return Self.words(of: request, in: message, to: recipient)
        case .appendResponse(let response):
            switch response.result {
            case .accepted(let match):
                return match == .zero ? nil : (.consent, "My disk has your log up to entry \(match)")
            case .rejected(let previous, _, _): return refusal("I refuse", .append(after: previous))
            case .alive: return refusal("I do not follow you", .oldLeader(sentAt: response.sentAt, term))
            }
        case .readIndexRequest: return (.read, "Up to which entry must I apply before I answer a read?")
        case .readIndexResponse(_, let index?): return (.read, "Apply up to entry \(index) before you answer a read")
        case .readIndexResponse: return (.refusal, "I cannot confirm your read, because I am not sure that I lead")
        case .timeoutNow: return (.other, "Stand for election now")
        }
    }

    private static func words(of request: AppendRequest, in message: Message, to recipient: Node?) -> Said? {
        let (claim, previous) = ("I lead in term \(message.term)", request.previousIndex)
        guard let first = request.entries.first, let last = request.entries.last else {
            guard let recipient,
                recipient.leader != message.from || recipient.term != message.term
                    || recipient.refusal(of: message) != nil
            else { return nil }
            let question = previous == .zero ? "" : ". Is your entry \(previous) of term \(request.previousTerm)?"
            return (.heartbeat, "Heartbeat: \(claim)\(question)")
        }
        let entries = first.index == last.index ? "entry \(first.index)" : "entries \(first.index) to \(last.index)"
        let condition = previous == .zero ? "" : ", if your entry \(previous) is of term \(request.previousTerm)"
        return (.append, "\(claim). Append \(entries)\(condition)")
    }

    private static func logEnd(_ request: VoteRequest) -> String {
        request.lastIndex == .zero
            ? "My log is empty" : "My log ends with entry \(request.lastIndex) of term \(request.lastTerm)"
    }

    private static func words(_ refusal: PeerRefusal, of message: Message, _ name: (NodeID) -> String) -> String {
        switch refusal {
        case .term(let term): "I am already in term \(term)"
        case .leads: "I am the leader"
        case .hearsLeader(let leader?): "I have recently heard from the leader, \(name(leader))"
        case .hearsLeader(nil): "I may have heard from a leader a moment ago"
        case .follows(let leader): "I follow \(name(leader)) in this term"
        case .damaged: "my log is damaged, and may lack entries that I have confirmed"
        case .notVoter: "I am not a voter"
        case .storesVote: "I am still writing my term and vote to my disk"
        case .voted(let other):
            "I have voted for \(other == message.to ? "myself" : name(other)) in term \(message.term)"
        case .newerLog(let index, let term): "my log is more up to date: it ends with entry \(index) of term \(term)"
        case .noEntry(let index, let last):
            "I have no entry \(index): my log \(last == .zero ? "is empty" : "ends with entry \(last)")"
        case .otherEntry(let index, let term): "my entry \(index) is of term \(term), unlike yours"
        }
    }
}
