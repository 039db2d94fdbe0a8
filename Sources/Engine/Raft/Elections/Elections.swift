import ByteCoding

/// A pre-vote round. Answers to an earlier round also count if they are about the same term and the same log. Otherwise no answer would ever count on
/// a link that is slower than the timeout.
struct PreVoteRound: Sendable {
    let beganAt: MonotonicTime
    let term: Term
    let lastIndex: LogIndex
    let lastTerm: Term
}

extension Node {
    mutating func electionTimeoutElapsed(into effects: inout Effects) {
        resetElectionDeadline()
        if let leader {
            // If the connection broke, the leader is really dead.
            timing.doubted = leaderIsUnreachable ? nil : doubt(leader, heardAt: leaderContact)
            become(.follower, leader: nil, into: &effects)
        }
        guard mayCampaign, mayGiveVote else { return askForConfiguration(into: &effects) }
        guard hasWorkingDisk else { return }
        // While the last vote is still being written, another one would only slow down the disk.
        guard durability.stored >= hardStateWrite, now >= timing.standsAsideUntil else { return }
        beginPreVote(into: &effects)
    }

    /// A learner or a damaged server that hears no leader also sends pre-vote requests, although it will not stand for election. The answers say
    /// whether the members have changed meanwhile, and whether this server was removed.
    private mutating func askForConfiguration(into effects: inout Effects) {
        guard configuration[id] != nil, !isRemoved else { return }
        // Pretend that the log is empty, so that no candidate gives way to this server, which cannot lead.
        var request = voteRequest()
        if !isPlanted(.newsAskedAsCandidate) {
            request.lastIndex = .zero
            request.lastTerm = .zero
        }
        for member in voters.all + learners where member != id {
            send(.preVoteRequest(request), to: member, term: term.next, into: &effects)
        }
    }

    /// The members without a vote. They may have become voters long ago, and be the only ones left that know the present members.
    private var learners: [NodeID] { configuration.members.map(\.id).filter { !voters.contains($0) } }

    /// Handles a broken connection to a peer. If the peer is the leader and does not return at once, there is no need to wait for the election
    /// timeout. But an election must not begin before the leader's lease has ended.
    mutating func connectionLost(to peer: NodeID, into effects: inout Effects) {
        if timing.doubted?.leader == peer { timing.doubted = nil }
        if role == .leader {
            timing.hastyUntil = now.advanced(byMilliseconds: 2 * settings.leaseVoteMilliseconds)
            nextHeartbeat = min(nextHeartbeat, now.advanced(byMilliseconds: heartbeatInterval))
        }
        guard role == .follower, leader == peer else { return }
        leaderIsUnreachable = true
        let spread = random.next(in: 0..<max(1, settings.leaseVoteMilliseconds / 3))
        let earliest = max(now, leaderContact.advanced(byMilliseconds: settings.leaseVoteMilliseconds))
        electionDeadline = min(electionDeadline, earliest.advanced(byMilliseconds: spread))
    }

    /// Notes a message from the leader, which shows that the leader is alive.
    mutating func noteSignOfLife(from sender: NodeID, in messageTerm: Term) {
        guard leaderIsUnreachable, sender == leader, messageTerm == term else { return }
        guard !isPlanted(.leaderStaysLost) else { return }
        leaderIsUnreachable = false
        resetElectionDeadline()
    }

    // MARK: Pre-vote: would you vote for me? (dissertation 9.6)

    private func voteRequest(isTransfer: Bool = false) -> VoteRequest {
        VoteRequest(
            lastIndex: log.last, lastTerm: log.lastTerm, isTransfer: isTransfer,
            configurationIndex: newestCommitted.index, sentAt: now.nanoseconds)
    }

    private mutating func beginPreVote(into effects: inout Effects) {
        let round = PreVoteRound(beganAt: now, term: term.next, lastIndex: log.last, lastTerm: log.lastTerm)
        if goesOn(round) {
            ballots.forgetRefusals()
        } else {
            ballots = Ballots()
            preVoteRound = round
        }
        // If the voters left the last round undecided, they may be gone.
        let asked = voters.all + (role == .preCandidate ? learners : [])
        become(.preCandidate, leader: nil, into: &effects)
        for member in asked where member != id && !ballots.hasGranted(member) {
            send(.preVoteRequest(voteRequest()), to: member, term: term.next, into: &effects)
        }
        countPreVote(from: id, granted: true, into: &effects)
    }

    /// Whether the answers to the present round also count for this one. Old answers do not count, because those servers may have a leader by now.
    private func goesOn(_ round: PreVoteRound) -> Bool {
        guard role == .preCandidate, let present = preVoteRound, !isPlanted(.lateAnswersAreLost)
        else { return false }
        let timeout = max(2 * longestElectionTimeout, settings.adaptiveTimeoutMilliseconds?.upperBound ?? 0)
        return present.term == round.term && present.lastIndex == round.lastIndex
            && present.lastTerm == round.lastTerm && now.since(present.beganAt) < timeout * 1_000_000
    }

    mutating func answerPreVote(_ message: Message, _ request: VoteRequest, into effects: inout Effects) {
        let granted = refusal(ofPreVote: request, for: message.term) == nil
        if granted { yield(to: message.from, request, into: &effects) }
        // Tell a server that was away about the present members.
        let response = VoteResponse(
            granted: granted, sentAt: request.sentAt,
            newerConfiguration: newerConfiguration(than: request.configurationIndex))
        send(.preVoteResponse(response), to: message.from, into: &effects)
    }

