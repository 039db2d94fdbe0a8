import ByteCoding

/// Kinds of decisions. The digest covers each decision's kind, and a number that identifies the case.
enum Decision: UInt64 {
    case batch = 1, malformedBatch, malformedCommand, reply, written, taken, held, gaveBack, waits, abandoned
    case sessionOpened, sessionEnded, keyExpired, settled, leased, leaseEnded, replaced, transaction
    case reserved, lastWill, notDeposited, policy, token, level, dropped, memoryLimit, diskLimit, work
}

extension StateMachine {
    /// Wall stamps, and the times in ids, stay below 2^46 ms (the year 4199), so that ids stay below 2^62.
    static let highestWallStamp: UInt64 = 1 << 46 - 1

    /// Applies one batch (see `BatchWriter`). Never traps and never fails: a malformed command gets a reply, or is skipped.
    ///
    /// A batch with a malformed frame changes only the index and the digest. A batch whose index was applied before changes nothing.
    public mutating func apply(_ batch: UnsafeRawBufferPointer, at index: UInt64, into applied: inout Applied) {
        var itemIndex = 0
        apply(batch, at: index, from: &itemIndex, atMost: .max, into: &applied)
    }

    /// Applies a batch part by part, so that its first clients need not wait for the rest. Do not read or change the state between two parts.
    /// - Parameters:
    ///   - itemIndex: where the next part begins: 0 at first, `batch.count` once the whole batch is applied.
    ///   - limit: the maximum number of commands in this part.
    public mutating func apply(
        _ batch: UnsafeRawBufferPointer, at index: UInt64, from itemIndex: inout Int, atMost limit: Int,
        into applied: inout Applied
    ) {
        if itemIndex == 0 {
            itemIndex = batch.count
            guard begin(batch, at: index, into: &applied) else { return }
            itemIndex = BatchFrame.headBytes
        }
        var scan = ByteScan(batch, at: itemIndex)
        var count = 0
        while scan.remaining > 0, count < limit {
            let length = BatchFrame.commandLength(&scan)
            let end = scan.offset + length
            work.terms = termsOfWork
            applyCommand(UnsafeRawBufferPointer(rebasing: batch[scan.offset..<end]), into: &applied)
            finishWork(into: &applied)
            scan.offset = end
            count += 1
        }
        itemIndex = scan.offset
    }

    /// Prepares the replay of a server's own log.
    ///
    /// If the log rises to the level of release 0.4.0, that release has replayed it before, and has executed the verbs that 0.3.0 had refused.
    /// The later entries build on that: without such a job, each take would get the next one, and its `finish` would end a job that never ran.
    package mutating func prepareReplay(of batches: [[UInt8]]) {
        guard featureLevel < FeatureLevels.jobs else { return }
        let wasReplayed = batches.contains { batch in
            batch.withUnsafeBytes { BatchFrame.isValid($0) && BatchFrame.announcedLevel(in: $0) == FeatureLevels.jobs }
        }
        if wasReplayed { entryLevel = FeatureLevels.jobs }
    }

    /// - Returns: false if there is nothing to apply.
    private mutating func begin(
        _ batch: UnsafeRawBufferPointer, at index: UInt64, into applied: inout Applied
    ) -> Bool {
        guard index > appliedIndex else { return false }
        appliedIndex = index
        ordinal = 0
        decisions.mix(index)
        guard BatchFrame.isValid(batch) else {
            note(.malformedBatch, UInt64(batch.count))
            return false
        }
        entryLevel = max(entryLevel, featureLevel)
        if featureLevel < FeatureLevels.highest { entryLevel = max(entryLevel, BatchFrame.announcedLevel(in: batch)) }
        var scan = ByteScan(batch, at: 1)
        leaseTime = max(leaseTime, scan.word())
        let time = min(scan.word(), Self.highestWallStamp)
        purgeIfDue(at: time)
        if featureLevel >= FeatureLevels.clocks {
            wallStamp = time
            corrections.follow(time, after: lastTupleID)
        } else {
            wallStamp = max(wallStamp, time)
        }
        note(.batch, leaseTime)
        ring.trim()
        work.beginEntry(at: leaseTime)
        work.terms = termsOfWork
        expire(into: &applied)
        finishWork(into: &applied)
        return true
    }

