import ByteCoding
import ClientProtocol
import TupleSpace

extension ClientLoop {
    func handle(_ response: ClientResponse) {
        // The id is unknown if the request was given up, or was sent twice and already has an answer.
        guard let entry = pending[response.id], let kind = response.kind else { return }
        switch kind {
        case .reply: reply(response, entry)
        case .status, .outcome, .snapshotPiece, .blobPiece:
            finish(response.id, .success(Answer(payload: [UInt8](response.payload), position: response.position)))
        case .events: events(response, entry)
        case .end: ended(response, entry)
        }
    }

    private func reply(_ response: ClientResponse, _ entry: PendingRequest) {
        let failure = ReplyPeek.failure(in: response.payload)
        if let header = entry.header, let state = sessions[header.session] {
            return reply(response, entry, header.sequence, state, failure)
        }
        // These requests may be sent again. Queries change nothing, and the cluster recognizes a command by its session and number.
        if let failure, failure.code.isPassing { return tryAgain(response.id, failure) }
        switch entry.request.body {
        case .command(let session, _):
            if failure?.code == .sessionExpired {
                // An earlier reply has shown that the client's own session has ended.
                if session == nil { return expired(response.id, entry, nil) }
                // This command ends its session. If the session no longer exists, an earlier attempt has succeeded.
                if entry.mayBeDone, entry.isEndOfSession {
                    return finish(response.id, .success(Answer(.done, at: response.position)))
                }
            }
            finish(response.id, failure.map { .failure($0) } ?? .success(answer(response, entry)))
        case .keepAlive(let session):
            pending[response.id] = nil
            if failure?.code == .sessionExpired, let state = sessions[session] { drop(state, .sessionOver) }
        case .query, .status, .cluster, .join, .snapshotPiece, .blobPiece:
            finish(response.id, failure.map { .failure($0) } ?? .success(answer(response, entry)))
        case .subscribe(let feed):
            // Servers normally end subscriptions with `end`. A plain failure means the same.
            if let failure { endFeed(feed, response.id, failure) }
        }
    }

    private func answer(_ response: ClientResponse, _ entry: PendingRequest) -> Answer {
        var answer = Answer(payload: [UInt8](response.payload), position: response.position)
        if let header = entry.header {
            answer.session = header.session
            answer.sequence = header.sequence
        }
        return answer
    }

    /// Sends a request again after a pause, because the cluster could not do it now. Fails the request if its time is over.
    func tryAgain(_ id: UInt64, _ failure: Failure) {
        guard var entry = pending[id] else { return }
        entry.sentOn = 0
        entry.refusals += 1
        entry.lastRefusal = failure
        if failure.code == .outcomeUnknown { entry.mayBeDone = true }
        if entry.isOverdue(at: now, timeout: settings.operationTimeout) {
            pending[id] = entry
            return giveUp(id)
        }
        if entry.troubleSince == nil { entry.troubleSince = now }
        let pause = entry.pause(after: failure.code)
        entry.resendAt = now + pause + UInt64.random(in: 0...pause / 4)
        pending[id] = entry
        backingOff.append(id)
        // A server that finds no leader may be cut off. A busy server may be the only busy one, so leave it after some refusals. But
        // leave seldom: the next server gets all unanswered requests again.
        let isCutOff =
            switch failure.code {
            case .busy: entry.refusals >= 3 && now >= leftBusyAt + 2_000
            case .unknownToken, .sessionWindowFull: false
            default: true
            }
        guard isCutOff, servers.count > 1, let connection, now >= connection.startedAt + 50 else { return }
        if failure.code == .busy { leftBusyAt = now }
        leaveAfterFrame = connection.generation
    }

    // MARK: Commands

