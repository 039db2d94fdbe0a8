import ClusterStatus
import HTTPServer
import StarlingThreads
import WebBasics
import ZeroMQ

/// Collects the facts for `NameCheck` from this machine: it looks the site's name up, and tries the machines' ports.
struct NameSurvey: Sendable {
    /// These limits keep a report within the size that a status allows.
    private static let (mostOwnAddresses, mostAddresses, mostDelegates) = (6, 20, 13)

    /// The name of this machine's server.
    let server: String
    let address: PublicAddress
    var route: NameReport.Route
    var floatingAddress: IPAddress?
    /// Whether the servers order their certificate, and so need port 80.
    let ordersCertificate: Bool
    /// Whether the server listens at all addresses of the machine.
    var listensEverywhere = true

    /// - Parameter isForwarded: whether the settings show that something passes visitors on.
    /// - Returns: nil if the site has no name.
    init?(server: String, _ address: PublicAddress?, isForwarded: Bool, ordersCertificate: Bool) {
        guard let address, address.isDomain else { return nil }
        (self.server, self.address, self.ordersCertificate) = (server, address, ordersCertificate)
        route = isForwarded || !address.isSecure ? .forwarded : .addressRecords
    }

    func with(_ failover: Failover?) -> NameSurvey {
        var survey = self
        switch failover {
        case nil: break
        case .dns?: survey.route = .nameServers
        case .floating(_, isForwarded: true)?: survey.route = .forwarded
        case .floating(let address, _)? where route != .forwarded:
            (survey.route, survey.floatingAddress) = (.floatingAddress, address)
        case .floating?: break
        }
        return survey
    }

    /// - Parameter named: the addresses of the site's name.
    private func ownAddresses(at host: String, named: [IPAddress]) -> [IPAddress] {
        let announced = Self.addresses(of: host)
        // A further IPv4 address without a network may be one that moves between machines.
        let others = Machine.networks().enumerated().filter { index, network in
            listensEverywhere && (index == 0 || !network.address.isVersion4 || network.prefixLength < 32)
        }.map(\.element.address).filter { $0 != floatingAddress && !announced.contains($0) }
        let sorted = announced + others.filter(named.contains) + others.filter { !named.contains($0) }
        return Array(sorted.prefix(Self.mostOwnAddresses))
    }

    /// IPv4 comes first, as for the servers' own connections.
    static func addresses(of host: String) -> [IPAddress] {
        Set(Machine.lookUp(host)).filter { !isOwnName($0) }.sorted {
            ($0.bytes.count, $0.description) < ($1.bytes.count, $1.description)
        }
    }

    /// Whether this is the loopback address that /etc/hosts gives to a machine's own names. Visitors do not see it.
    static func isOwnName(_ address: IPAddress) -> Bool {
        ["127.0.0.1", "127.0.1.1", "::1"].contains(address.description)
    }

    /// Asks the DNS. Blocks its thread.
    /// - Parameters:
    ///   - host: the host at which the other servers reach this one.
    ///   - delegates: a recent result, which saves the questions to the parent zone.
    ///   - asksParent: whether to ask the parent zone even if the name leads to this machine.
    func lookUp(from host: String, delegates: [NameReport.Delegate]? = nil, asksParent: Bool = false) -> NameReport {
        var report = NameReport(name: address.name, route: route, port: UInt16(clamping: address.port))
        report.floatingAddress = floatingAddress
        let answer = Machine.resolve(address.name)
        var found = answer?.contains(where: Self.isOwnName) == true ? nil : answer
        let own = ownAddresses(at: host, named: found ?? []) + [floatingAddress].compactMap { $0 }
        let leadsHere = found?.contains(where: own.contains) == true
        // Resolvers remember for an hour or more that a name did not exist, or which name servers it had.
        let mayBeOutdated = found?.isEmpty != false || route == .nameServers && !leadsHere
        let asksDelegates = delegates == nil && (asksParent || route == .nameServers || !leadsHere)
        let parent = asksDelegates || mayBeOutdated ? ParentZone(of: address.name) : nil
        if mayBeOutdated, let fresh = parent?.addresses, !fresh.isEmpty { found = fresh }
        // Behind a proxy, this machine need not know the name.
        if route == .forwarded, found == [], parent == nil { found = nil }
        report.resolved = found.map {
            Array(Set($0).sorted { $0.description < $1.description }.prefix(Self.mostAddresses))
        }
        report.ownAddresses = ownAddresses(at: host, named: found ?? [])
        // If /etc/hosts hides an alias, nothing is known of it. With a delegation, it would count as a name without an answer.
        if route == .nameServers || answer == nil || found != nil || parent?.isAlias != true {
            report.delegates = (parent?.delegates ?? delegates).map { Array($0.prefix(Self.mostDelegates)) }
        }
        return report
    }

