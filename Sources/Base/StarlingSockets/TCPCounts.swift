/// The kernel's view of a connection.
public struct TCPCounts: Equatable, Sendable {
    /// The number of bytes that the peer's machine has acknowledged. Its program may not have read them yet.
    public var acknowledged: UInt64
    /// Whether the peer's machine has acknowledged everything that was written.
    public var isEverything: Bool
    /// False once either side has closed its half, or has reset the connection.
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
