import ByteCoding

// Quotas for the tables that all users share: sessions, spaces, idempotency keys, waiting takes and last wills.
//
// If there are policies, no user may have more of a table than remains free for all others. So a single user gets at most half, and the next one
// still finds room. The last places are reserved for the servers and for operators, without whom nobody could post or clean up.

extension StateMachine {
    /// Why a caller gets no more places in a table; nil if they do.
    /// - Parameters:
    ///   - more: how many places the caller wants now.
    ///   - count: how many the caller has already.
    ///   - total: how many all callers have.
    ///   - kept: how many places beyond the limit are reserved for servers and operators.
    ///   - failure: the failure that says that the table is full.
    func refusal(
        for caller: Caller, wanting more: Int = 1, having count: @autoclosure () -> Int, of total: Int, limit: Int,
        kept: Int = Limits.placesKept, _ failure: @autoclosure () -> Failure
    ) -> Failure? {
        guard featureLevel >= FeatureLevels.shares else { return total + more <= limit ? nil : failure() }
        if caller.looksAfterTheCluster { return total + more <= limit + kept ? nil : failure() }
        guard total + more <= limit else { return failure() }
        return !rights.hasPolicies || count() + more <= limit - total ? nil : failure().becauseOfShare()
    }

    func refusalToOpen(_ caller: Caller) -> Failure? {
        refusal(
            for: caller, having: table.shares[CallerCounts.key(caller.name)], of: table.count, limit: Limits.sessions,
            .tooManySessions)
    }

    /// Each reservation has a tuple, which counts against its owner's memory. So only low feature levels limit their number.
    func refusalToReserve(_ caller: Caller, _ more: Int = 1) -> Failure? {
        guard featureLevel < FeatureLevels.manyReservations else { return nil }
        return refusal(
            for: caller, wanting: more, having: reservations.shares[CallerCounts.key(caller.name)],
            of: reservations.count,
            limit: Limits.reservations, .tooManyReservations)
    }

    func refusalToWait(_ caller: Caller) -> Failure? {
        refusal(
            for: caller, having: waiters.shares[CallerCounts.key(caller.name)], of: waiters.count,
            limit: Limits.waiters, .tooManyWaiters)
    }

    // MARK: - Spaces

    /// Whether a space has neither tuples nor a policy. It does not count against a quota. The next caller who writes to it owns it, and a new space
    /// may take its place in the table.
    private func isEmpty(_ space: UInt16) -> Bool {
        featureLevel >= FeatureLevels.shares && tuples.spaces.sizes[Int(space)] == 0 && rights.policies[space] == nil
    }

    /// Makes sure that a space exists before it gets a tuple or a policy.
    /// - Returns: the space's number; nil if there are too many spaces, or if the caller has too many.
    mutating func addSpace(_ name: UnsafeRawBufferPointer, for caller: Caller) -> UInt16? {
        if let known = tuples.spaces.number(of: name) {
            // Without policies, an empty space keeps its place. It may be a queue that is empty for a moment.
            guard isEmpty(known), rights.hasPolicies else { return known }
        }
        return refusalOfSpaces(1, for: caller) == nil ? addSpace(name, ownedBy: caller.name) : nil
    }

    /// - Precondition: the table has room for the space.
    mutating func addSpace(_ name: UnsafeRawBufferPointer, ownedBy caller: UnsafeRawBufferPointer) -> UInt16? {
        guard featureLevel >= FeatureLevels.shares else { return tuples.addSpace(name) }
        return tuples.addSpace(name, owner: CallerCounts.key(caller)) { [policies = rights.policies] in
            policies[$0] == nil
        }
    }

    /// - Parameter space: nil if the space does not exist.
    func needsSlot(_ space: UInt16?) -> Bool { if let space { isEmpty(space) } else { true } }

    func refusalOfSpaces(_ more: Int, for caller: Caller) -> Failure? {
        guard featureLevel >= FeatureLevels.shares else {
            return tuples.spaces.count + more <= Limits.spaces ? nil : .tooManySpaces
        }
        return refusal(
            for: caller, wanting: more, having: tuples.spaces.usedBy[CallerCounts.key(caller.name)],
            of: tuples.spaces.used + rights.policies.count, limit: Limits.spaces - Limits.placesKept, .tooManySpaces)
    }
}

extension Caller {
    /// A server of the cluster, or an operator.
    var looksAfterTheCluster: Bool { isAdmin || name.elementsEqual(Credential.serverName.utf8) }
}
