import Synchronization
import WebBasics

/// The connections of one server by client address. No address can keep others out: once it has its share, each new connection ends an older one that
/// waits for its client.
///
/// So health checks can always connect, even if their machine holds its full share of connections.
package final class OpenConnections: Sendable {
    /// The maximum number of open connections. Others wait to be accepted.
    let limit: Int
    /// The maximum number of connections of one address.
    let share: Int
    let arrivals = ArrivedRequests()
    /// Proxies may open any number of connections. Each one counts for the client whose request it carries.
    private let proxies: TrustedProxies
    /// The maximum bytes of responses that the clients of one address have not read.
    private let unreadBytes: Int
    private let now: @Sendable () -> ConnectionTime

    /// The connections of one address.
    private struct Holding {
        var all = Crowd()
        /// The connections that have unread bytes, and the sum of these bytes.
        private(set) var behind = Crowd()
        private(set) var unread = 0

        mutating func add(_ connection: OpenConnection) {
            all.add(connection)
            unread += connection.unread
            if connection.unread > 0 { behind.add(connection) }
        }

        mutating func remove(_ connection: OpenConnection) {
            all.remove(connection)
            unread -= connection.unread
            behind.remove(connection)
        }

        mutating func set(unread bytes: Int, of connection: OpenConnection) {
            remove(connection)
            connection.unread = bytes
            add(connection)
        }
    }

    private struct State {
        var all = Crowd()
        var byAddress: [String: Holding] = [:]

        mutating func move(_ connection: OpenConnection, to address: String?) {
            if let former = connection.address {
                byAddress[former]?.remove(connection)
                if byAddress[former]?.all.count == 0 { byAddress[former] = nil }
            }
            connection.address = address
            if let address { byAddress[address, default: Holding()].add(connection) }
        }

        mutating func remove(_ connection: OpenConnection) {
            move(connection, to: nil)
            all.remove(connection)
        }
    }

    private let state = Mutex(State())

    /// - Parameter share: nil for half of the limit.
    package init(
        limit: Int, share: Int? = nil, proxies: TrustedProxies = TrustedProxies(),
        unreadBytes: Int = GatewayLimits.unreadBytes, now: @escaping @Sendable () -> ConnectionTime = { .now }
    ) {
        self.limit = limit
        self.share = share ?? GatewayLimits.addressConnections(of: limit)
        self.proxies = proxies
        self.unreadBytes = unreadBytes
        self.now = now
    }

    /// Places that are kept free, so that nobody has to wait until another connection ends.
    private var reserve: Int { share < limit ? min(64, limit / 16) : 0 }

    // MARK: - Coming and going

    func isProxy(_ peer: IPAddress?) -> Bool { peer.map(proxies.trust) ?? false }

    /// - Parameter close: ends the connection. Any thread may call it.
    func add(from peer: IPAddress?, close: @escaping @Sendable () -> Void) -> OpenConnection {
        let connection = OpenConnection(isProxy: isProxy(peer), close: close)
        register(connection, at: connection.isProxy ? nil : peer?.network ?? "")
        return connection
    }

    func remove(_ connection: OpenConnection) {
        state.withLock { $0.remove(connection) }
    }

    var count: Int { state.withLock { $0.all.count } }

    /// Counts a proxy's connection as the client's while it carries the client's request.
    /// - Parameter client: nil once the request is answered.
    func note(_ connection: OpenConnection, bears client: IPAddress?) {
        guard connection.isProxy else { return }
        // A proxy that sends its own requests, such as health checks, is still a proxy.
        register(connection, at: client.flatMap { proxies.trust($0) ? nil : $0.network }, isNew: false)
    }

    private func register(_ connection: OpenConnection, at address: String?, isNew: Bool = true) {
        let least: OpenConnection? = state.withLock { state in
            // A connection may end during its request. It must not come back when the request is over, because nothing would remove it again.
            guard isNew || state.all[connection.id] != nil else { return nil }
            state.all.add(connection)
            state.move(connection, to: address)
            // No variable may hold the crowd during the removal, which would then copy all of its members.
            let isCrowded = crowd(around: address, in: state) != nil
            let least = crowd(around: address, in: state)?.leastMissed(but: connection, at: now())
            if let least { state.remove(least) }
            connection.isExtra = isCrowded && least == nil
            return least
        }
        least?.close()
    }

    /// The connections of which one must end to admit a new one; nil if the limit is not reached.
    private func crowd(around address: String?, in state: borrowing State) -> Crowd? {
        if let address, let own = state.byAddress[address]?.all, own.count > share { return own }
        return state.all.count > limit - reserve ? state.all : nil
    }

    // MARK: - Responses that nobody reads

    /// Notes that the client reads too slowly. While its address has too much in memory, the connections that have waited longest end.
    func noteUnread(_ bytes: Int, _ connection: OpenConnection) {
        let ending: [OpenConnection] = state.withLock { state in
            guard let address = connection.address else {
                connection.unread = bytes
                return []
            }
            state.byAddress[address]?.set(unread: bytes, of: connection)
            var ending: [OpenConnection] = []
            while state.byAddress[address]?.unread ?? 0 > unreadBytes,
                let oldest = state.byAddress[address]?.behind.leastMissed(at: now())
            {
                state.remove(oldest)
                ending.append(oldest)
            }
            return ending
        }
        for connection in ending { connection.close() }
    }
}
