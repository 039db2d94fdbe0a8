import TupleSpace

// These functions find and change tuples atomically. Each one is a `Transaction`. Write your own transaction for anything else.

extension Space {
    /// Writes a tuple if no other matches the template.
    ///
    ///     let elected = try await locks.write("leader", name, lease: .seconds(10), ifAbsent: "leader", .any) != nil
    ///
    /// Held tuples are invisible, and do not match.
    /// - Returns: nil if another tuple matched. Nothing is written then.
    public func write<each Field: FieldValue, First: FieldPattern, each Pattern: FieldPattern>(
        _ fields: repeat each Field, lease: Timeout = .forever, ifAbsent first: First, _ others: repeat each Pattern
    ) async throws(Failure) -> WriteResult? {
        let typed = TypedTemplate(first, repeat each others)
        return try await writeTuple(Tuple(repeat each fields), lease: lease, ifAbsent: typed.template)
    }

    /// The same for a tuple and a template of any types.
    package func writeTuple(
        _ tuple: Tuple, lease: Timeout, ifAbsent template: Template
    ) async throws(Failure) -> WriteResult? {
        let transaction = Transaction(
            .always, .absent(space: name, .init(template)), .write(space: name, .init(tuple), lease: lease))
        do throws(Failure) {
            let done = try await store.run(transaction).done
            guard case .written(let id, let position)? = done?.results.last else { return nil }
            return WriteResult(id: id, position: position)
        } catch {
            guard error.code == .statementFailed else { throw error }
            return nil
        }
    }

    /// Replaces the oldest match, or writes the tuple if nothing matches. A replaced tuple keeps its id and lease.
    ///
    ///     try await settings.put("theme", "dark", insteadOf: "theme", .any)
    @discardableResult
    public func put<each Field: FieldValue, First: FieldPattern, each Pattern: FieldPattern>(
        _ fields: repeat each Field, insteadOf first: First, _ others: repeat each Pattern
    ) async throws(Failure) -> WriteResult {
        let tuple = Tuple(repeat each fields)
        let template = TypedTemplate(first, repeat each others).template
        let transaction = Transaction([
            .init(.read(space: name, .init(template)), [.replace(step: 0, .init(tuple))]),
            .init(.always, [.write(space: name, .init(tuple), lease: .forever)]),
        ])
        guard case .written(let id, let position)? = try await store.run(transaction).done?.results.last else {
            throw Failure(.malformed, "the server sent an unexpected reply to a write")
        }
        return WriteResult(id: id, position: position)
    }

    /// Replaces the oldest match by the result of the closure. The id and the lease stay.
    ///
    ///     try await counters.update("visits", .any(Int.self)) { name, count in (name, count + 1) }
    ///
    /// If another client has changed the tuple meanwhile, the closure is called again with the new tuple.
    /// - Returns: the new tuple; nil if nothing matched before the timeout.
    @discardableResult
    public nonisolated(nonsending) func update<each Pattern: FieldPattern>(
        _ template: repeat each Pattern, timeout: Timeout = .none,
        _ change: (repeat (each Pattern).Matched) -> (repeat (each Pattern).Matched)
    ) async throws(Failure) -> (repeat (each Pattern).Matched)? {
        let typed = TypedTemplate(repeat each template)
        var attempts = Attempts()
        while let old = try await store.read(typed.template, from: name, timeout: timeout, consistency: .linearizable)
            .tuple
        {
            let fields = try typed.fields(of: old, in: name)
            let new = change(repeat each fields)
            let transaction = Transaction(
                .read(space: name, .init(equalTo: old.tuple)), .replace(step: 0, with: repeat each new))
            attempts.begin()
            if try await store.run(transaction).done != nil { return new }
            await attempts.spread()
        }
        return nil
    }

    /// Moves the oldest match to another space, where it gets a new id and no lease.
    /// - Returns: nil if nothing matched before the timeout.
    @discardableResult
    public func move<each Pattern: FieldPattern>(
        _ template: repeat each Pattern, to other: Space, timeout: Timeout = .none
    ) async throws(Failure) -> (repeat (each Pattern).Matched)? {
        let typed = TypedTemplate(repeat each template)
        var attempts = Attempts()
        while let old = try await store.read(typed.template, from: name, timeout: timeout, consistency: .linearizable)
            .tuple
        {
            let fields = try typed.fields(of: old, in: name)
            let transaction = Transaction(
                .take(space: name, .init(equalTo: old.tuple)),
                .write(space: other.name, .init(old.tuple), lease: .forever))
            attempts.begin()
            if try await store.run(transaction).done != nil { return fields }
            await attempts.spread()
        }
        return nil
    }
}

/// Spreads the attempts of clients that change the same tuple at the same time, because only one of them succeeds.
private struct Attempts {
    private var began = ContinuousClock.now
    private var width = 1.0

    mutating func begin() { began = .now }

    /// Waits for a random time, in proportion to the duration of the last attempt.
    mutating func spread() async {
        width = min(2 * width, 16)
        try? await Task.sleep(for: (ContinuousClock.now - began) * Double.random(in: 0...width))
    }
}
