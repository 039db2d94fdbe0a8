/// Functions for admins. Policies can allow some of them to other users.
extension TupleStore {
    /// The existing spaces, sorted by the UTF-8 bytes of their names.
    /// - Parameter name: only spaces after this name.
    /// - Parameter limit: 1 to `Limits.pageTuples`.
    public func spaces(
        after name: String? = nil, limit: Int = Limits.pageTuples, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (spaces: [SpaceSummary], more: Bool, position: Position) {
        let (reply, position) = try await ask(.spaces(after: name, limit: limit), consistency: consistency)
        guard case .spaces(let spaces, let more) = reply else { throw .unexpected(reply) }
        return (spaces, more, position)
    }

    /// A space's own policy; nil if it has none.
    /// - Parameter space: nil for the policy of all spaces that have none of their own.
    public func policy(
        of space: String?, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (policy: Policy?, position: Position) {
        if let space { try SpaceName.validate(space) }
        let (reply, position) = try await ask(.policy(space: space ?? ""), consistency: consistency)
        guard case .policy(let policy) = reply else { throw .unexpected(reply) }
        return (policy, position)
    }

    /// - Parameter policy: nil removes the policy.
    /// - Parameter space: nil for the policy of all spaces that have none of their own.
    public func setPolicy(_ policy: Policy?, of space: String?) async throws(Failure) -> Position {
        if let space { try SpaceName.validate(space) }
        let (reply, position) = try await perform(.setPolicy(space: space ?? "", policy), key: nil)
        guard case .done = reply else { throw .unexpected(reply) }
        return position
    }

    /// Adds a token, or changes the user and the roles that it stands for.
    public func setToken(_ token: TokenRecord) async throws(Failure) -> Position {
        let (reply, position) = try await perform(.setToken(token), key: nil)
        guard case .done = reply else { throw .unexpected(reply) }
        return position
    }

    /// - Returns: whether there was such a token.
    public func removeToken(_ digest: TokenDigest) async throws(Failure) -> (wasThere: Bool, position: Position) {
        let (reply, position) = try await perform(.removeToken(digest), key: nil)
        switch reply {
        case .done: return (true, position)
        case .noMatch: return (false, position)
        default: throw .unexpected(reply)
        }
    }

    /// How much memory the tuplespace takes, in total and for each of these users.
    /// - Parameter users: at most `Limits.pageTuples`.
    public func memory(
        of users: [String] = [], consistency: Consistency = .local
    ) async throws(Failure) -> MemoryReport {
        let (reply, _) = try await ask(.memory(of: users), consistency: consistency)
        guard case .memory(let report) = reply else { throw .unexpected(reply) }
        return report
    }

    /// The same for the limit that posts count against: see `Query.disk`.
    public func disk(of users: [String] = [], consistency: Consistency = .local) async throws(Failure) -> MemoryReport {
        do throws(Failure) {
            let (reply, _) = try await ask(.disk(of: users), consistency: consistency)
            guard case .memory(let report) = reply else { throw .unexpected(reply) }
            return report
        } catch {
            // Servers before release 0.3.0 do not know the query. Their posts count against the memory.
            guard error.code == .malformed else { throw error }
            return try await memory(of: users, consistency: consistency)
        }
    }

    /// Removes all tuples that a user wrote to spaces without a policy of their own.
    /// - Returns: how many tuples were removed.
    public func clear(_ user: String) async throws(Failure) -> UInt64 { try await repeatUntilZero(.clear(user: user)) }

    /// Prevents a user's delayed, reserved and held tuples from appearing: see `Operation.dropHidden`.
    /// - Returns: how many tuples were affected.
    package func dropHidden(of user: String) async throws(Failure) -> UInt64 {
        try await repeatUntilZero(.dropHidden(user: user))
    }

    private func repeatUntilZero(_ operation: Operation) async throws(Failure) -> UInt64 {
        var total: UInt64 = 0
        while true {
            let (reply, _) = try await perform(operation, key: nil)
            guard case .count(let count) = reply else { throw .unexpected(reply) }
            if count == 0 { return total }
            total += count
        }
    }

    /// Prevents held tuples from returning to a space. Their holders can still complete their takes.
    /// - Parameter id: only tuples that are older than this one are affected.
    /// - Returns: how many tuples were affected.
    public func dropHeld(in space: String, before id: TupleID) async throws(Failure) -> UInt64 {
        let (reply, _) = try await perform(.dropHeld(space: space, before: id), key: nil)
        guard case .count(let count) = reply else { throw .unexpected(reply) }
        return count
    }

    /// The number of held tuples that may still return to a space.
    /// - Parameter id: only tuples that are older than this one count.
    public func countHeld(in space: String, before id: TupleID) async throws(Failure) -> UInt64 {
        let (reply, _) = try await ask(.held(space: space, before: id), consistency: .linearizable)
        guard case .count(let count) = reply else { throw .unexpected(reply) }
        return count
    }

    /// The known tokens, ascending by digest.
    public func tokens(
        after digest: TokenDigest? = nil, limit: Int = Limits.pageTuples, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (tokens: [TokenRecord], more: Bool, position: Position) {
        let (reply, position) = try await ask(.tokens(after: digest, limit: limit), consistency: consistency)
        guard case .tokens(let tokens, let more) = reply else { throw .unexpected(reply) }
        return (tokens, more, position)
    }
}