    @inline(__always)
    var termsOfWork: WorkBudget.Terms {
        let isCounted = featureLevel >= FeatureLevels.countedWork
        return .init(
            isEnforced: featureLevel >= FeatureLevels.workBudget && !mutations.contains(.workIsUnlimited),
            hasShares: rights.hasPolicies, sparesWrites: isCounted, separatesWaiters: isCounted,
            tariff: isCounted && !mutations.contains(.pricesAreEstimated) ? .counted : .estimated,
            misses: tuples.examinedCandidates, leaseTime: leaseTime)
    }

    @inline(__always)
    private mutating func finishWork(into applied: inout Applied) {
        guard work.spent > 0 else { return }
        // Debts come only from costly commands. Servers that count them differently must notice it at once.
        if work.spent > Limits.freeWork, work.terms.isEnforced { note(.work, UInt64(work.spent)) }
        work.finish(into: &applied)
    }

    @inline(__always)
    mutating func note(_ decision: Decision, _ number: UInt64) {
        decisions.mix(decision.rawValue << 56 ^ number)
    }

    /// Whether the operation exists at the entry's level. Older servers put operations that they do not know into the log, and refuse them only in
    /// apply. So a program that knows them must refuse them in the same way.
    @inline(__always)
    private func knows(_ operation: UnsafeRawBufferPointer) -> Bool {
        entryLevel >= FeatureLevels.highest || FeatureLevels.needed(byOperation: operation) <= entryLevel
    }

    private mutating func applyCommand(_ bytes: UnsafeRawBufferPointer, into applied: inout Applied) {
        let command = CommandView(bytes)
        guard !command.isMalformed else { return note(.malformedCommand, UInt64(bytes.count)) }
        if command.session == 0 { return applyLeadersOwn(command, into: &applied) }
        guard Credential.hasIdentity(command.credential) else {
            return applyClients(command, of: bytes.count, into: &applied)
        }
        guard let identity = identity(of: command.credential) else {
            return reply(.failed(.unknownToken), to: command, into: &applied)
        }
        identity.use { who in
            var command = command
            command.who = who
            applyClients(command, of: bytes.count, into: &applied)
        }
    }

    private mutating func applyClients(_ command: CommandView, of byteCount: Int, into applied: inout Applied) {
        // The code below relies on this limit: a record made from a larger command could exceed the offsets of its slab.
        guard byteCount <= Limits.commandBytes else {
            return reply(.failed(.tupleTooLarge(byteCount)), to: command, into: &applied)
        }
        if command.code == .openSession { return openSession(command, into: &applied) }
        guard let slot = table.find(command.session) else {
            return reply(.failed(.sessionExpired), to: command, into: &applied)
        }
        // A session belongs to the user who opened it, even if others learn its number.
        guard table[slot].belongs(to: command.caller) else {
            return reply(.failed(.notYours), to: command, into: &applied)
        }
        if command.acknowledgesAny { acknowledge(command, slot: slot) }
        let outcome = decide(command, slot: slot, into: &applied)
        if acknowledgements.isOpen { closeAcknowledgements(after: outcome, slot: slot) }
        repeatReply(outcome, session: command.session, sequence: command.sequence, into: &applied)
    }

