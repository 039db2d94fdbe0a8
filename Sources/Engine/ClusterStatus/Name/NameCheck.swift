import WebBasics
import ZeroMQ

/// Judges whether visitors find the machines by the site's name. It says only what the reports show: behind a proxy or NAT, that is little.
package struct NameCheck: Sendable {
    package struct Machine: Sendable, Equatable {
        package var name: String
        /// The announced address comes first. Empty if no address is known.
        package var addresses: [IPAddress]
        /// Whether its server serves. If not, the machine may have further addresses.
        package var isUp: Bool

        package init(_ name: String, at addresses: [IPAddress], isUp: Bool) {
            (self.name, self.addresses, self.isUp) = (name, addresses, isUp)
        }
    }

    /// Whether a certificate authority would find the site at port 80 of its name.
    package enum OrderProspect: Sendable {
        /// At each of the name's addresses, or that cannot be known.
        case good
        /// Only at some. Authorities try only one.
        case partial
        case hopeless
    }

    package let name: String
    package let route: NameReport.Route
    /// The port of the public address.
    package let port: UInt16
    package let machines: [Machine]
    let floatingAddress: IPAddress?
    /// All addresses that any server was given, because visitors have different resolvers, too. Nil if no resolver has answered.
    /// Empty if `isHidden`, because the addresses then come from the old name servers, and not from records.
    let resolved: [IPAddress]?
    /// Nil if the parent zone was not asked, or has not answered.
    package let delegation: Delegation?
    /// Whether the NS records of an earlier DNS failover hide the address records that the name needs now.
    package let isHidden: Bool
    /// By the name of the server that made them.
    private let reports: [String: NameReport]

    /// - Parameter own: the server whose idea of the name counts, while the servers move to a new one.
    /// - Returns: nil if that server has no report.
    package init?(_ machines: [Machine], reports all: [String: NameReport], seenBy own: String) {
        guard let first = all[own] else { return nil }
        reports = all.filter { $0.value.name == first.name }
        let sorted = reports.sorted { $0.key < $1.key }.map(\.value)
        (name, port, self.machines) = (first.name, first.port, machines)
        route = sorted.map(\.route).max { $0.rawValue < $1.rawValue } ?? first.route
        floatingAddress = sorted.compactMap(\.floatingAddress).first
        let answers = sorted.compactMap(\.resolved)
        let addresses = Set(answers.joined()).sorted { $0.bytes.lexicographicallyPrecedes($1.bytes) }
        let delegation = (first.delegates ?? sorted.compactMap(\.delegates).first).map {
            Delegation(of: first.name, to: $0, probes: sorted.flatMap(\.probes))
        }
        self.delegation = delegation
        // If the name resolves although no machine answers for it, other name servers do, which the probes cannot reach.
        let isInUse = addresses.isEmpty || delegation?.answering.isEmpty == false
        isHidden = route != .nameServers && delegation?.isOwn == true && isInUse
        resolved = isHidden ? [] : answers.isEmpty ? nil : addresses
    }

    /// Nil if this server does not check the name, or has not done so yet.
    package init?(_ status: ClusterStatus) {
        guard status.own?.report?.name != nil else { return nil }
        var reports: [String: NameReport] = [:]
        for member in status.members where member.isReachable { reports[member.name] = member.report?.name }
        self.init(status.members.map(Machine.init), reports: reports, seenBy: status.server)
    }

    // MARK: - Addresses

    package var isResolved: Bool { resolved != nil }
    package var knowsDelegation: Bool { delegation != nil }
    var delegates: [NameReport.Delegate]? { delegation?.delegates }

    /// Resolvers may remember for some minutes that a name did not exist, but a delegation shows that it does now.
    package var leadsNowhere: Bool { resolved == [] && !isDelegated }

    var running: [Machine] { machines.filter(\.isUp) }

    /// The name's addresses that belong to no machine.
    var foreign: [IPAddress] {
        (resolved ?? []).filter { address in
            address != floatingAddress && !machines.contains { $0.addresses.contains(address) }
        }
    }

    /// Whether something passes visitors on, so that the name says nothing of the machines. Many routers do not let a machine reach its own
    /// public address, so machines without a public IPv4 address are taken to be behind one.
    package var isForwarded: Bool {
        guard route != .forwarded else { return true }
        guard route != .nameServers else { return false }
        let isBehindNAT = running.contains { $0.addresses.filter(\.isVersion4).allSatisfy(\.isPrivate) }
        return foreign.contains { isBehindNAT && $0.isVersion4 && !$0.isPrivate || isAnswered($0, port) }
    }

    /// Whether the machines are the name's name servers already.
    package var isDelegated: Bool { route == .nameServers && machines.contains { delegate(of: $0) != nil } }

    /// The addresses of former machines that are still the name's name servers, and still answer. They lead visitors to themselves.
    package var formerNameServers: [IPAddress] {
        guard let delegation, delegation.isOwn else { return [] }
        return delegation.answering.filter { address in !machines.contains { $0.addresses.contains(address) } }
    }

    func delegate(of machine: Machine) -> NameReport.Delegate? {
        delegates?.first { delegate in machine.addresses.prefix(1).contains(where: delegate.addresses.contains) }
    }

    /// The machine's addresses that visitors use, or should use. Empty if it has only private ones, while the name is public.
    package func publicAddresses(of machine: Machine) -> [IPAddress] {
        guard route == .addressRecords else { return Array(machine.addresses.prefix(1)) }
        let resolved = resolved ?? []
        let named = machine.addresses.filter(resolved.contains)
        let isPrivateName = !resolved.isEmpty && resolved.allSatisfy(\.isPrivate)
        let usable = machine.addresses.filter { isPrivateName || !$0.isPrivate }
        let version4 = usable.filter(\.isVersion4).prefix(1)
        guard named.isEmpty else {
            // Many visitors have no IPv6.
            return named
                + (resolved.contains(where: \.isVersion4) && !named.contains(where: \.isVersion4) ? version4 : [])
        }
        if let address = version4.first ?? usable.first { return [address] }
        return resolved.isEmpty ? Array(machine.addresses.prefix(1)) : []
    }

    /// Whether the name has the machine's addresses.
    func isNamed(_ machine: Machine) -> Bool {
        let addresses = publicAddresses(of: machine)
        return !addresses.isEmpty && addresses.allSatisfy { resolved?.contains($0) == true }
    }

    // MARK: - Ports

    private func results(_ address: IPAddress, _ port: UInt16, in reports: [NameReport]) -> [NameReport.Probe.Result] {
        reports.flatMap(\.probes).filter { $0.address == address && $0.port == port }.map(\.result)
    }

    /// Whether any server has reached the site there.
    package func isAnswered(_ address: IPAddress, _ port: UInt16) -> Bool {
        results(address, port, in: Array(reports.values)).contains(.site)
    }

    /// The machine's addresses at which a port was tried, and nobody got through. A machine's own probes pass no firewall, so they count
    /// only if no other machine has tried.
    package func closedAddresses(of machine: Machine, port: UInt16) -> [IPAddress] {
        guard machine.isUp, !isForwarded else { return [] }
        let witnesses = reports.filter { $0.value.serving.contains(machine.name) }
        return publicAddresses(of: machine).filter { address in
            let others = results(address, port, in: witnesses.filter { $0.key != machine.name }.map(\.value))
            return Self.isClosed(others.isEmpty ? results(address, port, in: Array(witnesses.values)) : others)
        }
    }

    func isOpen(_ machine: Machine, port: UInt16) -> Bool { closedAddresses(of: machine, port: port).isEmpty }

    /// Whether a failover should lead visitors past this server, because they cannot reach it, but can reach another one.
    package func mustWithdraw(_ server: String) -> Bool {
        guard route == .nameServers || route == .floatingAddress else { return false }
        let closed = running.filter { !isOpen($0, port: port) }
        return closed.contains { $0.name == server } && closed.count < running.count
    }

    /// Whether the floating address was tried, and no machine has answered there.
    var isFloatingAddressSilent: Bool {
        guard let floatingAddress, route == .floatingAddress else { return false }
        return Self.isClosed(results(floatingAddress, port, in: Array(reports.values)))
    }

    private static func isClosed(_ results: [NameReport.Probe.Result]) -> Bool {
        !results.isEmpty && !results.contains(.site) && !results.contains(.mute)
    }

    // MARK: - Consequences

    /// How many machines may fail, whichever they are, before visitors find none. Nil if the name sets no known limit.
    package var spareMachines: Int? {
        guard !isForwarded else {
            // A router that nobody has declared often leads to one machine only.
            guard route == .forwarded else { return 0 }
            // A proxy on one of the machines fails with it.
            let isOneMachine = machines.contains { machine in resolved?.allSatisfy(machine.addresses.contains) == true }
            return isOneMachine ? 0 : nil
        }
        guard NameRecords(self).stale.isEmpty else { return 0 }
        let open = running.filter { isOpen($0, port: port) }
        if route == .floatingAddress {
            let heirs = open.count { reports[$0.name]?.route == .floatingAddress }
            return resolved?.isEmpty == false && !isFloatingAddressSilent ? max(0, heirs - 1) : 0
        }
        guard isDelegated else { return max(0, open.count(where: isNamed) - 1) }
        let nameServers = running.filter { delegate(of: $0) != nil && isOpen($0, port: NameReport.nameServerPort) }
        return max(0, min(open.count, nameServers.count) - 1)
    }

    package var orderProspect: OrderProspect {
        // Only a machine that cannot ask the parent zone either has no reason to expect that the authority fails.
        guard let resolved else { return route == .nameServers || knowsDelegation ? .hopeless : .good }
        guard resolved.isEmpty || !isForwarded else { return .good }
        let reached = resolved.count { address in
            guard let owner = machines.first(where: { $0.addresses.contains(address) }) else {
                return isAnswered(address, NameReport.challengePort)
            }
            return owner.isUp && !closedAddresses(of: owner, port: NameReport.challengePort).contains(address)
        }
        return reached == 0 ? .hopeless : reached < resolved.count || !formerNameServers.isEmpty ? .partial : .good
    }
}

extension NameCheck.Machine {
    /// A server sends its first report of the name only when it accepts connections.
    package init(_ member: MemberStatus) {
        let report = member.isReachable ? member.report : nil
        let announced = Endpoint(member.peerAddress).flatMap { IPAddress($0.host) }
        self.init(
            member.name, at: report?.name?.ownAddresses ?? announced.map { [$0] } ?? [],
            isUp: report?.name != nil && report?.fails(.notStopping) == false)
    }
}
