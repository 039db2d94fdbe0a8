import HTTPMessages
import StarlingSockets
import Synchronization

/// The way from a handler's tasks to the thread of their connection. Calls keep their order, and only reads and writes wait.
struct HandlerLine: ResponseBodyWriter {
    /// A task that waits for a read or a write. Its cancellation names it by the id, so that the handler's other tasks go on waiting.
    struct Waiter<Answer: Sendable>: Sendable {
        let id: UInt64
        let continuation: CheckedContinuation<Answer, any Error>
    }

    enum Call: Sendable {
        case input(HTTPConnectionState.Input)
        /// The handler ends with this input.
        case last(HTTPConnectionState.Input)
        case read(Waiter<[UInt8]?>)
        case write([UInt8], Waiter<Void>)
        /// Wakes the waiter with this id, if it still waits.
        case cancel(UInt64)
        /// Calls the closure when the client hangs up, or at once if it already has.
        case watch(@Sendable () -> Void)
        /// Names the receiver of a WebSocket's messages.
        case listen(AsyncStream<String>.Continuation)

        /// Answers a call whose handler has ended.
        func refuse() {
            switch self {
            case .read(let reader): reader.continuation.resume(throwing: ConnectionError.closed)
            case .write(_, let writer): writer.continuation.resume(throwing: ConnectionError.closed)
            case .input(.expect(let reply)): reply.lost()
            case .watch(let onHangUp): onHangUp()
            case .listen(let messages): messages.finish()
            case .input, .last, .cancel: break
            }
        }
    }

    private static let waiters = Atomic<UInt64>(0)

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

    private func wait<Answer: Sendable>(_ call: (Waiter<Answer>) -> Call) async throws -> Answer {
        let id = Self.waiters.wrappingAdd(1, ordering: .relaxed).newValue
        return try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                send(call(Waiter(id: id, continuation: continuation)))
                // An earlier cancellation has found nobody to wake.
                if Task.isCancelled { send(.cancel(id)) }
            }
        } onCancel: {
            send(.cancel(id))
        }
    }
}
