import TupleSpace

// Reads at any log index.

extension NaiveModel {
    /// The tuples of a space that were visible at an index, oldest first.
    func visible(in space: String, at index: UInt64) -> [StoredTuple] {
        items.compactMap { item in
            guard item.space == space, let tuple = item.tuple(at: index) else { return nil }
            return StoredTuple(id: item.id, tuple: tuple)
        }
    }

    package func answer(_ query: Query, at index: UInt64, as credential: Credential = .anonymous) -> Reply {
        guard let judge = judge(credential, at: index) else { return .failed(Failure(.unknownToken, "")) }
        switch query {
        case .spaces(let after, let limit): return spaces(after: after, limit, judge, at: index)
        case .policy(let space):
            return judge.mayAdminister(space) ? .policy(rights(at: index).policies[space]) : .refused
        case .tokens(let after, let limit): return tokens(after: after, limit, judge, at: index)
        // The reply estimates the size of the real tables, which this model does not have.
        case .memory, .disk: return .refused
        // This works only for the present state, because the model does not remember earlier holders.
        case .held(let space, let id):
            return judge.who.isAdmin ? .count(UInt64(heldSlots(in: space, before: id).count)) : .refused
        case .job(let request): return answer(request, judge.who)
        case .hidden(let space, _, _), .nextToAppear(let space, _), .heldBySessions(let space, _), .counts(let space),
            .locate(let space, _):
            if judge.isForbidden(NaiveJudge.reading, space) { return .refused }
            return answer(aboutHidden: query, in: space, judge)
        case .read(let space, let template), .count(let space, let template), .readAll(let space, let template, _):
            if judge.isForbidden(NaiveJudge.reading, space) { return .refused }
            let readable = visible(in: space, at: index).filter {
                template.matches($0.tuple) && judge.isAllowed(NaiveJudge.reading, space, $0.tuple)
            }
            return answer(query, from: readable)
        }
    }

    private func answer(aboutHidden query: Query, in space: String, _ judge: NaiveJudge) -> Reply {
        let visible = visible(in: space, at: index).filter { judge.isAllowed(NaiveJudge.reading, space, $0.tuple) }
        let all = items.filter {
            $0.standing == .held && $0.space == space && judge.isAllowed(NaiveJudge.reading, space, $0.tuple)
        }.map(hidden)
        let (reserved, held) = (all.filter { $0.reservation != nil }, all.filter { $0.reservation == nil })
        func page(_ tuples: [HiddenTuple], _ limit: Int) -> Reply {
            .hidden(Array(tuples.prefix(limit)), more: tuples.count > limit)
        }
        switch query {
        case .hidden(_, let after, let limit): return page(all.filter { $0.stored.id > after ?? TupleID(0) }, limit)
        case .heldBySessions(_, let limit): return page(held, limit)
        case .nextToAppear(_, let limit):
            let order = reservations.sorted {
                rest(of: $0) == rest(of: $1) ? $0.order < $1.order : rest(of: $0) < rest(of: $1)
            }
            return page(order.compactMap { next in reserved.first { $0.reservation == next.id } }, limit)
        case .locate(_, let id):
            if let hidden = all.first(where: { $0.stored.id == id }) { return page([hidden], 1) }
            return visible.first { $0.id == id }.map { .found($0, position: Position(index: 0, ordinal: 0)) }
                ?? .noMatch
        default:
            let groups = (1...Limits.fieldsPerTuple).map { fields in
                SpaceCounts.Group(
                    fields: fields, visible: UInt64(visible.count { $0.tuple.fields.count == fields }),
                    reserved: UInt64(reserved.count { $0.stored.tuple.fields.count == fields }))
            }
            return .counts(
                SpaceCounts(groups: groups.filter { $0.visible + $0.reserved > 0 }, held: UInt64(held.count)))
        }
    }

    private func hidden(_ item: Item) -> HiddenTuple {
        if let reservation = reservations.first(where: { $0.tuple == item.id }) {
            return HiddenTuple(
                item.stored, caller: reservation.caller, reservation: reservation.id,
                milliseconds: rest(of: reservation))
        }
        let session = sessions.values.first { $0.held.values.contains(item.id) || $0.seat.job?.tuple == item.id }
        return HiddenTuple(item.stored, caller: session?.caller ?? "")
    }

    private func answer(_ query: Query, from readable: [StoredTuple]) -> Reply {
        switch query {
        case .count: return .count(UInt64(readable.count))
        case .readAll(_, _, let page):
            var matching = readable.filter { page.naivelyCovers($0.id) }
            if page.order == .newest { matching.reverse() }
            return .tuples(Array(matching.prefix(page.limit)), more: matching.count > page.limit)
        default: return readable.first.map { .found($0, position: Position(index: 0, ordinal: 0)) } ?? .noMatch
        }
    }

