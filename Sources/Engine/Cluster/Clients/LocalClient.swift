import ByteCoding
import ClientProtocol
import Raft
import Replica
import Semaphores
import Synchronization
import StarlingThreads
import TupleSpace

/// The tuplespace's client for the gateways of this process. Their requests without a session become commands of the server's own session, so that
/// these also survive a change of leader without being lost or done twice.
///
/// Callable from any thread. Its tokens have the top bit set, which distinguishes them from those of native clients.
final class LocalClient: Sendable {
    static let sessionTimeoutMilliseconds: UInt64 = 60_000
    static let keepAliveMilliseconds: UInt64 = 10_000
    /// The interval at which commands with an unknown outcome are sent again.
    static let askAgainMilliseconds: UInt64 = 1_000
    /// The part of the session's window for commands that settle earlier ones. Other requests can never fill it.
    static let settlingWindow = 512
    static let requestWindow = Limits.sessionWindow - settlingWindow
    /// Batches that a slow reader may leave unread before its stream ends with `position-gone`.
    static let unreadBatches = 256
    /// A reply to a command of this size can take milliseconds to decode, so the replica thread leaves it to a task.
    private static let largeReplyBytes = 64 << 10

    /// The cluster's time, for gateways.
    let clock = ClusterClock()

    struct Answer: Sendable {
        var reply: Reply
        var position: Position

        /// - Throws: the failure, if the reply is one.
        func get() throws(Failure) -> (reply: Reply, position: Position) {
            if case .failed(let failure) = reply { throw failure }
            return (reply, position)
        }

        static func failed(_ code: Failure.Code, _ message: String) -> Answer {
            Answer(reply: .failed(Failure(code, message)), position: Position(index: 0, ordinal: 0))
        }

        static let stopping = Answer.failed(.noLeader, "this server is stopping")
        /// A client without a session cannot know of this server's own. If that one has expired, the command may have been done before.
        var forStateless: Answer {
            guard case .failed(let failure) = reply, failure.code == .sessionExpired else { return self }
            return .failed(.outcomeUnknown, "this server's session ended meanwhile; it may have been done")
        }

        static let queueFull = Answer.failed(.busy, "this server's queue of \(ReplicaInbox.limit) requests is full")
    }

    typealias AnswerContinuation = CheckedContinuation<Answer, Never>
    typealias QueryContinuation = CheckedContinuation<QueryAnswer, Never>

    struct Command: Sendable {
        var header: CommandHeader
        var operation: [UInt8]
        var purpose: ClientSession.Purpose
        /// Whether the command was sent before, with an unknown outcome.
        var mayBeDone = false
    }

    enum Waiting: Sendable {
        case query(QueryContinuation)
        /// The continuation is nil if nobody waits. The outcome still matters.
        case command(Command, AnswerContinuation?)
        case opening(SessionID)
        case subscription(UnreadBatch.Stream.Continuation)
        case cluster(CheckedContinuation<ClusterOutcome, Never>)
    }

    struct State: Sendable {
        /// Nil while no session is open.
        var session: ClientSession?
        /// Callers that wait for the session that is being opened.
        var opening: [CheckedContinuation<Answer?, Never>] = []
        var waiting: [UInt64: Waiting] = [:]
        var askAgain: [Command] = []
        /// Settlements that wait for room in the session's window.
        var settlements: [Settlement] = []
        var lastToken = RequestToken.localMark
        var isClosed = false
        /// Whether new requests are refused, while those in progress still end.
        var isStopping = false
        /// The token of the command that ends the session, until it is answered.
        var ending: UInt64?

        mutating func newToken() -> UInt64 {
            lastToken += 1
            return lastToken
        }

        /// Gives a command its number. Nil if no session is open.
        mutating func begin(
            _ operation: [UInt8], for purpose: ClientSession.Purpose, as caller: String,
            telling acknowledged: UInt64? = nil, _ continuation: AnswerContinuation?
        ) -> (token: UInt64, command: Command)? {
            guard var header = session?.begin(telling: acknowledged) else { return nil }
            header.caller = caller
            let command = Command(header: header, operation: operation, purpose: purpose)
            let token = newToken()
            waiting[token] = .command(command, continuation)
            return (token, command)
        }
    }

