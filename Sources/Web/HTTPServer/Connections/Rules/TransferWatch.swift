/// Decides from repeated looks at a server's transfers how long a planned stop waits for them. It has no clock.
struct TransferWatch<ID: Hashable> {
    private struct Watched {
        /// The transfer when it last made progress.
        var transfer: Transfer
        var stallsAt: ConnectionTime
    }

    private let end: ConnectionTime
    /// Nil before the first look.
    private var watched: [ID: Watched]?

    init(at now: ConnectionTime) { end = now + .seconds(GatewayLimits.stopTransferSeconds) }

    /// - Parameter transfers: all present transfers, by their connections.
    /// - Returns: whether the stop must wait.
    mutating func mustWait(for transfers: [ID: Transfer], at now: ConnectionTime) -> Bool {
        // A busy server always has transfers that have just begun. So later ones count only from their second look.
        var waits = watched == nil && !transfers.isEmpty
        var next: [ID: Watched] = [:]
        for (id, transfer) in transfers {
            guard var known = watched?[id], known.transfer.request == transfer.request else {
                next[id] = Watched(transfer: transfer, stallsAt: now + .seconds(GatewayLimits.stopStallSeconds))
                continue
            }
            if !transfer.waitsForClient || transfer.moved >= known.transfer.moved + UInt64(Transfer.leastBytes) {
                known = Watched(transfer: transfer, stallsAt: now + .seconds(GatewayLimits.stopPauseSeconds))
            }
            if now < known.stallsAt { waits = true }
            next[id] = known
        }
        watched = next
        return waits && now < end
    }

    /// The transfers of the last look that have used up their time without progress.
    func stalled(at now: ConnectionTime) -> Set<ID> { Set((watched ?? [:]).filter { $0.value.stallsAt <= now }.keys) }
}
