import Queues
import TupleSpace

/// The tuples of one rate limiter, which all languages share. docs/programming/recipes.md describes them.
struct LimiterTuples: Sendable {
    struct Rate: Equatable {
        var calls: Int
        var seconds: Double

        var fields: [Value] { [.int(Int64(calls)), .double(seconds)] }
    }

    enum Outcome {
        case done([Reply])
        /// The guard has found nothing.
        case noMatch
        /// A step has found nothing, or what must be absent.
        case failed
    }

    let name: String
    let store: any TupleStore

    private static let space = "limits"
    /// The time without a call after which a limiter is removed.
    private static let idleMilliseconds: UInt64 = 86_400_000
    /// The number of limiters that one call checks. With more than one, the idle ones become fewer.
    private static let swept = 2
    /// Matches the limiters that are due for their check.
    private static let due: [TemplateField] = [.literal(.string("idle")), .type(.string)]

    /// Takes a permit, and writes it again for later. Unless the rate `isSet`, this fails if the name has another.
    /// - Parameter sweeps: if any limiter is due for its check, do that instead, and fail.
    func usePermit(_ rate: Rate, isSet: Bool, timeout: Timeout, sweeps: Bool) async throws(Failure) -> Outcome {
        let wanted: [Transaction.TemplateField] =
            isSet ? [.bind(0, nil), .bind(1, nil)] : rate.fields.map { .plain(.literal($0)) }
        let found: [Transaction.Field] = isSet ? [.formal(0), .formal(1)] : rate.fields.map { .value($0) }
        let again = Transaction.Step.writeHidden(
            space: Self.space, .init(tuple("permit").fields + found), lease: .forever,
            until: .after(milliseconds: Duration.seconds(rate.seconds).wholeMilliseconds))
        let limit = Transaction.Step.read(space: Self.space, .init(template("limit").fields + wanted))
        let use = Transaction.Alternative(
            .take(space: Self.space, template("permit", .any, .any)), [limit, absent("debt"), again])
        let due = Transaction.Alternative(.read(space: Self.space, .init(Self.due.map { .plain($0) })))
        let outcome = try await run(Transaction(sweeps ? [due, use] : [use], timeout: timeout))
        // The alternative `due` has no steps, so a single result means that it was chosen.
        guard case .done(let results) = outcome, results.count == 1 else { return outcome }
        try await sweep()
        return .failed
    }

    /// Gives the name a rate if it has none, or if `replacing`.
    /// - Returns: the rate that the name has.
    func settle(_ wanted: Rate, replacing: Bool) async throws(Failure) -> Rate {
        var replacing = replacing
        while true {
            let limits = try await newest("limit", .type(.int), .any)
            let rate = limits.first.map { Rate($0.tuple) }
            let old = rate.map { [take("limit", .literal(.int(Int64($0.calls))), .any)] } ?? []
            if let rate, limits.count > 1 {
                // Earlier releases made a limiter for each rate.
                let another = Transaction.Step.read(space: Self.space, template("limit", .any, .any))
                _ = try await run(old + [another] + Array(repeating: write("debt"), count: rate.calls))
            } else if let rate, !replacing || rate == wanted {
                try await pay()
                return rate
            } else {
                let more = wanted.calls - (rate?.calls ?? 0)
                var steps = old + [absent("limit", .any, .any), write("limit", wanted.fields)]
                steps += Array(repeating: more > 0 ? write("permit", wanted.fields) : write("debt"), count: abs(more))
                steps += [.takeIfAny(space: Self.space, template("idle")), nextCheck]
                guard case .done = try await run(steps) else { continue }
                replacing = false
            }
        }
    }

    /// Removes a permit for each debt, as far as there are some.
    private func pay() async throws(Failure) {
        while try await !newest("debt").isEmpty, case .done = try await run([take("debt"), take("permit", .any, .any)])
        {}
    }

    private func sweep() async throws(Failure) {
        let due = Template(Self.due)
        for check in try await store.readAll(due, from: Self.space, page: Page(limit: Self.swept)).tuples {
            guard case .string(let name) = check.tuple.fields[1] else { continue }
            try await LimiterTuples(name: name, store: store).remove(unlessUsedAfter: check.id)
        }
    }

    private func remove(unlessUsedAfter check: TupleID) async throws(Failure) {
        try await pay()
        let limits = try await newest("limit", .type(.int), .any)
        if limits.count == 1, let permit = try await newest("permit", .any, .any).first, permit.id < check {
            // This fails if a permit is in use.
            let every = Array(repeating: take("permit", .any, .any), count: Rate(limits[0].tuple).calls)
            _ = try await run([take("idle"), take("limit", .any, .any), absent("debt")] + every)
        }
        _ = try await run([nextCheck], taking: template("idle"))
    }

    // MARK: - Steps

    private var nextCheck: Transaction.Step {
        .writeHidden(
            space: Self.space, tuple("idle"), lease: .forever, until: .after(milliseconds: Self.idleMilliseconds))
    }

    private func tuple(_ kind: String, _ rest: [Value] = []) -> Transaction.TupleExpression {
        .init(Tuple([.string(kind), .string(name)] + rest))
    }

    private func fields(_ kind: String, _ rest: [TemplateField]) -> [TemplateField] {
        [.literal(.string(kind)), .literal(.string(name))] + rest
    }

    private func template(_ kind: String, _ rest: TemplateField...) -> Transaction.TemplateExpression {
        .init(fields(kind, rest).map { .plain($0) })
    }

    private func write(_ kind: String, _ rest: [Value] = []) -> Transaction.Step {
        .write(space: Self.space, tuple(kind, rest), lease: .forever)
    }

    private func take(_ kind: String, _ rest: TemplateField...) -> Transaction.Step {
        .take(space: Self.space, .init(fields(kind, rest).map { .plain($0) }))
    }

    private func absent(_ kind: String, _ rest: TemplateField...) -> Transaction.Step {
        .absent(space: Self.space, .init(fields(kind, rest).map { .plain($0) }))
    }

    private func newest(_ kind: String, _ rest: TemplateField...) async throws(Failure) -> [StoredTuple] {
        try await store.readAll(Template(fields(kind, rest)), from: Self.space, page: Page(limit: 2, order: .newest))
            .tuples
    }

    private func run(
        _ steps: [Transaction.Step], taking guarded: Transaction.TemplateExpression? = nil
    ) async throws(Failure) -> Outcome {
        let alternative = Transaction.Alternative(guarded.map { .take(space: Self.space, $0) } ?? .always, steps)
        return try await run(Transaction([alternative], timeout: .none))
    }

    private func run(_ transaction: Transaction) async throws(Failure) -> Outcome {
        do {
            return try await store.run(transaction).done.map { .done($0.results) } ?? .noMatch
        } catch {
            guard error.code == .statementFailed else { throw error }
            return .failed
        }
    }
}

extension LimiterTuples.Rate {
    /// Other languages write whole seconds as an integer.
    init(_ limit: Tuple) {
        func number(_ value: Value) -> Double {
            switch value {
            case .int(let number): Double(number)
            case .double(let number) where number.isFinite: number
            default: 0
            }
        }
        self.init(
            calls: Int(min(max(number(limit.fields[2]), 0), 900)), seconds: min(max(number(limit.fields[3]), 0), 1e9))
    }
}
