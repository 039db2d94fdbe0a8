import TupleSpace

/// Policies and tokens in their simplest form.
struct NaiveRights {
    struct Who {
        var name = ""
        var roles: [String] = []

        var isAdmin: Bool { roles.contains("admin") }
    }

    /// The policies by space. The empty name stands for all spaces without one.
    var policies: [String: Policy] = [:]
    var tokens: [TokenRecord] = []

    /// - Parameter credential: as it stands in a command.
    /// - Returns: nil if there is no such token.
    func who(_ credential: String) -> Who? {
        if credential == "!" { return Who(roles: ["admin"]) }
        guard credential.hasPrefix("#") else { return Who(name: credential) }
        return tokens.first { "#" + $0.digest.text == credential }.map { Who(name: $0.user, roles: $0.roles) }
    }

    func policy(of space: String) -> Policy? { policies[space] ?? policies[""] }
}

/// The rights of a caller, given the tuples that exist at a certain moment.
struct NaiveJudge {
    typealias Rules = [KeyPath<Policy, Rule>]

    /// The rules for reading, and for taking, which also requires reading.
    static var reading: Rules { [\.read] }
    static var taking: Rules { [\.read, \.take] }

    var who = NaiveRights.Who()
    var rights = NaiveRights()
    /// Whether the space has a visible tuple that equals this one. Not called if there are no policies.
    var isPresent: (_ space: String, Tuple) -> Bool = { _, _ in false }

    /// Whether something is forbidden for every tuple of a space.
    func isForbidden(_ rules: Rules, _ space: String) -> Bool {
        clauses(rules, space).contains { clause in
            clause.allSatisfy { !$0.looksAtTuple && !holds($0, nil) }
        }
    }

    func isAllowed(_ rules: Rules, _ space: String, _ tuple: Tuple) -> Bool {
        clauses(rules, space).allSatisfy { clause in clause.contains { holds($0, tuple) } }
    }

    func mayAdminister(_ space: String) -> Bool {
        if who.isAdmin { return true }
        return space != "" && rights.policy(of: space) != nil && !isForbidden([\.administer], space)
    }

    private func clauses(_ rules: Rules, _ space: String) -> [[Condition]] {
        guard !rights.policies.isEmpty, let policy = rights.policy(of: space) else { return [] }
        return rules.flatMap { policy[keyPath: $0].clauses }
    }

    private func holds(_ condition: Condition, _ tuple: Tuple?) -> Bool {
        func field(_ number: Int) -> Value? {
            tuple.flatMap { $0.fields.indices.contains(number) ? $0.fields[number] : nil }
        }
        switch condition {
        case .signedIn: return who.name != ""
        case .user(let name): return who.name == name
        case .role(let role): return who.roles.contains(role)
        case .fieldIsCaller(let number): return who.name != "" && field(number) == .string(who.name)
        case .exists(let space, let parts):
            return roles(parts).contains { finds(space, parts, $0, field) == true }
        case .absent(let space, let parts):
            return roles(parts).allSatisfy { finds(space, parts, $0, field) == false }
        }
    }

    private func roles(_ parts: [Condition.Part]) -> [String] { parts.contains(.role) ? who.roles : [""] }

    /// Whether the space has a tuple with these fields; nil if this cannot be decided.
    private func finds(
        _ space: String, _ parts: [Condition.Part], _ role: String, _ field: (Int) -> Value?
    ) -> Bool? {
        var values: [Value] = []
        for part in parts {
            switch part {
            case .value(let value): values.append(value)
            case .field(let number):
                guard let value = field(number) else { return nil }
                values.append(value)
            case .folded(let number):
                guard let value = field(number) else { return nil }
                if case .string(let text) = value {
                    values.append(.string(CaseFolding.fold(text)))
                } else {
                    values.append(value)
                }
            case .caller:
                guard who.name != "" else { return nil }
                values.append(.string(who.name))
            case .role: values.append(.string(role))
            }
        }
        return isPresent(space, Tuple(values))
    }
}

extension Condition {
    fileprivate var looksAtTuple: Bool {
        switch self {
        case .signedIn, .user, .role: false
        case .fieldIsCaller: true
        case .exists(_, let parts), .absent(_, let parts):
            parts.contains { $0.fieldNumber != nil }
        }
    }
}
