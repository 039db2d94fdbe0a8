import Cluster
import ClusterStatus
import Foundation
import Glibc
import HTTPServer
import Raft
import StarlingClient
import WebBasics
import ZeroMQ

/// The part of `starling setup` that turns a failover on, changes it, or turns it off.
struct FailoverSetup {
    let plan: SetupPlan
    /// The failover before this setup.
    let former: Failover?
    /// The host of each member, by its name, including this server.
    let hosts: [String: String]

    /// - Parameter status: the cluster's status, or nil if it does not run yet.
    init(_ plan: SetupPlan, former: Failover?, _ status: ClusterStatus?) {
        self.plan = plan
        self.former = former
        hosts = (status?.hosts ?? [:]).merging([plan.name: plan.address]) { $1 }
    }

    // MARK: - Refusals

    /// Finds problems before `setup` writes anything.
    /// - Parameters:
    ///   - settings: the settings that the server will have.
    ///   - isForwarded: whether `--forwarded` was given.
    func check(settings: [Setting: String], isForwarded: Bool) async throws {
        switch plan.failover {
        case nil: break
        case .dns?: try checkNameServer(isForwarded: isForwarded)
        case .floating(let address, _)?:
            let floating = try FloatingAddress(address, plan, networks: Machine.networks())
            try Self.checkListener(settings[.http] ?? "", floating)
            try await checkUnused(floating)
        }
    }

    /// Whether DNS failover suits a site.
    enum Suitability: Equatable {
        case suitable
        /// The name is still delegated to former machines of the site.
        case usedBefore
        /// It may not work, or would do harm, for this reason.
        case doubtful(String)
    }

    var suitabilityOfNameServer: Suitability {
        guard let name = plan.publicAddress?.name, let own = try? NameServers(plan, hosts: hosts).own else {
            return .doubtful("it needs a domain name, and an address that visitors can reach")
        }
        if !plan.isEncrypted || plan.isForwarded {
            return .doubtful("visitors would bypass your proxy or load balancer")
        }
        if own.isPrivate || !Machine.has(plan.address) {
            return .doubtful("this machine has no public address of its own")
        }
        if Machine.isTaken(own, port: 53) { return .doubtful("another program uses port 53") }
        let parent = ParentZone(of: name)
        return Self.suitability(
            of: parent?.probeDelegation() ?? Delegation(of: name, to: []), at: own,
            hasMailRecords: parent?.hasMailRecords == true)
    }

    /// - Parameter own: this machine's address.
    static func suitability(of delegation: Delegation, at own: IPAddress, hasMailRecords: Bool) -> Suitability {
        let (name, delegates) = (delegation.name, delegation.delegates)
        if delegation.isOwn { return .usedBefore }
        if delegates.contains(where: { $0.addresses.contains(own) }) { return .suitable }
        guard name.split(separator: ".").count > 2, delegates.isEmpty, !hasMailRecords else {
            return .doubtful("it would replace all other DNS records of \(name), such as those for mail")
        }
        return .suitable
    }

    private func checkNameServer(isForwarded: Bool) throws(CLIError) {
        guard !isForwarded else {
            throw CLIError(
                .wrongUsage, "--dns-failover leads visitors to the machines' own addresses, so it excludes --forwarded")
        }
        guard plan.listen == nil || Machine.has(plan.address) else {
            throw CLIError(
                .wrongUsage,
                "--dns-failover needs machines that own their addresses, and \(plan.address) is behind NAT: give --no-failover, and use a load balancer or your DNS provider's health checks"
            )
        }
        if case .proxy = plan.pages {
            throw CLIError(
                .wrongUsage,
                "--dns-failover leads visitors to the servers themselves, and so past the proxy: give --acme or --web-certificate, or --no-failover"
            )
        }
        let own = try NameServers(plan, hosts: hosts).own
        guard !FailoverService.nameServer.isActive, Machine.isTaken(own, port: 53) else { return }
        throw CLIError(
            .failed,
            "port 53 of \(own) is in use by another program (`ss -lntup 'sport = :53'` shows it): stop it, or let it listen only at other addresses"
        )
    }

    /// - Parameter http: the address at which the server listens for browsers.
    static func checkListener(_ http: String, _ floating: FloatingAddress) throws(CLIError) {
        guard let listener = Endpoint(http), !listener.isWildcard || floating.isVersion6 && listener.host == "0.0.0.0"
        else { return }
        let plan = floating.plan
        throw CLIError(
            .wrongUsage,
            "the server listens only at \(http), and would not answer at \(floating.address): set `http: \"*:\(listener.port)\"` in \(plan.paths.settings(of: plan.name))"
        )
    }

