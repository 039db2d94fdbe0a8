import Microblog
import TupleSpace

/// The position up to which a user's events were announced, as a tuple: `(NAME, "announced", position, run)`.
///
/// The position moves before anything is sent. So a crash may lose an event, but never repeats one. An adaptor that was started again announces what
/// happened in the meantime. If two adaptors run for the same user, each event is announced by one of them.
struct Announcements: Sendable {
    static let space = BlogSpaces.adaptors

    let store: any TupleStore
    let name: String
    /// Identifies this run of the adaptor, so that it recognizes its own tuples.
    let run = String(UInt64.random(in: 1 ... .max), radix: 36)

    private static let word = Value.string("announced")

    /// The position from which to continue. It is the current one if nothing was announced for this user yet.
    func position() async throws(Failure) -> Position {
        let template = Template([.literal(.string(name)), .literal(Self.word), .any, .any])
        let found = try await store.read(template, from: Self.space, timeout: .none, consistency: .linearizable)
        if let position = found.tuple.flatMap({ Self.position(in: $0.tuple) }) { return position }
        return try await begin(at: found.position)
    }

    /// Begins at a position, if nothing was announced yet, or if the servers have forgotten the events after the old position.
    func begin(at position: Position) async throws(Failure) -> Position {
        let old = Transaction.TemplateExpression([
            .plain(.literal(.string(name))), .plain(.literal(Self.word)), .plain(.any), .plain(.any),
        ])
        _ = try await store.run(
            Transaction([
                .init(
                    .always,
                    [.takeIfAny(space: Self.space, old), .write(space: Self.space, mark(position), lease: .forever)])
            ]))
        return position
    }

    /// - Returns: false if another adaptor of the same user was faster.
    func move(from old: Position, to new: Position) async throws(Failure) -> Bool {
        let before = Transaction.TemplateExpression([
            .plain(.literal(.string(name))), .plain(.literal(Self.word)), .plain(.literal(.string(old.description))),
            .plain(.any),
        ])
        let transaction = Transaction([
            .init(.take(space: Self.space, before), [.write(space: Self.space, mark(new), lease: .forever)])
        ])
        do throws(Failure) {
            return try await store.run(transaction).done != nil
        } catch {
            guard error.code == .outcomeUnknown else { throw error }
            let ours = Template([
                .literal(.string(name)), .literal(Self.word), .literal(.string(new.description)),
                .literal(.string(run)),
            ])
            return try await store.read(ours, from: Self.space, timeout: .none, consistency: .linearizable).tuple != nil
        }
    }

    private func mark(_ position: Position) -> Transaction.TupleExpression {
        .init([.value(.string(name)), .value(Self.word), .value(.string(position.description)), .value(.string(run))])
    }

    private static func position(in tuple: Tuple) -> Position? {
        guard case .string(let text) = tuple.fields[2] else { return nil }
        return Position(text)
    }
}
