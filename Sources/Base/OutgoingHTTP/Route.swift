import WebBasics

/// One way to a host. It holds every address that a transfer needs, because a transfer cannot be cancelled while libcurl looks up a name.
struct Route: Equatable, Sendable {
    struct Proxy: Equatable, Sendable {
        var server: OutgoingProxy
        var address: IPAddress

        /// A client has only one proxy.
        static func == (left: Self, right: Self) -> Bool { left.address == right.address }
    }

    /// Connections go only to this address, and a proxy gets it instead of the name. Nil if a proxy looks up a host that the operator has named.
    var address: IPAddress?
    var port: Int
    var isSecure: Bool
    var proxy: Proxy?

    /// For example `https://push.example:443`.
    func origin(of host: String) -> String {
        "\(isSecure ? "https" : "http")://\(Self.bracketed(host)):\(port)"
    }

    /// The proxy's URL, or an empty string. It always has a port, because libcurl's default for proxies is 1080.
    var proxyOrigin: String {
        proxy.map { "http://\(Self.bracketed("\($0.address)")):\($0.server.url.port)" } ?? ""
    }

    /// The value of `CURLOPT_CONNECT_TO`, or an empty string. With it, libcurl reuses only connections to the same name and address.
    var connectTo: String { address.map { "::\(Self.bracketed("\($0)")):\(port)" } ?? "" }

    private static func bracketed(_ host: String) -> String { host.contains(":") ? "[\(host)]" : host }
}
