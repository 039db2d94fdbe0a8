import TupleSpace

/// A number that programs on all machines can add to. Each addition is a single request:
///
///     let visits = try await client.counter("visits").add()
public struct SharedCounter: Sendable {
    private let store: any TupleStore
    private let name: String
    private static let space = "counters"

    init(_ name: String, of store: any TupleStore) {
        self.name = name
        self.store = store
    }

    /// Adds to the counter.
    /// - Returns: the new value.
    /// - Throws: `statement-failed` if the new value does not fit in 64 bits. The counter does not change then.
    @discardableResult
    public func add(_ number: Int = 1) async throws(Failure) -> Int {
        let found = Transaction.TemplateExpression([
            .plain(.literal(.string("counter"))), .plain(.literal(.string(name))), .bind(0, .int),
        ])
        let sum = Transaction.TupleExpression([
            .value(.string("counter")), .value(.string(name)), .sum(0, Int64(number)),
        ])
        let first = Tuple([.string("counter"), .string(name), .int(Int64(number))])
        let done = try await store.run(
            Transaction([
                .init(.read(space: Self.space, found), [.replace(step: 0, sum)]),
                .init(.always, [.write(space: Self.space, .init(first), lease: .forever)]),
            ])
        ).done
        guard case .found(let old, _)? = done?.results.first, case .int(let before)? = old.tuple.fields.last else {
            return number
        }
        return Int(before) + number
    }

    /// The current value; 0 if nobody has added anything.
    public func value() async throws(Failure) -> Int {
        let template = Template([.literal(.string("counter")), .literal(.string(name)), .type(.int)])
        let found = try await store.read(template, from: Self.space, timeout: .none, consistency: .linearizable)
        guard case .int(let number)? = found.tuple?.tuple.fields.last else { return 0 }
        return Int(number)
    }
}

extension TupleStore {
    /// The counter with this name. This sends no request.
    public func counter(_ name: String) -> SharedCounter { SharedCounter(name, of: self) }
}
