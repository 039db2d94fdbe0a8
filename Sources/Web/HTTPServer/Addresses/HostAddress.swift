import NIOCore

extension SocketAddress {
    /// The socket address of a host and a port. Only names are looked up. By default, `getaddrinfo` refuses even a literal address such as `::` if no
    /// interface has an address of that family (AI_ADDRCONFIG). Then a server could not listen on a machine whose IPv6 is switched off.
    /// - Parameter lookUp: finds the first address of a name.
    package static func of(
        _ host: String, port: Int,
        lookUp: (String, Int) throws -> SocketAddress = { try makeAddressResolvingHost($0, port: $1) }
    ) throws -> SocketAddress {
        try (try? SocketAddress(ipAddress: host, port: port)) ?? lookUp(host, port)
    }
}
