import HTTPMessages
import StarlingSockets

/// The way from a handler's tasks to the thread of their connection. Calls keep their order, and only reads and writes wait.
struct HandlerLine: ResponseBodyWriter {
    enum Call: Sendable {
        case input(HTTPConnectionState.Input)
        /// The handler ends with this input.
        case last(HTTPConnectionState.Input)
        case read(CheckedContinuation<[UInt8]?, any Error>)
        case write([UInt8], CheckedContinuation<Void, any Error>)
        /// Wakes the reads and writes that wait.
        case cancelWaits
        /// Calls the closure when the client hangs up, or at once if it already has.
        case watch(@Sendable () -> Void)
        /// Names the receiver of a WebSocket's messages.
        case listen(AsyncStream<String>.Continuation)

        /// Answers a call whose handler has ended.
        func refuse() {
            switch self {
            case .read(let reader): reader.resume(throwing: ConnectionError.closed)
            case .write(_, let writer): writer.resume(throwing: ConnectionError.closed)
            case .input(.expect(let reply)): reply.lost()
            case .watch(let onHangUp): onHangUp()
            case .listen(let messages): messages.finish()
            case .input, .last, .cancelWaits: break
            }
        }
    }

    /// Nil for a request that came over no connection, as in tests.
    let connection: HTTPConnection?
    /// The handler's number on its connection.
    let number: UInt64

    func send(_ call: Call) {
        guard let connection else { return call.refuse() }
        connection.post { [number] in $0.receive(call, from: number) }
    }

    /// The next part of the request's body, or nil at its end.
    @Sendable func read() async throws -> [UInt8]? { try await wait(Call.read) }

    func write(_ bytes: [UInt8]) async throws { try await wait { .write(bytes, $0) } }

    private func wait<Answer: Sendable>(_ call: (CheckedContinuation<Answer, any Error>) -> Call) async throws -> Answer
    {
        try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { waiter in
                send(call(waiter))
                // An earlier cancellation has found nobody to wake.
                if Task.isCancelled { send(.cancelWaits) }
            }
        } onCancel: {
            send(.cancelWaits)
        }
    }
}
