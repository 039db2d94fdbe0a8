/// A tuplespace in this process's memory, without replication. It is for tests of code that uses a `TupleStore`.
public struct InMemoryTupleStore: SharedTupleStore {
    /// The time by which leases, sessions and waiting takes end.
    package enum LeaseTime: Sendable {
        case real
        /// Time moves only in `pass`, so a busy machine cannot change a test's result.
        case manual
    }

    private let tuples: InMemoryTuples
    private let credential: Credential
    public let clock: ClusterClock

    /// Creates an empty store.
    /// - Parameter credential: the credential of the store's user, whose name appears in events.
    public init(as credential: Credential = .anonymous) { self.init(holding: .upgraded, as: credential) }

    package init(leaseTime: LeaseTime) { self.init(holding: .upgraded, leaseTime: leaseTime) }

    /// Creates an empty store that uses this clock, even if the clock goes back.
    package init(clock: ClusterClock, leaseTime: LeaseTime = .real) {
        self.init(holding: .upgraded, clock: clock, leaseTime: leaseTime)
    }

    /// Creates a store with the present contents of a state machine.
    package init(
        holding machine: StateMachine, as credential: Credential = .anonymous, clock: ClusterClock = ClusterClock(),
        leaseTime: LeaseTime = .real
    ) {
        self.init(InMemoryTuples(machine, clock, leaseTime), as: credential, clock)
    }

    private init(_ tuples: InMemoryTuples, as credential: Credential, _ clock: ClusterClock) {
        self.tuples = tuples
        self.credential = credential
        self.clock = clock
    }

    public func acting(as credential: Credential) -> any TupleStore { Self(tuples, as: credential, clock) }

    /// The number of waiting takes and reads. Tests use it to find out when a take has begun to wait.
    public var waiterCount: Int { get async { await tuples.waiterCount } }
    public var heldCount: Int { get async { await tuples.heldCount } }

    /// Moves the store's time forward at once. Leases and time-outs end as if that time had passed, so that tests need not wait.
    package func pass(milliseconds: UInt64) async { await tuples.pass(milliseconds) }

    // This repeats the default implementation, but it is public, and programs may refer to it.
    public func write(_ tuple: Tuple, to space: String, key: IdempotencyKey?) async throws(Failure) -> WriteResult {
        try WriteResult(try await perform(.write(space: space, tuple: tuple), key: key).reply)
    }

    public func perform(
        _ operation: Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await tuples.perform(operation, key: key, as: credential)
    }

    public func perform(
        _ operation: Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        var header = header
        header.caller = credential.text
        return try await tuples.perform(operation, under: header)
    }

    public func take(
        _ template: Template, from space: String, timeout: Timeout, key: IdempotencyKey?
    ) async throws(Failure) -> HeldTuple? {
        try await tuples.take(template, from: space, timeout: timeout, key: key, as: credential)
    }

    public func read(
        _ template: Template, from space: String, timeout: Timeout, consistency: Consistency
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        try await tuples.read(template, from: space, timeout: timeout, as: credential)
    }

    public func ask(
        _ query: Query, consistency: Consistency
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await tuples.ask(query, as: credential)
    }

    public func find(
        _ ids: [TupleID], matching template: Template, in space: String, as credential: Credential
    ) async throws(Failure) -> [StoredTuple?] {
        try await FoundTuples.all(ids) { rest throws(Failure) in
            try await tuples.find(rest, matching: template, in: space, as: credential)
        }
    }

    public func forEachTuple(
        in space: String, fields: ClosedRange<Int>, as credential: Credential,
        _ visit: (TupleID, EncodedFields) -> Void
    ) async throws(Failure) {
        try await tuples.machine.forEachTuple(in: space, fields: fields, as: credential, visit)
    }

    public func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream {
        try await tuples.events(matching: template, in: space, after: position, as: credential)
    }
}

extension InMemoryTupleStore: ChangeSource {
    package func follow(_ spaces: [String]) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed) {
        await tuples.follow(spaces, as: credential)
    }
}
