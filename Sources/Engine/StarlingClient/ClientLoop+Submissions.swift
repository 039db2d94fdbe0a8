import ByteCoding
import ClientProtocol
import TupleSpace

extension ClientLoop {
    func handle(_ submission: Submission) {
        guard closeAt == nil else {
            if case .close(let closer?) = submission { closers.append(closer) } else { refuse(submission) }
            return
        }
        switch submission {
        case .request(let request): submit(request)
        case .numbered(let header, let request): begin(request, under: header)
        case .cancel(let id): cancel(id)
        case .open(let session, let timeout, let request): open(session, timeout: timeout, request)
        case .acknowledge(let session, let sequence): acknowledge(session, sequence)
        case .release(let session, let sequence, let delay, let continuation):
            undo(.release(sequence), in: session, after: delay, continuation)
        case .end(let session, let request): end(session, request)
        case .watch(let session, let watcher):
            if let state = sessions[session] { state.watchers.append(watcher) } else { watcher.resume() }
        case .resume(let feed): resume(feed)
        case .unsubscribe(let feed): unsubscribe(feed)
        case .close(let closer):
            if let closer { closers.append(closer) }
            beginClosing()
        }
    }

    /// Answers a submission to a client that is closed or closing.
    func refuse(_ submission: Submission) {
        switch submission {
        case .request(let request), .numbered(_, let request), .open(_, _, let request), .end(_, let request):
            complete(request, .failure(.closed))
        case .release(_, _, _, let continuation): continuation.resume(returning: .failure(.closed))
        case .close(let closer): closer?.resume()
        case .watch(_, let watcher): watcher.resume()
        case .cancel, .acknowledge, .resume, .unsubscribe: break
        }
    }

    func submit(_ request: Request) {
        if let refusal = refusal(of: request) { return complete(request, .failure(refusal)) }
        switch request.body {
        case .command(let session, _):
            guard let state = session.map({ sessions[$0] }) ?? ownSession(), state.phase != .ending else {
                return complete(request, .failure(.sessionOver))
            }
            outstandingBytes += request.byteCount
            if state.phase == .open, !state.hasQueued, !state.session.isFull {
                begin(request, state)
            } else if state.queuedCount < settings.maximumOutstanding {
                state.enqueue(request)
            } else {
                complete(
                    request,
                    .failure(Failure(.busy, "\(state.queuedCount) commands wait for room in the session's window")),
                    wasCounted: true)
            }
        case .subscribe(let feed):
            feeds[feed.id] = .running(request: request.id)
            start(PendingRequest(request, at: now))
        case .query, .keepAlive, .status, .cluster, .join, .snapshotPiece, .blobPiece:
            outstandingBytes += request.byteCount
            start(PendingRequest(request, at: now))
        }
    }

    /// The reason why the client cannot accept another request, or nil if it can.
    private func refusal(of request: Request) -> Failure? {
        guard pending.count < settings.maximumOutstanding,
            outstandingBytes + request.byteCount <= settings.maximumOutstandingBytes
        else {
            let limit = "\(settings.maximumOutstanding) requests or \(settings.maximumOutstandingBytes) bytes"
            return Failure(.busy, "this client has \(limit) without an answer, which is its limit")
        }
        return nil
    }

    func start(_ entry: PendingRequest) {
        pending[entry.request.id] = entry
        sendQueue.append(entry.request.id)
    }

    /// Gives a command its number and sends it.
    func begin(_ request: Request, _ state: SessionState) {
        var header = state.session.begin(isLast: state.phase == .ending)
        // Only this command may acknowledge the tuple, so the session learns of that with the reply.
        if let held = request.finishing, !state.session.isAcknowledged(held) {
            header.acknowledged = (header.acknowledged + [held]).sorted()
        }
        var entry = PendingRequest(request, under: header, at: now)
        entry.carriesTakes = state.acknowledgeAt != nil
        start(entry)
        if !state.session.owesAcknowledgements { state.acknowledgeAt = nil }
    }

