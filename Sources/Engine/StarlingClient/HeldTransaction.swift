import TupleSpace

/// The result of a transaction whose guard may hold a tuple: see ``TupleSession/hold(_:finishing:)``.
public struct HeldTransaction: Sendable {
    /// The index of the alternative that was done.
    public let alternative: Int
    /// The result of the alternative's guard, followed by the results of its steps.
    public let results: [Reply]
    public let position: Position
    let sequence: UInt64
    /// Releases the tuple after so many milliseconds.
    private let giveBack: @Sendable (UInt64) async throws(Failure) -> Void

    init(
        alternative: Int, results: [Reply], position: Position, sequence: UInt64,
        giveBack: @escaping @Sendable (UInt64) async throws(Failure) -> Void
    ) {
        self.alternative = alternative
        self.results = results
        self.position = position
        self.sequence = sequence
        self.giveBack = giveBack
    }

    /// The tuple that the guard found, or nil if it found none.
    public var held: StoredTuple? { if case .found(let stored, _)? = results.first { stored } else { nil } }

    /// Returns the tuple to its place, now or after a delay. The program need not run until then. If the session
    /// has ended, the tuple has returned already.
    public func release(after delay: Duration = .zero) async throws(Failure) {
        try await giveBack(UInt64(max(0, (delay / .milliseconds(1)).rounded(.up))))
    }
}