    /// Handles the reply to a command of a session that this client keeps.
    private func reply(
        _ response: ClientResponse, _ entry: PendingRequest, _ sequence: UInt64, _ state: SessionState,
        _ failure: Failure?
    ) {
        let kind: ClientSession.ReplyKind =
            if let failure { .failed(failure.code) } else { ReplyPeek.mayHold(response.payload) ? .found : .other }
        let next = state.session.replied(kind, to: sequence, for: entry.purpose, mayBeDone: entry.mayBeDone)
        if next == .done || next == .held {
            if failure?.code.mayAcknowledgeNothing == true {
                acknowledgeAgain(after: entry, state)
            } else if let held = entry.request.finishing {
                state.session.acknowledge(held)
            }
        }
        switch (next, entry.request.completion) {
        case (.again, _): if let failure { tryAgain(response.id, failure) }
        // Nothing was done in a session that is still opening, and an unused session expires. So its commands get the refusal itself.
        case (.unknown, .opened): if let failure { abandon(response.id, entry, failure) }
        case (.unknown, _):
            abandon(
                response.id, entry,
                Failure(
                    .outcomeUnknown,
                    "an earlier attempt may have done it; the last was refused: \(failure?.message ?? "")"))
        case (.sessionOver, _): expired(response.id, entry, state)
        // The caller of a transaction releases its tuple itself.
        case (.held, .caller(let continuation)) where entry.isCancelled && !entry.isTransaction:
            remove(response.id)
            undo(.release(sequence), in: state.id, continuation)
        case (.done, .undone(let step, let continuation)) where step.next != nil:
            remove(response.id)
            if let next = step.next { undo(next, in: state.id, continuation) }
            pump(state)
        case (.done, .undone(.release(let sequence), let continuation)) where failure != nil && entry.isDelayedRelease:
            // The cluster has refused to release the tuple later, so release it now.
            remove(response.id)
            undo(.release(sequence), in: state.id, continuation)
        case (.held, _): finish(response.id, .success(answer(response, entry)))
        case (.done, _):
            afterCommand(entry, state, failure)
            finish(response.id, failure.map { .failure($0) } ?? .success(answer(response, entry)))
            pump(state)
        }
    }

    /// The session may send no further command that could carry the acknowledgements of a refused one.
    private func acknowledgeAgain(after entry: PendingRequest, _ state: SessionState) {
        guard entry.carriesTakes, case .caller = entry.request.completion, state.acknowledgeAt == nil else { return }
        state.acknowledgeAt = now + settings.acknowledgeWithin
    }

    /// Updates the session after a command that opens or ends it.
    private func afterCommand(_ entry: PendingRequest, _ state: SessionState, _ failure: Failure?) {
        if case .opened = entry.request.completion {
            if let failure { drop(state, failure) } else { opened(state) }
        } else if state.phase == .ending, failure == nil, entry.isEndOfSession {
            drop(state, .sessionOver)
        }
    }

    /// - Parameter state: nil if the session was dropped earlier.
    private func expired(_ id: UInt64, _ entry: PendingRequest, _ state: SessionState?) {
        if let state { drop(state, .sessionOver) }
        if case .command(nil, _) = entry.request.body, !entry.mayBeDone, closeAt == nil {
            // The command was sent only once and refused, so it was certainly not done. Send it in the client's next session.
            remove(id)
            if entry.isCancelled { return complete(entry.request, .success(.noMatch)) }
            return submit(entry.request)
        }
        if entry.mayBeDone, case .caller = entry.request.completion, !entry.isEndOfSession {
            return finish(id, .failure(.expiredUnanswered))
        }
        finish(id, .failure(.sessionOver))
    }

    // MARK: Giving up

    func giveUp(_ id: UInt64) {
        guard let entry = pending[id] else { return }
        abandon(id, entry, failure(of: entry, mayBeDone: entry.mayBeDone || entry.sentOn != 0), isOverdue: true)
    }

