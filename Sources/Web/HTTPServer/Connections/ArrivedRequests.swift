import HTTPMessages
import NIOCore
import Synchronization

/// The ids of the browsers' requests that this server is answering, or has just answered. A page repeats a slow request only if it is not among them.
final class ArrivedRequests: Sendable {
    /// How long an id stays after its response, which may still be on its way.
    static let memory = TimeAmount.seconds(5)

    /// The number of requests with each id.
    private let counts = Mutex<[String: Int]>([:])
    private let limit: Int

    init(limit: Int = GatewayLimits.arrivedRequests) { self.limit = limit }

    /// Returns false if the table is full. Otherwise, call `remove` later.
    func add(_ id: String) -> Bool {
        counts.withLock { counts in
            guard counts.count < limit else { return false }
            counts[id, default: 0] += 1
            return true
        }
    }

    func remove(_ id: String) {
        counts.withLock { counts in counts[id] = counts[id].flatMap { $0 > 1 ? $0 - 1 : nil } }
    }

    /// False while the table is full, because the server is overloaded then, and may have failed to note the id.
    func lacks(_ id: String) -> Bool { counts.withLock { $0.count < limit && $0[id] == nil } }
}

extension RequestContext {
    /// Whether this server certainly has not received the browser's request with this `X-Request-Id`. False behind a proxy, which may still hold the
    /// request, or may have passed it to another server.
    package func isMissingRequest(_ id: String) -> Bool {
        !BrowserRequest.isForwarded(request.headers) && connection.lacksRequest(id)
    }
}
