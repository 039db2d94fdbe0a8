import Synchronization
import WebBasics

extension OutgoingHTTP {
    /// A host that got one of the latest requests.
    struct KnownHost {
        /// In the order in which they are tried. There is at least one.
        var routes: [Route]
        /// The time at which its addresses are looked up again.
        var until: ContinuousClock.Instant

        /// Makes this route the first one, or with `skipping` the last one.
        mutating func begin(at route: Route, skipping: Bool = false) {
            guard let index = routes.firstIndex(of: route).map({ skipping ? $0 + 1 : $0 }) else { return }
            routes = Array(routes[index...] + routes[..<index])
        }
    }

    /// The time for which a found address is used.
    private static let addressLife = Duration.seconds(60)
    /// The time after which an unused host is forgotten, counted from the end of its address.
    private static let idleLife = Duration.seconds(240)

    func routes(to url: OutgoingURL) async throws(OutgoingFailure) -> [Route] {
        let now = ContinuousClock.now
        let known = hosts.withLock { $0.use(url.origin) }
        if let known, known.until > now { return known.routes }
        var host = KnownHost(routes: try await findRoutes(to: url), until: now + Self.addressLife)
        // The first route stays the same, so that its connections can be used.
        if let first = known?.routes.first { host.begin(at: first) }
        hosts.withLock { hosts in
            hosts.removeAll { $0.until + Self.idleLife < now }
            hosts.set(host, for: url.origin)
        }
        return host.routes
    }

    /// Has the next request begin with a route that has answered. After a failure, it looks the host up again, and tries that route last.
    /// - Parameter route: the route of a request; nil if none could connect.
    func note(_ route: Route?, to url: OutgoingURL, hasAnswered: Bool) {
        hosts.withLock { hosts in
            guard var host = hosts.use(url.origin) else { return }
            if let route { host.begin(at: route, skipping: !hasAnswered) }
            if !hasAnswered { host.until = .now }
            hosts.set(host, for: url.origin)
        }
    }

    private func findRoutes(to url: OutgoingURL) async throws(OutgoingFailure) -> [Route] {
        let named: [OutgoingHost]
        switch reach {
        case .anywhere: return try await findRoutes(toOwn: url)
        case .publicHosts(let hosts):
            if let problem = Self.problem(with: url) { throw OutgoingFailure(.refused, problem) }
            named = hosts
        case .publicPages(let hosts):
            guard url.hasName, url.port == (url.isSecure ? 443 : 80) else {
                throw OutgoingFailure(.refused, "\(url.authority) is not a host name, or has an unusual port")
            }
            named = hosts
        }
        if let host = named.first(where: { $0.name == url.host }) {
            return [Route(address: host.address, port: host.port, isSecure: host.isSecure)]
        }
        var addresses = await lookup.addresses(of: url.host)
        // The system's order reflects this machine's routes. A proxy is most likely to have IPv4.
        if proxy != nil { addresses = addresses.filter(\.isVersion4) + addresses.filter { !$0.isVersion4 } }
        try Self.requirePublic(addresses, of: url.host)
        return try await addingProxy(to: Self.routes(at: addresses, to: url), for: url)
    }

    /// The routes to a host that the operator has named.
    private func findRoutes(toOwn url: OutgoingURL) async throws(OutgoingFailure) -> [Route] {
        let addresses = await addresses(ofOwn: url.host)
        // A bucket in the operator's own network needs no proxy. The proxy may know a name that this machine does not.
        if proxy != nil, addresses.allSatisfy(\.isPublic) {
            return try await addingProxy(to: [Route(port: url.port, isSecure: url.isSecure)], for: url)
        }
        guard !addresses.isEmpty else { throw OutgoingFailure(.unknownName, of: url.host) }
        return Self.routes(at: addresses, to: url)
    }

    private static func routes(at addresses: [IPAddress], to url: OutgoingURL) -> [Route] {
        AddressRace.interleaved(addresses).prefix(AddressRace.limit).map {
            Route(address: $0, port: url.port, isSecure: url.isSecure)
        }
    }

    private func addingProxy(to routes: [Route], for url: OutgoingURL) async throws(OutgoingFailure) -> [Route] {
        guard let proxy else { return routes }
        let addresses = AddressRace.interleaved(await addresses(ofOwn: proxy.url.host))
        guard !addresses.isEmpty else { throw proxy.failure(.unknownName, reaching: url) }
        return routes.flatMap { route in
            addresses.map { address in
                var route = route
                route.proxy = Route.Proxy(server: proxy, address: address)
                return route
            }
        }
    }

    private func addresses(ofOwn host: String) async -> [IPAddress] {
        if let address = IPAddress(host) { return [address] }
        return await lookup.addresses(of: host)
    }
}