    /// Sends a command that its caller has numbered.
    private func begin(_ request: Request, under header: CommandHeader) {
        if let refusal = refusal(of: request) { return complete(request, .failure(refusal)) }
        outstandingBytes += request.byteCount
        start(PendingRequest(request, under: header, at: now))
    }

    // MARK: Cancelling

    private func cancel(_ id: UInt64) {
        let id = renamed[id] ?? id
        guard let entry = pending[id] else { return cancelQueued(id) }
        guard !entry.isCancelled else { return }
        switch entry.request.body {
        case .query:
            sendWireCancel(of: id, sentOn: entry.sentOn)
            finish(id, .success(.noMatch))
        case .command where entry.header.map({ sessions[$0.session] == nil }) ?? false:
            // The command continues in its session, where its caller can ask for the result again.
            finish(id, .failure(Failure(.outcomeUnknown, "the task was cancelled before the answer came")))
        case .command:
            pending[id]?.isCancelled = true
            if entry.request.wait == .forever {
                // From now on, treat it as a command that does not wait forever: it must end.
                pending[id]?.request.wait = .milliseconds(now - entry.createdAt)
            }
            sendCancel(of: id)
        case .keepAlive, .status, .subscribe, .cluster, .join, .snapshotPiece, .blobPiece: break
        }
    }

    private func cancelQueued(_ id: UInt64) {
        for state in sessions.values {
            guard let request = state.removeQueued(id: id) else { continue }
            return complete(request, .success(.noMatch), wasCounted: true)
        }
    }

    /// Asks the cluster to end a waiting take. The take's own answer then says whether it has found a tuple, which would go back.
    func sendCancel(of id: UInt64) {
        guard let header = pending[id]?.header, let state = sessions[header.session] else { return }
        pending[id]?.cancelSentAt = now
        let cancelID = sendOwn(.cancel(sequence: header.sequence), state, .nobody)
        pending[id]?.cancelID = cancelID
    }

    /// Sends a command of the loop's own. It does not wait in the session's queue, because the window always has room to cancel the waiting takes.
    /// - Returns: the id of the request.
    @discardableResult
    func sendOwn(_ operation: Operation, _ state: SessionState, _ completion: Request.Completion) -> UInt64 {
        var writer = ByteWriter(reserving: 16)
        operation.encode(into: &writer)
        let request = Request(
            id: inbox.makeID(), body: .command(session: state.id, operation: writer.take()), completion: completion)
        outstandingBytes += request.byteCount
        begin(request, state)
        return request.id
    }

    // MARK: Subscriptions

    private func resume(_ feed: SubscriptionFeed) {
        guard case .paused(let position) = feeds[feed.id] else { return }
        subscribe(feed, from: position)
    }

    func subscribe(_ feed: SubscriptionFeed, from position: Position?) {
        let request = Request(id: inbox.makeID(), body: .subscribe(feed), completion: .nobody)
        feeds[feed.id] = .running(request: request.id)
        var entry = PendingRequest(request, at: now)
        entry.position = position
        start(entry)
    }

    private func unsubscribe(_ feed: SubscriptionFeed) {
        guard case .running(let id) = feeds.removeValue(forKey: feed.id), let entry = pending.removeValue(forKey: id)
        else {
            return
        }
        sendWireCancel(of: id, sentOn: entry.sentOn)
    }
}

extension Answer {
    /// An encoded `Reply.noMatch` that the client makes itself.
    static let noMatch = Answer(.noMatch, at: Position(index: 0, ordinal: 0))

    init(_ reply: Reply, at position: Position) {
        var writer = ByteWriter()
        reply.encode(into: &writer)
        self.init(payload: writer.take(), position: position)
    }
}

extension Failure {
    static let sessionOver = Failure(.sessionExpired, "the session has ended")
    static let expiredUnanswered = Failure(
        .outcomeUnknown, "the session expired before the answer came; it may have been done")

    /// Whether a request has failed because its session is over.
    var isLossOfSession: Bool { code == .sessionExpired || self == .expiredUnanswered }
}
