/// An atomic transaction, done by one log entry. It runs the first alternative whose guard finds a match, and all steps of that alternative. If no
/// guard finds a match, the transaction waits, or ends with `noMatch`. If a step cannot be done, the transaction changes nothing.
///
/// Later steps can use the tuples that earlier ones found, by variables (`bind`, `formal`) and by ids. A transaction finds each tuple at most once.
/// Nobody sees the tuples that it writes before it ends, not even the transaction itself. The tuples that it takes are gone, unless its guard holds
/// them.
///
/// After FT-Linda's atomic guarded transactions (Bakken and Schlichting, 1995).
public struct Transaction: Equatable, Sendable {
    /// 1 to `Limits.alternatives`.
    public var alternatives: [Alternative]
    /// How long the transaction waits for a guard to find a match.
    public var timeout: Timeout

    public init(_ alternatives: [Alternative], timeout: Timeout = .none) {
        self.alternatives = alternatives
        self.timeout = timeout
    }

    public struct Alternative: Equatable, Sendable {
        public var guarded: Guard
        /// At most `Limits.steps`, or `Limits.fewSteps` below feature level 8.
        public var steps: [Step]

        public init(_ guarded: Guard, _ steps: [Step] = []) {
            self.guarded = guarded
            self.steps = steps
        }
    }

    public enum Guard: Equatable, Sendable {
        case always
        /// Takes the oldest match.
        case take(space: String, TemplateExpression)
        /// Finds the oldest match and leaves it in its space.
        case read(space: String, TemplateExpression)
        /// Takes the oldest match like a worker of a queue: the tuple is only hidden until the session acknowledges or releases this command.
        case hold(space: String, TemplateExpression)
    }

    /// A step of an alternative. Steps are numbered from 1; the guard is step 0.
    public enum Step: Equatable, Sendable {
        /// - Parameter lease: the time that the tuple lasts from now on.
        case write(space: String, TupleExpression, lease: Timeout)
        /// Writes a tuple that appears later. Its lease begins at once.
        case writeHidden(space: String, TupleExpression, lease: Timeout, until: Appearance)
        /// Takes the oldest match; the transaction fails if there is none.
        case take(space: String, TemplateExpression)
        /// Takes the oldest match, if there is one. Binds nothing.
        case takeIfAny(space: String, TemplateExpression)
        /// Finds the oldest match and leaves it; the transaction fails if there is none.
        case read(space: String, TemplateExpression)
        /// The transaction fails if there is a match. Binds nothing.
        case absent(space: String, TemplateExpression)
        /// Replaces the tuple that an earlier `read` of the guard or of a step found.
        case replace(step: Int, TupleExpression)
    }

    /// The time at which a hidden tuple becomes visible.
    public enum Appearance: Equatable, Sendable {
        case after(milliseconds: UInt64)
        /// Milliseconds since 1970, in the cluster's time.
        case at(milliseconds: UInt64)
    }

    /// A value that is known when the transaction runs.
    public enum Field: Equatable, Sendable {
        case value(Value)
        /// The value that an earlier `bind` found.
        case formal(Int)
        /// The id, as an int, of the tuple that an earlier step found or wrote.
        case id(ofStep: Int)
        /// The sum of this number and the value of an earlier `bind`, which must be an int. Allowed only in a tuple.
        case sum(Int, Int64)
    }

    /// A tuple to write, whose fields may depend on earlier steps.
    public struct TupleExpression: Equatable, Sendable {
        public var fields: [Field]

        public init(_ fields: [Field]) { self.fields = fields }
    }

    public enum TemplateField: Equatable, Sendable {
        case plain(TupleSpace.TemplateField)
        /// Matches a value that an earlier step determined: a variable or an id.
        case known(Field)
        /// Matches any value, or any value of a type, and binds it to a variable. The variable's number is below `Limits.formals`.
        case bind(Int, ValueType?)
    }

    /// A template whose fields may depend on earlier steps.
    public struct TemplateExpression: Equatable, Sendable {
        public var fields: [TemplateField]

        public init(_ fields: [TemplateField]) { self.fields = fields }
    }
}

extension Transaction {
    /// Whether the transaction needs feature level 8.
    public var isExtended: Bool {
        alternatives.contains { alternative in
            if case .hold = alternative.guarded { return true }
            return alternative.steps.count > Limits.fewSteps || alternative.steps.contains(where: \.isExtended)
        }
    }

    /// Whether a guard of the transaction may hold a tuple for its session.
    public var holds: Bool {
        alternatives.contains { if case .hold = $0.guarded { true } else { false } }
    }

