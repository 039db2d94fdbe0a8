import ByteCoding

extension StateMachine {
    /// - Parameter name: the space; empty for the default policy of all spaces that have none of their own.
    mutating func setPolicy(_ policy: Policy?, for name: String, _ command: CommandView) -> Outcome {
        guard name.isEmpty || SpaceName.isValid(name) else { return .failed(.invalidSpace) }
        return Array(name.utf8).withUnsafeBytes { space in
            guard mayAdminister(space, command.who) else {
                return .failed(name.isEmpty ? .notAdmin : .notAllowed(.administer, space, command.who))
            }
            guard command.who.isOperator || !isServersOwn(space) else { return .failed(.operatorsOnly(space: name)) }
            // Setting a policy creates the space if it does not exist.
            guard name.isEmpty || addSpace(space, for: command.who) != nil else {
                return .failed(refusalOfSpaces(1, for: command.who) ?? .tooManySpaces)
            }
            note(.policy, policy == nil ? 0 : 1)
            decisions.mix(space)
            rights.set(policy, for: name.isEmpty ? nil : tuples.spaces.number(of: space))
            return .done
        }
    }

    mutating func setToken(_ token: TokenRecord, _ command: CommandView) -> Outcome {
        guard command.who.isAdmin else { return .failed(.notAdmin) }
        guard command.who.isOperator || !hasServersSpaces else { return .failed(.tokensByOperatorsOnly) }
        guard rights.tokens.count < Limits.tokens || rights.tokens[token.digest] != nil else {
            return .failed(.tooManyTokens)
        }
        note(.token, 1)
        mix(token.digest)
        rights.set(token)
        return .done
    }

    mutating func removeToken(_ digest: TokenDigest, _ command: CommandView) -> Outcome {
        guard command.who.isAdmin else { return .failed(.notAdmin) }
        return remove(token: digest) ? .done : .noMatch
    }

    /// - Returns: whether there was such a token.
    mutating func remove(token digest: TokenDigest) -> Bool {
        guard rights.remove(digest) else { return false }
        note(.token, 0)
        mix(digest)
        return true
    }

    private mutating func mix(_ digest: TokenDigest) {
        Array(digest.text.utf8).withUnsafeBytes { decisions.mix($0) }
    }

    /// - Parameter space: empty for the default policy.
    func mayAdminister(_ space: UnsafeRawBufferPointer, _ caller: Caller) -> Bool {
        if caller.isAdmin { return true }
        // If no policy says who may administer the space, only admins may.
        guard !space.isEmpty, rights.policy(of: tuples.spaces.number(of: space)) != nil else { return false }
        return permission(.administer, in: space, for: caller).isEverything
    }

    // MARK: - Queries

    func policy(of name: String, for caller: Caller) -> Reply {
        Array(name.utf8).withUnsafeBytes { space in
            guard mayAdminister(space, caller) else {
                return .failed(name.isEmpty ? .notAdmin : .notAllowed(.administer, space, caller))
            }
            if name.isEmpty { return .policy(rights.fallback) }
            return .policy(tuples.spaces.number(of: space).flatMap { rights.policies[$0] })
        }
    }

    func tokens(after digest: TokenDigest?, limit: Int, for caller: Caller) -> Reply {
        guard caller.isAdmin else { return .failed(.notAdmin) }
        guard (1...Limits.pageTuples).contains(limit) else { return .failed(.pageLimit(limit)) }
        let records = rights.tokens.values.filter { record in digest.map { $0 < record.digest } ?? true }
            .sorted { $0.digest < $1.digest }
        return .tokens(Array(records.prefix(limit)), more: records.count > limit)
    }

    func spaces(after name: String?, limit: Int, for caller: Caller) -> Reply {
        // Without policies, nothing is forbidden, so everybody may list the spaces.
        guard caller.isAdmin || !rights.hasPolicies else { return .failed(.notAdmin) }
        guard (1...Limits.pageTuples).contains(limit) else { return .failed(.pageLimit(limit)) }
        let numbers = tuples.spaces.names.indices
        let names = numbers.map { (number: UInt16($0), name: String(decoding: tuples.spaces.names[$0], as: UTF8.self)) }
            .filter { one in name.map { $0.precedesInUTF8(one.name) } ?? true }
            .sorted { $0.name.precedesInUTF8($1.name) }
        let page = names.prefix(limit).map { one in
            SpaceSummary(
                name: one.name, tuples: UInt64(tuples.count(inSpace: one.number)),
                hasPolicy: rights.policies[one.number] != nil)
        }
        return .spaces(page, more: names.count > limit)
    }
}
