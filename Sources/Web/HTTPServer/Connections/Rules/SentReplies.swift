import StarlingSockets

/// Responses that a connection has written, and that the client's machine may not have acknowledged yet.
struct SentReplies<Reply> {
    /// If nothing new is acknowledged for this long, the responses are lost.
    private let timeout = Duration.seconds(30)
    private var replies: [(end: UInt64, reply: Reply)] = []
    private var acknowledged: UInt64 = 0
    private var progressed: ConnectionTime?
    /// When a response last arrived or the client last reached the minimum of bytes, and the count at that time. The kernel may hold megabytes,
    /// so without the minimum a trickle of acknowledgements would keep a tuple for days.
    private var milestone: (time: ConnectionTime, acknowledged: UInt64)?

    init() {}

    var isEmpty: Bool { replies.isEmpty }

    /// - Parameter end: the number of bytes on the connection up to the end of this response.
    mutating func add(_ reply: Reply, upTo end: UInt64, at now: ConnectionTime) {
        if replies.isEmpty { (progressed, milestone) = (now, (now, acknowledged)) }
        replies.append((end, reply))
    }

    /// Removes and returns the responses that have arrived.
    mutating func arrived(by counts: TCPCounts, at now: ConnectionTime) -> [Reply] {
        if counts.acknowledged > acknowledged {
            acknowledged = counts.acknowledged
            progressed = now
        }
        let count = counts.isEverything ? replies.count : replies.prefix { $0.end <= counts.acknowledged }.count
        if count > 0 || acknowledged >= (milestone?.acknowledged ?? 0) + UInt64(MinimumSpeed.bytes) {
            milestone = (now, acknowledged)
        }
        defer { replies.removeFirst(count) }
        return replies.prefix(count).map(\.reply)
    }

    func areLost(at now: ConnectionTime) -> Bool {
        guard !replies.isEmpty, let progressed, let milestone else { return false }
        return now - progressed >= timeout || now - milestone.time >= MinimumSpeed.period
    }

    mutating func removeAll() -> [Reply] {
        defer { replies.removeAll() }
        return replies.map(\.reply)
    }
}
