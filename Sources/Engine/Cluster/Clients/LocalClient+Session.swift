import ByteCoding
import ClientProtocol
import Replica
import Synchronization
import TupleSpace

/// The server's own session, and the commands that settle earlier ones: acknowledgements, releases and cancellations. These must happen even if
/// nobody waits for them any more.
extension LocalClient {
    struct Settlement: Sendable {
        var operation: Operation
        var purpose = ClientSession.Purpose.settle
        /// The session of the earlier command. In another session, its number means another command.
        var session: SessionID
        /// The caller who made the reservation. Others cannot end it.
        var caller = ""
        /// The take that `acknowledge` is sent for. A request that began meanwhile may also carry its number, but may get lost.
        var acknowledged: UInt64?
        var continuation: AnswerContinuation?
    }

    /// Makes a held take final, because the tuple has arrived.
    func acknowledge(_ take: CommandHeader) async {
        let isPresent = state.withLock { state in
            guard state.session?.id == take.session else { return false }
            state.session?.acknowledge(take.sequence)
            return true
        }
        // The session has ended, which gave everything back.
        guard isPresent else { return }
        _ = await withCheckedContinuation { continuation in
            settle(
                Settlement(
                    operation: .acknowledge, session: take.session, acknowledged: take.sequence,
                    continuation: continuation))
        }
    }

    /// Gives back the tuple of a held take.
    func release(_ take: CommandHeader) async {
        _ = await withCheckedContinuation { release(take, $0) }
    }

    private func release(_ take: CommandHeader, _ continuation: AnswerContinuation?) {
        settle(
            Settlement(
                operation: .release(sequence: take.sequence), purpose: .release(take.sequence), session: take.session,
                continuation: continuation))
    }

    // MARK: - Settling

    func settle(_ settlement: Settlement) {
        let isClosed = state.withLock { state in
            if !state.isClosed { state.settlements.append(settlement) }
            return state.isClosed
        }
        if isClosed { settlement.continuation?.resume(returning: .stopping) } else { sendSettlements() }
    }

    private enum SettlementStep {
        case nothing
        case isOver(AnswerContinuation?)
        case send(UInt64, Command)
    }

    /// Sends as many settlements as the session's window has room for.
    func sendSettlements() {
        while true {
            let step: SettlementStep = state.withLock { state in
                guard let next = state.settlements.first else { return .nothing }
                if state.session?.id == next.session, state.session?.isFull == true { return .nothing }
                state.settlements.removeFirst()
                // Otherwise that session has ended, and everything in it.
                guard state.session?.id == next.session,
                    let (token, command) = state.begin(
                        LocalClient.encode(next.operation), for: next.purpose, as: next.caller,
                        telling: next.acknowledged, next.continuation)
                else { return .isOver(next.continuation) }
                return .send(token, command)
            }
            switch step {
            case .nothing: return
            case .isOver(let continuation):
                continuation?.resume(
                    returning: .failed(.sessionExpired, "the session has ended, and its held tuples were returned"))
            case .send(let token, let command):
                inbox.post(.command(RequestToken(token), command.header, operation: command.operation))
            }
        }
    }

    /// Called after the answer to a command. If the caller has gone, gives back the tuple that it took or reserved.
    func follow(_ command: Command, _ reply: Reply, isAbandoned: Bool) {
        switch reply {
        case .found where command.purpose == .hold && isAbandoned: release(command.header, nil)
        case .reserved(let reservation, _, _) where command.purpose == .hold && isAbandoned:
            settle(
                Settlement(
                    operation: .reservation(reservation, .release), session: command.header.session,
                    caller: command.header.caller))
        default: sendSettlements()
        }
    }

    /// Sends commands again whose outcome is unknown. The replica thread calls this regularly.
    func askAgain() {
        let commands = state.withLock { state -> [(UInt64, Command)] in
            defer { state.askAgain.removeAll() }
            guard !state.isClosed else { return [] }
            return state.askAgain.map { command in
                let token = state.newToken()
                state.waiting[token] = .command(command, nil)
                return (token, command)
            }
        }
        for (token, command) in commands {
            inbox.post(.command(RequestToken(token), command.header, operation: command.operation))
        }
        sendSettlements()
    }

    // MARK: - The server's session

    private enum Opening {
        case over(Answer?)
        case begun(UInt64, SessionID)
        case inFlight
    }

