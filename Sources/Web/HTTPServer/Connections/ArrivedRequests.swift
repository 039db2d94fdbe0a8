import HTTPMessages
import StarlingCollections
import Synchronization

/// The ids of the browsers' requests that this server is answering, or has just answered. A page repeats a slow request only if it is not among them.
final class ArrivedRequests: Sendable {
    /// How long an id stays after its response, which may still be on its way.
    static let memory = Duration.seconds(5)

    private struct Table {
        /// The number of requests with each id.
        var counts: [String: Int] = [:]
        var total = 0
        /// The answered requests, the oldest first.
        var answered = Deque<(id: String, end: ConnectionTime)>()

        mutating func forget(until now: ConnectionTime) {
            while let (id, end) = answered.first, end <= now {
                _ = answered.popFirst()
                counts[id] = counts[id].flatMap { $0 > 1 ? $0 - 1 : nil }
                total -= 1
            }
        }
    }

    private let table = Mutex(Table())
    private let limit: Int

    init(limit: Int = GatewayLimits.arrivedRequests) { self.limit = limit }

    /// Returns false if the table is full. Otherwise, call `noteAnswer` later.
    func add(_ id: String, at now: ConnectionTime) -> Bool {
        table.withLock { table in
            table.forget(until: now)
            guard table.total < limit else { return false }
            table.counts[id, default: 0] += 1
            table.total += 1
            return true
        }
    }

    func noteAnswer(to id: String, at now: ConnectionTime) {
        table.withLock { $0.answered.append((id, now + Self.memory)) }
    }

    /// False while the table is full, because the server is overloaded then, and may have failed to note the id.
    func lacks(_ id: String, at now: ConnectionTime) -> Bool {
        table.withLock { table in
            table.forget(until: now)
            return table.total < limit && table.counts[id] == nil
        }
    }
}

extension RequestContext {
    /// Whether this server certainly has not received the browser's request with this `X-Request-Id`. False behind a proxy, which may still hold the
    /// request, or may have passed it to another server.
    package func isMissingRequest(_ id: String) -> Bool {
        !BrowserRequest.isForwarded(request.headers) && connection.lacksRequest(id)
    }
}
