import ByteCoding

/// A search of the kept events, for a subscriber or a waiting read that is behind.
package struct EventScan: Sendable {
    package enum Goal: Sendable {
        /// The page has encoded events.
        case events(atMost: Int)
        /// The page has the encoded reply with the first tuple that appears.
        case firstTuple
    }

    package struct Page: Sendable {
        package var bytes = ByteWriter()
        /// All events up to this position were examined.
        package var position: Position
        package var isLast = true
    }

    /// A page ends once it has this size.
    private static let pageBytes = 1 << 20
    private static let eventPrice = 20

    private let filter: EventFilter
    private let credential: Credential
    private let goal: Goal
    package let start: Position

    package init(_ filter: EventFilter, as credential: Credential, after start: Position, for goal: Goal) {
        (self.filter, self.credential, self.start, self.goal) = (filter, credential, start, goal)
    }

    /// - Parameter mustAdvance: whether to examine the first event at any price.
    /// - Returns: nil if the events are no longer kept.
    package func page(
        of machine: StateMachine, within budget: inout ReadBudget, mustAdvance: Bool = false
    ) -> Page? {
        var (page, count) = (Page(position: start), 0)
        let seesAll = machine.mayReadAll(of: filter.spaceName, as: credential)
        let isPresent = (filter.template ?? []).withUnsafeBytes { template in
            var price = SearchPrice(template)
            return machine.forEachEvent(after: start) { event in
                var own = ReadBudget(mustAdvance && page.position == start ? .max : budget.left)
                defer { budget.charge(own.used) }
                var isWanted = own.spend(Self.eventPrice) ? concerns(event) : nil
                if isWanted == true, !template.isEmpty { isWanted = price.matches(event.tuple, within: &own) }
                if isWanted == true, !seesAll { isWanted = machine.mayRead(event, as: credential, within: &own) }
                if isWanted == nil { page.isLast = false } else { page.position = event.position }
                guard isWanted == true else { return page.isLast }
                own.charge(event.byteCount)
                count += 1
                page.isLast = add(event, number: count, to: &page.bytes)
                return page.isLast
            }
        }
        return isPresent ? page : nil
    }

    private func concerns(_ event: EventView) -> Bool {
        if case .firstTuple = goal, !event.kind.makesVisible { return false }
        return filter.isForSpace(event.space)
    }

    /// - Returns: whether there is room for more.
    private func add(_ event: EventView, number: Int, to bytes: inout ByteWriter) -> Bool {
        guard case .events(let limit) = goal else {
            event.encodeAsFound(into: &bytes)
            return false
        }
        event.encode(into: &bytes)
        return number < limit && bytes.count < Self.pageBytes
    }
}

extension StateMachine {
    /// Whether a caller may read the tuple of an event; nil if the budget is not enough to find out.
    package func mayRead(_ event: EventView, as credential: Credential, within budget: inout ReadBudget) -> Bool? {
        guard rights.hasPolicies, !mutations.contains(.watchersSeeAll) else { return true }
        guard budget.spend(Verdicts.setupPrice) else { return nil }
        var verdict: Bool? = false
        credential.withBytes { credential in
            _ = identify(credential) { caller in
                var verdicts = Verdicts(permission(.read, in: event.space, for: caller), for: caller)
                verdict = verdicts.allows(event.tuple, in: self, within: &budget)
            }
        }
        return verdict
    }

    /// A `picture` for an `EventScan`.
    package func pictureWithEvents() -> StateMachine {
        var picture = picture()
        picture.ring = ring
        return picture
    }
}
