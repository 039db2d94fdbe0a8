import HTTPMessages
import WebBasics

/// Refuses requests to names that are not ours, against DNS rebinding.
///
/// Anybody can let a name of theirs lead to this machine or its network. A browser then treats their page as a page of this server, so it could read
/// and write everything that people who reach the port can. So a name is accepted only if nobody else can let it lead here, or if a page under it
/// could do no more than pages of any site.
package struct HostNames: Sendable {
    package let publicAddress: PublicAddress?
    /// Whether this server speaks TLS itself. Then browsers have checked the name against its certificate.
    package let hasCertificate: Bool
    /// The address at which this server listens.
    package let host: String
    /// The addresses of all servers' pages.
    package let servers: @Sendable () async -> [String]
    package let hasAccounts: @Sendable () async -> Bool
    /// All public addresses that the site has or had.
    package let knownAddresses: @Sendable () async -> [PublicAddress]
    /// The public addresses that no server has any more.
    package let formerAddresses: @Sendable () async -> [PublicAddress]

    package init(
        publicAddress: PublicAddress? = nil, hasCertificate: Bool = false, host: String,
        servers: @escaping @Sendable () async -> [String] = { [] },
        hasAccounts: @escaping @Sendable () async -> Bool = { false },
        knownAddresses: @escaping @Sendable () async -> [PublicAddress] = { [] },
        formerAddresses: @escaping @Sendable () async -> [PublicAddress] = { [] }
    ) {
        self.publicAddress = publicAddress
        self.hasCertificate = hasCertificate
        self.host = host
        self.servers = servers
        self.hasAccounts = hasAccounts
        self.knownAddresses = knownAddresses
        self.formerAddresses = formerAddresses
    }

    package func check(_ request: HTTPRequest) async throws(APIError) {
        // Browsers always send a name. Monitoring gets the same responses as everybody.
        guard let called = request.authority, !called.isEmpty, !hasCertificate, called != publicAddress?.host,
            !Self.isUsual(called), !Self.isMonitoring(request)
        else { return }
        if let name = Authority(called) {
            // Nobody can point an IP address at another machine.
            if name.address != nil || name.isLoopback || name.host == publicAddress?.name { return }
            if await isPlanned(name) { return }
            // Apps go on at a former address, and servers get a new one at different times.
            if await knownAddresses().contains(where: { $0.name == name.host }) { return }
            if publicAddress == nil, await isHarmless(name, request) { return }
        }
        throw APIError(
            .misdirectedRequest, "unknown-host",
            "This server does not know that it is called \(called.prefix(80)). If that is its name, start it with a flag such as --public-address https://starling.example"
        )
    }

    /// Leads browsers from a former public address to the same page at today's.
    /// - Returns: nil if the page is to be answered here. Programs are never redirected, because they would drop their credentials on the way.
    package func redirection(of request: HTTPRequest, _ routes: Routes) async -> Response? {
        guard let publicAddress, request.authority != publicAddress.host,
            let called = request.authority.flatMap({ Authority($0) }),
            called.host != publicAddress.name, called.address == nil, !called.isLoopback,
            !Self.isForwarded(request, from: publicAddress),
            [.get, .head].contains(request.method), case let target = request.path, target.hasPrefix("/"),
            !routes.match(request.method, String(target.prefix { $0 != "?" })).options.isForPrograms,
            await formerAddresses().contains(where: { $0.name == called.host })
        else { return nil }
        // Feed readers remember the new address. Browsers must ask again, because the site may move back.
        return Response(
            status: .movedPermanently, headers: [.location: "\(publicAddress)\(target)", .cacheControl: "no-cache"])
    }

    /// Whether a proxy says that the browser asked for this address. It may call us by a former one, and would lead the browser in a circle.
    private static func isForwarded(_ request: HTTPRequest, from address: PublicAddress) -> Bool {
        request.headerFields[values: .forwardedHost].contains { names in
            names.split(separator: ",").contains { Authority($0.filter { $0 != " " })?.host == address.name }
        }
    }

    /// Whether this is a name that most programs on this machine use. This check is fast, and the others take longer.
    static func isUsual(_ called: String) -> Bool {
        let host = called.utf8.prefix { $0 != UInt8(ascii: ":") }
        return host.elementsEqual("127.0.0.1".utf8) || host.elementsEqual("localhost".utf8)
    }

    private static func isMonitoring(_ request: HTTPRequest) -> Bool {
        ["/livez", "/readyz", "/writez", "/stopz", "/health", "/metrics"].contains(request.path.prefix { $0 != "?" })
    }

    private func isPlanned(_ name: Authority) async -> Bool {
        if name.host == host.lowercased() { return true }
        let hosts = await servers().compactMap { Authority($0)?.host }
        return hosts.contains { $0 == name.host || Self.isService(name.host, of: $0) }
    }

    /// Whether this is the name of a Kubernetes service of the server: `starling` or `starling.NAMESPACE.svc` for the pod `starling-0`. Such names do
    /// not exist on the Internet.
    private static func isService(_ name: String, of server: String) -> Bool {
        (!name.contains(".") || name.hasSuffix(".svc") || name.hasSuffix(".svc.cluster.local"))
            && server.hasPrefix(name.prefix { $0 != "." } + "-")
    }

    /// Judges names at a server without a public address, as all servers were before that setting existed.
    private func isHarmless(_ name: Authority, _ request: HTTPRequest) async -> Bool {
        // Every browser sends this header, and no page can leave it out. So the client is a program, which could send any name.
        if request.headerFields[.acceptEncoding] == nil { return true }
        // Browsers send this header only if they use TLS, so there is a proxy. Nobody can let its certificate's name lead to another machine.
        if request.headerFields[.secFetchSite] != nil { return true }
        // Browsers keep cookies by name. So a page under another name is not signed in, and may do no more than pages of all sites may do by `/api`.
        if await hasAccounts() { return true }
        guard !(IPAddress(host)?.isLoopback ?? Authority(host)?.isLoopback ?? false) else { return false }
        // A local name can be assigned only within this network, where people reach the port anyway. A change without `Origin` comes from no page.
        return Self.isLocal(name.host)
            || ![.get, .head].contains(request.method) && request.headerFields[.origin] == nil
    }

    /// Names that do not exist on the Internet: `raspberry`, `raspberry.local`.
    private static func isLocal(_ host: String) -> Bool {
        !host.contains(".")
            || [".local", ".lan", ".home.arpa", ".internal", ".home", ".localdomain", ".intranet", ".corp", ".private"]
                .contains(where: host.hasSuffix)
    }
}
