import Microblog

/// How one client wants the events of a stream written.
struct StreamClient: Sendable {
    /// The client's name for the stream of a WebSocket, or nil for server-sent events.
    var label: [String]?
    /// The beginning of this server's addresses, as the client used it: `http://host:port`.
    var origin: String
    /// See `SignedInUser.knowsBlur`.
    var knowsBlur: Bool
    /// Nil for a visitor.
    var user: SignedInUser?

    init(of call: Call, label: [String]? = nil) {
        self.label = label
        (origin, knowsBlur, user) = (call.entities.origin, call.entities.knowsBlur, call.user)
    }

    func text(of event: inout StreamEvent) -> [UInt8] { label.map { event.message(on: $0) } ?? event.block }
}
