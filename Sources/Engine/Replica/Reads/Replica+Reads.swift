import ByteCoding
import Raft
import TupleSpace

extension Replica {
    /// Handles a client's query.
    /// - Parameter query: an encoded `Query`.
    /// - Parameter timeout: how long a `read` without a match waits, by this server's clock. Ignored for other queries.
    public mutating func query(
        _ token: RequestToken, query: UnsafeRawBufferPointer, consistency: Consistency, timeout: Timeout,
        as credential: Credential = .anonymous
    ) {
        guard query.count <= Limits.commandBytes else {
            return effects.reply(
                .failed(
                    Failure(
                        .malformed, "the query has \(query.count) bytes; the limit is \(Limits.commandBytes)")),
                to: token)
        }
        guard stateRepair == nil else { return effects.reply(.failed(.lacksState), to: token) }
        let read = ReadRounds.Read(
            token: token, query: [UInt8](query), credential: credential, reader: machine.reader(credential),
            timeout: timeout,
            deadline: now.advanced(byMilliseconds: settings.answerTimeoutMilliseconds))
        if let refusal = refusal(toHold: query.count, for: read.reader) { return refuse(read, refusal) }
        switch consistency {
        case .local:
            if hasReachedFloor { serve(read) } else { reads.rounds.wait(read, for: .zero) }
        case .sequential(let position):
            if position.index <= machine.appliedIndex, snapshots.installing == nil, hasReachedFloor {
                serve(read)
            } else {
                reads.rounds.wait(read, for: LogIndex(position.index))
                note(unreached: position, token, until: read.deadline)
            }
        case .linearizable:
            if settings.mutations.contains(.readsWithoutBarrier) { return serve(read) }
            reads.rounds.gather(read)
        }
    }

    private mutating func refusal(toHold bytes: Int, for reader: Requester) -> Failure? {
        reads.rounds.held.refusal(
            ofBytes: bytes, for: reader, limit: (settings.maximumPendingReads, settings.maximumPendingReadBytes),
            "unanswered reads", with: reads.deferred.held)
    }

    mutating func refuse(_ read: ReadRounds.Read, _ failure: Failure) {
        noteCostly(read.reader)
        reads.watches.forget(read.token)
        effects.reply(.failed(failure), to: read.token)
    }

    /// Names a reader in the log, at most once a minute.
    mutating func noteCostly(_ reader: Requester) {
        guard reader.hasShare else { return }
        if now.since(reads.named.since) >= 60_000_000_000 { reads.named = (now, []) }
        if reads.named.readers.insert(reader).inserted { effects.notices.append(.costlyReader(reader.name)) }
    }

    mutating func beginReads() {
        guard reads.rounds.hasGathered, raft.leader != nil else { return }
        fail(reads.rounds.overdueAfterFailedRounds(at: lateness))
        guard reads.rounds.hasGathered else { return }
        step(.read(context: reads.rounds.beginRound()))
    }

    mutating func serveReads() {
        let applied = settings.mutations.contains(.readsBeforeApply) ? LogIndex(.max) : appliedIndex
        guard snapshots.installing == nil, hasReachedFloor else { return }
        let ready = reads.rounds.ready(at: applied)
        for place in ready.indices { serve(ready[place]) }
    }

    var hasRoomForReplies: Bool {
        effects.replyBytes.count < settings.replyBytesPerPass && reads.work < settings.readWorkPerPass
            && readPause == nil
    }

    /// The time until which reads wait for a write; nil if they need not.
    var readPause: MonotonicTime? {
        guard let last = reads.lastLargeReply, raft.commit < last.next,
            raft.commit < raft.lastIndex || commands.pending.inFlightCount > 0
        else { return nil }
        let end = last.time.advanced(byMilliseconds: settings.readPauseMilliseconds)
        return now < end ? end : nil
    }

