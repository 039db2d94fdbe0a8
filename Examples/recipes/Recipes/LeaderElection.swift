import StarlingClient
import TupleSpace

/// Elects one leader among many candidates, and another one when the leader dies: docs/programming/recipes.md.
///
/// The leadership is a lock that its holder renews. The fencing token is the term: a later leader has a higher one.
public struct LeaderElection: Sendable {
    private let lock: FencedLock
    private let seconds: Double

    /// - Parameter seconds: the longest time without a leader after a leader's death.
    public init(_ name: String, in store: any TupleStore, seconds: Double) {
        lock = FencedLock("leader of \(name)", in: store)
        self.seconds = seconds
    }

    public enum End: Sendable {
        /// `lead` returned.
        case steppedDown
        /// The lease ended before it was renewed; `lead` was cancelled, and another may lead already.
        case lost
    }

    /// Waits to be leader, and runs `lead` with the term until that returns, or the leadership is lost: then its task is cancelled.
    @discardableResult
    public func campaign(
        as candidate: String, _ lead: @escaping @Sendable (TupleID) async throws -> Void
    ) async throws -> End {
        let hold = try await lock.lock(as: candidate, seconds: seconds)
        let end = try await withThrowingTaskGroup(of: End.self) { group in
            group.addTask {
                try await lead(hold.fence)
                return .steppedDown
            }
            group.addTask { [seconds] in
                repeat { try await Task.sleep(for: .seconds(seconds / 3)) } while try await hold.renew(seconds: seconds)
                return .lost
            }
            defer { group.cancelAll() }
            // Whichever ends first ends the other.
            return try await group.next() ?? .lost
        }
        try await hold.unlock()
        return end
    }
}
