import ByteCoding
import ClientProtocol
import TupleSpace

/// Turns the calls of a `TupleStore` into requests to the client's loop. Encoding and decoding happen in the caller's task, so that
/// the loop's only thread just moves bytes.
struct RemoteStore: Sendable {
    let inbox: Inbox
    let settings: ClientSettings
    /// The session of the commands, or nil for the client's own.
    let session: SessionID?

    // MARK: Commands

    func write(_ tuple: Tuple, to space: String, key: IdempotencyKey?) async throws(Failure) -> WriteResult {
        try WriteResult(try await perform(.write(space: space, tuple: tuple), key: key).reply)
    }

    func perform(
        _ operation: Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        let answer = try await send(
            .command(session: session, operation: try encode(operation, key)), wait: operation.timeout ?? .none)
        return (try Self.reply(answer), answer.position)
    }

    func perform(
        _ operation: Operation, under header: CommandHeader
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        let answer = try await send(
            .command(session: header.session, operation: try encode(operation, nil)), wait: operation.timeout ?? .none,
            under: header)
        return (try Self.reply(answer), answer.position)
    }

    func take(
        _ template: Template, from space: String, timeout: Timeout, key: IdempotencyKey?
    ) async throws(Failure) -> HeldTuple? {
        let holds = key == nil
        let operation = try encode(.take(space: space, template: template, timeout: timeout, holds: holds), key)
        let answer = try await send(.command(session: session, operation: operation), wait: timeout, holds: holds)
        switch try Self.reply(answer) {
        case .noMatch: return nil
        case .found(let stored, let position):
            guard holds else { return HeldTuple(stored: stored, position: position, acknowledge: {}, release: {}) }
            return held(stored, at: position, answer)
        case let other: throw .unexpected(other)
        }
    }

    private func held(_ stored: StoredTuple, at position: Position, _ answer: Answer) -> HeldTuple {
        let inbox = inbox
        let session = answer.session
        let sequence = answer.sequence
        return HeldTuple(stored: stored, position: position) {
            // If the client is closed, its session has ended and the tuple has returned. There is nothing left to acknowledge.
            _ = inbox.put(.acknowledge(session, sequence: sequence))
        } release: {
            _ = await withCheckedContinuation { (continuation: AnswerContinuation) in
                if !inbox.put(.release(session, sequence: sequence, after: 0, continuation)) {
                    continuation.resume(returning: .failure(.closed))
                }
            }
        }
    }

    /// Runs a transaction whose guard may hold a tuple. It stays unacknowledged until the caller finishes or releases it.
    /// - Parameter finishing: an earlier transaction of the same session. Its tuple is deleted atomically with this transaction.
    func hold(_ transaction: Transaction, finishing: HeldTransaction?) async throws(Failure) -> HeldTransaction? {
        let answer = try await send(
            .command(session: session, operation: try encode(.statement(transaction), nil)), wait: transaction.timeout,
            holds: transaction.holds, finishing: finishing?.sequence)
        switch try Self.reply(answer) {
        case .noMatch: return nil
        case .statement(let alternative, let results):
            let (inbox, session, sequence) = (inbox, answer.session, answer.sequence)
            return HeldTransaction(
                alternative: alternative, results: results, position: answer.position, sequence: sequence
            ) { delay throws(Failure) in
                let result = await withCheckedContinuation { (continuation: AnswerContinuation) in
                    let release = Submission.release(session, sequence: sequence, after: delay, continuation)
                    if !inbox.put(release) { continuation.resume(returning: .failure(.closed)) }
                }
                do throws(Failure) {
                    _ = try Self.reply(try result.get())
                } catch {
                    guard error.code == .sessionExpired else { throw error }
                }
            }
        case let other: throw .unexpected(other)
        }
    }

    /// Encodes an operation. Refuses at once what every server would refuse, with the same message.
    private func encode(_ operation: Operation, _ key: IdempotencyKey?) throws(Failure) -> [UInt8] {
        let operation = operation.under(key)
        try operation.validate()
        var writer = ByteWriter(reserving: 256)
        operation.encode(into: &writer)
        // Thousands of waiting operations may be kept for a long time. So copy the bytes without the reserved memory.
        let waits = operation.timeout.map { $0 != Timeout.none } ?? false
        return waits ? writer.bytes.withUnsafeBytes { [UInt8]($0) } : writer.take()
    }

