import ByteCoding
import ClientProtocol
import TupleSpace

extension ClientLoop {
    // MARK: Opening and ending

    /// The session for commands that do not name one. The client opens it at the first need, and again after it has expired.
    func ownSession() -> SessionState? {
        if let defaultSession, let state = sessions[defaultSession] { return state }
        var writer = ByteWriter()
        Operation.openSession(timeoutMilliseconds: settings.sessionTimeout).encode(into: &writer)
        let id = SessionID(UInt64.random(in: 1...UInt64.max))
        let request = Request(
            id: inbox.makeID(), body: .command(session: id, operation: writer.take()), completion: .opened(nil))
        defaultSession = id
        open(id, timeout: settings.sessionTimeout, request)
        return sessions[id]
    }

    func open(_ id: SessionID, timeout: UInt64, _ request: Request) {
        let state = SessionState(id: id, timeout: timeout, isDefault: id == defaultSession)
        sessions[id] = state
        outstandingBytes += request.byteCount
        begin(request, state)
    }

    func opened(_ state: SessionState) {
        state.phase = .open
        state.keepAliveAt = now + state.timeout / 3
        pump(state)
    }

    func end(_ id: SessionID, _ request: Request) {
        guard let state = sessions[id], state.phase == .open else {
            return complete(request, .failure(.sessionOver))
        }
        while let queued = state.dequeue() { complete(queued, .failure(.sessionOver), wasCounted: true) }
        state.phase = .ending
        outstandingBytes += request.byteCount
        begin(request, state)
    }

    func endSilently(_ state: SessionState) {
        state.phase = .ending
        sendOwn(.endSession, state, .nobody)
    }

    /// Removes a session that has ended in the cluster, or was never opened. Its queued commands were never sent. Those of the
    /// client's own session move to the next one.
    /// - Parameter isOverdue: whether the cluster has not opened the session in time.
    func drop(_ state: SessionState, _ failure: Failure, isOverdue: Bool = false) {
        guard sessions.removeValue(forKey: state.id) != nil else { return }
        if defaultSession == state.id { defaultSession = nil }
        state.tellWatchers()
        // The servers refuse each command that was sent in the old session. `expired` then moves it to the next session.
        let isReplaced = state.isDefault && failure.code == .sessionExpired && closeAt == nil
        if !isReplaced {
            // The end of a session ends its waiting takes without an answer.
            let takes = pending.filter { $0.value.header?.session == state.id && $0.value.request.wait != .none }.keys
                .sorted()
            for id in takes { finish(id, .failure(failure)) }
        }
        var queued: [Request] = []
        while let request = state.dequeue() { queued.append(request) }
        // Many callers share the opening of the client's own session, so it ends after the usual time even if one of them waits for ever.
        let hasTimedOut = state.isDefault && isOverdue && closeAt == nil
        for request in queued {
            outstandingBytes -= request.byteCount
            if isReplaced || hasTimedOut && request.outage?.goesOn(at: now) == true {
                submit(request)
            } else {
                complete(request, .failure(failure.code == .outcomeUnknown ? unopened : failure))
            }
        }
    }

    /// The failure of commands that waited for a session. It is unknown whether the session exists, but the commands were certainly not done.
    private var unopened: Failure {
        Failure(
            .noLeader, "no server confirmed the session in time, and nothing was done (last server: \(lastTrouble))")
    }

    /// Sends queued commands as far as the session's window has room.
    func pump(_ state: SessionState) {
        guard state.hasQueued else { return }
        while state.phase == .open, !state.session.isFull, let request = state.dequeue() { begin(request, state) }
    }

    // MARK: Keeping alive, acknowledging

    func tendSessions() {
        for id in sessions.keys.sorted() {
            guard let state = sessions[id] else { continue }
            if now >= state.keepAliveAt {
                state.keepAliveAt = now + state.timeout / 3
                start(PendingRequest(Request(id: inbox.makeID(), body: .keepAlive(id), completion: .nobody), at: now))
            }
            if let due = state.acknowledgeAt, now + 20 >= due {
                state.acknowledgeAt = nil
                if state.phase == .open { sendOwn(.acknowledge, state, .nobody) }
            }
        }
    }

    func acknowledge(_ session: SessionID, _ sequence: UInt64) {
        guard let state = sessions[session] else { return }
        state.session.acknowledge(sequence)
        if state.acknowledgeAt == nil { state.acknowledgeAt = now + settings.acknowledgeWithin }
        pump(state)
    }

    // MARK: Undoing

    /// Undoes a take, step by step. If the session has ended, the take is undone already.
    /// - Parameter delay: milliseconds until a released tuple returns.
    func undo(
        _ step: ClientSession.Purpose, in session: SessionID, after delay: UInt64 = 0,
        _ continuation: AnswerContinuation?
    ) {
        guard let state = sessions[session], var operation = state.session.operation(for: step) else {
            continuation?.resume(returning: .success(.noMatch))
            return
        }
        if delay > 0, case .release(let sequence) = operation {
            operation = .releaseLater(sequence: sequence, milliseconds: delay)
        }
        sendOwn(operation, state, .undone(step, continuation))
    }
}
