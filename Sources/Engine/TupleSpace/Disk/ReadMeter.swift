import Synchronization

/// Limits a trial of an operation, which shows whether the operation is short enough for the thread that owns the state.
///
/// Once the meter is spent, the tuple file seems empty. So the trial ends at once, and its result must be discarded.
final class ReadMeter: Sendable {
    /// The cost of one read of the file. Passing over a tuple in memory costs 1.
    static let read = 128

    private let limit: Int
    private let spent = Atomic(0)

    init(reads: Int) { limit = reads * Self.read }

    var isSpent: Bool { spent.load(ordering: .relaxed) > limit }
    var reads: Int { spent.load(ordering: .relaxed) / Self.read }

    /// - Returns: false if the meter is spent.
    func spend(_ cost: Int) -> Bool { spent.add(cost, ordering: .relaxed).newValue <= limit }
}
