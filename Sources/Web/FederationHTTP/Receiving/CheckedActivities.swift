import Synchronization

/// The activities for which this server fetches something, such as the key of their sender. Their bodies are in memory meanwhile, so they have a
/// limit.
final class CheckedActivities: Sendable {
    /// The limit in bytes, for the bodies and the overhead of each activity.
    static let limit = 64 << 20
    private static let bytesBesideBody = 4 << 10

    private struct State {
        var bytes = 0
        var bytesByHost: [String: Int] = [:]
    }

    private let state = Mutex(State())

    /// - Parameter host: the sender. It may use at most as many bytes as are left for all others.
    /// - Returns: false if the limit is reached. Otherwise, call `leave` in the end.
    func enter(_ host: String, bytes: Int) -> Bool {
        let bytes = bytes + Self.bytesBesideBody
        return state.withLock { state in
            let own = state.bytesByHost[host, default: 0] + bytes
            guard own <= Self.limit - state.bytes else { return false }
            state.bytes += bytes
            state.bytesByHost[host] = own
            return true
        }
    }

    func leave(_ host: String, bytes: Int) {
        let bytes = bytes + Self.bytesBesideBody
        state.withLock { state in
            state.bytes -= bytes
            let own = state.bytesByHost[host, default: bytes] - bytes
            state.bytesByHost[host] = own > 0 ? own : nil
        }
    }
}
