import HTTPMessages
import WebBasics

/// How a request reached this server: by which address, from which client, and whether it was encrypted. Links, cookies and request limits depend on
/// this.
package struct RequestOrigin: Sendable {
    package var publicAddress: PublicAddress?
    /// Returns all public addresses that the site has or had. Links with them lead here.
    package var knownAddresses: @Sendable () -> [PublicAddress] = { [] }
    /// The domain in the handles of local users, if it is another one than the site's.
    package var accountDomain: @Sendable () -> String? = { nil }
    /// The name by which the client calls this server.
    package var called: String?
    /// Whether the browser used TLS, up to this server or up to a proxy.
    package var isSecure: Bool
    /// The client's address; nil for a socket without one.
    package var client: IPAddress?
    /// Whether the connection comes from loopback, and the settings name no proxy there. Ask `RequestContext.isLocal`.
    package var isFromThisMachine = false

    /// The beginning of all our links, such as `https://starling.example`.
    package var baseURL: String { publicAddress?.description ?? "http\(isSecure ? "s" : "")://\(host)" }
    /// `baseURL` without the scheme.
    package var host: String { publicAddress?.host ?? called ?? "localhost" }
    /// Whether a link with this host, and its port if it has one, leads to this site.
    package func isOurs(_ host: some StringProtocol) -> Bool {
        let host = host.lowercased()
        return host == self.host.lowercased() || knownAddresses().contains { $0.host == host }
    }

    /// Whether to tell browsers to use only TLS from now on (HSTS). They obey for names, but not for `localhost`.
    var demandsTLS: Bool { isSecure && publicAddress?.isDomain ?? Authority(host)?.isDomain ?? false }
    /// The network by which clients without a token or a cookie are counted.
    package var network: String { client?.network ?? "" }
}

/// Finds the origin of requests, from this server's own address and the headers of trusted proxies.
package struct OriginResolver: Sendable {
    package var publicAddress: PublicAddress?
    package var proxies: TrustedProxies
    /// Whether this server speaks TLS itself.
    package var hasCertificate: Bool
    /// Returns all public addresses that the site has or had.
    package var knownAddresses: @Sendable () -> [PublicAddress]
    package var accountDomain: @Sendable () -> String?
    /// Whether the public address can lead to this server only through a proxy, which need not add any header.
    package var isBehindProxy = false

    package init(
        publicAddress: PublicAddress? = nil, proxies: TrustedProxies = TrustedProxies(), hasCertificate: Bool = false,
        knownAddresses: @escaping @Sendable () -> [PublicAddress] = { [] },
        accountDomain: @escaping @Sendable () -> String? = { nil }
    ) {
        self.publicAddress = publicAddress
        self.proxies = proxies
        self.hasCertificate = hasCertificate
        self.knownAddresses = knownAddresses
        self.accountDomain = accountDomain
    }

    package func origin(_ request: HTTPRequest, from peer: IPAddress?) -> RequestOrigin {
        let step = proxies.origin(request.headerFields, from: peer)
        var isSecure = step.scheme == "https"
        // A client that uses our public name also uses its scheme, even if no proxy says so. With another name, it may have bypassed the proxy.
        if let publicAddress, request.authority == publicAddress.host {
            isSecure = publicAddress.isSecure
        } else if let publicAddress, let called = request.authority.flatMap({ Authority($0) }) {
            if publicAddress.isMeant(by: called) {
                isSecure = publicAddress.isSecure
            } else if called.address == nil, let former = knownAddresses().first(where: { $0.isMeant(by: called) }) {
                isSecure = former.isSecure
            }
        }
        return RequestOrigin(
            publicAddress: publicAddress, knownAddresses: knownAddresses, accountDomain: accountDomain,
            called: request.authority,
            isSecure: hasCertificate || isSecure, client: step.client,
            isFromThisMachine: !isBehindProxy && peer.map { $0.isLoopback && !proxies.trust($0) } ?? false)
    }
}
