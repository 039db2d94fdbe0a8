/// The acknowledgements of the command that is being applied.
///
/// They take effect before the command runs, because it may need the room that they free. But a client finishes a held tuple by acknowledging it in
/// the command that writes its results. So they become final only with the outcome, and a refusal that invites another try undoes them.
struct Acknowledgements: Sendable {
    /// Whether they can still be undone.
    fileprivate(set) var isOpen = false
    /// The acknowledged commands that hold a tuple, or wait for one. Their tuples and waiters still exist.
    fileprivate(set) var takes: [Session.Command] = []
    /// The other acknowledged commands.
    fileprivate var replies: [Session.Command] = []
    /// The session's acknowledged numbers before the command.
    fileprivate var floor: UInt64 = 0
    fileprivate var ranges: ContiguousArray<ClosedRange<UInt64>>?
    fileprivate(set) var hasWaiters = false

    func includes(tuple id: UInt64) -> Bool { takes.contains { $0.outcome.heldTuple == id } }

    @inline(__always)
    fileprivate mutating func add(_ command: Session.Command) {
        if command.outcome.isOpenTake { takes.append(command) } else { replies.append(command) }
    }

    @inline(__always)
    fileprivate mutating func close() {
        (isOpen, hasWaiters, ranges) = (false, false, nil)
        // For one element, this is faster than `removeAll`.
        while !takes.isEmpty { takes.removeLast() }
        while !replies.isEmpty { replies.removeLast() }
    }
}

extension StateMachine {
    /// Forgets the replies that the client has received, and frees the room that their takes use.
    mutating func acknowledge(_ command: CommandView, slot: Int) {
        (acknowledgements.isOpen, acknowledgements.floor) = (true, table[slot].floor)
        if !table[slot].ranges.isEmpty { acknowledgements.ranges = table[slot].ranges }
        table[slot].acknowledge(below: command.acknowledgedBelow) { acknowledgements.add($0) }
        var scan = ByteScan(command.acknowledged)
        while scan.remaining > 0 {
            if let acknowledged = table[slot].acknowledge(single: scan.varint()) { acknowledgements.add(acknowledged) }
        }
        if !acknowledgements.takes.isEmpty { countAcknowledgedTakes(false, slot: slot) }
        if featureLevel < FeatureLevels.harmlessRefusals || mutations.contains(.refusalsAcknowledge) {
            confirmAcknowledgements()
        }
    }

    @inline(__always)
    mutating func closeAcknowledgements(after outcome: Outcome, slot: Int) {
        guard let code = outcome.failureCode, code.invitesAnotherTry else { return confirmAcknowledgements() }
        undoAcknowledgements(keepingReplies: code == .busy, slot: slot)
    }

    /// Makes the acknowledgements final: held tuples are gone for good, and waiting commands are abandoned.
    mutating func confirmAcknowledgements() {
        for index in acknowledgements.takes.indices {
            let outcome = acknowledgements.takes[index].outcome
            if case .pending(let waiter) = outcome { note(.abandoned, waiter) }
            guard let id = outcome.heldTuple else { continue }
            note(.taken, id)
            tuples.remove(id, isCounted: false)
        }
        if acknowledgements.hasWaiters { removeAcknowledgedWaiters() }
        acknowledgements.close()
    }

    /// Abandoned waiters must get no tuple. A command that offers tuples has taken effect, so this is never undone.
    mutating func removeAcknowledgedWaiters() {
        acknowledgements.hasWaiters = false
        for case .pending(let waiter) in acknowledgements.takes.map(\.outcome) {
            for sibling in 0..<UInt64(waiters.with(waiter, \.siblings) ?? 0) { waiters.remove(waiter + sibling) }
        }
    }

    /// - Parameter keepingReplies: false to undo only the acknowledgements of takes. Refusals for a full table are replies that need room in the
    ///   session themselves, so a series of them would fill it.
    @inline(never)
    private mutating func undoAcknowledgements(keepingReplies: Bool, slot: Int) {
        defer { acknowledgements.close() }
        guard keepingReplies || !acknowledgements.takes.isEmpty else { return }
        countAcknowledgedTakes(true, slot: slot)
        table[slot].restore(floor: acknowledgements.floor, ranges: acknowledgements.ranges ?? [])
        table[slot].addAll(acknowledgements.takes + (keepingReplies ? acknowledgements.replies : []))
        guard !keepingReplies else { return }
        for reply in acknowledgements.replies { table[slot].acknowledgeNumber(reply.sequence) }
    }

    /// Sets whether the acknowledged takes count toward limits, and own their idempotency keys.
    private mutating func countAcknowledgedTakes(_ counts: Bool, slot: Int) {
        for index in acknowledgements.takes.indices {
            let outcome = acknowledgements.takes[index].outcome
            if let id = outcome.heldTuple { tuples.setCounted(held: id, counts) }
            guard case .pending(let waiter) = outcome else { continue }
            acknowledgements.hasWaiters = true
            table[slot].waiting += counts ? 1 : -1
            waiters.with(waiter) { view in
                guard view.isKeyed else { return }
                guard counts else { return keys.removePending(waiter, caller: view.caller, key: view.key) }
                keys.addPending(waiter, caller: view.caller, key: view.key)
            }
        }
    }

    /// Whether a header acknowledges a command that holds a tuple, or waits for one.
    package func endsTakes(_ header: CommandHeader) -> Bool {
        guard let slot = table.slot(of: header.session.rawValue) else { return false }
        return table[slot].window.prefix { $0.sequence < header.acknowledgedBelow }.contains(
            where: \.outcome.isOpenTake)
            || header.acknowledged.contains { table[slot].outcome($0)?.isOpenTake == true }
    }
}