    // MARK: Queries

    func read(
        _ template: Template, from space: String, timeout: Timeout, consistency: Consistency
    ) async throws(Failure) -> (tuple: StoredTuple?, position: Position) {
        let answer = try await send(try query(.read(space: space, template: template), consistency), wait: timeout)
        switch try Self.reply(answer) {
        case .noMatch: return (nil, answer.position)
        case .found(let stored, let position): return (stored, max(position, answer.position))
        case let other: throw .unexpected(other)
        }
    }

    func ask(_ query: Query, consistency: Consistency) async throws(Failure) -> (reply: Reply, position: Position) {
        let answer = try await send(try self.query(query, consistency))
        return (try Self.reply(answer), answer.position)
    }

    private func query(_ query: Query, _ consistency: Consistency) throws(Failure) -> Request.Body {
        try query.validate()
        var writer = ByteWriter(reserving: 128)
        query.encode(into: &writer)
        return .query(consistency, query: writer.take())
    }

    // MARK: Events

    func events(
        matching template: Template?, in space: String, after position: Position?
    ) async throws(Failure) -> EventStream {
        try SpaceName.validate(space)
        try template?.validate()
        let feed = SubscriptionFeed(
            id: inbox.makeID(), space: space, template: template, start: position, limit: settings.bufferedEvents)
        let request = Request(id: feed.id, body: .subscribe(feed), completion: .nobody)
        guard inbox.put(.request(request)) else { throw Failure.closed }
        let reader = EventReader(feed: feed, inbox: inbox)
        if position == nil {
            // The first batch contains the position at which the subscription begins. No later event is missed.
            guard let first = try await reader.next() else {
                throw Failure(.noLeader, "the task was cancelled before the subscription began")
            }
            reader.putBack(first)
        }
        return EventStream { try await reader.next() }
    }

    // MARK: Sending

    /// - Parameter header: the header of a command that its caller has numbered.
    func send(
        _ body: Request.Body, wait: Timeout = .none, holds: Bool = false, finishing: UInt64? = nil,
        under header: CommandHeader? = nil
    ) async throws(Failure) -> Answer {
        let id = inbox.makeID()
        let result = await withTaskCancellationHandler {
            await withCheckedContinuation { (continuation: AnswerContinuation) in
                let request = Request(
                    id: id, body: body, wait: wait, holds: holds, finishing: finishing,
                    completion: .caller(continuation))
                let submission = header.map { Submission.numbered($0, request) } ?? .request(request)
                guard inbox.put(submission) else { return continuation.resume(returning: .failure(.closed)) }
                // If the task was cancelled before, the cancellation came ahead of the request and had no effect. So repeat it.
                if Task.isCancelled, wait != .none { _ = inbox.put(.cancel(id: id)) }
            }
        } onCancel: {
            // Cancel only a request that waits. Others get an answer soon, which the caller needs to know the outcome.
            if wait != .none { _ = inbox.put(.cancel(id: id)) }
        }
        return try result.get()
    }

    static func reply(_ answer: Answer) throws(Failure) -> Reply {
        let reply = try answer.decode("reply") { reader throws(MalformedBytes) in try Reply(from: &reader) }
        if case .failed(let failure) = reply { throw failure }
        return reply
    }

    static func requireDone(_ answer: Answer) throws(Failure) {
        let reply = try reply(answer)
        guard case .done = reply else { throw .unexpected(reply) }
    }
}

extension Answer {
    /// - Parameter what: the name of the value in error messages.
    /// - Throws: `malformed` if the payload is not exactly one such value.
    func decode<Value>(
        _ what: String, _ read: (inout ByteReader) throws(MalformedBytes) -> Value
    ) throws(Failure) -> Value {
        // The closure of withUnsafeBytes cannot name its error, so the result carries it.
        let result: Result<Value, MalformedBytes> = payload.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            do throws(MalformedBytes) {
                let value = try read(&reader)
                try reader.requireEnd(what)
                return .success(value)
            } catch {
                return .failure(error)
            }
        }
        do throws(MalformedBytes) {
            return try result.get()
        } catch {
            throw Failure(.malformed, "the server sent a \(what) that cannot be read: \(error)")
        }
    }
}
