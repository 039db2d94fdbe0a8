/// The interface through which the microblog and the gateways use a tuplespace, whether it is in this process, in a cluster, or in a test's memory.
/// Every implementation passes the same conformance tests. All functions throw `Failure` only.
public protocol TupleStore: Sendable {
    /// - Parameter key: makes the call safe to repeat, after an unknown outcome or at another server. A repetition has no effect and gets the same reply.
    func write(_ tuple: Tuple, to space: String, key: IdempotencyKey?) async throws(Failure) -> WriteResult

    /// Performs another operation that changes tuples but holds none. A transaction may wait. The extension's functions create these operations.
    /// - Returns: the reply, and a position at which the operation was done.
    func perform(
        _ operation: Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position)

    /// Performs a command of a session whose commands the caller numbers: see `TupleStore+Sessions.swift`.
    func perform(
        _ operation: Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position)

    /// Takes the oldest matching tuple. Returns nil if none matches before the time-out. With a key the take is final. Without one the tuple is held
    /// until `HeldTuple.acknowledge`, and returns to its place if that never comes.
    func take(
        _ template: Template, from space: String, timeout: Timeout, key: IdempotencyKey?
    ) async throws(Failure) -> HeldTuple?

    /// The oldest matching tuple; nil if none matches before the time-out.
    func read(
        _ template: Template, from space: String, timeout: Timeout, consistency: Consistency
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position)

    /// Answers a query without waiting for tuples. The functions of the extension create these queries.
    /// - Returns: the reply, and a position at which it was true.
    func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position)

    /// The events of matching tuples after a position (nil: from now on), without gaps or repetitions, until the task is cancelled. Throws
    /// `position-gone` if the ring no longer has the events after the position, or if the reader is too slow.
    func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream
}

/// A store for many users, each with their own rights.
public protocol SharedTupleStore: TupleStore {
    /// The cluster's clock, which also tells when tuples were written.
    var clock: ClusterClock { get }

    /// The same store with the rights of another caller.
    func acting(as credential: Credential) -> any TupleStore

    /// Looks up tuples by id in this server's present state. The result is in the order of the ids. It has nil for a tuple that does not exist, does
    /// not match, or that the caller may not read.
    func find(
        _ ids: [TupleID], matching template: Template, in space: String, as credential: Credential
    ) async throws(Failure) -> [StoredTuple?]

    /// Calls `visit` with all tuples of a space that this server has now, each still encoded and valid only during the visit.
    /// - Parameter fields: the numbers of fields that these tuples may have.
    func forEachTuple(
        in space: String, fields: ClosedRange<Int>, as credential: Credential,
        _ visit: (TupleID, EncodedFields) -> Void
    ) async throws(Failure)
}

extension SharedTupleStore {
    /// The default: this machine's own clock.
    public var clock: ClusterClock { ClusterClock() }

    /// The default: one query for each id.
    public func find(
        _ ids: [TupleID], matching template: Template, in space: String, as credential: Credential
    ) async throws(Failure) -> [StoredTuple?] {
        let store = acting(as: credential)
        var found: [StoredTuple?] = []
        for id in ids {
            let page = try await store.readAll(template, from: space, page: Page(only: id), consistency: .local)
            found.append(page.tuples.first)
        }
        return found
    }
}

extension TupleStore {
    public func write(_ tuple: Tuple, to space: String, key: IdempotencyKey?) async throws(Failure) -> WriteResult {
        try WriteResult(try await perform(.write(space: space, tuple: tuple), key: key).reply)
    }

