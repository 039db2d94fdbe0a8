import Synchronization
import WebBasics

extension OutgoingHTTP {
    /// A host that got one of the latest requests.
    struct KnownHost {
        var route: Route
        /// The time at which its address is looked up again.
        var until: ContinuousClock.Instant
        /// Whether the last request got no answer.
        var hasFailed = false
    }

    /// The time for which a found address is used.
    private static let addressLife = Duration.seconds(60)
    /// The time after which an unused host is forgotten, counted from the end of its address.
    private static let idleLife = Duration.seconds(240)

    func route(to url: OutgoingURL) async throws(OutgoingFailure) -> Route {
        let now = ContinuousClock.now
        let known = hosts.withLock { $0.use(url.origin) }
        if let known, known.until > now { return known.route }
        let route = try await findRoute(to: url, last: known)
        hosts.withLock { hosts in
            hosts.removeAll { $0.until + Self.idleLife < now }
            hosts.set(KnownHost(route: route, until: now + Self.addressLife), for: url.origin)
        }
        return route
    }

    /// Has the next request look for another address of the host.
    func noteFailure(of route: Route, to url: OutgoingURL) {
        hosts.withLock { hosts in
            guard hosts.use(url.origin)?.route.destination == route.destination else { return }
            hosts.set(KnownHost(route: route, until: .now, hasFailed: true), for: url.origin)
        }
    }

    private func findRoute(to url: OutgoingURL, last: KnownHost?) async throws(OutgoingFailure) -> Route {
        let named: [OutgoingHost]
        switch reach {
        case .anywhere: return try await findRoute(toOwn: url)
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
            return Route(destination: .pinned(host.address), port: host.port, isSecure: host.isSecure)
        }
        var addresses = await lookup.addresses(of: url.host)
        // The system's order reflects this machine's routes. A proxy is most likely to have IPv4.
        if proxy != nil { addresses = addresses.filter(\.isVersion4) + addresses.filter { !$0.isVersion4 } }
        let address = try Self.address(
            among: addresses, of: url.host, last: last?.route.pinnedAddress, hasFailed: last?.hasFailed ?? false)
        return try await addingProxy(
            to: Route(destination: .pinned(address), port: url.port, isSecure: url.isSecure), for: url)
    }

    /// The route to a host that the operator has named.
    private func findRoute(toOwn url: OutgoingURL) async throws(OutgoingFailure) -> Route {
        let addresses = await addresses(ofOwn: url.host)
        var route = Route(destination: .named(addresses), port: url.port, isSecure: url.isSecure)
        // A bucket in the operator's own network needs no proxy. The proxy may know a name that this machine does not.
        if proxy != nil, addresses.allSatisfy(\.isPublic) { return try await addingProxy(to: route, for: url) }
        guard !addresses.isEmpty else { throw OutgoingFailure(.unknownName, of: url.host) }
        route.destination = .named(await AddressRace.ordered(addresses, port: url.port, within: limits.connecting))
        return route
    }

    private func addingProxy(to route: Route, for url: OutgoingURL) async throws(OutgoingFailure) -> Route {
        guard let proxy else { return route }
        let addresses = await addresses(ofOwn: proxy.url.host)
        guard !addresses.isEmpty else { throw proxy.failure(.unknownName, reaching: url) }
        var route = route
        route.proxy = (proxy, await AddressRace.ordered(addresses, port: proxy.url.port, within: limits.connecting))
        return route
    }

    private func addresses(ofOwn host: String) async -> [IPAddress] {
        if let address = IPAddress(host) { return [address] }
        return await lookup.addresses(of: host)
    }
}