    /// Whether exactly this tuple became visible (by a write, a replacement or a return) after `from` and up to `through`, when the caller could read
    /// it.
    package func appeared(_ stored: StoredTuple, to credential: Credential, after from: UInt64, through: UInt64)
        -> Bool
    {
        items.contains { item in
            item.id == stored.id
                && item.versions.contains { version in
                    version.tuple == stored.tuple && version.from > from && version.from <= through
                        && mayRead(version.tuple, in: item.space, as: credential, at: version.from)
                }
        }
    }

    private func mayRead(_ tuple: Tuple, in space: String, as credential: Credential, at index: UInt64) -> Bool {
        judge(credential, at: index)?.isAllowed(NaiveJudge.reading, space, tuple) ?? false
    }

    /// Whether a caller may read nothing at all in a space after at least one of these entries.
    package func refuses(toRead space: String, as credential: Credential, from: UInt64, through: UInt64) -> Bool {
        turns(from: from, through: through).contains { index in
            judge(credential, at: index)?.isForbidden(NaiveJudge.reading, space) ?? true
        }
    }

    /// Whether there were policies after at least one of these entries.
    package func hadPolicies(from: UInt64, through: UInt64) -> Bool {
        turns(from: from, through: through).contains { !rights(at: $0).policies.isEmpty }
    }

    // MARK: - Subscribers

    /// Whether a subscriber got exactly the right events. It must get every matching event that it was allowed to read all the time from the event to
    /// the delivery, and none that it was never allowed to read in this time.
    /// - Parameter latest: the last applied entry at the time of the delivery.
    package func isTold(
        _ told: [Event], in space: String, matching template: Template?, to credential: Credential,
        after: Position, through: Position, latest: UInt64
    ) -> Bool {
        var left = told[...]
        for event in events(in: space, matching: template, after: after, through: through) {
            let rights = turns(from: event.position.index, through: latest).map {
                mayRead(event.tuple.tuple, in: space, as: credential, at: $0)
            }
            if left.first == event {
                guard rights.contains(true) else { return false }
                left.removeFirst()
            } else if !rights.contains(false) {
                return false
            }
        }
        return left.isEmpty
    }

    /// The events that match a subscription, after `after` and up to `through`.
    func events(in space: String, matching template: Template?, after: Position, through: Position) -> [Event] {
        var (low, high) = (0, events.count)
        while low < high {
            let middle = (low + high) / 2
            if events[middle].position > after { high = middle } else { low = middle + 1 }
        }
        return events[low...].prefix { $0.position <= through }
            .filter { event in
                event.space == space && (template.map { $0.matches(event.tuple.tuple) } ?? true)
            }
    }

    // MARK: - Sizes

    package struct Size: Equatable {
        var visible = 0
        var held = 0
        var leases = 0
        var waiters: Int
        var reservations: Int
        var sessions: Int
        var keys: Int
        var level: UInt32
        /// The next time at which something expires, in lease time.
        var deadline: UInt64?
    }

    package var size: Size {
        let keys = kept.count + waiters.count { $0.key != nil }
        var size = Size(
            waiters: waiters.count, reservations: reservations.count, sessions: sessions.count, keys: keys,
            level: toldLevel)
        var deadlines = waiters.compactMap(\.deadline) + reservations.filter { !$0.isByClock }.map(\.end)
        if let first = kept.first { deadlines.append(first.end) }
        for item in items where item.standing != .gone {
            if item.standing == .held { size.held += 1 } else { size.visible += 1 }
            guard let end = item.leaseEnd, !hasEnded(item) else { continue }
            size.leases += 1
            deadlines.append(end)
        }
        size.deadline = deadlines.min()
        return size
    }

    /// A visible tuple with a lease. (A held tuple stays when its lease ends.)
    package var leased: Item? { items.first { $0.standing == .visible && $0.leaseEnd != nil } }
}

extension NaiveModel.Size {
    package init(of machine: StateMachine) {
        self.init(
            visible: machine.tupleCount, held: machine.heldCount, leases: machine.leaseCount,
            waiters: machine.waiterCount, reservations: machine.reservationCount, sessions: machine.sessionCount,
            keys: machine.keyCount, level: machine.featureLevel, deadline: machine.nextDeadline)
    }
}

extension NaiveModel {
    /// The visible tuples of all spaces, the oldest first.
    package var visibleTuples: [Tuple] { items.filter { $0.standing == .visible }.map(\.tuple) }

    /// The templates of the waiting takes, in their order. A transaction has none.
    package var waitingTemplates: [Template?] { waiters.map { $0.transaction == nil ? $0.template : nil } }
}
