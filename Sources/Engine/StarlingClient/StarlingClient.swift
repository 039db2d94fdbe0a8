import ByteCoding
import ClientProtocol
import Raft
import TupleSpace
import ZeroMQ

/// A client of a Starling cluster.
///
/// One background thread owns the connection. You can call all functions from any task, even thousands of them at the same time. The thread sends the
/// requests that have gathered in one frame.
///
/// The client tries one server after another until `ClientSettings.operationTimeout`. The cluster does an operation only once,
/// however often the client sends it. After the timeout, the operation throws `no-leader` or `busy` if nothing was done, and
/// `outcome-unknown` if it may have been done.
///
/// If a task is cancelled, a waiting `take` or `read` returns nil. If the take has already found a tuple, the tuple returns to its place.
public final class StarlingClient: TupleStore, Sendable {
    let inbox: Inbox
    let settings: ClientSettings
    let workers = ClientWorkers()
    private let store: RemoteStore

    /// Connects in the background. If the cluster cannot be reached, the first operation fails.
    /// - Parameters:
    ///   - servers: at least one server. The client learns the others from it.
    ///   - settings: timeouts, limits and credentials.
    /// - Throws: if the process cannot get another thread, socket or descriptor.
    public init(servers: [ServerEndpoint], settings: ClientSettings = ClientSettings()) throws(ZeroMQError) {
        precondition(!servers.isEmpty, "a client needs the address of one server")
        let settings = settings.bounded
        let inbox = try Inbox()
        let start = settings.startsAnywhere ? Int.random(in: 0..<servers.count) : 0
        let list = ServerList(servers, startingAt: start)
        self.inbox = inbox
        self.settings = settings
        store = RemoteStore(inbox: inbox, settings: settings, session: nil)
        let context = try Context()
        try startThread(named: "starling-client") {
            ClientLoop(inbox: inbox, settings: settings, servers: list, context: context).run()
        }
    }

    /// Connects to the cluster of a client file, which contains the servers' addresses and public keys.
    /// - Parameters:
    ///   - path: the client file. Nil means the file that the environment variable `STARLING_CLIENT_FILE` names, or else the one that `starling demo`
    ///     has saved. So a program needs neither while a demo runs.
    ///   - settings: timeouts, limits and credentials. If `cluster` is 0, the client uses the id in the file.
    /// - Throws: ``ClientFile/Invalid`` if the file does not exist, or is no client file; `ZeroMQError` for the
    ///   same reasons as the other initialiser.
    public convenience init(clientFile path: String? = nil, settings: ClientSettings = ClientSettings()) throws {
        let file = try ClientFile(path: try path ?? ClientFile.defaultPath())
        var settings = settings
        if settings.cluster == 0 { settings.cluster = file.cluster }
        try self.init(servers: file.endpoints, settings: settings)
    }

    deinit { _ = inbox.put(.close(nil)) }

    /// Stops the client's workers as ``QueueWorker/stop()`` does, and waits for them. Then ends the sessions and the thread: held tuples return at
    /// once, and unanswered operations fail.
    ///
    /// A job's own function cannot wait for its worker. There the call returns at once, and the client closes after the job.
    public func close() async {
        workers.stop()
        guard !workers.containsCurrentTask else {
            Task.detached { await self.close() }
            return
        }
        await workers.untilEnded()
        await withCheckedContinuation { continuation in
            if !inbox.put(.close(continuation)) { continuation.resume() }
        }
    }

    /// Opens a session. Tuples that are taken through it return to their places when it ends, or when the cluster has not heard from it for
    /// `timeout`. The client keeps the session alive until the session is ended or the client is closed.
    /// - Parameters:
    ///   - timeout: milliseconds, within `Limits.sessionTimeoutMilliseconds`. Nil means the timeout in the settings.
    ///   - failureTuples: the session's last will: see ``TupleSession/leave(_:)``.
    public func openSession(
        timeout: UInt64? = nil, leaving failureTuples: [FailureTuple] = []
    ) async throws(Failure) -> TupleSession {
        let id = SessionID(UInt64.random(in: 1...UInt64.max))
        let timeout = timeout ?? settings.sessionTimeout
        var writer = ByteWriter()
        Operation.openSession(timeoutMilliseconds: timeout).encode(into: &writer)
        let operation = writer.take()
        let requestID = inbox.makeID()
        let result = await withCheckedContinuation { continuation in
            let request = Request(
                id: requestID, body: .command(session: id, operation: operation), completion: .opened(continuation))
            if !inbox.put(.open(id, timeout: timeout, request)) { continuation.resume(returning: .failure(.closed)) }
        }
        try RemoteStore.requireDone(try result.get())
        let session = TupleSession(
            id: id, client: self, store: RemoteStore(inbox: inbox, settings: settings, session: id))
        guard !failureTuples.isEmpty else { return session }
        do {
            try await session.leave(failureTuples)
        } catch {
            try? await session.end()
            throw error
        }
        return session
    }

