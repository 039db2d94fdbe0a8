import Synchronization
import StarlingThreads
import ZeroMQ

/// Looks up a peer's name on a thread of its own. libzmq would do that on the thread that carries all messages, so one missing peer and a slow name
/// server would cut off the other peers, too.
final class PeerLookup: Sendable {
    private struct State {
        var found: Endpoint?
        /// When the next lookup may begin; nil while one runs.
        var due: ContinuousClock.Instant? = .now
    }

    private let name: Endpoint
    private let state = Mutex(State())

    init(_ name: Endpoint) {
        self.name = name
        renew()
    }

    /// The last address that the name had; nil until a lookup has succeeded.
    var address: Endpoint? { state.withLock { $0.found } }

    /// Begins another lookup, unless one runs or has just ended. This never blocks.
    func renew() {
        let isDue = state.withLock { state in
            guard let due = state.due, due <= .now else { return false }
            state.due = nil
            return true
        }
        guard isDue else { return }
        do throws(ThreadError) {
            try spawnThread(named: "peer-lookup") { [self] in finish(try? name.resolved()) }
        } catch {
            finish(nil)
        }
    }

    private func finish(_ found: Endpoint?) {
        state.withLock { state in
            // A name may have several addresses in turn, and each needs time for a handshake.
            let isNew = found != nil && found != state.found
            state = State(found: found ?? state.found, due: .now + .milliseconds(isNew ? 2_000 : 250))
        }
    }
}
