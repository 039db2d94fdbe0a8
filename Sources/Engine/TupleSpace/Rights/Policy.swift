import ByteCoding

/// The rights in a space. Policies are replicated. A space without a policy follows the default policy. If there is no default policy either,
/// everybody may do everything except set policies.
public struct Policy: Equatable, Sendable {
    /// Applies to written tuples, to replacements, and to renewed leases.
    public var write: Rule
    /// A tuple matches only for callers who may read it.
    public var read: Rule
    /// Required together with `read` to take, hold or replace a tuple.
    public var take: Rule
    /// The callers who may set this policy, besides admins. Its conditions cannot refer to a tuple.
    public var administer: Rule

    public init(
        write: Rule = .everybody, read: Rule = .everybody, take: Rule = .everybody, administer: Rule = .nobody
    ) {
        self.write = write
        self.read = read
        self.take = take
        self.administer = administer
    }
}

/// A rule holds if all of its clauses hold. A clause holds if any of its conditions holds.
public struct Rule: Equatable, Sendable {
    public var clauses: [[Condition]]

    public init(_ clauses: [[Condition]]) { self.clauses = clauses }

    public static let everybody = Rule([])
    public static let nobody = Rule([[]])
    public static let signedIn = Rule([[.signedIn]])
}

public enum Condition: Equatable, Sendable {
    /// The caller has a token that the cluster knows.
    case signedIn
    case user(String)
    case role(String)
    /// The field with this number (from 0) is the caller's name.
    case fieldIsCaller(Int)
    /// The space, which may be this one, has a visible tuple with exactly these fields. So tuples can grant rights: the tuple `("post", topic, name)`
    /// can allow a user to post to the topic in field 1.
    case exists(space: String, [Part])
    /// The space has no visible tuple with exactly these fields. So the tuple `("restricted", topic)` can forbid everybody to post to the topic in
    /// field 1. The condition does not hold if it cannot be decided: if the tuple in question lacks such a field, or if the caller is anonymous.
    case absent(space: String, [Part])

    public enum Part: Equatable, Sendable {
        case value(Value)
        /// The value of this field (from 0) of the tuple in question.
        case field(Int)
        /// Like `field`, but a string is case-folded: see `CaseFolding`.
        case folded(Int)
        case caller
        /// Any role of the caller. A condition may contain this only once.
        case role
    }
}

extension Policy {
    /// Why the policy is invalid; nil if it is valid.
    public func problem() -> String? {
        for (right, rule) in [("write", write), ("read", read), ("take", take), ("administer", administer)] {
            if let problem = rule.problem() { return "\(right): \(problem)" }
        }
        if administer.clauses.contains(where: { $0.contains(where: \.needsTuple) }) {
            return "administer: there is no tuple whose fields could be looked at"
        }
        var writer = ByteWriter()
        encode(into: &writer)
        guard writer.count <= Limits.policyBytes else {
            return "a policy has at most \(Limits.policyBytes) bytes, and not \(writer.count)"
        }
        return nil
    }
}

extension Policy {
    /// The feature level that a server needs to read this policy; 0 if every version can read it.
    var neededLevel: UInt32 {
        let conditions = [write, read, take, administer].flatMap { $0.clauses.joined() }
        return conditions.contains(where: \.looksAtFolded) ? FeatureLevels.shares : 0
    }
}

extension Rule {
    static let tooManyClauses = "a rule has at most \(Limits.clausesPerRule) clauses"
    static let tooManyConditions = "a clause has at most \(Limits.conditionsPerClause) conditions"

    fileprivate func problem() -> String? {
        guard clauses.count <= Limits.clausesPerRule else { return Self.tooManyClauses }
        for clause in clauses {
            guard clause.count <= Limits.conditionsPerClause else { return Self.tooManyConditions }
            for condition in clause { if let problem = condition.problem() { return problem } }
        }
        return nil
    }
}

extension Condition {
    fileprivate var looksAtFolded: Bool {
        switch self {
        case .signedIn, .user, .role, .fieldIsCaller: false
        case .exists(_, let parts), .absent(_, let parts): parts.contains(where: \.isFolded)
        }
    }

    /// Whether the condition depends on the tuple in question.
    var needsTuple: Bool {
        switch self {
        case .signedIn, .user, .role: false
        case .fieldIsCaller: true
        case .exists(_, let parts), .absent(_, let parts):
            parts.contains { $0.fieldNumber != nil }
        }
    }

    fileprivate func problem() -> String? {
        func badField(_ number: Int) -> String? {
            (0..<Limits.fieldsPerTuple).contains(number)
                ? nil : "fields are numbered from 0 to \(Limits.fieldsPerTuple - 1), and not \(number)"
        }
        switch self {
        case .signedIn: return nil
        case .user(let name): return TokenRecord.problem(inName: name).map { "a user's name \($0)" }
        case .role(let name): return TokenRecord.problem(inName: name).map { "a role's name \($0)" }
        case .fieldIsCaller(let number): return badField(number)
        case .exists(let space, let parts), .absent(let space, let parts):
            guard SpaceName.isValid(space) else { return Failure.invalidSpace.message }
            guard (1...Limits.partsPerCondition).contains(parts.count) else {
                return "what must exist has 1 to \(Limits.partsPerCondition) fields, and not \(parts.count)"
            }
            guard parts.filter({ $0 == .role }).count <= 1 else { return "a condition names the caller's roles once" }
            for part in parts {
                switch part {
                case .field(let number), .folded(let number): if let problem = badField(number) { return problem }
                case .value(let value):
                    do throws(Failure) { try value.validate() } catch { return error.message }
                case .caller, .role: continue
                }
            }
            return nil
        }
    }
}

extension Condition.Part {
    fileprivate var isFolded: Bool { if case .folded = self { true } else { false } }

    /// The number of the field that this part refers to; nil if it refers to none.
    public var fieldNumber: Int? {
        switch self {
        case .field(let number), .folded(let number): number
        case .value, .caller, .role: nil
        }
    }
}
