import NIOCore

/// The kernel's counts of the data that was sent on a connection.
struct TCPCounts: Equatable {
    /// Bytes that the client's machine has acknowledged since the connection was made.
    var acknowledged: UInt64
    /// Whether the client's machine has acknowledged everything that the socket took.
    var isEverything: Bool

    /// The beginning of `tcp_info` in linux/tcp.h. The version in glibc is too short.
    typealias Info = InlineArray<19, UInt64>

    init(acknowledged: UInt64, isEverything: Bool) {
        self.acknowledged = acknowledged
        self.isEverything = isEverything
    }

    init(_ info: Info) {
        let state = UInt8(truncatingIfNeeded: info[0])
        let unacknowledgedPackets = UInt32(truncatingIfNeeded: info[3])
        let unsentBytes = UInt32(truncatingIfNeeded: info[18])
        acknowledged = info[15]
        // After a reset, the kernel drops the rest of the data, and its counts are 0. TCP_CLOSE is 7.
        isEverything = state != 7 && unacknowledgedPackets == 0 && unsentBytes == 0
    }
}

/// Responses that a connection's socket has taken, and that the client's machine may not have acknowledged yet.
struct SentReplies<Reply> {
    /// If nothing new is acknowledged for this long, the responses are lost.
    var timeout = TimeAmount.seconds(30)
    private var replies: [(end: UInt64, reply: Reply)] = []
    private var acknowledged: UInt64 = 0
    private var progressed = NIODeadline.uptimeNanoseconds(0)

    var isEmpty: Bool { replies.isEmpty }

    /// - Parameter end: the number of bytes on the connection up to the end of this response.
    mutating func add(_ reply: Reply, upTo end: UInt64, at now: NIODeadline) {
        if replies.isEmpty { progressed = now }
        replies.append((end, reply))
    }

    /// Removes and returns the responses that have arrived.
    mutating func arrived(by counts: TCPCounts, at now: NIODeadline) -> [Reply] {
        if counts.acknowledged > acknowledged {
            acknowledged = counts.acknowledged
            progressed = now
        }
        let count = counts.isEverything ? replies.count : replies.prefix { $0.end <= counts.acknowledged }.count
        defer { replies.removeFirst(count) }
        return replies.prefix(count).map(\.reply)
    }

    func areLost(at now: NIODeadline) -> Bool { !replies.isEmpty && now - progressed >= timeout }

    mutating func removeAll() -> [Reply] {
        defer { replies.removeAll() }
        return replies.map(\.reply)
    }
}
