import ByteCoding
import Raft
import TupleSpace

/// Commands from clients.
extension Replica {
    /// Handles a client's command. This server answers it after applying it.
    /// - Parameter operation: the encoded operation. The same bytes go to the log.
    public mutating func command(_ token: RequestToken, header: CommandHeader, operation: UnsafeRawBufferPointer) {
        guard operation.count <= Limits.commandBytes else {
            return effects.reply(
                .failed(
                    Failure(
                        .tupleTooLarge, "the command has \(operation.count) bytes; the limit is \(Limits.commandBytes)")
                ),
                to: token)
        }
        if let failure = obstacle(to: operation) { return effects.reply(.failed(failure), to: token) }
        examine(operation, CommandArrival(token: token, header: header))
    }

    /// Why this server cannot take an operation now, whoever sends it.
    @inline(__always)
    func obstacle(to operation: UnsafeRawBufferPointer) -> Failure? {
        guard stateRepair == nil else { return .lacksState }
        return diskFailure ?? tooManyPending ?? backlogOfMoves(operation)
    }

    /// Checks the sender first, and then the contents.
    private mutating func examine(_ operation: UnsafeRawBufferPointer, _ arrival: CommandArrival) {
        if let failure = machine.foreseenRefusal(of: operation, under: arrival.header) {
            return object(to: operation, arrival, failure)
        }
        if let inspection = inspector?(arrival.token, operation, arrival.header, machine) {
            return inspect(operation, arrival, by: inspection)
        }
        conclude(operation, arrival, objection: nil)
    }

    /// Submits a command, unless its inspection or the screen objects.
    mutating func conclude(_ operation: UnsafeRawBufferPointer, _ arrival: CommandArrival, objection: Failure?) {
        var objection = objection
        if objection == nil { objection = screen?(arrival.token, operation, arrival.header, machine) }
        // A refusal says that nothing was done, so the client might send the command again as a new one.
        guard let objection, !machine.isRepetition(operation, under: arrival.header) else {
            return submit(arrival.token, arrival.header, operation)
        }
        object(to: operation, arrival, objection)
    }

    private mutating func object(to operation: UnsafeRawBufferPointer, _ arrival: CommandArrival, _ failure: Failure) {
        guard !arrival.isCurrent else { return refuse(arrival.token, arrival.header, failure) }
        doubt(arrival.token, .init(header: arrival.header, operation: [UInt8](operation)))
    }

    /// Holds back a command that seems forbidden, because it should not be written to every disk. But this server may be behind, so it first asks the
    /// leader for the commit index, as before a read.
    private mutating func doubt(_ token: RequestToken, _ command: ReadRounds.DoubtfulCommand) {
        let limit = settings.maximumDoubtfulBytes
        guard reads.rounds.commandBytes + command.operation.count <= limit else {
            return effects.reply(
                .failed(
                    Failure(.busy, "this server holds \(limit) bytes of forbidden commands, which is its limit")),
                to: token)
        }
        reads.rounds.gather(
            .init(
                token: token, query: [], credential: .anonymous, timeout: .none,
                deadline: now.advanced(byMilliseconds: settings.answerTimeoutMilliseconds), command: command))
    }

    /// Judges a doubtful command again, now that this server has applied everything that was committed when the command came.
    mutating func reconsider(_ command: ReadRounds.DoubtfulCommand, _ token: RequestToken) {
        command.operation.withUnsafeBytes {
            examine($0, CommandArrival(token: token, header: command.header).asCurrent)
        }
    }

    /// Refuses a command, but still delivers the acknowledgements in its header, because the client does not repeat them. If its token is unknown,
    /// they do not count either. A refusal that invites another try leaves them as apply does: see `Acknowledgements`.
    private mutating func refuse(_ token: RequestToken, _ header: CommandHeader, _ failure: Failure) {
        let acknowledges = header.acknowledgedBelow > 0 || !header.acknowledged.isEmpty
        let staysOpen = failure.code == .busy || failure.code.invitesAnotherTry && machine.endsTakes(header)
        guard acknowledges, failure.code != .unknownToken, !staysOpen else {
            return effects.reply(.failed(failure), to: token)
        }
        var passing = header
        // This is in the range of numbers that `CommandHeader.passing` uses.
        passing.sequence = random.next() | 1 << 63
        var writer = ByteWriter()
        Operation.acknowledge.encode(into: &writer)
        commands.refusals[CommandKey(session: passing.session, sequence: passing.sequence)] = failure
        writer.bytes.withUnsafeBytes { submit(token, passing, $0) }
    }

    private mutating func submit(
        _ token: RequestToken, _ header: CommandHeader, _ operation: UnsafeRawBufferPointer
    ) {
        let key = CommandKey(session: header.session, sequence: header.sequence)
        var writer = ByteWriter(reserving: operation.count + 40)
        header.encode(into: &writer)
        if machine.needsCalendar(operation) {
            writer.write(raw: machine.addingNextRuns(to: operation, of: header.caller, by: calendar, at: clusterTime))
        } else {
            writer.write(raw: operation)
        }
        let command = writer.take()
        let hasLeader = raft.leader != nil
        guard
            commands.pending.insert(
                key, command: command, token: token, at: now,
                answerBy: now.advanced(byMilliseconds: settings.answerTimeoutMilliseconds), isSent: hasLeader,
                after: raft.lastIndex)
        else { return }
        if hasLeader { send(key, command) }
    }

    /// Notes that the disk has no room for the log, or has room again (nil). Without room, this server refuses new commands, and hands over
    /// leadership, so that the others can go on. It still answers reads.
    /// - Parameter sentence: the message for clients, which says which disk is full.
    public mutating func setDiskFull(_ sentence: String?) {
        diskFailure = sentence.map { Failure(.diskFull, $0) }
        guard diskFailure != nil, raft.role == .leader else { return }
        // If nobody can take over, a leader whose disk hangs steps down by itself.
        if let target = try? raft.transfer(to: preferredSuccessor, into: &raftEffects) {
            counters.transfersBegun += 1
            effects.notices.append(.transferring(to: target))
        }
        absorb()
    }

    private var tooManyPending: Failure? {
        if commands.pending.count >= settings.maximumPendingCommands {
            return Failure(
                .busy, "this server holds \(settings.maximumPendingCommands) unanswered commands, which is its limit")
        }
        if commands.pending.byteCount >= settings.maximumPendingBytes {
            return Failure(
                .busy,
                "this server holds \(settings.maximumPendingBytes) bytes of unanswered commands, which is its limit")
        }
        return nil
    }

    /// Forgets a client that no longer waits for an answer. Its command goes on, because it may be in the log already.
    public mutating func forget(_ token: RequestToken) {
        reads.forget(token)
        subscriptions.end(token)
        unreached.forget(token)
        floor.subscriptions.removeAll { $0.token == token }
        requests.forget(token)
    }

    /// Notes that a client's session is alive although it sends no commands.
    public mutating func keepAlive(_ session: SessionID) {
        if raft.role == .leader {
            sessions.hear(session, at: now)
        } else if keepAlives.count < Limits.sessions {
            keepAlives.insert(session)
        }
    }

    mutating func fail(_ key: CommandKey, _ failure: Failure) {
        guard let pending = commands.pending.remove(key) else { return }
        commands.refusals[key] = nil
        counters.failedCommands += 1
        for token in pending.tokens { effects.reply(.failed(failure), to: token) }
    }
}
