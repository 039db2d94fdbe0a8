import BlogModel
import Foundation

/// The ledger and the remote posts of the index, for one sweep. It blocks its thread.
struct IndexedRemotePosts: RetentionAccess {
    private static let secondsForSave = 0.1

    private let index: BlogIndex
    private let identity: UInt64

    init(index: BlogIndex) {
        self.index = index
        let corrections = index.clock.corrections
        identity = index.write { state in
            state.ledger.begin(accounts: state.accounts.all.map(\.name), corrections: corrections)
            return state.ledger.identity
        }
    }

    /// - Throws: `notReady` if the index is being rebuilt, or the server stops.
    func step<Result: Sendable>(_ body: (RetentionLedger, RetentionFacts) -> Result) throws -> Result {
        // Changed chunks stay in memory until the index is saved.
        while index.isServing, index.read({ $0.store?.backlog ?? .small }) != .small {
            Thread.sleep(forTimeInterval: Self.secondsForSave)
        }
        let began = ContinuousClock.now
        guard index.isServing,
            let result = index.write({ $0.ledger.identity == identity ? body($0.ledger, $0.retentionFacts) : nil })
        else { throw BlogError.reading }
        // The lock is not fair, so requests need a pause to get it.
        Thread.sleep(forTimeInterval: (ContinuousClock.now - began) / .seconds(1))
        return result
    }
}
