import ByteCoding

/// The time of a server's wall clock, with the data that the receiver needs to measure how long the message took.
public struct PeerClock: Sendable, Equatable {
    /// Milliseconds since 1970.
    public var wall: UInt64
    /// The sender's monotonic clock now, in nanoseconds.
    public var sentAt: UInt64
    /// The receiver's own `sentAt` from its last message; 0 asks the receiver to answer at once.
    public var echo: UInt64
    /// The nanoseconds since that message arrived.
    public var echoHeld: UInt64

    public init(wall: UInt64, sentAt: UInt64, echo: UInt64, echoHeld: UInt64) {
        self.wall = wall
        self.sentAt = sentAt
        self.echo = echo
        self.echoHeld = echoHeld
    }

    func encode(into writer: inout ByteWriter) {
        for number in [wall, sentAt, echo, echoHeld] { writer.write(number) }
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        wall = try reader.readUInt64("wall clock")
        sentAt = try reader.readUInt64("clock")
        echo = try reader.readUInt64("clock")
        echoHeld = try reader.readUInt64("clock")
    }
}
