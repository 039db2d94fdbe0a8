/// A snapshot of a connection's TCP state, which shows how much of the output was delivered.
public struct TCPCounts: Equatable, Sendable {
    /// How many bytes TCP has confirmed as delivered. They may still be unread in the peer's receive buffer.
    public var acknowledged: UInt64
    /// Whether `acknowledged` has reached the stream's `written`.
    public var isEverything: Bool
    /// Whether both directions are still open. A FIN or a reset from either end makes this false.
    public var isEstablished: Bool
    /// Whether the connection is over, so that `acknowledged` is final. A peer that has only closed its half can still acknowledge bytes.
    public var isClosed: Bool

    public init(acknowledged: UInt64, isEverything: Bool, isEstablished: Bool, isClosed: Bool = false) {
        self.acknowledged = acknowledged
        self.isEverything = isEverything
        self.isEstablished = isEstablished
        self.isClosed = isClosed
    }
}
