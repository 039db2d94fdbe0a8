/// Distinguishes slow clients from those that only hold a connection. In each period in which the server waits for a client, the client must send or
/// read a minimum of bytes, or all that are left.
struct MinimumSpeed {
    static let bytes = GatewayLimits.leastBytes
    static let period = Duration.seconds(GatewayLimits.leastBytesSeconds)

    /// How long the server may still wait in this period.
    private(set) var timeLeft = period
    private var moved = 0

    init() {}

    mutating func note(moved count: Int) { moved += count }

    /// - Returns: whether the client is too slow.
    mutating func isMissed(after time: Duration) -> Bool {
        timeLeft -= time
        guard timeLeft <= .zero else { return false }
        defer { self = MinimumSpeed() }
        return moved < Self.bytes
    }
}