    mutating func serve(_ read: ReadRounds.Read) {
        guard reads.deferred.isEmpty, hasRoomForReplies else { return reads.deferred.append(.read(read)) }
        answer(read)
    }

    /// Creates deferred replies, each reader's in their order. Call this first in a pass.
    mutating func serveDeferred() {
        reads.beginPass()
        while hasRoomForReplies, let item = reads.deferred.next() {
            switch item {
            case .read(let read): answer(read)
            case .answer(let answer): send(answer)
            }
        }
    }

    mutating func send(_ answer: DeferredReplies.Answer) {
        answer.reply.withUnsafeBytes {
            effects.reply(encoded: $0, to: answer.token, at: answer.position, for: answer.reader)
        }
    }

    /// - Returns: the reason if there is room for neither.
    mutating func sendOrDefer(_ answer: DeferredReplies.Answer) -> Failure? {
        if hasRoomForReplies {
            send(answer)
            return nil
        }
        let refusal = refusal(toHold: answer.reply.count, for: answer.reader)
        if refusal == nil { reads.deferred.append(.answer(answer)) }
        return refusal
    }

    private mutating func answer(_ read: ReadRounds.Read) {
        if let command = read.command { return reconsider(command, read.token) }
        let start = effects.replyBytes.count
        var budget = ReadBudget(settings.workPerAnswer)
        let isAnswered = read.query.withUnsafeBytes {
            machine.answer(
                encoded: $0, as: read.credential, lookingAt: settings.tuplesPerAnswer, within: &budget,
                into: &effects.replyBytes)
        }
        reads.work += budget.used + read.query.count
        guard isAnswered else {
            let mayReadFile = machine.tuplesInFile > 0 && read.query.withUnsafeBytes(machine.mayConcernDisk)
            return answerApart(read, in: mayReadFile ? .file : .long)
        }
        if effects.replyBytes.count - start >= settings.largeReplyBytes {
            reads.lastLargeReply = (now, raft.lastIndex.next)
        }
        let isNothing = effects.replyBytes.bytes[start] == Reply.noMatchCode
        if isNothing, read.timeout != .none, let filter = EventFilter(read: read.query) {
            effects.replyBytes.bytes.removeSubrange(start...)
            watch(read, filter, until: deadline(read.timeout))
            return
        }
        effects.replies.append(
            .init(token: read.token, range: start..<effects.replyBytes.count, position: position, reader: read.reader))
    }

    func deadline(_ timeout: Timeout) -> MonotonicTime {
        switch timeout {
        case .forever: Watches.never
        case .milliseconds(let ms): now.advanced(byMilliseconds: min(ms, Limits.timeoutMilliseconds))
        }
    }

    @discardableResult
    mutating func watch(_ read: ReadRounds.Read, _ filter: EventFilter, until deadline: MonotonicTime) -> Bool {
        // A read goes on watching while it moves from one lane to the next.
        guard reads.watches[read.token] == nil else { return true }
        let refusal = reads.watches.held.refusal(
            ofBytes: read.query.count, for: read.reader,
            limit: (settings.maximumWatches, settings.maximumListenerBytes),
            "reads that wait for a tuple")
        if let refusal {
            refuse(read, refusal)
        } else {
            reads.watches.insert(read.token, .init(read: read, filter: filter, deadline: deadline))
        }
        return refusal == nil
    }

    mutating func reviewReads() {
        for watch in reads.watches.takeExpired(at: now, grace: settings.answerTimeoutMilliseconds) {
            // A read that has not seen all events cannot tell that there was no match.
            effects.reply(watch.behindAt == nil ? .noMatch : .failed(.watchIsBehind), to: watch.read.token)
        }
        fail(reads.rounds.overdue(at: lateness))
        reviewPositions()
    }

    private mutating func fail(_ late: [ReadRounds.Read]) {
        counters.failedCommands += UInt64(late.count { $0.command != nil })
        for read in late { effects.reply(.failed(reason(whyLate: read)), to: read.token) }
    }
}
