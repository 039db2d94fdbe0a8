import HTTPMessages
import Synchronization

/// The requests that stay open: streams, and reads and takes that wait. This class limits their number, and ends them when the server stops, which
/// could otherwise wait for them for ever.
package final class OpenRequests: Sendable {
    package enum Kind: Sendable {
        case stream, wait
    }

    private struct State {
        var isStopAnnounced = false
        var isStopping = false
        var isCutOff = false
        var nextID: UInt64 = 0
        var streams = 0
        var waits = 0
        /// The number of open requests by kind and caller.
        var held: [Place: Int] = [:]
        var cancels: [UInt64: (kind: Kind, cancel: @Sendable () -> Void)] = [:]
    }

    fileprivate struct Place: Hashable {
        var kind: Kind
        var caller: String
    }

    /// A place among the open requests. It is free again once the ticket is released.
    package final class Ticket: Sendable {
        private let requests: OpenRequests
        private let kind: Kind
        private let place: Place?

        fileprivate init(_ requests: OpenRequests, _ kind: Kind, _ place: Place?) {
            self.requests = requests
            self.kind = kind
            self.place = place
        }

        deinit {
            requests.state.withLock { [kind, place] in
                if kind == .stream { $0.streams -= 1 } else { $0.waits -= 1 }
                guard let place, let held = $0.held[place] else { return }
                $0.held[place] = held > 1 ? held - 1 : nil
            }
        }

        /// Runs the closure until it ends. Cancels it if the client hangs up, if the server stops, or if a server that streams is cut off from the
        /// others.
        /// - Throws: `APIError` `busy` if the server stops, `no-leader` if it is cut off; otherwise the closure's error.
        package func run<T: Sendable>(
            on connection: Connection, _ body: @escaping @Sendable () async throws -> T
        ) async throws -> T {
            guard !connection.isExtra else { throw OpenRequests.tooManyConnections }
            // Use one task, and not one within another, because thousands may wait.
            let task = Task { try await body() }
            let id = requests.register(kind) { task.cancel() }
            defer { requests.unregister(id) }
            do {
                return try await connection.whileConnected(task)
            } catch {
                throw requests.reasonToLeave(kind) ?? error
            }
        }
    }

    private let state = Mutex(State())
    private let limits: (streams: Int, waits: Int)
    package static let stopping = APIError.busy("this server is stopping; ask another one")
    private static let tooManyConnections = APIError.busy(
        "your address has reached its limit of connections to this server, and none of them is idle")
    private static let cutOff = APIError(
        .serviceUnavailable, "no-leader", "this server is cut off from the cluster's leader: ask another one")

    package init(streams: Int = GatewayLimits.streams, waits: Int = GatewayLimits.waitingRequests) {
        limits = (streams, waits)
    }

    package var counts: (streams: Int, waits: Int) { state.withLock { ($0.streams, $0.waits) } }
    package var isStopping: Bool { state.withLock { $0.isStopping } }
    /// Whether the server will stop once its transfers are done. It refuses nothing until then.
    package var isStopAnnounced: Bool { state.withLock { $0.isStopAnnounced } }
    /// Whether clients that listen for events should do so at another server.
    package var leadsListenersAway: Bool { reasonToLeave(.stream) != nil }

    func announceStop() { state.withLock { $0.isStopAnnounced = true } }

    private func reasonToLeave(_ kind: Kind) -> APIError? {
        state.withLock { $0.isStopping ? Self.stopping : $0.isCutOff && kind == .stream ? Self.cutOff : nil }
    }

    /// - Parameter caller: may take at most as many places as are left for all others. Nil if callers are not counted.
    /// - Throws: `busy` if too many requests are open, or the server stops.
    package func enter(_ kind: Kind, for caller: String? = nil) throws(APIError) -> Ticket {
        let place = caller.map { Place(kind: kind, caller: $0) }
        let refusal: APIError? = state.withLock { state in
            if state.isStopping { return Self.stopping }
            switch kind {
            case .stream where state.streams >= limits.streams:
                return .busy("\(limits.streams) event streams are open on this server, which is its limit")
            case .wait where state.waits >= limits.waits:
                return .busy("\(limits.waits) requests wait on this server, which is its limit")
            default: break
            }
            if let place {
                let held = state.held[place] ?? 0
                let free = kind == .stream ? limits.streams - state.streams : limits.waits - state.waits
                guard held < free else {
                    return .busy(
                        "\(held) such requests of yours are open on this server, which is your share of the limit")
                }
                state.held[place] = held + 1
            }
            if kind == .stream { state.streams += 1 } else { state.waits += 1 }
            return nil
        }
        if let refusal { throw refusal }
        return Ticket(self, kind, place)
    }

    private func register(_ kind: Kind, _ cancel: @escaping @Sendable () -> Void) -> UInt64 {
        let id: UInt64? = state.withLock { state in
            guard !state.isStopping else { return nil }
            state.nextID += 1
            state.cancels[state.nextID] = (kind, cancel)
            return state.nextID
        }
        guard let id else {
            cancel()
            return 0
        }
        return id
    }

    private func unregister(_ id: UInt64) {
        state.withLock { _ = $0.cancels.removeValue(forKey: id) }
    }

    /// Notes whether this server is cut off from the leader. If so, ends all streams, because their clients would get no events and not notice it.
    /// New streams are still admitted, because a browser does not connect again after a refusal.
    package func note(isCutOff: Bool) {
        let streams = state.withLock { state in
            state.isCutOff = isCutOff
            return isCutOff ? state.cancels.values.filter { $0.kind == .stream } : []
        }
        for stream in streams { stream.cancel() }
    }

    /// Ends all open requests, and admits no more.
    package func stop() {
        let cancels = state.withLock { state in
            state.isStopping = true
            return Array(state.cancels.values)
        }
        for open in cancels { open.cancel() }
    }
}
