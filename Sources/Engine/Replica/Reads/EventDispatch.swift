import ByteCoding
import TupleSpace

/// Finds the listeners of new events: waiting reads and subscribers. Each reader has a budget for this in each pass. Listeners beyond it fall behind,
/// and get the same events later from the ring: see `Backlog`.
struct EventDispatch {
    struct Batch {
        var events = ByteWriter()
        let seesAll: Bool
    }

    /// The prices of looking up a listener, and of sending it a message, without the bytes.
    private static let candidatePrice = 150
    private static let messagePrice = 1_000
    /// Readers without a share stand for all programs of a cluster, so they get this many budgets.
    private static let sharedBudgets = 10

    /// The position up to which all events were dispatched.
    var position: Position
    /// The work that each reader may cause in a pass.
    let work: Int
    var budgets: [Requester: ReadBudget]
    private(set) var batches: [RequestToken: Batch] = [:]
    private(set) var replies: [DeferredReplies.Answer] = []
    private(set) var fallenBehind: [(token: RequestToken, reader: Requester)] = []

    /// - Returns: false if the ring no longer has the events after `position`.
    mutating func run(
        _ watches: inout Watches, _ subscriptions: inout Subscriptions, in machine: StateMachine
    ) -> Bool {
        machine.forEachEvent(after: position) { event in
            offer(event, to: &watches, in: machine)
            offer(event, to: &subscriptions, in: machine)
            position = event.position
            return true
        }
    }

    private mutating func offer(_ event: EventView, to watches: inout Watches, in machine: StateMachine) {
        var found = ByteWriter()
        for token in watches.candidates(for: event) {
            guard let watch = watches[token] else { continue }
            let (reader, credential) = (watch.read.reader, watch.read.credential)
            var budget = budget(of: reader)
            defer { budgets[reader] = budget }
            var isWanted = budget.spend(Self.candidatePrice) ? watch.filter.matches(event, within: &budget) : nil
            if isWanted == false { continue }
            var reply = ByteWriter()
            if isWanted == true {
                budget.charge(Self.messagePrice)
                if let failure = machine.refusal(toRead: watch.filter.spaceName, as: credential) {
                    Reply.failed(failure).encode(into: &reply)
                } else {
                    isWanted = machine.mayRead(event, as: credential, within: &budget)
                    if isWanted == true, found.bytes.isEmpty { event.encodeAsFound(into: &found) }
                    reply = found
                }
            }
            if isWanted == nil {
                watches.setBehind(token, at: position)
                fallenBehind.append((token, reader))
            } else if isWanted == true {
                budget.charge(reply.count)
                watches.forget(token)
                replies.append(.init(token: token, reader: reader, reply: reply.bytes))
            }
        }
    }

    private mutating func offer(
        _ event: EventView, to subscriptions: inout Subscriptions, in machine: StateMachine
    ) {
        for token in subscriptions.candidates(for: event) {
            guard let subscription = subscriptions[token] else { continue }
            var budget = budget(of: subscription.reader)
            if !offer(event, to: subscription, token, in: machine, within: &budget) {
                subscriptions.advance(token, to: position, isCatchingUp: true)
                fallenBehind.append((token, subscription.reader))
            }
            budgets[subscription.reader] = budget
        }
    }

    /// - Returns: false if the budget is not enough.
    private mutating func offer(
        _ event: EventView, to subscription: Subscriptions.Subscription, _ token: RequestToken,
        in machine: StateMachine, within budget: inout ReadBudget
    ) -> Bool {
        guard budget.spend(Self.candidatePrice) else { return false }
        // The subscriber may have seen the event at another server.
        guard event.position > subscription.position else { return true }
        guard let isMatch = subscription.filter.matches(event, within: &budget) else { return false }
        guard isMatch else { return true }
        var seesAll = batches[token]?.seesAll
        if seesAll == nil {
            budget.charge(Self.messagePrice)
            seesAll = machine.mayReadAll(of: subscription.space, as: subscription.credential)
            batches[token] = Batch(seesAll: seesAll == true)
        }
        let isVisible = seesAll == true ? true : machine.mayRead(event, as: subscription.credential, within: &budget)
        if isVisible == true, let index = batches.index(forKey: token) {
            budget.charge(event.byteCount)
            event.encode(into: &batches.values[index].events)
        }
        return isVisible != nil
    }

    private func budget(of reader: Requester) -> ReadBudget {
        budgets[reader] ?? ReadBudget(reader.hasShare ? work : work * Self.sharedBudgets)
    }
}
