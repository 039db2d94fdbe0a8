import TupleSpace

// Takes and transactions, which may wait, and the tuples that are offered to them.

extension NaiveModel {
    mutating func begin(
        _ operation: Operation, _ header: CommandHeader, _ who: NaiveRights.Who, _ key: Key?
    ) {
        var waiter = Waiter(session: header.session, sequence: header.sequence, key: key)
        waiter.credential = header.caller
        waiter.caller = who.name
        let judge = judge(who)
        switch operation {
        case .take(let space, let template, _, let holds):
            waiter.space = space
            waiter.template = template
            waiter.holds = holds
        case .reserve(let space, let template, _, let milliseconds):
            waiter.space = space
            waiter.template = template
            waiter.reservation = milliseconds
        case .statement(let transaction):
            waiter.transaction = transaction
            switch NaiveTransaction.verdict(on: transaction, seeing: seen, nextID: nextID, as: judge) {
            case .missed: break
            case .failed(let code): return finish(waiter, .failed(Failure(code, "")))
            case .done(let alternative, let effects):
                return finish(waiter, perform(effects, of: transaction, alternative, for: waiter))
            }
        case .job(let request): return perform(request, for: waiter, who)
        default: return
        }
        if waiter.transaction == nil {
            if judge.isForbidden(NaiveJudge.taking, waiter.space) { return finish(waiter, .refused) }
            // Items are sorted by id, so the first match is the oldest.
            let found = items.firstIndex {
                $0.standing == .visible && waiter.wants($0)
                    && judge.isAllowed(NaiveJudge.taking, $0.space, $0.tuple)
            }
            if let found { return hand(found, to: waiter) }
        }
        wait(waiter, for: operation.timeout ?? .none)
    }

    mutating func wait(_ waiter: Waiter, for timeout: Timeout) {
        if timeout == .none { return finish(waiter, .noMatch) }
        var waiter = waiter
        if case .milliseconds(let time) = timeout { waiter.deadline = leaseTime + time }
        waiters.append(waiter)
        sessions[waiter.session]?.replies.updateValue(nil, forKey: waiter.sequence)
    }

    /// Answers a command that does not wait, or no longer.
    mutating func finish(_ waiter: Waiter, _ reply: Reply) {
        if let key = waiter.key { keep(reply, key) }
        settle(waiter.session, waiter.sequence, reply)
    }

    private mutating func hand(_ place: Int, to waiter: Waiter) {
        if let milliseconds = waiter.reservation {
            return finish(waiter, reserve(place, for: milliseconds, waiter.caller))
        }
        if waiter.holds { sessions[waiter.session]?.held[waiter.sequence] = items[place].id }
        finish(waiter, take(place, holds: waiter.holds, by: waiter.caller))
    }

    // MARK: - Offering

    /// Offers tuples to the waiters, one after the other. Then does the same with the tuples that waiting transactions have written meanwhile.
    mutating func offer(_ places: [Int]) {
        offers += places
        guard !isOffering else { return }
        isOffering = true
        while !offers.isEmpty { offerNext(offers.removeFirst()) }
        isOffering = false
    }

    /// Gives a tuple to the oldest waiter that wants it and may have it. A transaction may leave the tuple to others.
    private mutating func offerNext(_ place: Int) {
        var next = 0
        while next < waiters.count {
            let waiter = waiters[next]
            switch chance(of: waiter, on: items[place]) {
            case .none: next += 1
            case .over(let code):
                waiters.remove(at: next)
                finish(waiter, .failed(Failure(code, "")))
            case .take:
                waiters.remove(at: next)
                guard let jobs = waiter.jobs else { return hand(place, to: waiter) }
                if wake(waiter, for: place, asideUntil: jobs.asideUntil) { return }
            case .perform(let transaction, let alternative, let effects):
                waiters.remove(at: next)
                let id = items[place].id
                finish(waiter, perform(effects, of: transaction, alternative, for: waiter))
                if effects.contains(where: { $0.changes(id) }) { return }
            }
        }
        items[place].standing = .visible
    }

    private enum Chance {
        case none
        /// The waiter ends with a failure.
        case over(Failure.Code)
        case take
        case perform(Transaction, alternative: Int, [NaiveTransaction.Effect])
    }

