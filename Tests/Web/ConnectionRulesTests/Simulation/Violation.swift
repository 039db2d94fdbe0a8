/// A broken rule of the simulation.
struct Violation: Error {
    enum Rule {
        /// Requests reach their handlers, and responses the socket, in order and each once. Nothing follows the last one.
        case order
        /// A handler reads exactly the body that was sent, or gets an error.
        case requestBody
        /// A client finds exactly the handler's response, or can tell that it is incomplete.
        case responseFraming
        /// Input and output that wait in memory have a limit, and the server knows how much output waits.
        case boundedBuffers
        /// A connection that waits for its client has a timer, and does not wait for long without progress.
        case deadline
        /// A handler learns when its client has gone, and is not left waiting.
        case handlerIsTold
        /// Each expected reply is settled once, and truthfully.
        case replyFate
        /// A WebSocket delivers each message once, and closes with the right code.
        case webSocket
        /// In an orderly run, every request gets its whole response.
        case service
    }

    let rule: Rule
    let detail: String
}

func require(_ condition: Bool, _ rule: Violation.Rule, _ detail: @autoclosure () -> String) throws(Violation) {
    if !condition { throw Violation(rule: rule, detail: detail()) }
}