    /// A page of the matching tuples. An empty page need not be the last: the search stops after too many tuples that do not match.
    /// - Returns: `next`, the id after which the next page begins; nil if this was the last page.
    public func readAll(
        _ template: Template, from space: String, page: Page, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (tuples: [StoredTuple], next: TupleID?, position: Position) {
        let (reply, position) = try await ask(
            .readAll(space: space, template: template, page: page), consistency: consistency)
        switch reply {
        case .tuples(let tuples, let more): return (tuples, more ? tuples.last?.id : nil, position)
        case .noneSoFar(let id): return ([], id, position)
        default: throw .unexpected(reply)
        }
    }

    /// The next page that is not empty, or the last one. Use this to show tuples to people, who would take an empty page for the last.
    /// - Returns: the same as `readAll`. The position is that of the first page, so that the events after it include all later changes.
    public func readOn(
        _ template: Template, from space: String, page: Page, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (tuples: [StoredTuple], next: TupleID?, position: Position) {
        var result = try await readAll(template, from: space, page: page, consistency: consistency)
        while result.tuples.isEmpty, let next = result.next {
            let (tuples, following, _) = try await readAll(
                template, from: space, page: page.behind(next), consistency: consistency)
            result.tuples = tuples
            result.next = following
        }
        return result
    }

    /// How many tuples match.
    public func count(
        _ template: Template, in space: String, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (count: UInt64, position: Position) {
        let (reply, position) = try await ask(.count(space: space, template: template), consistency: consistency)
        guard case .count(let count) = reply else { throw .unexpected(reply) }
        return (count, position)
    }

    /// Writes a tuple that is removed when its lease ends.
    /// - Parameter lease: milliseconds, at most `Limits.leaseMilliseconds`; nil for no end.
    public func write(
        _ tuple: Tuple, to space: String, lease: UInt64?, key: IdempotencyKey? = nil
    ) async throws(Failure) -> WriteResult {
        guard let lease else { return try await write(tuple, to: space, key: key) }
        let (reply, _) = try await perform(.writeLeased(space: space, tuple: tuple, leaseMilliseconds: lease), key: key)
        return try WriteResult(reply)
    }

    /// Gives a tuple a new lease that begins now. `forever` removes the lease.
    /// - Returns: false if there is no such tuple, if its lease has ended, or if it is held.
    public func renew(
        _ id: TupleID, in space: String, lease: Timeout, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (isPresent: Bool, position: Position) {
        let (reply, position) = try await perform(.renew(space: space, id: id, lease: lease), key: key)
        switch reply {
        case .done: return (true, position)
        case .noMatch: return (false, position)
        default: throw .unexpected(reply)
        }
    }

    /// Takes a tuple by its id, for good; nil if there is none, or it is held.
    public func take(
        _ id: TupleID, from space: String, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        let (reply, position) = try await perform(.takeByID(space: space, id: id), key: key)
        switch reply {
        case .found(let stored, let position): return (stored, position)
        case .noMatch: return (nil, position)
        default: throw .unexpected(reply)
        }
    }

    /// Takes all matching tuples for good and in one step, within the page's bounds and `Limits.takeAllBytes`.
    public func takeAll(
        _ template: Template, from space: String, page: Page, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (tuples: [StoredTuple], more: Bool, position: Position) {
        let (reply, position) = try await perform(.takeAll(space: space, template: template, page: page), key: key)
        guard case .tuples(let tuples, let more) = reply else { throw .unexpected(reply) }
        return (tuples, more, position)
    }

    /// Runs a transaction completely or not at all. Returns nil if no guard found a match before the time-out.
    ///
    /// The tuples that it takes are gone even if the caller does not receive the reply. With a key, the caller can ask for the reply again.
    /// - Returns: the number of the alternative that was done, from 0, and the results of its guard and then of its steps.
    /// - Throws: `statement-failed` if a step could not be done.
    public func run(
        _ transaction: Transaction, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (done: (alternative: Int, results: [Reply])?, position: Position) {
        let (reply, position) = try await perform(.statement(transaction), key: key)
        switch reply {
        case .statement(let alternative, let results): return ((alternative, results), position)
        case .noMatch: return (nil, position)
        default: throw .unexpected(reply)
        }
    }

    /// Replaces a tuple by another, which keeps its id and lease. Returns nil if there is no such tuple, or if it is held.
    public func replace(
        _ id: TupleID, in space: String, with tuple: Tuple, key: IdempotencyKey? = nil
    ) async throws(Failure) -> WriteResult? {
        let (reply, _) = try await perform(.replace(space: space, id: id, tuple: tuple), key: key)
        if case .noMatch = reply { return nil }
        return try WriteResult(reply)
    }
}

extension Operation {
    /// The operation under an idempotency key, so that repetitions have no effect.
    package func under(_ key: IdempotencyKey?) -> Operation {
        key.map { .keyed(key: $0.key, digest: $0.digest, self) } ?? self
    }
}

extension WriteResult {
    package init(_ reply: Reply) throws(Failure) {
        guard case .written(let id, let position) = reply else { throw .unexpected(reply) }
        self.init(id: id, position: position)
    }
}

extension Failure {
    package static func unexpected(_ reply: Reply) -> Failure {
        Failure(.malformed, "the tuplespace gave an answer of the wrong kind: \(reply)")
    }
}

/// Events in the order in which they were applied. An empty batch only moves the position on.
public struct EventBatch: Sendable {
    public var events: [Event]
    /// Everything up to and including this position has been seen.
    public var position: Position

    public init(events: [Event], position: Position) {
        self.events = events
        self.position = position
    }
}

public typealias EventStream = AsyncThrowingStream<EventBatch, any Error>

public struct WriteResult: Equatable, Sendable {
    public var id: TupleID
    public var position: Position

    public init(id: TupleID, position: Position) {
        self.id = id
        self.position = position
    }
}

/// A taken tuple whose take is not final yet.
public struct HeldTuple: Sendable {
    public var stored: StoredTuple
    public var position: Position
    /// Makes the take final. Call this once the tuple has been processed or stored safely.
    public var acknowledge: @Sendable () async -> Void
    /// Returns the tuple to its place.
    public var release: @Sendable () async -> Void

    public init(
        stored: StoredTuple, position: Position, acknowledge: @escaping @Sendable () async -> Void,
        release: @escaping @Sendable () async -> Void
    ) {
        self.stored = stored
        self.position = position
        self.acknowledge = acknowledge
        self.release = release
    }
}

public struct IdempotencyKey: Hashable, Sendable {
    /// 1 to 255 bytes, chosen by the client.
    public var key: String
    /// SHA-256 of the request, so that another request under the same key is noticed.
    public var digest: [UInt8]

    public init(key: String, digest: [UInt8]) {
        self.key = key
        self.digest = digest
    }
}

public enum Consistency: Hashable, Sendable {
    /// The read sees every write that was acknowledged anywhere before it began.
    case linearizable
    /// The read sees a state at least as new as this position.
    case sequential(Position)
    /// The read sees what this server has applied, without waiting.
    case local
}
