import Synchronization
import TupleSpace

/// The replicated tuplespace for the gateways of this process.
public struct LocalTupleStore: SharedTupleStore {
    let client: LocalClient
    var credential = Credential.anonymous
    var rightsLog = RightsLog()

    public var clock: ClusterClock { client.clock }

    /// No tuple that `find` has returned is newer than this position.
    package var foundPosition: Position { client.lastRead.withLock { $0 } }

    public func acting(as credential: Credential) -> any TupleStore {
        LocalTupleStore(client: client, credential: credential, rightsLog: rightsLog)
    }

    public func perform(
        _ operation: Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try operation.validate()
        var isHeld = false
        if key == nil, case .reserve = operation { isHeld = true }
        let answer = await client.command(operation.under(key), isHeld: isHeld, as: credential).answer
        rightsLog.record(operation, by: credential, answer.reply)
        return try answer.get()
    }

    public func perform(
        _ operation: Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try operation.validate()
        var header = header
        header.caller = credential.text
        let answer = await client.command(operation, under: header)
        rightsLog.record(operation, by: credential, answer.reply)
        return try answer.get()
    }

    public func take(
        _ template: Template, from space: String, timeout: Timeout, key: IdempotencyKey?
    ) async throws(Failure) -> HeldTuple? {
        let holds = key == nil
        let operation = Operation.take(space: space, template: template, timeout: timeout, holds: holds)
        try operation.validate()
        let (answer, header) = await client.command(operation.under(key), isHeld: holds, as: credential)
        switch answer.reply {
        case .noMatch: return nil
        case .found(let stored, let position):
            let client = self.client
            return HeldTuple(
                stored: stored, position: position,
                acknowledge: { if holds { await client.acknowledge(header) } },
                release: { if holds { await client.release(header) } })
        case .failed(let failure): throw failure
        case let other: throw .unexpected(other)
        }
    }

    public func read(
        _ template: Template, from space: String, timeout: Timeout, consistency: Consistency
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        let query = Query.read(space: space, template: template)
        try query.validate()
        let answer = await client.query(query, consistency: consistency, timeout: timeout, as: credential)
        switch answer.reply {
        case .noMatch: return (nil, answer.position)
        case .found(let stored, _): return (stored, answer.position)
        case .failed(let failure): throw failure
        case let other: throw .unexpected(other)
        }
    }

    public func ask(
        _ query: Query, consistency: Consistency
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try query.validate()
        return try await client.query(query, consistency: consistency, as: credential).get()
    }

    public func find(
        _ ids: [TupleID], matching template: Template, in space: String, as credential: Credential
    ) async throws(Failure) -> [StoredTuple?] {
        try await FoundTuples.all(ids) { rest throws(Failure) in
            try await client.find(rest, matching: template, in: space, as: credential)
        }
    }

    public func forEachTuple(
        in space: String, fields: ClosedRange<Int>, as credential: Credential,
        _ visit: (TupleID, EncodedFields) -> Void
    ) async throws(Failure) {
        try await client.picture().forEachTuple(in: space, fields: fields, as: credential, visit)
    }

    public func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream {
        if let position { try await client.checkResuming(from: position) }
        return client.subscribe(to: space, template, after: position, as: credential)
    }
}

extension LocalTupleStore: ChangeSource {
    package func follow(_ spaces: [String]) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed) {
        try await client.follow(spaces, as: credential)
    }
}