    private func chance(of waiter: Waiter, on item: Item) -> Chance {
        guard waiter.wants(item) else { return .none }
        guard let who = rights.who(waiter.credential) else { return .over(.unknownToken) }
        let judge = judge(who)
        guard let transaction = waiter.transaction else {
            if judge.isForbidden(NaiveJudge.taking, item.space) { return .over(.notAllowed) }
            return judge.isAllowed(NaiveJudge.taking, item.space, item.tuple) ? .take : .none
        }
        for number in transaction.naiveAlternatives(for: item) {
            let alternative = transaction.alternatives[number]
            let rules = alternative.guarded.naiveRules
            if judge.isForbidden(rules, item.space) { return .over(.notAllowed) }
            guard judge.isAllowed(rules, item.space, item.tuple) else { continue }
            let verdict = NaiveTransaction.verdict(
                on: alternative, number, guardFinds: .init(id: item.id, space: item.space, tuple: item.tuple),
                seeing: seen, nextID: nextID, as: judge)
            switch verdict {
            case .missed: continue
            case .failed(let code): return .over(code)
            case .done(_, let effects): return .perform(transaction, alternative: number, effects)
            }
        }
        return .none
    }

    // MARK: - Transactions

    private var seen: [NaiveTransaction.Seen] {
        items.lazy.filter { $0.standing == .visible }.map(\.seen)
    }

    private mutating func perform(
        _ effects: [NaiveTransaction.Effect], of transaction: Transaction, _ alternative: Int, for waiter: Waiter
    ) -> Reply {
        audit?.noteCompleted(transaction.alternatives[alternative].steps, among: items)
        let results = make(effects, for: waiter, isUnique: transaction.alternatives[alternative].makesUnique)
        return .statement(alternative: alternative, results: results)
    }

    /// - Parameter isUnique: whether the effect with this number writes a tuple that must not be written again.
    mutating func make(_ effects: [NaiveTransaction.Effect], for waiter: Waiter, isUnique: (Int) -> Bool) -> [Reply] {
        let caller = waiter.caller
        var results: [Reply] = []
        var offered: [Int] = []
        var hidden: [(place: Int, milliseconds: UInt64, isByClock: Bool)] = []
        for (number, effect) in effects.enumerated() {
            switch effect {
            case .nothing: results.append(.done)
            case .read(let seen):
                results.append(.found(StoredTuple(id: seen.id, tuple: seen.tuple), position: lastPosition))
            case .take(let seen):
                guard let place = place(of: seen.id) else { continue }
                results.append(take(place, holds: false, by: caller))
            case .hold(let seen):
                guard let place = place(of: seen.id) else { continue }
                results.append(take(place, holds: true, by: caller))
                sessions[waiter.session]?.held[waiter.sequence] = seen.id
            case .write(_, let space, let tuple, let lease, let appearance):
                if isUnique(number) { noteWritten(tuple, space) }
                let (id, position) = enter(space, tuple, lease, by: caller)
                let delay = delay(until: appearance)
                if lease != .none, delay == 0 { offered.append(items.count - 1) }
                let isByClock = if case .at? = appearance { toldLevel >= 10 } else { false }
                if lease != .none, delay > 0 { hidden.append((items.count - 1, delay, isByClock)) }
                results.append(.written(id: id, position: position))
            case .replace(let seen, let tuple):
                guard let place = place(of: seen.id) else { continue }
                if isUnique(number) { noteWritten(tuple, seen.space) }
                offered.append(place)
                results.append(.written(id: seen.id, position: replace(place, tuple, by: caller)))
            }
        }
        for (place, delay, isByClock) in hidden { _ = reserve(place, for: delay, caller, isByClock: isByClock) }
        offer(offered)
        return results
    }

    /// The milliseconds for which to hide a tuple.
    private func delay(until appearance: Transaction.Appearance?) -> UInt64 {
        switch appearance {
        case nil: 0
        case .after(let milliseconds): milliseconds
        case .at(let milliseconds): milliseconds > wallStamp ? milliseconds - wallStamp : 0
        }
    }

    private var lastPosition: Position {
        max(events.last?.position ?? Position(index: 0, ordinal: 0), Position(index: index, ordinal: 0))
    }
}

extension Transaction {
    /// The alternatives whose guards match a tuple, in order.
    func naiveAlternatives(for item: NaiveModel.Item) -> [Int] {
        alternatives.indices.filter { number in
            guard let (space, template) = alternatives[number].guarded.naiveTarget else { return false }
            return space == item.space && template.matches(item.tuple)
        }
    }
}

extension Transaction.Alternative {
    /// Whether a step creates a tuple with a number that the client uses only once. The guard is step 0.
    fileprivate func makesUnique(_ step: Int) -> Bool {
        switch steps[step - 1] {
        case .write(_, let made, _), .writeHidden(_, let made, _, _), .replace(_, let made):
            made.fields.contains { if case .value(.int) = $0 { true } else { false } }
        default: false
        }
    }
}