    func refusal(ofPreVote request: VoteRequest, for nextTerm: Term) -> PeerRefusal? {
        if leaderIsAlive { return role == .leader ? .leads : .hearsLeader(leader) }
        guard mayGiveVote else { return mayVote ? .notVoter : .damaged }
        guard nextTerm > term else { return .term(term) }
        guard isUpToDate(request) else { return .newerLog(log.last, log.lastTerm) }
        return isStoringVote ? .storesVote : nil
    }

    /// Whether this server considers the leader alive. Then it does not help others to depose the leader (dissertation 4.2.3, 9.6). A leader
    /// considers itself alive, but steps down if no majority answers it, so this ends (scenario 14).
    private var leaderIsAlive: Bool {
        if role == .leader || sticksToLeader { return true }
        guard leader != nil else { return false }
        let timeout = leaderIsUnreachable ? settings.leaseVoteMilliseconds * 1_000_000 : minimumElectionTimeout
        return now.since(leaderContact) < timeout
    }

    /// If several servers begin a pre-vote at once, all but one give way. Otherwise each would vote for itself in the next term, and nobody would
    /// win. A server only gives up its own pre-vote, and still answers others. So a server that cannot win does not block the others.
    private mutating func yield(to other: NodeID, _ request: VoteRequest, into effects: inout Effects) {
        guard role == .preCandidate, voters.contains(other),
            (request.lastTerm, request.lastIndex, other) > (log.lastTerm, log.last, id)
        else { return }
        become(.follower, leader: nil, into: &effects)
        resetElectionDeadline()
    }

    mutating func heedPreVote(_ response: VoteResponse, from voter: NodeID, into effects: inout Effects) {
        guard role == .preCandidate, let round = preVoteRound else { return }
        guard response.sentAt >= round.beganAt.nanoseconds else { return }
        countPreVote(from: voter, granted: response.granted, into: &effects)
    }

    private mutating func countPreVote(from voter: NodeID, granted: Bool, into effects: inout Effects) {
        ballots.record(voter, granted: granted)
        if ballots.isWon(by: voters) {
            resetElectionDeadline()
            beginElection(into: &effects)
        } else if ballots.isLost(by: voters) {
            become(.follower, leader: nil, into: &effects)
        }
    }

    // MARK: Votes (dissertation 3.4)

    mutating func beginElection(isTransfer: Bool = false, into effects: inout Effects) {
        durability.dropDelayed()
        hardState = HardState(term: term.next, vote: id)
        writeHardState(into: &effects)
        become(.candidate, leader: nil, into: &effects)
        effects.roleChanged = true
        slowElections.beganAt = slowElections.beganAt ?? now
        ballots = Ballots()
        let request = voteRequest(isTransfer: isTransfer)
        for voter in voters.all where voter != id {
            send(.voteRequest(request), to: voter, into: &effects)
        }
        countOwnVote(into: &effects)
    }

    /// Counts this server's own vote, like any other, once it is durable.
    mutating func countOwnVote(into effects: inout Effects) {
        guard durability.stored >= hardStateWrite else { return }
        countVote(from: id, granted: true, into: &effects)
    }

    mutating func answerVote(from candidate: NodeID, _ request: VoteRequest, into effects: inout Effects) {
        // The candidate need not be in this server's configuration, which may be outdated (dissertation 4.1).
        let granted = refusal(ofVote: request, for: candidate) == nil
        if granted {
            resetElectionDeadline()
            if hardState.vote != candidate {
                hardState.vote = candidate
                writeHardState(into: &effects)
            }
        }
        send(
            .voteResponse(VoteResponse(granted: granted, sentAt: request.sentAt)), to: candidate, into: &effects)
    }

    func refusal(ofVote request: VoteRequest, for candidate: NodeID) -> PeerRefusal? {
        guard role != .leader else { return .leads }
        guard mayGiveVote else { return mayVote ? .notVoter : .damaged }
        if let vote = hardState.vote, !isFreeToVote(for: candidate) { return .voted(vote) }
        return isUpToDate(request) ? nil : .newerLog(log.last, log.lastTerm)
    }

    mutating func countVote(from voter: NodeID, granted: Bool, into effects: inout Effects) {
        guard role == .candidate else { return }
        ballots.record(voter, granted: granted)
        if ballots.isWon(by: voters) {
            becomeLeader(into: &effects)
        } else if ballots.isLost(by: voters) {
            becomeFollower(of: term, leader: nil, into: &effects)
        }
    }

    // MARK: Safeguards

    /// Dissertation 3.4: a server votes for at most one candidate in a term.
    private func isFreeToVote(for candidate: NodeID) -> Bool {
        hardState.vote == nil || hardState.vote == candidate || isPlanted(.voteTwice)
    }

    /// A server whose disk hangs could neither save its vote nor lead.
    private var hasWorkingDisk: Bool { !diskHangs || isPlanted(.hangingDiskStands) }

    /// Dissertation 3.6.1: the later last term wins. If the terms are equal, the longer log wins. Never compare lengths first (scenario 10).
    private func isUpToDate(_ request: VoteRequest) -> Bool {
        isPlanted(.logComparedByLengthFirst)
            ? (request.lastIndex, request.lastTerm) >= (log.last, log.lastTerm)
            : (request.lastTerm, request.lastIndex) >= (log.lastTerm, log.last)
    }

    /// Whether this server may grant votes. A learner may, because it may have been promoted without knowing it yet (dissertation 4.1; scenario 15).
    var mayGiveVote: Bool {
        if isPlanted(.learnersRefuseVotes), !voters.contains(id) { return false }
        return damage == nil || isPlanted(.damagedVotes)
    }
}