    /// The outcome of a command in its session. A new command is run, and its outcome is remembered.
    @inline(__always)
    private mutating func decide(_ command: CommandView, slot: Int, into applied: inout Applied) -> Outcome {
        if table[slot].isAcknowledged(command.sequence) { return .failed(.alreadyAcknowledged) }
        if let outcome = table[slot].outcome(command.sequence) { return outcome }
        // The session need not remember these two outcomes: `acknowledge` has no further effect, and `endSession` removes the session itself.
        if command.operation.count == 1, command.code == .acknowledge { return .done }
        if command.operation.count == 1, command.code == .endSession {
            endSessions([command.session], haveDied: false, into: &applied)
            return .done
        }
        guard table[slot].windowCount < Limits.sessionWindow else { return .failed(.windowFull) }
        let isKnown = knows(command.operation)
        if keepsTooMuch(slot), !(isKnown && passesFullSession(command, slot: slot)) { return .failed(.keepsTooMuch) }
        let outcome =
            (isKnown ? execute(command, slot: slot, into: &applied) : nil)
            ?? .failed(.malformed(command.operation, at: entryLevel))
        if !outcome.isBusy { table[slot].add(command.sequence, outcome) }
        return outcome
    }

    /// - Returns: nil if the operation is malformed.
    @inline(__always)
    private mutating func execute(_ command: CommandView, slot: Int, into applied: inout Applied) -> Outcome? {
        if let write = OperationView.write(command.operation) { return self.write(write, command, into: &applied) }
        if let take = OperationView.take(command.operation) { return self.take(take, command, slot: slot, key: nil) }
        guard let operation = OperationView(command.operation) else { return nil }
        return perform(operation, command, slot: slot, key: nil, into: &applied)
    }

    /// - Parameter key: the idempotency key that the operation runs under, if any.
    mutating func perform(
        _ operation: OperationView, _ command: CommandView, slot: Int, key: Key?, into applied: inout Applied
    ) -> Outcome {
        switch operation {
        case .write(let write): return self.write(write, command, into: &applied)
        case .take(let take): return self.take(take, command, slot: slot, key: key)
        case .reserve(let reserve):
            return take(reserve.take, reserving: reserve.reservation, command, slot: slot, key: key)
        case .reservation(let id, let action): return act(on: id, action, command, into: &applied)
        case .renew(let renewal): return renew(renewal, command, into: &applied)
        case .takeByID(let space, let id): return takeByID(id, in: space, command)
        case .takeAll(let takeAll): return self.takeAll(takeAll, command, slot: slot)
        case .replace(let replacement): return replace(replacement, command, into: &applied)
        case .statement(let transaction, let bytes):
            return perform(transaction, bytes, command, slot: slot, key: key, into: &applied)
        case .job(let request): return perform(request, command, slot: slot, into: &applied)
        case .cancel(let sequence):
            cancel(sequence, slot: slot, into: &applied)
            return .done
        case .release(let sequence, let delay):
            return release(sequence, after: delay, command, slot: slot, into: &applied)
        case .rare(let bytes): return perform(rare: bytes, command)
        case .keyed(let keyed): return self.keyed(keyed, command, slot: slot, into: &applied)
        case .openSession, .endSession, .expireSessions, .acknowledge: return .failed(.notForClients)
        }
    }

    private mutating func perform(rare operation: UnsafeRawBufferPointer, _ command: CommandView) -> Outcome {
        switch Operation(encoded: operation) {
        case .leave(let tuples)?: return setLastWill(tuples, command)
        case .setPolicy(let space, let policy)?: return setPolicy(policy, for: space, command)
        case .setToken(let token)?: return setToken(token, command)
        case .removeToken(let digest)?: return removeToken(digest, command)
        case .clear(let user)?: return clear(user, command)
        case .dropHidden(let user)?: return dropHidden(of: user, command)
        case .dropHeld(let space, let id)?: return dropHeld(in: space, before: id, command)
        default: return .failed(.notForClients)
        }
    }

