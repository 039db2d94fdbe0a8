import NIOCore

/// Distinguishes slow clients from those that only hold a connection. In each period in which the server waits for a client, the client must send or
/// read a minimum of bytes, or all that are left.
struct MinimumSpeed {
    var bytes = GatewayLimits.leastBytes
    var period = TimeAmount.seconds(Int64(GatewayLimits.leastBytesSeconds))
    private var waited = TimeAmount.zero
    private var moved = 0

    init() {}

    /// - Returns: whether the client is too slow.
    mutating func isMissed(after time: TimeAmount, moving count: Int) -> Bool {
        waited = waited + time
        moved += count
        guard waited >= period else { return false }
        defer {
            waited = .zero
            moved = 0
        }
        return moved < bytes
    }
}
