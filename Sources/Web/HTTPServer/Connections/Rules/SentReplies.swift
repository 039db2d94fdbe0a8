import StarlingSockets

/// Responses that a connection has written, and that the client's machine may not have acknowledged yet.
struct SentReplies<Reply> {
    /// If nothing new is acknowledged for this long, the responses are lost.
    private let timeout = Duration.seconds(30)
    private var replies: [(end: UInt64, reply: Reply)] = []
    private var acknowledged: UInt64 = 0
    private var progressed: ContinuousClock.Instant?

    init() {}

    var isEmpty: Bool { replies.isEmpty }

    /// - Parameter end: the number of bytes on the connection up to the end of this response.
    mutating func add(_ reply: Reply, upTo end: UInt64, at now: ContinuousClock.Instant) {
        if replies.isEmpty { progressed = now }
        replies.append((end, reply))
    }

    /// Removes and returns the responses that have arrived.
    mutating func arrived(by counts: TCPCounts, at now: ContinuousClock.Instant) -> [Reply] {
        if counts.acknowledged > acknowledged {
            acknowledged = counts.acknowledged
            progressed = now
        }
        let count = counts.isEverything ? replies.count : replies.prefix { $0.end <= counts.acknowledged }.count
        defer { replies.removeFirst(count) }
        return replies.prefix(count).map(\.reply)
    }

    func areLost(at now: ContinuousClock.Instant) -> Bool { !replies.isEmpty && now - (progressed ?? now) >= timeout }

    mutating func removeAll() -> [Reply] {
        defer { replies.removeAll() }
        return replies.map(\.reply)
    }
}
