import WebBasics

/// Finds out where a host name leads from this machine.
extension Machine {
    /// Whether the host leads only to the loopback. Debian maps a machine's own name to 127.0.1.1.
    static func meansLoopback(_ host: String) -> Bool {
        let found = lookUp(host)
        return !found.isEmpty && found.allSatisfy(\.isLoopback)
    }

    /// Whether a server can listen at the host.
    static func has(_ host: String) -> Bool {
        let own = addresses()
        return lookUp(host).contains { $0.isLoopback || own.contains($0) }
    }

    /// Whether the host is an IP address that this machine does not have.
    static func lacks(_ host: String) -> Bool { IPAddress(host) != nil && !has(host) }

    /// This machine's address in the network of an IP address.
    static func neighbour(of host: String) -> String? {
        IPAddress(host).flatMap { address in networks().first { $0.contains(address) } }?.address.description
    }

    /// The address that has most likely replaced a lost one.
    static func successor(of host: String) -> String? { neighbour(of: host) ?? addresses().first?.description }
}