    /// - Returns: nil once a session is open; otherwise the reason why there is none.
    func openSession() async -> Answer? {
        // Do not cancel this with the first task that needs the session, because others wait for it, too.
        await withCheckedContinuation { continuation in
            let opening: Opening = state.withLock { state in
                if state.isClosed || state.isStopping { return .over(.stopping) }
                if state.session != nil { return .over(nil) }
                state.opening.append(continuation)
                guard state.opening.count == 1 else { return .inFlight }
                let session = SessionID(.random(in: 1 ... .max))
                let token = state.newToken()
                state.waiting[token] = .opening(session)
                return .begun(token, session)
            }
            switch opening {
            case .over(let failure): continuation.resume(returning: failure)
            case .inFlight: break
            case .begun(let token, let session):
                let operation = Operation.openSession(timeoutMilliseconds: LocalClient.sessionTimeoutMilliseconds)
                if !inbox.offer(.openSession(RequestToken(token), session, operation: LocalClient.encode(operation))) {
                    deliver(token, .queueFull)
                }
            }
        }
    }

    func finishOpening(_ session: SessionID, _ answer: Answer) {
        let isOpen = answer.reply == .done
        let waiting = state.withLock { state in
            state.session = isOpen ? ClientSession(session) : nil
            defer { state.opening.removeAll() }
            return state.opening
        }
        // A session that may have been opened and is not used ends by itself. In any case, none of the waiting commands was done.
        let failure: Answer? = isOpen ? nil : answer.certainlyNotDone
        for continuation in waiting { continuation.resume(returning: failure) }
    }

    /// Ends the server's session. The tuples that it holds go back at once, and its waiting takes end. The replica thread calls this when the server
    /// is to stop. Later requests are refused.
    func endSession() -> Bool {
        let begun: (UInt64, CommandHeader)? = state.withLock { state in
            state.isStopping = true
            guard let header = state.session?.begin(isLast: true) else { return nil }
            let token = state.newToken()
            state.ending = token
            return (token, header)
        }
        guard let (token, header) = begun else { return false }
        inbox.post(.command(RequestToken(token), header, operation: LocalClient.encode(.endSession)))
        return true
    }

    var isEndingSession: Bool { state.withLock { $0.ending != nil } }

    /// Nil while no session is open.
    var session: SessionID? { state.withLock { $0.session?.id } }

    /// The replica thread calls this regularly.
    func keepAlive() {
        if let session { inbox.post(.keepAlive(session)) }
    }

    /// Called by the replica thread when it has applied the session's end. The next request opens another session.
    func sessionEnded(_ ended: SessionID) {
        state.withLock { state in
            if state.session?.id == ended { state.session = nil }
        }
        sendSettlements()
    }
}

extension LocalClient.Answer {
    fileprivate var certainlyNotDone: Self {
        guard case .failed(let failure) = reply, failure.code == .outcomeUnknown else { return self }
        return .failed(.noLeader, "the cluster did not confirm this server's session in time; nothing was done")
    }
}

extension LocalClient.State {
    /// Updates the session after a reply, and decides whether the command must be sent again. The caller has its answer already, or wants none.
    mutating func replied(_ reply: Reply, to command: LocalClient.Command) {
        let (id, sequence) = (command.header.session, command.header.sequence)
        guard session?.id == id,
            let next = session?.replied(
                .init(reply), to: sequence, for: command.purpose, mayBeDone: command.mayBeDone)
        else { return }
        switch next {
        case .held: break
        case .done: undo(command.purpose.next, in: id)
        case .sessionOver: session = nil
        case .again(let mayBeDone):
            if mayBeDone && command.purpose == .hold || command.purpose.isSettling {
                // Send the command again, so that a tuple that was taken for nobody goes back. Other commands would only add to an overload.
                guard !isClosed else { return }
                var command = command
                command.mayBeDone = true
                askAgain.append(command)
            } else {
                undo(session?.giveUp(sequence, isTake: false, mayBeDone: mayBeDone), in: id)
            }
        case .unknown: undo(session?.giveUp(sequence, isTake: command.purpose == .hold, mayBeDone: true), in: id)
        }
    }

    private mutating func undo(_ step: ClientSession.Purpose?, in id: SessionID) {
        guard let step, let operation = session?.operation(for: step) else { return }
        settlements.append(LocalClient.Settlement(operation: operation, purpose: step, session: id))
    }
}