    /// Fails a request that was given up. If it may have taken a tuple, the tuple goes back.
    private func abandon(_ id: UInt64, _ entry: PendingRequest, _ failure: Failure, isOverdue: Bool = false) {
        if let header = entry.header, let state = sessions[header.session] {
            let undoing = state.session.giveUp(
                header.sequence, isTake: entry.isTake, mayBeDone: entry.mayBeDone || entry.sentOn != 0)
            acknowledgeAgain(after: entry, state)
            if let undoing { undo(undoing, in: state.id, nil) }
            if case .opened = entry.request.completion { drop(state, failure, isOverdue: isOverdue) }
            // There may be room for queued commands now.
            pump(state)
        } else {
            sendWireCancel(of: id, sentOn: entry.sentOn)
        }
        if case .subscribe(let feed) = entry.request.body { return endFeed(feed, id, failure) }
        finish(id, .failure(failure))
    }

    private func failure(of entry: PendingRequest, mayBeDone: Bool) -> Failure {
        let time = "\(now - entry.createdAt) ms"
        if entry.request.changesSomething, mayBeDone {
            return Failure(
                .outcomeUnknown, "no answer came within \(time); it may have been done (last server: \(lastTrouble))")
        }
        if let refusal = entry.lastRefusal { return Failure(refusal.code, "\(refusal.message); tried for \(time)") }
        return Failure(.noLeader, "no server answered within \(time) (last server: \(lastTrouble))")
    }

    // MARK: Finishing

    func finish(_ id: UInt64, _ result: Result<Answer, Failure>) {
        if case .success = result { pending[id]?.request.outage?.end(at: now) }
        guard let entry = remove(id) else { return }
        complete(entry.request, result)
    }

    @discardableResult
    func remove(_ id: UInt64) -> PendingRequest? {
        guard let entry = pending.removeValue(forKey: id) else { return nil }
        outstandingBytes -= entry.request.byteCount
        if !renamed.isEmpty { renamed[entry.request.id] = nil }
        return entry
    }

    func complete(_ request: Request, _ result: Result<Answer, Failure>, wasCounted: Bool = false) {
        if wasCounted { outstandingBytes -= request.byteCount }
        switch request.completion {
        case .caller(let continuation), .opened(let continuation?): continuation.resume(returning: result)
        // The take is undone, or the end of the session will undo it.
        case .undone(_, let continuation): continuation?.resume(returning: .success(.noMatch))
        case .opened(nil): break
        case .nobody:
            guard case .subscribe(let feed) = request.body else { break }
            feeds[feed.id] = nil
            if case .failure(let failure) = result { feed.finish(.failure(failure)) }
        }
    }

    // MARK: Events

    private func events(_ response: ClientResponse, _ entry: PendingRequest) {
        guard case .subscribe(let feed) = entry.request.body else { return }
        let batch: [Event]
        do throws(MalformedBytes) {
            batch = try EventsPayload.decode(response.payload)
        } catch {
            return endFeed(
                feed, response.id, Failure(.malformed, "the server sent events that cannot be read: \(error)"))
        }
        let seen = entry.position ?? feed.start
        let fresh = seen.map { seen in batch.filter { $0.position > seen } } ?? batch
        let position = max(response.position, fresh.last?.position ?? response.position, seen ?? response.position)
        pending[response.id]?.position = position
        pending[response.id]?.refusals = 0
        guard feed.push(EventBatch(events: fresh, position: position)) == .full else { return }
        // The reader is too slow for now. The server keeps the following events in its ring.
        pending[response.id] = nil
        feeds[feed.id] = .paused(position)
        sendWireCancel(of: response.id, sentOn: entry.sentOn)
    }

    private func ended(_ response: ClientResponse, _ entry: PendingRequest) {
        guard case .subscribe(let feed) = entry.request.body else { return }
        let failure = (try? FailurePayload.decode(response.payload)) ?? nil
        guard let failure else {
            // The client did not ask for this end, or the id would be unknown. So the server is stopping, and
            // another one has to continue the subscription.
            return tryAgain(response.id, Failure(.noLeader, "the server ended the subscription"))
        }
        if failure.code.isPassing { return tryAgain(response.id, failure) }
        endFeed(feed, response.id, failure)
    }

    private func endFeed(_ feed: SubscriptionFeed, _ id: UInt64, _ failure: Failure) {
        remove(id)
        feeds[feed.id] = nil
        feed.finish(.failure(failure))
    }
}
