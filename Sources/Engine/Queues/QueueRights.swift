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
}
