extension Node {
    mutating func becomeLeader(into effects: inout Effects) {
        become(.leader, leader: id, into: &effects)
        updateProgress()
        membership.isDue = true
        membership.begunHere = nil
        leaderReads = LeaderReads()
        leaseIsVoid = false
        beginTiming()
        noteLife(of: id)
        nextHeartbeat = now.advanced(byMilliseconds: heartbeatInterval)
        uncommittedBytes = 0
        for entry in log.batch(from: commit.next, through: log.last, maximumBytes: .max) {
            uncommittedBytes += entry.payload.count
        }
        // With an entry of its own term, the leader learns what is committed, and commits older entries (dissertation 3.6.2, 6.4).
        appendAsLeader(Entry(index: log.last.next, term: term, kind: .noop, payload: []), into: &effects)
        lead(into: &effects)
    }

    /// A leader never changes its log except by appending (dissertation 3.3, leader append-only). The disk writes while the network sends
    /// (dissertation 10.2.1).
    mutating func appendAsLeader(_ entry: Entry, isAwaitedByPeer: Bool = true, into effects: inout Effects) {
        appendToLog(entry, into: &effects)
        timing.usedAt = now
        if isAwaitedByPeer { commitAwaited = entry.index }
        uncommittedBytes += entry.payload.count
        appendedBytes &+= UInt64(entry.payload.count)
    }

    mutating func tickAsLeader(heedsSilence: Bool, into effects: inout Effects) {
        // A leader that no majority answers must not prevent the election of another (dissertation 6.2). Nor must one whose disk is much slower
        // than the others'.
        if heedsSilence, isOutrunByOthers() || !hearsMajority {
            timing.doubted = diskHangs ? nil : doubt(id, heardAt: now)
            becomeFollower(of: term, leader: nil, into: &effects)
            return
        }
        tickTransfer(into: &effects)
        confirmByLease(into: &effects)
        guard now >= nextHeartbeat else {
            // Reads that the lease could not confirm need a round of requests.
            let readsWait = settings.leaseReads && !leaderReads.waiting.isEmpty
            if readsWait || progress.contains(where: commitIsDue) { lead(into: &effects) }
            return
        }
        adaptTiming()
        nextHeartbeat = now.advanced(byMilliseconds: heartbeatInterval)
        for i in progress.indices {
            progress[i].pushIsDue = true
            if let end = progress[i].awaitedSnapshot?.until, now >= end { progress[i].loseTrack() }
            if mayBeHeldUp(progress[i]) { sendAheadOfEntries(to: i, into: &effects) }
        }
        lead(into: &effects)
    }

    /// Whether a peer has answered in this leadership, and within the least election timeout.
    func isHeard(_ peer: Progress) -> Bool {
        peer.wasHeard && now.since(peer.contact) < minimumElectionTimeout
    }

    var hearsMajority: Bool {
        if isPlanted(.noCheckQuorum) { return true }
        return voters.hasMajority { voter in
            voter == id || progress.contains { $0.id == voter && now.since($0.contact) < minimumElectionTimeout }
        }
    }

    /// Commits entries, confirms reads and sends messages. The leader calls this at the end of every step that may have changed something.
    mutating func lead(into effects: inout Effects) {
        commitByCounting(into: &effects)
        if membership.isDue {
            lookAfterMembers(into: &effects)
            guard role == .leader else { return }  // it was removed
        }
        advanceReads(into: &effects)
        advanceTransfer(into: &effects)
        for i in progress.indices { sendWhatIsDue(to: i, into: &effects) }
    }

    // MARK: Sending

