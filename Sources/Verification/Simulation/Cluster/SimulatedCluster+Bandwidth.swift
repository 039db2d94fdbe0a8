import Replica

/// The uplink of each server, which its connections for ordered messages share. Like TCP connections, they do not share it evenly.
struct SharedUplinks {
    let bytesPerSecond: UInt64
    /// The share of the connection to each server, relative to the other busy connections.
    let weights: [UInt64]
}

/// Links with a limited bandwidth. Each has two connections: number `2 * link` for urgent messages, and `2 * link + 1` for all others.
extension SimulatedCluster {
    /// Sets the speed of each connection between servers.
    /// - Parameter server: limits only the connections from and to this server.
    package func slowLinks(bytesPerSecond: UInt64, of server: Int? = nil) {
        slowLinks(bytesPerSecond: bytesPerSecond) { from, to in server == nil || from == server || to == server }
    }

    /// Sets the speed of the connections in some directions.
    func slowLinks(bytesPerSecond: UInt64, where isSlow: (_ from: Int, _ to: Int) -> Bool) {
        sharedUplinks = nil
        if connections.isEmpty {
            let usual = SimulatedConnection(bytesPerSecond: Self.defaultLinkSpeed)
            connections = Array(repeating: usual, count: 2 * servers.count * servers.count)
        }
        for number in connections.indices {
            let (from, to) = (number / 2).quotientAndRemainder(dividingBy: servers.count)
            guard isSlow(from, to) else { continue }
            connections[number].setSpeed(bytesPerSecond, at: now)
            planCarrying(number)
        }
    }

    /// The bytes that wait on the fullest connection.
    package var largestBacklog: Int { connections.map(\.byteCount).max() ?? 0 }

    func carry(_ message: ReplicaEffects.PeerBytes, from server: SimulatedServer, to: Int) {
        let number = 2 * (server.number * servers.count + to) + (message.haste == .urgent ? 0 : 1)
        if connections[number].append(.init(from: server.id, to: message.to, bytes: message.bytes), at: now) {
            planCarrying(number)
            divideUplink(of: server.number)
        }
    }

    func finishCarrying(_ number: Int) {
        guard let message = connections[number].takeCarried(at: now) else { return }
        plan(.deliver(to: message.to, from: message.from, bytes: message.bytes), after: network.distances[number / 2])
        planCarrying(number)
        if connections[number].carriedAt == nil { divideUplink(of: number / 2 / servers.count) }
    }

    /// Call this when a connection of the server has become busy or idle.
    private func divideUplink(of server: Int) {
        guard let sharedUplinks else { return }
        let busy = servers.indices.map {
            (number: 2 * (server * servers.count + $0) + 1, weight: sharedUplinks.weights[$0])
        }
        .filter { connections[$0.number].carriedAt != nil }
        let total = busy.reduce(0) { $0 + $1.weight }
        for (number, weight) in busy {
            let speed = sharedUplinks.bytesPerSecond * weight / total
            guard speed != connections[number].bytesPerSecond else { continue }
            connections[number].setSpeed(speed, at: now)
            planCarrying(number)
        }
    }

    func breakConnections(of server: SimulatedServer) {
        for number in connections.indices where touches(number, server.number) { connections[number].reset() }
    }

    private func planCarrying(_ number: Int) {
        if let time = connections[number].carriedAt { plan(.carried(connection: number), at: time) }
    }

    private func touches(_ connection: Int, _ server: Int) -> Bool {
        let (from, to) = (connection / 2).quotientAndRemainder(dividingBy: servers.count)
        return from == server || to == server
    }
}
