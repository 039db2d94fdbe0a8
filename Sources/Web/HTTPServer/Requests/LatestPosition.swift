import Synchronization
import TupleSpace

/// The newest position that this server has sent to any client. Responses without their own position carry it. So a
/// client that sends it back never sees an older state.
package final class LatestPosition: Sendable {
    private let latest = Mutex(Position(index: 0, ordinal: 0))

    package init() {}

    package func advance(to position: Position) {
        latest.withLock { $0 = max($0, position) }
    }

    /// - Parameter text: the position that the client sent, if it is one.
    package func value(atLeast text: String?) -> Position {
        let latest = latest.withLock { $0 }
        return max(latest, text.flatMap(Position.init) ?? latest)
    }
}
