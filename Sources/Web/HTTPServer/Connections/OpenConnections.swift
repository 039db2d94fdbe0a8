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
    /// The maximum bytes in the buffers of one address's connections, and in those of all.
    private let unreadBytes: Int
    private let bufferBytes: Int
    private let now: @Sendable () -> ConnectionTime

    /// The connections of one address, or all.
    private struct Holding {
        var all = Crowd()
        /// The connections that have bytes in their buffers, and the sum of these bytes.
        private(set) var behind = Crowd()
        private(set) var unread = 0

        mutating func add(_ connection: OpenConnection) {
            guard all[connection.id] == nil else { return }
            let bytes = connection.buffers.bytes
            all.add(connection)
            unread += bytes
            if bytes > 0 { behind.add(connection) }
        }

        mutating func remove(_ connection: OpenConnection) {
            guard all[connection.id] != nil else { return }
            all.remove(connection)
            unread -= connection.buffers.bytes
            behind.remove(connection)
        }
    }

    private struct State {
        var everybody = Holding()
        var all: Crowd { everybody.all }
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
            everybody.remove(connection)
        }
    }

    private let state = Mutex(State())

    /// - Parameter share: nil for half of the limit.
    package init(
        limit: Int, share: Int? = nil, proxies: TrustedProxies = TrustedProxies(),
        unreadBytes: Int = GatewayLimits.unreadBytes, bufferBytes: Int = GatewayMemory().bufferBytes,
        now: @escaping @Sendable () -> ConnectionTime = { .now }
    ) {
        self.limit = limit
        self.share = share ?? GatewayLimits.addressConnections(of: limit)
        self.proxies = proxies
        self.unreadBytes = unreadBytes
        self.bufferBytes = bufferBytes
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
            state.everybody.add(connection)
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

    // MARK: - Buffers

    /// Notes the bytes of responses that the client has yet to read.
    func noteUnread(_ bytes: Int, _ connection: OpenConnection) {
        change(connection) { buffers in
            // One long download, such as that of somebody's data, must fit beside the other connections of a small server.
            buffers.unsent = min(bytes, bufferBytes / 2)
            if bytes == 0 { buffers.backlog = 0 }
        }
    }

    /// Notes the bytes of events that wait for a client. They count only while it is behind, because all other clients share and soon release them.
    func noteBacklog(_ bytes: Int, _ connection: OpenConnection) {
        guard connection.buffers.unsent > 0 else { return }
        change(connection) { if $0.unsent > 0 { $0.backlog = bytes } }
    }

    func noteInput(_ bytes: Int, _ connection: OpenConnection) { change(connection) { $0.input = bytes } }

    /// Changes a connection's count, and ends connections until the rest fits.
    private func change(_ connection: OpenConnection, _ body: (inout OpenConnection.Buffers) -> Void) {
        let ending: [OpenConnection] = state.withLock { state in
            guard state.all[connection.id] != nil else { return [] }
            let address = connection.address
            state.remove(connection)
            body(&connection.buffers)
            state.everybody.add(connection)
            state.move(connection, to: address)
            var ending: [OpenConnection] = []
            while let next = excess(at: address, in: state) {
                state.remove(next)
                ending.append(next)
            }
            return ending
        }
        for connection in ending { connection.close() }
    }

    /// The connection that has waited longest, of an address that holds too much or the most; nil if all fit.
    private func excess(at address: String?, in state: State) -> OpenConnection? {
        func holding(_ address: String?) -> Holding? { address.flatMap { state.byAddress[$0] } }
        func weight(_ one: OpenConnection) -> Int { holding(one.address)?.unread ?? one.buffers.bytes }
        if let own = holding(address), own.unread > unreadBytes {
            return own.behind.leastMissed(at: now()) ?? own.behind.candidates.first
        }
        guard state.everybody.unread > bufferBytes else { return nil }
        let heaviest = state.everybody.behind.candidates.max { weight($0) < weight($1) }
        return holding(heaviest?.address)?.behind.leastMissed(at: now()) ?? heaviest
    }
}