    mutating func sendWhatIsDue(to i: Int, into effects: inout Effects) {
        var hasSent = false
        let saves = progress[i].savesRequests(settings, commit: commit, at: now)
        while !saves, progress[i].next <= log.last, progress[i].mayTakeEntries(settings), !mustPause(i) {
            guard let previousTerm = log.term(at: progress[i].next.previous) else {
                beginSnapshot(to: i, into: &effects)
                break
            }
            var batch = log.batch(
                from: progress[i].next, through: log.last, maximumBytes: settings.maximumRequestBytes,
                skipsOversized: isPlanted(.skipOversizedEntry))
            var bytes = batch.reduce(0) { $0 + $1.payload.count }
            if progress[i].mustAskFirst(bytes: bytes) {
                batch = []
                bytes = 0
            }
            sendAppend(to: i, after: progress[i].next.previous, previousTerm, entries: batch, into: &effects)
            progress[i].noteSent(through: batch.last?.index ?? log.last, bytes: bytes, at: now)
            progress[i].pace.spend(bytes)
            hasSent = true
        }
        let isDue = commitIsDue(progress[i]) || progress[i].pushIsDue
        if isBackedUp(progress[i]) {
            if isDue { sendAheadOfEntries(to: i, into: &effects) }
            // A message that arrives after the entries shows whether any were lost.
            if !hasSent, now.since(progress[i].orderedAt) >= Progress.lossTimeout {
                sendHeartbeat(to: i, into: &effects)
            }
        } else if !hasSent, isDue {
            sendHeartbeat(to: i, into: &effects)
        }
        progress[i].pushIsDue = false
    }

    private func isBackedUp(_ peer: Progress) -> Bool {
        peer.isBackedUp(at: now, roundTrip: known[peer.id]?.roundTrip ?? 0)
    }

    /// Whether a silent peer needs an urgent heartbeat besides the ordered one. On a slow link, ordered messages can wait behind data that this leader
    /// does not count: blobs, forwarded commands, or entries of an earlier term. An election would only add more.
    ///
    /// This is checked only with each heartbeat, and the timeout is three of them. So a limit of two could leave no time for the answer.
    private func mayBeHeldUp(_ peer: Progress) -> Bool {
        now.since(peer.contact) >= heartbeatInterval * 1_500_000 && peer.state != .snapshot && !isBackedUp(peer)
            && !isPlanted(.heartbeatsWaitBehindData)
    }

    /// Whether the peer has not been told yet of a commit index that it could use.
    func owesCommit(to peer: Progress) -> Bool {
        guard peer.state == .replicate else { return false }
        guard isBackedUp(peer) else { return peer.commitTold < commit }
        // A heartbeat ahead of the entries refers to `match`, and can tell no commit index if that entry is compacted away.
        let canTell = peer.match >= log.base || isPlanted(.untellableCommitOwed)
        return canTell && peer.commitTold < min(commit, peer.match)
    }

    /// Sends a heartbeat that may overtake the entries on their way, because it refers only to entries that have certainly arrived.
    private mutating func sendAheadOfEntries(to i: Int, into effects: inout Effects) {
        let term = log.term(at: progress[i].match)
        sendAppend(
            to: i, after: term == nil ? .zero : progress[i].match, term ?? .zero, entries: [], isUrgent: true,
            into: &effects)
    }

    /// Whether to send the new commit index without entries. This is necessary at once if clients of a follower wait for it. Otherwise it can nearly
    /// always go with the next entries. A separate message and answer for each commit slowed the writes of a single client by a fifth.
    private func commitIsDue(_ peer: Progress) -> Bool {
        guard owesCommit(to: peer) else { return false }
        return peer.commitTold < commitAwaited
            || now.since(commitOwedSince) >= settings.commitTimeoutMilliseconds * 1_000_000
    }

    /// Sends an append request without entries. Its previous index is the last one that was sent, so the answer shows whether anything was lost.
    private mutating func sendHeartbeat(to i: Int, into effects: inout Effects) {
        let previous = progress[i].next.previous
        if progress[i].state != .snapshot, let term = log.term(at: previous) {
            sendAppend(to: i, after: previous, term, entries: [], into: &effects)
        } else {
            // The last entry that was sent is compacted away. If it was lost, it cannot be sent again, and no answer would show this.
            if progress[i].state == .replicate { progress[i].loseTrack() }
            // All logs agree at index 0. The answer says how much is durable.
            sendAppend(to: i, after: .zero, .zero, entries: [], into: &effects)
        }
    }