    /// Tries the running machines, all other addresses of the name, and the name servers that may be former machines.
    /// - Parameter probe: nil if the cluster does not run yet. Then only the name servers are tried.
    func probe(
        _ machines: [NameCheck.Machine], after report: NameReport, by probe: PortProbe?
    ) async -> [NameReport.Probe] {
        async let nameServers = probeNameServers(of: report, besides: route == .nameServers ? machines : [])
        guard let probe else { return await nameServers }
        let ports = await probePorts(of: machines, after: report, by: probe)
        return ports + (await nameServers)
    }

    private func probeNameServers(
        of report: NameReport, besides machines: [NameCheck.Machine]
    ) async -> [NameReport.Probe] {
        let (name, known) = (report.name, machines.flatMap(\.addresses))
        let candidates = Delegation(of: name, to: report.delegates ?? []).candidates.filter { !known.contains($0) }
        return await withTaskGroup(of: NameReport.Probe.self) { group in
            for address in candidates {
                group.addTask { await blocking { DNSServer(address: address).probe(for: name) } }
            }
            return await group.reduce(into: []) { $0.append($1) }.sorted { "\($0.address)" < "\($1.address)" }
        }
    }

    private func probePorts(
        of machines: [NameCheck.Machine], after report: NameReport, by probe: PortProbe
    ) async -> [NameReport.Probe] {
        guard route != .forwarded, let check = NameCheck(machines, reports: [server: report], seenBy: server) else {
            return []
        }
        let webPorts = [report.port] + (ordersCertificate ? [NameReport.challengePort] : [])
        let local = Machine.addresses()
        var targets: [(address: IPAddress, ports: [UInt16], isMember: Bool)] = []
        for machine in machines where machine.isUp {
            // Many routers do not let a machine reach its own public address.
            for address in check.publicAddresses(of: machine) where machine.name != server || Machine.has("\(address)")
            {
                targets.append((address, webPorts + (route == .nameServers ? [NameReport.nameServerPort] : []), true))
            }
        }
        for address in report.resolved ?? [] where !machines.contains(where: { $0.addresses.contains(address) }) {
            targets.append((address, webPorts, false))
        }
        return await withTaskGroup(of: NameReport.Probe.self) { group in
            for target in targets where Self.canReach(target.address, from: local) {
                for port in target.ports {
                    group.addTask { await probe.run(target.address, port: port, isMember: target.isMember) }
                }
            }
            return await group.reduce(into: []) { $0.append($1) }.sorted {
                ("\($0.address)", $0.port) < ("\($1.address)", $1.port)
            }
        }
    }

    /// A machine without IPv6 cannot tell whether an IPv6 address works, and the other way round.
    private static func canReach(_ address: IPAddress, from local: [IPAddress]) -> Bool {
        address.isLoopback
            || local.contains {
                $0.isVersion4 == address.isVersion4 && ($0.isVersion4 || !$0.isPrivate || address.isPrivate)
            }
    }

    /// Checks the name once, for a command. Unlike a server, it knows only the addresses that the other members announce.
    /// - Parameters:
    ///   - hosts: the host of each member, by its name.
    ///   - status: nil if the cluster does not run yet. Then the machines' ports are not tried.
    func check(hosts: [String: String], _ status: ClusterStatus?) async -> NameCheck? {
        var (report, machines) = await blocking {
            let report = lookUp(from: hosts[server] ?? "", asksParent: true)
            let machines = hosts.sorted { $0.key < $1.key }.map { name, host in
                NameCheck.Machine(
                    name, at: name == server ? report.ownAddresses : Self.addresses(of: host),
                    isUp: name == server || status?.find(name)?.isReachable ?? true)
            }
            return (report, machines)
        }
        if status != nil { report.serving = machines.filter(\.isUp).map(\.name) }
        report.probes = await probe(
            machines, after: report, by: status.map { PortProbe(name: address.name, cluster: "\($0.id)") })
        return NameCheck(machines, reports: [server: report], seenBy: server)
    }
}
