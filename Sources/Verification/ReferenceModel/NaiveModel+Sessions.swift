import TupleSpace

// Sessions, and the replies to their commands.

extension NaiveModel {
    mutating func open(_ header: CommandHeader, _ who: NaiveRights.Who) {
        // An ended session never opens again, because its commands might also arrive again.
        if ended[header.session] != nil { return answer(header, .failed(Failure(.sessionExpired, ""))) }
        if sessions[header.session] == nil {
            sessions[header.session] = SessionState(caller: who.name)
        }
        answer(header, .done)
    }

    mutating func acknowledge(_ header: CommandHeader) {
        guard var session = sessions[header.session] else { return }
        session.floor = max(session.floor, header.acknowledgedBelow)
        for sequence in header.acknowledged where sequence >= session.floor { session.acknowledged.insert(sequence) }
        let done = session.replies.keys.filter { session.isAcknowledged($0) }.sorted()
        for sequence in done {
            session.replies[sequence] = nil
            guard let id = session.held.removeValue(forKey: sequence), let place = place(of: id) else { continue }
            items[place].standing = .gone
        }
        sessions[header.session] = session
        waiters.removeAll { $0.session == header.session && session.isAcknowledged($0.sequence) }
    }

    /// Takes a session back to its state before a refused command, except that it remembers the refusal.
    mutating func undoAcknowledgements(of header: CommandHeader, since before: SessionState, keepingReplies: Bool) {
        guard let after = sessions[header.session] else { return }
        let done = before.replies.keys.filter(after.isAcknowledged)
        let plain = done.filter { before.held[$0] == nil && before.replies[$0] != .some(nil) }
        guard keepingReplies || plain.count < done.count else { return }
        var session = before
        session.replies[header.sequence] = after.replies[header.sequence]
        for sequence in plain where !keepingReplies {
            session.replies[sequence] = nil
            session.acknowledged.insert(sequence)
        }
        for place in items.indices where before.held.values.contains(items[place].id) { items[place].standing = .held }
        sessions[header.session] = session
    }

    /// Ends sessions: first removes all their waiters, then returns the tuples that they held, and at last writes the last wills of those that died.
    mutating func end(_ list: [SessionID], areDead: Bool) {
        var held: [(TupleID, caller: String)] = []
        var left: [LastWill] = []
        for session in list {
            guard let state = sessions.removeValue(forKey: session) else { continue }
            ended[session] = index
            waiters.removeAll { $0.session == session }
            held += state.held.values.map { ($0, state.caller) }
            if let job = state.seat.job { held.append((job.tuple, state.caller)) }
            if areDead, let lastWill = state.lastWill { left.append(lastWill) }
        }
        giveBack(held)
        for lastWill in left { deposit(lastWill) }
    }

    mutating func release(_ session: SessionID, _ sequence: UInt64, after delay: UInt64, _ who: NaiveRights.Who) {
        guard let id = sessions[session]?.held.removeValue(forKey: sequence) else { return }
        giveBack(id, after: delay, who)
    }

    /// - Parameter delay: in ms. Until then, the tuple is reserved for its former holder.
    mutating func giveBack(_ id: TupleID, after delay: UInt64, _ who: NaiveRights.Who) {
        if delay == 0 { return giveBack([(id, who.name)]) }
        lastID = nextID
        reservations.append(
            .init(id: ReservationID(lastID.rawValue), tuple: id, end: leaseTime + delay, caller: who.name))
    }

    /// - Parameter held: the tuples and their holders.
    mutating func giveBack(_ held: [(TupleID, caller: String)]) {
        for (id, caller) in held.sorted(by: { $0.0 < $1.0 }) {
            guard let place = place(of: id) else { continue }
            // A lease does not end while the tuple is held, so check it now.
            if hasEnded(items[place]) {
                endLease(place)
                continue
            }
            _ = event(.giveBack, items[place], by: caller)
            show(place)
            offer([place])
        }
    }

    mutating func cancel(_ session: SessionID, _ sequence: UInt64) {
        guard let place = waiters.firstIndex(where: { $0.session == session && $0.sequence == sequence }) else {
            return
        }
        // If the command had an idempotency key, nothing was done under it, so it is free again.
        let waiter = waiters.remove(at: place)
        settle(waiter.session, waiter.sequence, waiter.emptyReply)
    }

    // MARK: - Answers

    mutating func reply(_ header: CommandHeader, _ reply: Reply) { settle(header.session, header.sequence, reply) }

    mutating func settle(_ session: SessionID, _ sequence: UInt64, _ reply: Reply) {
        sessions[session]?.replies.updateValue(reply, forKey: sequence)
        note(CommandName(session: session, sequence: sequence), reply)
    }

    mutating func answer(_ header: CommandHeader, _ reply: Reply) {
        note(CommandName(session: header.session, sequence: header.sequence), reply)
    }

    private mutating func note(_ name: CommandName, _ reply: Reply) {
        replies.append((name, reply))
        if answers[name] == nil { answers[name] = Answer(reply: reply, index: index) }
    }
}
