/// A space belongs to the servers if its policy names their user, as the microblog's policies do. Such spaces hold passwords, sessions and private
/// posts. An admin's token must not reach those, neither by changing a policy nor by making a token in another name.
extension StateMachine {
    /// - Parameter space: empty for the default policy.
    func isServersOwn(_ space: UnsafeRawBufferPointer) -> Bool {
        guard featureLevel >= FeatureLevels.serversSpaces, let number = tuples.spaces.number(of: space) else {
            return false
        }
        return rights.policies[number]?.namesServers ?? false
    }

    var hasServersSpaces: Bool {
        featureLevel >= FeatureLevels.serversSpaces && rights.policies.values.contains(where: \.namesServers)
    }
}

extension Policy {
    var namesServers: Bool {
        [write, read, take].contains { $0.clauses.joined().contains(.user(Credential.serverName)) }
    }
}

extension Caller {
    /// Every token has a user, so only operators are admins without a name.
    var isOperator: Bool { name.isEmpty && isAdmin }
}

extension Failure {
    static func operatorsOnly(space: String) -> Failure {
        Failure(
            .notAllowed,
            "The space \(space) belongs to the servers. Only an operator may change its policy: use the operator file instead of a token."
        )
    }

    static let tokensByOperatorsOnly = Failure(
        .notAllowed,
        "This cluster has accounts, so only an operator may create tokens: use the operator file instead of a token.")
}
