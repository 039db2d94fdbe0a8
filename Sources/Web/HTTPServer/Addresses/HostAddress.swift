import StarlingSockets

extension SocketAddress {
    /// The preferred socket address of a host and a port. This blocks while it looks up a name. An IP address needs no lookup.
    package static func of(_ host: String, port: Int) throws(SocketError) -> SocketAddress {
        try resolve(host, port: UInt16(clamping: port))[0]
    }
}
