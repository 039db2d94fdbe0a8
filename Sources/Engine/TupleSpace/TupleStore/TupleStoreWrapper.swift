/// A store that passes everything on to another store, except what it implements itself.
package protocol TupleStoreWrapper: TupleStore, ChangeSource {
    var base: any TupleStore { get }
}

extension TupleStoreWrapper {
    package func write(_ tuple: Tuple, to space: String, key: IdempotencyKey?) async throws(Failure) -> WriteResult {
        try await base.write(tuple, to: space, key: key)
    }

    package func perform(
        _ operation: Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await base.perform(operation, key: key)
    }

    package func perform(
        _ operation: Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await base.perform(operation, under: header)
    }

    package func take(
        _ template: Template, from space: String, timeout: Timeout, key: IdempotencyKey?
    ) async throws(Failure) -> HeldTuple? {
        try await base.take(template, from: space, timeout: timeout, key: key)
    }

    package func read(
        _ template: Template, from space: String, timeout: Timeout, consistency: Consistency
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        try await base.read(template, from: space, timeout: timeout, consistency: consistency)
    }

    package func ask(
        _ query: Query, consistency: Consistency
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await base.ask(query, consistency: consistency)
    }

    package func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream {
        try await base.events(matching: template, in: space, after: position)
    }

    package func follow(_ spaces: [String]) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed) {
        try await base.changeSource().follow(spaces)
    }
}
