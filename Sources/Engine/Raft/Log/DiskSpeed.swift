/// Measures how long this server's disk takes for a sync.
///
/// Only small writes can raise the estimate. Servers allow larger batches if syncs are slow, so an estimate that grew with the batches would feed itself.
struct DiskSpeed: Sendable {
    /// A disk that needs less than this many nanoseconds counts as fast.
    static let slow: UInt64 = 100_000_000
    /// A sync hangs once it takes this many nanoseconds, and twice as long as the last one.
    private static let hanging: UInt64 = 3_000_000_000
    private static let longest: UInt64 = 5_000_000_000
    private static let smallBytes = 64 << 10
    /// The nanoseconds for which a measurement is valid if no other follows.
    private static let validity: UInt64 = 10_000_000_000

    private var estimate: UInt64 = 0
    private var last: (took: UInt64, endedAt: MonotonicTime) = (0, .zero)

    /// Call this before `queue` learns that the writes up to `sequence` are done.
    mutating func finished(_ sequence: WriteSequence, of queue: DurableQueue, at now: MonotonicTime) {
        guard sequence > queue.stored, sequence <= queue.issued else { return }
        let took = presentSync(queue, at: now)
        let isSmall = took < Self.slow || queue.bytes(through: sequence) <= Self.smallBytes
        estimate = min(took, isSmall ? Self.longest : estimate)
        last = (took, now)
    }

    /// The nanoseconds that even a small write takes. It is 0 for a fast disk, and for one that hangs, because waiting longer would not help.
    func syncTime(_ queue: DurableQueue, at now: MonotonicTime) -> UInt64 {
        var time = now.since(last.endedAt) < Self.validity ? estimate : 0
        let present = presentSync(queue, at: now)
        if present >= max(Self.hanging, 2 * time) { return 0 }
        if present >= Self.slow, queue.bytes(issuedBy: last.endedAt) <= Self.smallBytes { time = max(time, present) }
        return time >= Self.slow ? min(time, Self.longest) : 0
    }

    /// Whether a write of any size is slow now, or was within the last second.
    func isBusy(_ queue: DurableQueue, at now: MonotonicTime) -> Bool {
        queue.oldestAge(at: now) >= Self.slow || last.took >= Self.slow && now.since(last.endedAt) < 1_000_000_000
    }

    /// Storage writes one batch at a time, so a sync begins when the last one has ended.
    private func presentSync(_ queue: DurableQueue, at now: MonotonicTime) -> UInt64 {
        min(queue.oldestAge(at: now), now.since(last.endedAt))
    }
}
