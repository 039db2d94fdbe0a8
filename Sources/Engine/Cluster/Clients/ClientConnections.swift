import ZeroMQ

/// The clients that have said hello. Each is known by its connection, so no other client gets its rights or its replies. The routing id only says
/// where replies go.
struct ClientConnections {
    private var byMark: [ConnectionMark: ClientConnection] = [:]
    private var byRoutingID: [[UInt8]: ClientConnection] = [:]
    private var counts: [String: Int] = [:]

    var count: Int { byMark.count }
    var all: some Collection<ClientConnection> { byMark.values }

    /// The sender of a frame; nil if it has not said hello. This is called for every frame.
    func sender(of frame: Frame) -> ClientConnection? { frame.connectionMark.flatMap { byMark[$0] } }

    func holder(of routingID: [UInt8]) -> ClientConnection? { byRoutingID[routingID] }

    func count(from network: String) -> Int { counts[network] ?? 0 }

    mutating func add(_ connection: ClientConnection) {
        counts[connection.network, default: 0] += 1
        byMark[connection.mark] = connection
        byRoutingID[connection.routingID] = connection
    }

    /// - Returns: false if the connection was already removed.
    @discardableResult
    mutating func remove(_ connection: ClientConnection) -> Bool {
        guard byMark.removeValue(forKey: connection.mark) != nil else { return false }
        byRoutingID[connection.routingID] = nil
        let left = count(from: connection.network) - 1
        counts[connection.network] = left > 0 ? left : nil
        return true
    }
}