    private mutating func applyLeadersOwn(_ command: CommandView, into applied: inout Applied) {
        // The leader sends few commands of its own, so decoding them in full costs little.
        switch knows(command.operation) ? Operation(encoded: command.operation) : nil {
        case .expireSessions(let ids)?:
            endSessions(ids.prefix(Limits.expiriesPerEntry).map(\.rawValue), haveDied: true, into: &applied)
        case .raiseLevel(let level)?:
            note(.level, UInt64(level))
            if featureLevel < FeatureLevels.workBudget, level >= FeatureLevels.workBudget { waiters.reindex() }
            featureLevel = max(featureLevel, level)
        case .limitMemory(let bytes)?:
            note(.memoryLimit, bytes)
            memoryLimit = bytes
        case .limitDisk(let bytes)?:
            note(.diskLimit, bytes)
            diskLimit = bytes
        default: note(.malformedCommand, UInt64(command.operation.count))
        }
    }
}

// MARK: - Replies

extension Outcome {
    static func failed(_ failure: Failure) -> Outcome {
        var writer = ByteWriter()
        Reply.failed(failure).encode(into: &writer)
        return .encoded(writer.bytes)
    }
}

extension StateMachine {
    /// Sends a reply that the session does not remember.
    mutating func reply(_ reply: Reply, to command: CommandView, into applied: inout Applied) {
        let start = applied.bytes.count
        reply.encode(into: &applied.bytes)
        finishReply(command.session, command.sequence, from: start, into: &applied)
    }

    /// Sends the reply that the session remembers. Sends nothing for a pending command.
    mutating func repeatReply(
        _ outcome: Outcome, session: UInt64, sequence: UInt64, into applied: inout Applied
    ) {
        if case .pending = outcome { return }
        let start = applied.bytes.count
        encode(outcome, into: &applied.bytes)
        finishReply(session, sequence, from: start, into: &applied)
    }

    private mutating func finishReply(
        _ session: UInt64, _ sequence: UInt64, from start: Int, into applied: inout Applied
    ) {
        let range = start..<applied.bytes.count
        applied.outcomes.append(.init(session: SessionID(session), sequence: sequence, range: range))
        // Other versions may word a failure's message differently, so the digest covers only the failure's code.
        let kind = applied.bytes.bytes[start]
        let detail = kind == ReplyCode.failed ? UInt64(applied.bytes.bytes[start + 1]) : UInt64(range.count)
        note(.reply, UInt64(kind) << 48 ^ detail << 24 ^ sequence)
    }

    /// An outcome as an encoded reply; nothing if it is pending.
    func encode(_ outcome: Outcome, into writer: inout ByteWriter) {
        switch outcome {
        case .pending: return
        case .done: writer.write(ReplyCode.done)
        case .noMatch: writer.write(ReplyCode.noMatch)
        case .written(let id, let position):
            withUnsafeTemporaryAllocation(byteCount: 21, alignment: 1) { memory in
                memory[0] = ReplyCode.written
                memory.storeBytes(of: id.littleEndian, toByteOffset: 1, as: UInt64.self)
                memory.storeBytes(of: position.index.littleEndian, toByteOffset: 9, as: UInt64.self)
                memory.storeBytes(of: position.ordinal.littleEndian, toByteOffset: 17, as: UInt32.self)
                writer.write(raw: UnsafeRawBufferPointer(memory))
            }
        case .held(let id, let position):
            // A held tuple stays in the store as long as it is held.
            _ = tuples.with(id) { _, tuple in
                writer.write(ReplyCode.found)
                writer.write(id)
                position.encode(into: &writer)
                writer.write(raw: tuple)
            }
        case .encoded(let bytes), .holding(_, let bytes): writer.write(raw: bytes)
        }
    }

    func encoded(_ outcome: Outcome) -> [UInt8] {
        var writer = ByteWriter()
        encode(outcome, into: &writer)
        return writer.bytes
    }

    /// Emits an event of the entry being applied.
    mutating func emit(
        _ kind: Event.Kind, _ id: UInt64, space: UnsafeRawBufferPointer, caller: UnsafeRawBufferPointer,
        tuple: UnsafeRawBufferPointer
    ) -> Position {
        let position = Position(index: appliedIndex, ordinal: ordinal)
        ordinal &+= 1
        ring.append(position, kind, id: id, space: space, caller: caller, tuple: tuple)
        return position
    }
}