    /// Why the transaction is invalid in any state; nil if it is valid.
    /// - Parameter limit: the maximum number of steps in an alternative.
    public func problem(steps limit: Int = Limits.steps) -> String? {
        guard (1...Limits.alternatives).contains(alternatives.count) else {
            return "a statement has 1 to \(Limits.alternatives) alternatives, and this one has \(alternatives.count)"
        }
        for (number, alternative) in alternatives.enumerated() {
            var check = TransactionCheck(limit: limit)
            do throws(TransactionCheck.Problem) {
                try check.check(alternative)
            } catch {
                return "alternative \(number + 1), \(error.text)"
            }
        }
        return nil
    }
}

extension Transaction.Step {
    fileprivate var isExtended: Bool {
        switch self {
        case .writeHidden: true
        case .write(_, let tuple, _), .replace(_, let tuple):
            tuple.fields.contains { if case .sum = $0 { true } else { false } }
        case .take, .takeIfAny, .read, .absent: false
        }
    }
}

/// Checks an alternative step by step, and tracks which variables are bound and what each step yields.
private struct TransactionCheck {
    struct Problem: Error {
        var text: String
    }

    private enum Yield {
        case nothing, tuple
        /// A tuple that is still in its space.
        case read
    }

    let limit: Int
    private var bound: Set<Int> = []
    private var yields: [Yield] = []
    private var replaced: Set<Int> = []

    init(limit: Int) { self.limit = limit }

    private var place: String { yields.isEmpty ? "guard" : "step \(yields.count)" }
    /// Sessions store these messages in their replies, whose total size is limited. So each message must keep its length. Otherwise servers of
    /// different releases would decide differently.
    private func problem(_ text: String) -> Problem { Problem(text: "\(place): \(text)") }

    mutating func check(_ alternative: Transaction.Alternative) throws(Problem) {
        guard alternative.steps.count <= limit else {
            throw problem("an alternative has at most \(limit) steps, and this one has \(alternative.steps.count)")
        }
        switch alternative.guarded {
        case .always: yields.append(.nothing)
        case .take(_, let template), .hold(_, let template):
            try check(template, binds: true)
            yields.append(.tuple)
        case .read(_, let template):
            try check(template, binds: true)
            yields.append(.read)
        }
        for step in alternative.steps { try check(step) }
    }

    private mutating func check(_ step: Transaction.Step) throws(Problem) {
        switch step {
        case .write(_, let tuple, _), .writeHidden(_, let tuple, _, _):
            try check(tuple)
            yields.append(.tuple)
        case .take(_, let template):
            try check(template, binds: true)
            yields.append(.tuple)
        case .read(_, let template):
            try check(template, binds: true)
            yields.append(.read)
        case .takeIfAny(_, let template), .absent(_, let template):
            try check(template, binds: false)
            yields.append(.nothing)
        case .replace(let target, let tuple):
            guard yields.indices.contains(target), yields[target] == .read else {
                throw problem("step \(target) is no earlier read, whose tuple could be replaced")
            }
            guard replaced.insert(target).inserted else {
                throw problem("the tuple of step \(target) is replaced twice")
            }
            try check(tuple)
            yields.append(.tuple)
        }
    }

    private func check(_ tuple: Transaction.TupleExpression) throws(Problem) {
        guard (1...Limits.fieldsPerTuple).contains(tuple.fields.count) else {
            throw problem("a tuple has 1 to \(Limits.fieldsPerTuple) fields, and this one has \(tuple.fields.count)")
        }
        for field in tuple.fields { try check(field) }
    }

    private func check(_ field: Transaction.Field) throws(Problem) {
        switch field {
        case .value: return
        case .formal(let number), .sum(let number, _):
            if !bound.contains(number) { throw problem("formal \(number) is not bound by then") }
        case .id(let step):
            guard yields.indices.contains(step), yields[step] != .nothing else {
                throw problem("step \(step) finds or writes no tuple whose id could be used")
            }
        }
    }

    private mutating func check(_ template: Transaction.TemplateExpression, binds: Bool) throws(Problem) {
        guard (1...Limits.fieldsPerTuple).contains(template.fields.count) else {
            throw problem(
                "a template has 1 to \(Limits.fieldsPerTuple) fields, and this one has \(template.fields.count)")
        }
        var new: [Int] = []
        for field in template.fields {
            switch field {
            case .plain: continue
            case .known(.value): throw problem("a value that is known before is a plain field")
            case .known(.sum): throw problem("a sum is a field of a tuple, not of a template")
            case .known(let field): try check(field)
            case .bind(let number, _):
                guard binds else { throw problem("what may find nothing binds no formal") }
                guard (0..<Limits.formals).contains(number) else {
                    throw problem("formals are numbered from 0 to \(Limits.formals - 1), and not \(number)")
                }
                guard !bound.contains(number), !new.contains(number) else {
                    throw problem("formal \(number) is bound already")
                }
                new.append(number)
            }
        }
        bound.formUnion(new)
    }
}

/// The earlier name of transactions, which routes, arguments and error codes still use.
public typealias Statement = Transaction