    let state = Mutex(State())
    let inbox: ReplicaInbox
    let unread = UnreadBytes()
    /// Large answers are decoded one at a time, so that they never occupy all threads of the gateways. `unread` limits the queue.
    let decoding = FairSemaphore(permits: 1, queueLimit: nil)
    let feeds = ChangeQueues()
    /// The replica's position at the last call of `onReplica`.
    let lastRead = Mutex(Position(index: 0, ordinal: 0))

    init(inbox: ReplicaInbox) {
        self.inbox = inbox
    }

    // MARK: - Commands

    private enum Begun {
        case begun(UInt64, Command)
        case noSession
        case failed(Answer)
    }

    /// Runs a command until it is answered. If the calling task is cancelled, this returns at once with `outcome-unknown`. A waiting take is then
    /// cancelled, and a tuple that it may still get is given back.
    /// - Parameter isHeld: whether the reply may contain a tuple that stays held or reserved until the caller settles it.
    /// - Returns: the answer, and the command's header, by which a held take is acknowledged or released.
    func command(
        _ operation: Operation, isHeld: Bool = false, as credential: Credential = .anonymous
    ) async -> (answer: Answer, header: CommandHeader) {
        let bytes = LocalClient.encode(operation)
        let nobody = CommandHeader(session: SessionID(0), sequence: 0)
        // A session may end between its opening and its use, but not several times in a row.
        for _ in 0..<4 {
            switch begin(bytes, isHeld: isHeld, credential) {
            case .begun(let token, let command):
                return (await wait(token, command).forStateless, command.header)
            case .failed(let answer): return (answer, nobody)
            case .noSession: if let failure = await openSession() { return (failure, nobody) }
            }
        }
        return (.failed(.busy, "this server's session ended repeatedly; nothing was done"), nobody)
    }

    static func encode(_ operation: Operation) -> [UInt8] {
        var writer = ByteWriter(reserving: 256)
        operation.encode(into: &writer)
        return writer.take()
    }

    private func begin(_ operation: [UInt8], isHeld: Bool, _ credential: Credential) -> Begun {
        state.withLock { state in
            if state.isClosed || state.isStopping { return .failed(.stopping) }
            // Do not copy the session out of the state. A change would then copy everything that it holds.
            guard let count = state.session?.unacknowledgedCount else { return .noSession }
            guard count < LocalClient.requestWindow else {
                return .failed(
                    .failed(
                        .busy,
                        "\(LocalClient.requestWindow) requests of this server wait for the cluster, which is its limit")
                )
            }
            let begun = state.begin(operation, for: isHeld ? .hold : .reply, as: credential.text, nil)
            return begun.map { .begun($0.token, $0.command) } ?? .noSession
        }
    }

