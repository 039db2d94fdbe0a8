import StarlingSockets

/// A TCP connection as `TCPStream` shows it, reduced to counts of bytes.
struct ModelSocket {
    /// The most that one event delivers.
    static let largestRead = 64 << 10
    /// TLS may deliver this much after reading was paused.
    static let lateBytes = 80 << 10

    let capacity: Int

    // From the client to the server.
    var sent = 0
    var delivered = 0
    var hasClientEnded = false
    var isEndDelivered = false
    var isReading = true
    /// The bytes that may still be delivered although reading is paused.
    var lateAllowance = 0

    // From the server to the client.
    private(set) var written = 0
    /// The bytes that the kernel has taken from the queue.
    private(set) var taken = 0
    private(set) var acknowledged = 0
    var isOutputFinished = false

    /// After a reset from either side, no further byte arrives.
    var isReset = false
    private(set) var hasDroppedWrite = false
    var isFailureDelivered = false
    private(set) var isClosed = false

    init(capacity: Int) { self.capacity = capacity }

    var unsent: Int { written - taken }
    /// The count that a stream reports. No acknowledgement reaches it after a write was dropped.
    var reportedWritten: UInt64 { hasDroppedWrite ? .max : UInt64(written) }

    /// A socket that neither reads nor writes does not notice a reset.
    var noticesReset: Bool { isReset && (isReading && !isEndDelivered || unsent > 0 || hasDroppedWrite) }

    var counts: TCPCounts {
        TCPCounts(
            acknowledged: UInt64(acknowledged), isEverything: acknowledged >= reportedWritten,
            isEstablished: !hasClientEnded && !isReset && !isOutputFinished, isClosed: isReset)
    }

    mutating func write(_ count: Int) {
        guard !isReset else { return hasDroppedWrite = true }
        written += count
        taken = min(written, acknowledged + capacity)
    }

    mutating func acknowledge(_ count: Int) {
        acknowledged += count
        if !isClosed { taken = min(written, acknowledged + capacity) }
    }

    /// The kernel also resets a connection that is closed with unread input.
    mutating func close(reset: Bool) {
        isClosed = true
        if reset || delivered < sent { isReset = true }
    }
}
