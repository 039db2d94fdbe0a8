import TupleSpace

/// Who may use a queue. These functions need an admin or an operator.
extension QueueActions {
    /// Lets only the tokens of these users and roles, and those of admins, use the queue.
    package func restrict(toUsers users: [String], roles: [String]) async throws(Failure) {
        let conditions: [Condition] = users.map { .user($0) } + (roles + [TokenRecord.adminRole]).map { .role($0) }
        let rule = Rule([conditions])
        let policy = Policy(write: rule, read: rule, take: rule)
        if let problem = policy.problem() { throw Failure(.malformed, problem) }
        for space in spaces.all { _ = try await store.setPolicy(policy, of: space) }
    }

    /// Gives the queue the default policy again.
    package func removeRestriction() async throws(Failure) {
        for space in spaces.all { _ = try await store.setPolicy(nil, of: space) }
    }

    /// Whether there is a default policy, as on a site with accounts, and yet everybody with a token may write or take tuples of the queue.
    package func isOpenToMembers() async throws(Failure) -> Bool {
        guard let fallback = try await store.policy(of: nil).policy else { return false }
        func isOpen(_ rule: Rule) -> Bool { rule.clauses.allSatisfy { $0.contains(.signedIn) } }
        for space in spaces.all {
            let policy = try await store.policy(of: space).policy ?? fallback
            if isOpen(policy.write) || isOpen(policy.read) && isOpen(policy.take) { return true }
        }
        return false
    }
}