    private mutating func sendAppend(
        to i: Int, after previous: LogIndex, _ previousTerm: Term, entries: [Entry], isUrgent: Bool = false,
        into effects: inout Effects
    ) {
        let needsAnswer = !entries.isEmpty || isUrgent || !mayStaySilent(progress[i])
        // The member's silence counts from the next heartbeat on.
        if !needsAnswer { progress[i].contact = max(now, nextHeartbeat) }
        let request = AppendRequest(
            previousIndex: previous, previousTerm: previousTerm, commit: commit, entries: entries,
            readRound: leaderReads.round, sentAt: needsAnswer ? now.nanoseconds : 0,
            electionTimeoutMilliseconds: timeoutToTell)
        send(
            .appendRequest(request), to: progress[i].id, isUrgent: isUrgent || progress[i].state == .snapshot,
            into: &effects)
        if isUrgent {
            progress[i].commitTold = min(commit, previous)
        } else {
            if !isBackedUp(progress[i]) { progress[i].commitTold = commit }
            progress[i].orderedAt = now
        }
    }

    /// Whether the member need not answer a heartbeat now: the leader rests, and the answer to the last message said that the member has everything.
    private func mayStaySilent(_ peer: Progress) -> Bool {
        isAtRest && now >= timing.hastyUntil && !settings.leaseReads && peer.state == .replicate
            && peer.match == log.last && peer.readRound == leaderReads.round
            && peer.answeredSentAt == peer.orderedAt.nanoseconds
    }

    private mutating func beginSnapshot(to i: Int, into effects: inout Effects) {
        // Do not send a snapshot to a member that is away. It would fail again and again.
        guard isHeard(progress[i]) else { return }
        progress[i].beginSnapshot()
        effects.snapshotsToSend.append(progress[i].id)
    }

    // MARK: Answers

    /// - Parameter featureLevel: the level that the peer supports.
    mutating func heed(
        _ response: AppendResponse, from peer: NodeID, featureLevel: UInt32, into effects: inout Effects
    ) {
        guard role == .leader, let i = progress.firstIndex(where: { $0.id == peer }) else { return }
        // The peer has already answered a later request, which came on the connection for urgent messages.
        let cameAfterEntries = response.sentAt < progress[i].answeredSentAt
        progress[i].noteContact(now: now, sentAt: response.sentAt)
        noteLife(of: peer)
        // A round trip that includes the disk does not measure the network.
        if !response.waitedForDisk && !cameAfterEntries || isPlanted(.roundTripsIncludeDisk) {
            measure(peer, sentAt: response.sentAt)
        }
        if progress[i].featureLevel != featureLevel {
            progress[i].featureLevel = featureLevel
            membership.isDue = true
        }
        if response.readRound <= leaderReads.round {
            progress[i].readRound = max(progress[i].readRound, response.readRound)
        }
        switch response.result {
        case .alive: break
        case .accepted(let match):
            guard match <= log.last else {
                // The peer has committed entries that this leader never had. A request about the end of this log makes the peer notice it.
                if progress[i].next != log.last.next { progress[i].retreat(to: log.last.next, now: now) }
                break
            }
            // A heartbeat may have overtaken entries. Its answer does not show that they arrived, and must not make their rejection look outdated.
            let saysNothing = match <= progress[i].match && match < progress[i].next.previous
            let index = isPlanted(.lateAnswersRepeatProbes) ? max(match, progress[i].match) : match
            progress[i].accept(index, sentAt: saysNothing ? 0 : response.sentAt, base: log.base, now: now)
        case .rejected(let previous, let hintIndex, let hintTerm):
            guard progress[i].believesRejection(of: previous, sentAt: response.sentAt) else { break }
            remind(peer, ofMoreThan: hintIndex, madeAfter: MonotonicTime(nanoseconds: response.sentAt), into: &effects)
            // The logs cannot agree after the hint, nor before it where this log's term is later than the follower's. So the leader skips a whole
            // term in one round trip (dissertation 3.5, end).
            let agree = log.lastIndex(notAfter: hintIndex, termAtMost: hintTerm)
            progress[i].retreat(to: agree.next, now: isPlanted(.lateAnswersRepeatProbes) ? .zero : now)
        }
        lead(into: &effects)
    }
}
