import WebBasics

/// The way to a host. It holds every address that a transfer needs, because a transfer cannot be cancelled while libcurl looks up a name.
struct Route: Sendable {
    enum Destination: Equatable, Sendable {
        /// Connections go only to this address, and a proxy gets the address instead of the name. Strangers' hosts are always pinned.
        case pinned(IPAddress)
        /// Connections go to the first of these addresses that answers. A proxy gets the name instead, so the list may then be empty.
        case named([IPAddress])
    }

    var destination: Destination
    var port: Int
    var isSecure: Bool
    var proxy: (server: OutgoingProxy, addresses: [IPAddress])?

    var pinnedAddress: IPAddress? {
        if case .pinned(let address) = destination { address } else { nil }
    }

    /// For example `https://push.example:443`.
    func origin(of host: String) -> String {
        "\(isSecure ? "https" : "http")://\(Self.bracketed(host)):\(port)"
    }

    /// The proxy's URL, or an empty string. It always has a port, because libcurl's default for proxies is 1080.
    var proxyOrigin: String {
        proxy.map { "http://\(Self.bracketed($0.server.url.host)):\($0.server.url.port)" } ?? ""
    }

    /// The value of `CURLOPT_CONNECT_TO`, or an empty string. With it, libcurl reuses only connections to the same name and address.
    var connectTo: String { pinnedAddress.map { "::\(Self.bracketed("\($0)")):\(port)" } ?? "" }

    /// The value of `CURLOPT_RESOLVE`, or an empty string if the connection needs no name.
    func resolve(_ host: String) -> String {
        if let (server, addresses) = proxy { return Self.entry(server.url.host, server.url.port, addresses) }
        guard case .named(let addresses) = destination else { return "" }
        return Self.entry(host, port, addresses)
    }

    private static func entry(_ host: String, _ port: Int, _ addresses: [IPAddress]) -> String {
        guard IPAddress(host) == nil else { return "" }
        return "\(host):\(port):" + addresses.map { bracketed("\($0)") }.joined(separator: ",")
    }

    private static func bracketed(_ host: String) -> String { host.contains(":") ? "[\(host)]" : host }
}