    private func wait(_ token: UInt64, _ command: Command) async -> Answer {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isPresent = state.withLock { state in
                    guard case .command? = state.waiting[token] else { return false }
                    state.waiting[token] = .command(command, continuation)
                    return true
                }
                // The client was closed meanwhile.
                guard isPresent else { return continuation.resume(returning: .stopping) }
                if !inbox.offer(.command(RequestToken(token), command.header, operation: command.operation)) {
                    deliver(token, .queueFull)
                }
                // The cancellation handler may have run before there was a continuation.
                if Task.isCancelled { abandon(token) }
            }
        } onCancel: {
            abandon(token)
        }
    }

    /// Answers a caller whose task was cancelled. The command continues without it.
    private func abandon(_ token: UInt64) {
        let abandoned: (command: Command, continuation: AnswerContinuation)? = state.withLock { state in
            guard case .command(let command, let continuation?) = state.waiting[token] else { return nil }
            state.waiting[token] = .command(command, nil)
            return (command, continuation)
        }
        guard let (command, continuation) = abandoned else { return }
        continuation.resume(
            returning: .failed(.outcomeUnknown, "the request was cancelled before its outcome was known"))
        let header = command.header
        settle(Settlement(operation: .cancel(sequence: header.sequence), session: header.session))
    }

    // MARK: - Queries and subscriptions

    func query(
        _ query: Query, consistency: Consistency, timeout: Timeout = .none, as credential: Credential
    ) async -> Answer {
        var writer = ByteWriter(reserving: 256)
        query.encode(into: &writer)
        let bytes = writer.take()
        return await ask { .query($0, bytes, consistency, timeout, credential) }
    }

    /// Runs a command of a session that a client has opened and numbers itself. This server only keeps the waiting caller.
    ///
    /// If the calling task is cancelled, this returns `outcome-unknown` at once. The command continues, and the client can ask for its reply again.
    func command(_ operation: Operation, under header: CommandHeader) async -> Answer {
        if state.withLock({ $0.isStopping }) { return .stopping }
        let bytes = LocalClient.encode(operation)
        return await ask { .command($0, header, operation: bytes) }
    }

    /// - Throws: `position-gone` if the events after this position are no longer kept. So the client learns this before a stream begins.
    func checkResuming(from position: Position) async throws(Failure) {
        try await onReplica { replica throws(Failure) in
            if let refusal = replica.refusal(toResumeFrom: position) { throw refusal }
        }
    }

    /// Searches the tuples that this server has now.
    func find(
        _ ids: ArraySlice<TupleID>, matching template: Template, in space: String, as credential: Credential
    ) async throws(Failure) -> FoundTuples {
        let found = try await onServingReplica { replica throws(Failure) in
            try replica.machine.findQuickly(ids, matching: template, in: space, as: credential)
        }
        if let found { return found }
        // Nobody else must wait while old tuples are read from the disk.
        let state = try await picture()
        return try await blocking { () throws(Failure) in
            try state.find(ids, matching: template, in: space, as: credential)
        }
    }

    /// The tuples that this server has now: see `StateMachine.picture`.
    func picture() async throws(Failure) -> StateMachine {
        try await onServingReplica { replica throws(Failure) in replica.machine.picture() }
    }

    /// See `ChangeSource.follow`.
    func follow(
        _ spaces: [String], as credential: Credential
    ) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed) {
        try await onServingReplica { [feeds] replica throws(Failure) in
            feeds.open(spaces, of: replica.machine, as: credential)
        }
    }

    private final class Box<Value: Sendable>: Sendable {
        let value = Mutex<Value?>(nil)
    }

    /// Like `onReplica`, for callers that read the state.
    private func onServingReplica<Value: Sendable>(
        _ body: @escaping @Sendable (inout Replica) throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        try await onReplica { replica throws(Failure) in
            guard replica.hasReachedFloor else {
                throw Failure(.noLeader, "this server has not caught up with a leader since its start")
            }
            return try body(&replica)
        }
    }

    /// Calls `body` on the replica thread.
    private func onReplica<Value: Sendable>(
        _ body: @escaping @Sendable (inout Replica) throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        let box = Box<Value>()
        let answer = await ask { [self] token in
            .run { [self] replica in
                var reply = Reply.done
                do throws(Failure) {
                    let value = try body(&replica)
                    box.value.withLock { $0 = value }
                } catch {
                    reply = .failed(error)
                }
                let position = replica.position
                lastRead.withLock { $0 = position }
                deliver(token.rawValue, Answer(reply: reply, position: position))
            }
        }
        _ = try answer.get()
        guard let value = box.value.withLock({ $0 }) else { throw .unexpected(answer.reply) }
        return value
    }

    /// - Parameter question: makes the request. The answer is delivered to its token.
    private func ask(_ question: (RequestToken) -> ReplicaInbox.Message) async -> Answer {
        let token = state.withLock { $0.newToken() }
        let question = question(RequestToken(token))
        let answer = await withTaskCancellationHandler {
            await withCheckedContinuation { (continuation: QueryContinuation) in
                let isOpen = state.withLock { state in
                    if !state.isClosed { state.waiting[token] = .query(continuation) }
                    return !state.isClosed
                }
                guard isOpen else { return continuation.resume(returning: .decoded(.stopping)) }
                guard inbox.offer(question) else { return deliver(token, .queueFull) }
                if Task.isCancelled { forget(token) }
            }
        } onCancel: {
            forget(token)
        }
        return await decode(answer)
    }

    private func forget(_ token: UInt64) {
        inbox.post(.forget(RequestToken(token)))
        deliver(token, .failed(.outcomeUnknown, "the request was cancelled"))
    }

    func subscribe(
        to space: String, _ template: Template?, after position: Position?, as credential: Credential
    ) -> EventStream {
        let batches = UnreadBatch.Stream(bufferingPolicy: .bufferingOldest(LocalClient.unreadBatches)) { continuation in
            let token: UInt64? = state.withLock { state in
                guard !state.isClosed else { return nil }
                let token = state.newToken()
                state.waiting[token] = .subscription(continuation)
                return token
            }
            guard let token else { return continuation.finish() }
            continuation.onTermination = { [inbox] _ in
                self.state.withLock { $0.waiting[token] = nil }
                inbox.post(.forget(RequestToken(token)))
            }
            inbox.post(.subscribe(RequestToken(token), space: space, template, after: position, credential))
        }
        return UnreadBatch.decoding(batches)
    }

    // MARK: - From the replica thread

    func deliver(_ token: UInt64, encoded reply: UnsafeRawBufferPointer, at position: Position, for reader: Requester?)
    {
        let query = state.withLock { state -> QueryContinuation? in
            guard case .query(let continuation)? = state.waiting[token] else { return nil }
            state.waiting[token] = nil
            return continuation
        }
        if let query { return query.resume(returning: answer(with: reply, at: position, for: reader)) }
        guard reply.count >= Self.largeReplyBytes else { return deliver(token, Answer(decoding: reply, at: position)) }
        // The session keeps such a reply or its tuple until it is delivered, which limits these tasks.
        Task { [bytes = [UInt8](reply)] in
            try await decoding.run { deliver(token, bytes.withUnsafeBytes { Answer(decoding: $0, at: position) }) }
        }
    }

    func deliver(_ token: UInt64, _ answer: Answer) {
        let waiting = state.withLock { state -> Waiting? in
            if state.ending == token { state.ending = nil }
            guard let waiting = state.waiting.removeValue(forKey: token) else { return nil }
            if case .command(let command, _) = waiting { state.replied(answer.reply, to: command) }
            return waiting
        }
        switch waiting {
        case .query(let continuation): continuation.resume(returning: .decoded(answer))
        case .command(let command, let continuation):
            continuation?.resume(returning: answer)
            follow(command, answer.reply, isAbandoned: continuation == nil)
        case .opening(let session): finishOpening(session, answer)
        case .subscription(let continuation): continuation.finish()
        case .cluster(let continuation): continuation.resume(returning: .unknown("this server is stopping"))
        case nil: break
        }
    }

    func deliver(_ delivery: ReplicaEffects.EventDelivery) {
        let token = delivery.token.rawValue
        let continuation = state.withLock { state -> UnreadBatch.Stream.Continuation? in
            if case .subscription(let continuation) = state.waiting[token] { continuation } else { nil }
        }
        guard let continuation else { return }
        let ticket: UnreadBytes.Ticket
        do { ticket = try unread.hold(delivery.events.count, for: delivery.reader) } catch { return end(token, error) }
        if case .dropped = continuation.yield(UnreadBatch(delivery: delivery, ticket: ticket)) {
            end(
                token,
                Failure(
                    .positionGone,
                    "this subscriber left \(LocalClient.unreadBatches) batches unread; subscribe again from the last position that it read"
                ))
        }
    }

    func end(_ token: UInt64, _ failure: Failure) {
        let waiting = state.withLock { $0.waiting.removeValue(forKey: token) }
        if case .subscription(let continuation) = waiting { continuation.finish(throwing: failure) }
    }

    /// Ends all waiting requests, and refuses later ones, because the server stops.
    func close() {
        let tokens = state.withLock { state in
            state.isClosed = true
            return state.waiting.keys.sorted()
        }
        feeds.close()
        for token in tokens {
            deliver(token, .failed(.outcomeUnknown, "this server is stopping"))
        }
        let settlements = state.withLock { state in
            defer { state.settlements.removeAll() }
            return state.settlements
        }
        for settlement in settlements { settlement.continuation?.resume(returning: .stopping) }
    }
}
