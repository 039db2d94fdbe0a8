extension Node {
    /// Handles an append request of the present term (Raft paper, figure 2; dissertation 3.5).
    mutating func follow(_ request: AppendRequest, from sender: NodeID, into effects: inout Effects) {
        // There cannot be two leaders in one term (election safety). Ignore a peer that claims to be the second.
        guard role != .leader, leader == nil || leader == sender else { return }
        if leader != sender || role != .follower { becomeFollower(of: term, leader: sender, into: &effects) }
        leaderContact = now
        stickToLeader()
        // A request that waited behind entries has an outdated timeout, which may be too short for the leader's present heartbeats.
        if request.sentAt == 0 || request.sentAt >= timing.announcedAt {
            timing.announcedAt = max(timing.announcedAt, request.sentAt)
            learnTimeout(request.electionTimeoutMilliseconds)
        }
        resetElectionDeadline()
        announced = max(announced, request.previousIndex + request.entries.count)
        if let lost = lostEntries(by: request) { return effects.lostEntries = lost }
        guard agrees(at: request.previousIndex, request.previousTerm) else {
            reject(request, of: sender, into: &effects)
            return
        }
        appendNewEntries(of: request, into: &effects)
        let match = request.previousIndex + request.entries.count
        advanceCommit(to: commitIndex(of: request, upTo: match), into: &effects)
        acknowledge(request, match: match, to: sender, into: &effects)
        considerRepaired()
    }

    /// Whether the logs agree at this index. Committed entries, compacted or not, agree with every later leader's log (dissertation 3.6.3).
    func agrees(at index: LogIndex, _ term: Term) -> Bool {
        index <= commit || log.term(at: index) == term
    }

    /// Appends the new entries of a request. Known entries stay, and so does everything after them, because the request may be older than the log.
    /// The log is truncated only if an entry at the same index has another term (scenario 4).
    private mutating func appendNewEntries(of request: AppendRequest, into effects: inout Effects) {
        plantTruncation(for: request, into: &effects)
        for entry in request.entries where entry.index > commit {
            if let term = log.term(at: entry.index) {
                if term == entry.term { continue }
                truncateLog(from: entry.index, into: &effects)
            }
            guard entry.index == log.last.next else { return }
            appendToLog(entry, into: &effects)
        }
    }

    private mutating func acknowledge(
        _ request: AppendRequest, match confirmed: LogIndex, to sender: NodeID, into effects: inout Effects
    ) {
        func response(_ result: AppendResponse.Result) -> Message.Body {
            .appendResponse(
                AppendResponse(result: result, readRound: request.readRound, sentAt: request.sentAt))
        }
        // All committed entries agree with the leader's log, too.
        let match = max(confirmed, min(commit, durability.durable))
        let newRound = request.readRound > answeredRound
        answeredRound = max(answeredRound, request.readRound)
        if request.sentAt == 0, request.entries.isEmpty, !newRound { return }
        guard let write = pendingWrite(of: match) else {
            send(response(.accepted(match: match)), to: sender, into: &effects)
            return
        }
        // Heartbeats and waiting reads need an answer that does not wait for the disk.
        if request.entries.isEmpty || newRound { send(response(.alive), to: sender, into: &effects) }
        if !request.entries.isEmpty {
            send(response(.accepted(match: match)), to: sender, after: write, into: &effects)
        }
    }

    /// Tells the leader the last index at which the logs may agree. The index is not after this log's end, and this log's term there is not later
    /// than the leader's at `previousIndex`, because the leader's earlier entries have no later terms (dissertation 3.5, end).
    private mutating func reject(_ request: AppendRequest, of sender: NodeID, into effects: inout Effects) {
        let before = min(request.previousIndex.previous, log.last)
        let hint = max(log.lastIndex(notAfter: before, termAtMost: request.previousTerm), commit)
        let result = AppendResponse.Result.rejected(
            previousIndex: request.previousIndex, hintIndex: hint, hintTerm: log.term(at: hint) ?? .zero)
        let response = AppendResponse(result: result, readRound: request.readRound, sentAt: request.sentAt)
        send(.appendResponse(response), to: sender, into: &effects)
    }

    // MARK: Safeguards

    /// A follower commits only what this leader has confirmed. After `match`, the log may have entries of other leaders.
    private func commitIndex(of request: AppendRequest, upTo match: LogIndex) -> LogIndex {
        min(request.commit, isPlanted(.commitBeyondMatch) ? log.last : match)
    }

    /// The write that must be durable before this index is acknowledged; nil if it is durable already.
    private func pendingWrite(of index: LogIndex) -> WriteSequence? {
        isPlanted(.ackBeforeDurable) ? nil : durability.write(making: index)
    }

    private mutating func plantTruncation(for request: AppendRequest, into effects: inout Effects) {
        guard isPlanted(.truncateOnOverlap), request.previousIndex < log.last else { return }
        truncateLog(from: request.previousIndex.next, into: &effects)
    }
}
