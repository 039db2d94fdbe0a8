import TupleSpace

/// Computes the effects of a transaction's alternative from the tuples before it. No step sees the effects of another, so all effects are known
/// before any is applied.
package struct NaiveTransaction {
    package struct Seen: Equatable {
        package var id: TupleID
        package var space: String
        package var tuple: Tuple

        package init(id: TupleID, space: String, tuple: Tuple) {
            self.id = id
            self.space = space
            self.tuple = tuple
        }
    }

    package enum Effect {
        case nothing
        case read(Seen)
        case take(Seen)
        case hold(Seen)
        /// - Parameter until: nil if the tuple is visible at once.
        case write(id: TupleID, space: String, Tuple, lease: Timeout, until: Transaction.Appearance?)
        case replace(Seen, Tuple)

        func changes(_ id: TupleID) -> Bool {
            switch self {
            case .take(let seen), .hold(let seen), .replace(let seen, _): seen.id == id
            case .nothing, .read, .write: false
            }
        }
    }

    /// The result of trying all alternatives in order.
    package enum Verdict {
        /// No guard finds a match.
        case missed
        /// A guard finds a match, but a step cannot be done. Or the caller lacks the rights.
        case failed(Failure.Code)
        case done(alternative: Int, [Effect])
    }

    private struct Impossible: Error {
        var code = Failure.Code.statementFailed
    }

    /// The visible tuples, oldest first.
    private let seen: [Seen]
    private let judge: NaiveJudge
    private var nextID: TupleID
    private var effects: [Effect] = []
    /// The tuple that each step found or wrote.
    private var found: [Seen?] = []
    private var variables: [Int: Value] = [:]

    /// - Parameters:
    ///   - seen: all visible tuples, oldest first.
    ///   - nextID: the id of the next tuple that is written.
    package static func verdict(on transaction: Transaction, seeing seen: [Seen], nextID: TupleID) -> Verdict {
        verdict(on: transaction, seeing: seen, nextID: nextID, as: NaiveJudge())
    }

    static func verdict(
        on transaction: Transaction, seeing seen: [Seen], nextID: TupleID, as judge: NaiveJudge
    ) -> Verdict {
        for (number, alternative) in transaction.alternatives.enumerated() {
            guard let (space, template) = alternative.guarded.naiveTarget else {
                return verdict(on: alternative, number, guardFinds: nil, seeing: seen, nextID: nextID, as: judge)
            }
            let rules = alternative.guarded.naiveRules
            if judge.isForbidden(rules, space) { return .failed(.notAllowed) }
            let first = seen.first {
                $0.space == space && template.matches($0.tuple) && judge.isAllowed(rules, space, $0.tuple)
            }
            guard let first else { continue }
            return verdict(on: alternative, number, guardFinds: first, seeing: seen, nextID: nextID, as: judge)
        }
        return .missed
    }

    /// The result of an alternative whose guard has found this tuple.
    static func verdict(
        on alternative: Transaction.Alternative, _ number: Int, guardFinds target: Seen?, seeing seen: [Seen],
        nextID: TupleID, as judge: NaiveJudge
    ) -> Verdict {
        var trial = NaiveTransaction(seen: seen, nextID: nextID, judge: judge)
        do {
            trial.begin(alternative.guarded, target)
            for step in alternative.steps { try trial.add(step) }
            return .done(alternative: number, trial.effects)
        } catch {
            return .failed((error as? Impossible)?.code ?? .statementFailed)
        }
    }

    private init(seen: [Seen], nextID: TupleID, judge: NaiveJudge) {
        self.seen = seen
        self.nextID = nextID
        self.judge = judge
    }

    private mutating func finish(_ effect: Effect, _ what: Seen?) {
        effects.append(effect)
        found.append(what)
    }

    private mutating func begin(_ guarded: Transaction.Guard, _ target: Seen?) {
        switch guarded {
        case .always: finish(.nothing, nil)
        case .take(_, let template), .read(_, let template), .hold(_, let template):
            guard let target else { return }
            bind(template, target.tuple)
            switch guarded {
            case .take: finish(.take(target), target)
            case .hold: finish(.hold(target), target)
            default: finish(.read(target), target)
            }
        }
    }

    private mutating func add(_ step: Transaction.Step) throws {
        switch step {
        case .write(let space, let expression, let lease): try write(expression, space, lease, until: nil)
        case .writeHidden(let space, let expression, let lease, let appearance):
            try write(expression, space, lease, until: appearance)
        case .take(let space, let template):
            let target = try require(template, space, NaiveJudge.taking)
            bind(template, target.tuple)
            finish(.take(target), target)
        case .read(let space, let template):
            let target = try require(template, space, NaiveJudge.reading)
            bind(template, target.tuple)
            finish(.read(target), target)
        case .takeIfAny(let space, let template):
            guard let target = try found(template, space, NaiveJudge.taking) else { return finish(.nothing, nil) }
            // Later steps cannot refer to this tuple, but also cannot find it again.
            finish(.take(target), target)
        case .absent(let space, let template):
            if try found(template, space, NaiveJudge.reading) != nil { throw Impossible() }
            finish(.nothing, nil)
        case .replace(let step, let expression):
            guard let target = found[step] else { throw Impossible() }
            let tuple = try made(expression)
            try require([\.take], target.space, target.tuple)
            try require([\.write], target.space, tuple)
            finish(.replace(target, tuple), target)
        }
    }

    private mutating func write(
        _ expression: Transaction.TupleExpression, _ space: String, _ lease: Timeout,
        until appearance: Transaction.Appearance?
    ) throws {
        let written = Seen(id: nextID, space: space, tuple: try made(expression))
        try require([\.write], space, written.tuple)
        finish(.write(id: nextID, space: space, written.tuple, lease: lease, until: appearance), written)
        nextID = TupleID(nextID.rawValue + 1)
    }

    private func require(_ rules: NaiveJudge.Rules, _ space: String, _ tuple: Tuple) throws {
        guard judge.isAllowed(rules, space, tuple) else { throw Impossible(code: .notAllowed) }
    }

    private func require(
        _ expression: Transaction.TemplateExpression, _ space: String, _ rules: NaiveJudge.Rules
    ) throws -> Seen {
        guard let target = try found(expression, space, rules) else { throw Impossible() }
        return target
    }

    /// The oldest match that no step has found yet.
    private func found(
        _ expression: Transaction.TemplateExpression, _ space: String, _ rules: NaiveJudge.Rules
    ) throws -> Seen? {
        if judge.isForbidden(rules, space) { throw Impossible(code: .notAllowed) }
        let template = Template(
            expression.fields.map { field in
                switch field {
                case .plain(let field): field
                case .known(let field): .literal(value(field))
                case .bind(_, let type): type.map { .type($0) } ?? .any
                }
            })
        return seen.first { candidate in
            candidate.space == space && template.matches(candidate.tuple)
                && !found.contains { $0?.id == candidate.id } && judge.isAllowed(rules, space, candidate.tuple)
        }
    }

    private mutating func bind(_ expression: Transaction.TemplateExpression, _ tuple: Tuple) {
        for (field, value) in zip(expression.fields, tuple.fields) {
            if case .bind(let number, _) = field { variables[number] = value }
        }
    }

    private func value(_ field: Transaction.Field) -> Value {
        switch field {
        case .value(let value): value
        case .formal(let number): variables[number] ?? .null
        case .id(let step): .int(Int64(found[step]?.id.rawValue ?? 0))
        // `made` handles sums.
        case .sum: .null
        }
    }

    private func made(_ expression: Transaction.TupleExpression) throws -> Tuple {
        Tuple(
            try expression.fields.map { field in
                guard case .sum(let number, let more) = field else { return value(field) }
                guard case .int(let old)? = variables[number], case let (sum, false) = old.addingReportingOverflow(more)
                else { throw Impossible() }
                return .int(sum)
            })
    }
}

extension Transaction.Guard {
    var naiveRules: NaiveJudge.Rules {
        switch self {
        case .take, .hold: NaiveJudge.taking
        case .always, .read: NaiveJudge.reading
        }
    }

    /// The space and the template of a guard; nil if it always holds.
    var naiveTarget: (space: String, template: Template)? {
        switch self {
        case .always: nil
        case .take(let space, let expression), .read(let space, let expression), .hold(let space, let expression):
            (
                space,
                Template(
                    expression.fields.map { field in
                        switch field {
                        case .plain(let field): field
                        case .bind(_, let type): type.map { .type($0) } ?? .any
                        // Nothing is known yet, so no valid transaction has such a field in its guard.
                        case .known: .any
                        }
                    })
            )
        }
    }
}