    /// Another member may have the address, because it was set up first.
    private func checkUnused(_ floating: FloatingAddress) async throws {
        let (address, network) = (floating.address, floating.network)
        let inUse = { (user: String) in
            CLIError(.wrongUsage, "the floating address \(address) is in use by \(user): choose an unused one")
        }
        if let name = hosts.keys.sorted().first(where: { Machine.lookUp(hosts[$0] ?? "").contains(address) }) {
            throw inUse("server \(name)")
        }
        guard address != former?.floatingAddress else { return }
        guard !Machine.addresses().contains(address) else { throw inUse("this machine") }
        guard let holder = try await network.hardwareAddress(of: address) else { return }
        for member in hosts.filter({ $0.key != plan.name }).values.flatMap({ Machine.lookUp($0) }) {
            // A member that the servers reach by another network cannot be recognized in this one.
            guard network.contains(member), try await network.hardwareAddress(of: member) != holder else { return }
        }
        throw inUse("another machine, with the hardware address \(holder)")
    }

    // MARK: - Changes

    func show() {
        if former == .dns, plan.failover != .dns {
            Terminal.line(
                "This machine will stop being a name server. The DNS needs address records for the site instead of its NS records."
            )
        }
        if let address = former?.floatingAddress, address != plan.failover?.floatingAddress {
            Terminal.line(
                "This machine will give up the floating address \(address). The DNS must no longer lead there.")
        }
        guard let failover = plan.failover, failover != former else { return }
        let service = FailoverService(failover)
        Terminal.line(
            "The service \(service.unit) will run \(service.program), with its files in \(FailoverFolder(plan.paths).path)."
        )
        if !service.missingPackages.isEmpty {
            Terminal.line("apt-get will install \(service.missingPackages.joined(separator: ", ")).")
        }
    }

    func install() throws(CLIError) { try plan.failover.map(FailoverService.init)?.install() }

    /// Makes the files and services match the plan. Returns when the name can lead to this machine.
    func apply() async throws {
        let folder = FailoverFolder(plan.paths)
        let stored = try folder.failover(of: plan.name)
        if let stored, plan.failover.map({ FailoverService($0) != FailoverService(stored) }) ?? true {
            try FailoverService(stored).disable()
            folder.clear()
        }
        guard let failover = plan.failover else { return }
        let service = FailoverService(failover)
        try service.pauseUpdates()
        try folder.save(failover, of: plan.name)
        switch failover {
        case .dns:
            try NameServers(plan, hosts: hosts).write(to: folder)
            try service.enable(folder)
        case .floating(let address, _):
            let floating = try FloatingAddress(address, plan, networks: Machine.networks())
            try folder.write(floating.configuration, to: folder.keepalived)
            // keepalived takes the address after it has heard no other machine for four seconds.
            if try service.enable(folder) { try await Task.sleep(for: .seconds(5)) }
        }
    }

    /// Says how the other machines get the same failover.
    func sayWhatIsNext(isJoining: Bool) {
        let others = hosts.keys.filter { $0 != plan.name }.sorted()
        if plan.failover != former, !others.isEmpty, !isJoining {
            Terminal.line()
            Terminal.line("Do the same on the machines of \(QuorumForesight.list(others)), unless you have:")
            Terminal.line("  sudo starling setup --yes\(plan.failover?.flags ?? " --no-failover")")
        }
    }
}

extension SetupPlan {
    /// Asks this machine's server for the status. If it knows no leader, it may have missed changes of the members, so the others are asked, too.
    /// - Returns: nil if the server is new, or if no server answers.
    func currentStatus() async throws -> ClusterStatus? {
        guard let own = try paths.storedPlan(of: name) else { return nil }
        let known = (try? ClientPlan.read(from: paths.clientFile)).flatMap { $0.cluster == own.cluster ? $0 : nil }
        let others = (known?.servers ?? own.servers).filter { $0.name != name }
        let endpoints =
            [ServerEndpoint(localClientAddress, publicKey: own.keys.publicKey)]
            + others.compactMap { ServerEndpoint($0.clientAddress, publicKey: $0.publicKey) }
        var settings = ClientSettings()
        settings.cluster = own.cluster.rawValue
        settings.operationTimeout = 2_000
        var leaderless: ClusterStatus?
        for endpoint in endpoints {
            let client = try StarlingClient(servers: [endpoint], settings: settings)
            let status = try? await client.clusterStatus()
            await client.close()
            guard let status, !status.members.isEmpty else { continue }
            if status.leader != nil { return status }
            leaderless = leaderless ?? status
        }
        return leaderless
    }
}
