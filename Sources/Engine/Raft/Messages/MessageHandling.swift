extension Node {
    private func isAddressedHere(_ message: Message) -> Bool {
        message.cluster == cluster && message.to == id || isPlanted(.foreignMessagesTaken)
    }

    /// Handles a message. The shell has authenticated the connection of its sender. The sender need not be in the configuration of this server
    /// (dissertation 4.1). Implausible messages change nothing.
    mutating func receive(_ message: Message, into effects: inout Effects) {
        guard message.from != id, message.isPlausible, isAddressedHere(message) else { return }
        if !known.heard(message.from) {
            known.forgetStranger(besides: configuration)
            known.heard(message.from)
        }
        noteSignOfLife(from: message.from, in: message.term)
        switch message.body {
        case .preVoteRequest(let request):
            // The request is about a term that nobody has reached yet, so it changes no term (dissertation 9.6).
            answerPreVote(message, request, into: &effects)
            return
        case .preVoteResponse(let response):
            if let newer = response.newerConfiguration { learn(newer, into: &effects) }
            measure(message.from, sentAt: response.sentAt)
            // A refusal may come from a later term, which this server must adopt. Otherwise a candidate with the longer log and a voter of the later
            // term would refuse each other for ever (scenario 13).
            if message.term > term, !isPlanted(.preVoteTeachesNoTerm) {
                becomeFollower(of: message.term, leader: nil, into: &effects)
            } else {
                heedPreVote(response, from: message.from, into: &effects)
            }
            return
        case .voteRequest(let request):
            // This also applies to the present term. This server may know that term from a pre-vote's answer, and still have its vote in it.
            if message.term >= term, ignores(request) { return }
        case .voteResponse(let response):
            if response.granted { noteVote(in: message.term) }
        default: break
        }
        // Every message contains a term, and the later one wins (dissertation 3.3).
        if message.term > term { becomeFollower(of: message.term, leader: nil, into: &effects) }
        if message.term < term {
            answerStale(message, into: &effects)
        } else {
            receiveInTerm(message, into: &effects)
        }
    }

    private mutating func receiveInTerm(_ message: Message, into effects: inout Effects) {
        switch message.body {
        case .preVoteRequest, .preVoteResponse: break  // handled before
        case .voteRequest(let request): answerVote(from: message.from, request, into: &effects)
        case .voteResponse(let response):
            measure(message.from, sentAt: response.sentAt)
            countVote(from: message.from, granted: response.granted, into: &effects)
        case .appendRequest(let request): follow(request, from: message.from, into: &effects)
        case .appendResponse(let response):
            heed(response, from: message.from, featureLevel: message.featureLevel, into: &effects)
        case .readIndexRequest(let context): readForPeer(message.from, context: context, into: &effects)
        case .readIndexResponse(let context, let index):
            finishForwardedReads(from: message.from, token: context, index: index, into: &effects)
        case .timeoutNow: beginTransferredElection(askedBy: message.from, into: &effects)
        }
    }

    /// Answers requests of an older term, so that their sender learns the present one. So a leader or candidate that was away steps down
    /// (dissertation 3.3). Responses of an older term are ignored.
    private mutating func answerStale(_ message: Message, into effects: inout Effects) {
        switch message.body {
        case .voteRequest(let request):
            send(
                .voteResponse(VoteResponse(granted: false, sentAt: request.sentAt)), to: message.from, into: &effects)
        case .appendRequest(let request):
            let response = AppendResponse(result: .alive, readRound: 0, sentAt: request.sentAt)
            send(.appendResponse(response), to: message.from, into: &effects)
        case .readIndexRequest(let context):
            send(.readIndexResponse(context: context, index: nil), to: message.from, into: &effects)
        case .preVoteRequest, .preVoteResponse, .voteResponse, .appendResponse, .readIndexResponse, .timeoutNow:
            break
        }
    }

    /// Sends a message once `write` and the present term and vote are durable, or at once if they already are.
    mutating func send(
        _ body: Message.Body, to peer: NodeID, term: Term? = nil, after write: WriteSequence = .zero,
        isUrgent: Bool = false, into effects: inout Effects
    ) {
        var message = Message(
            cluster: cluster, from: id, to: peer, term: term ?? self.term,
            featureLevel: settings.supportedFeatureLevel, body: body)
        message.isUrgent = isUrgent
        let needed = max(write, hardStateWrite)
        if needed <= durability.stored {
            effects.messages.append(message)
        } else {
            message.body.noteWait()
            durability.delay(message, until: needed)
        }
    }
}

extension Message.Body {
    /// Marks a message that must wait for the disk. Its round trip would measure the disk, not the network.
    fileprivate mutating func noteWait() {
        switch self {
        case .appendResponse(var response):
            response.waitedForDisk = true
            self = .appendResponse(response)
        case .voteResponse(var response):
            response.sentAt = 0
            self = .voteResponse(response)
        default: break
        }
    }
}

extension Message {
    /// Indices and terms must be below this limit. No real cluster reaches it, and below it no sum overflows.
    static let limit: UInt64 = 1 << 62

    /// Whether the numbers in the message are plausible. No message that passes this check can make the node trap.
    var isPlausible: Bool {
        guard from.rawValue != 0, term.rawValue < Message.limit else { return false }
        switch body {
        case .preVoteRequest(let request), .voteRequest(let request):
            return request.lastIndex.rawValue < Message.limit && request.lastTerm < term
                && request.configurationIndex.rawValue < Message.limit
        case .preVoteResponse(let response), .voteResponse(let response):
            return (response.newerConfiguration?.index ?? .zero).rawValue < Message.limit
        case .readIndexRequest, .timeoutNow: return true
        case .readIndexResponse(_, let index): return (index ?? .zero).rawValue < Message.limit
        case .appendRequest(let request): return request.isPlausible(in: term)
        case .appendResponse(let response): return response.isPlausible
        }
    }
}

extension AppendRequest {
    fileprivate func isPlausible(in leaderTerm: Term) -> Bool {
        guard previousIndex.rawValue < Message.limit, commit.rawValue < Message.limit, previousTerm <= leaderTerm,
            (previousIndex == .zero) == (previousTerm == .zero), leaderTerm > .zero
        else { return false }
        var index = previousIndex
        var term = previousTerm
        for entry in entries {
            guard entry.isSound(after: index, term), entry.term <= leaderTerm else { return false }
            index = entry.index
            term = entry.term
        }
        return true
    }
}

extension Entry {
    /// Whether this entry can follow the one at `index`, whose term is `previousTerm`.
    func isSound(after index: LogIndex, _ previousTerm: Term) -> Bool {
        guard self.index == index.next, term >= previousTerm, term > .zero else { return false }
        return kind != .configuration || (try? Configuration(decoding: payload))?.isSound == true
    }
}

extension AppendResponse {
    fileprivate var isPlausible: Bool {
        switch result {
        case .accepted(let match): match.rawValue < Message.limit
        case .rejected(let previous, let hint, let hintTerm):
            previous.rawValue < Message.limit && hint < previous && hintTerm.rawValue < Message.limit
        case .alive: true
        }
    }
}
