import StarlingSockets
import WebBasics

/// Counts the connections of other machines, which have not proved yet that they are members. One machine must not take the places of all servers.
struct IncomingConnections: Sendable {
    private let limits: TransportLimits
    private var total = 0
    private var machines: [[UInt8]: Int] = [:]

    init(_ limits: TransportLimits) { self.limits = limits }

    /// - Parameter machine: see `machine(at:)`.
    /// - Returns: the reason why the connection is refused, or nil if it counts from now on.
    mutating func enter(from machine: [UInt8]) -> String? {
        let own = machines[machine] ?? 0
        guard total < limits.incomingConnections else { return "\(limits.incomingConnections) connections are open" }
        guard own < limits.incomingConnectionsPerMachine else {
            return "\(limits.incomingConnectionsPerMachine) connections of this machine are open"
        }
        total += 1
        machines[machine] = own + 1
        return nil
    }

    mutating func leave(from machine: [UInt8]) {
        total -= 1
        machines[machine] = machines[machine].flatMap { $0 > 1 ? $0 - 1 : nil }
    }

    /// The part of an address that tells machines apart: all of an IPv4 address, and the network's part of an IPv6 address, because a machine may use
    /// any other part.
    static func machine(at address: SocketAddress?) -> [UInt8] {
        let machine = address.flatMap { IPAddress(bytes: $0.bytes) }
        return Array(machine?.bytes.prefix(8) ?? [])
    }
}