    /// The status of the cluster according to the connected server: the JSON text of `GET /v1/cluster`.
    public func status() async throws(Failure) -> String {
        let answer = try await store.send(.status)
        guard let text = String(validating: answer.payload, as: UTF8.self) else {
            throw Failure(.malformed, "the status that the server sent is not UTF-8")
        }
        return text
    }

    // MARK: The cluster

    /// Changes the members or the leader. The client sends this request only once. If the outcome is unknown, check the members before you repeat it.
    ///
    /// The client must have an operator's key (`ClientSettings.keys`), unless the servers run without encryption.
    /// - Throws: `not-allowed` without such a key; `outcome-unknown` if the connection to the server was lost meanwhile.
    public func cluster(_ request: ClusterRequest) async throws(Failure) -> ClusterOutcome {
        try await cluster(request, invited: [])
    }

    /// Adds the server whose key this client has, with an invitation instead of an operator's key.
    /// - Parameter proof: the proof in the invitation. The connected server checks it.
    package func add(_ member: Member, invited proof: [UInt8]) async throws(Failure) -> ClusterOutcome {
        try await cluster(.change([.add(member)]), invited: proof)
    }

    private func cluster(_ request: ClusterRequest, invited proof: [UInt8]) async throws(Failure) -> ClusterOutcome {
        var writer = ByteWriter()
        request.encode(into: &writer)
        let answer = try await store.send(.cluster(writer.take() + proof), wait: .milliseconds(15_000))
        // A failure arrives as a reply, and `send` has thrown it.
        return try answer.decode("outcome") { reader throws(MalformedBytes) in try ClusterOutcome(from: &reader) }
    }

    /// Tells the connected server about a server that waits to be added. It forgets this after some seconds.
    /// - Parameter member: the future member. The cluster uses the key of this client's connection, not the one in `member`.
    public func announce(_ member: Member) async throws(Failure) {
        var writer = ByteWriter()
        MemberChange.add(member).encode(into: &writer)
        try RemoteStore.requireDone(try await store.send(.join(writer.take())))
    }

    /// Returns bytes of a snapshot file of the connected server, for a backup. Only operators may call this.
    /// - Throws: if the connected server does not have this snapshot. It may have deleted it, or the client may have changed to another server.
    public func snapshotPiece(_ request: SnapshotPieceRequest) async throws(Failure) -> SnapshotPiece {
        let answer = try await store.send(.snapshotPiece(request), wait: request.index == 0 ? .forever : .none)
        return try answer.decode("piece of a snapshot") { reader throws(MalformedBytes) in
            try SnapshotPiece(from: &reader)
        }
    }

    /// Returns bytes of a picture's file, for a backup. Only operators may call this.
    public func blobPiece(_ request: BlobPieceRequest) async throws(Failure) -> BlobPiece {
        let answer = try await store.send(.blobPiece(request))
        return try answer.decode("piece of a blob") { reader throws(MalformedBytes) in try BlobPiece(from: &reader) }
    }

    // MARK: TupleStore, in the client's own session

    public func write(
        _ tuple: Tuple, to space: String, key: IdempotencyKey? = nil
    ) async throws(Failure) -> WriteResult {
        try await store.write(tuple, to: space, key: key)
    }

    public func perform(
        _ operation: TupleSpace.Operation, key: IdempotencyKey? = nil
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await store.perform(operation, key: key)
    }

    public func perform(
        _ operation: TupleSpace.Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await store.perform(operation, under: header)
    }

    public func take(
        _ template: Template, from space: String, timeout: Timeout = .none, key: IdempotencyKey? = nil
    ) async throws(Failure) -> HeldTuple? {
        try await store.take(template, from: space, timeout: timeout, key: key)
    }

    public func read(
        _ template: Template, from space: String, timeout: Timeout = .none, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        try await store.read(template, from: space, timeout: timeout, consistency: consistency)
    }

    public func ask(
        _ query: Query, consistency: Consistency = .linearizable
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        try await store.ask(query, consistency: consistency)
    }

    public func events(
        matching template: Template?, in space: String, after position: Position? = nil
    ) async throws(Failure) -> EventStream {
        try await store.events(matching: template, in: space, after: position)
    }
}
