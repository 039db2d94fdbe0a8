import HTTPServer
import WebBasics
import ZeroMQ

/// Says which DNS records and firewall rules a failover needs, and checks them from this machine.
struct FailoverReport {
    static let arping = "/usr/bin/arping"

    let plan: SetupPlan
    /// The host of each member, by its name.
    let hosts: [String: String]

    init(_ plan: SetupPlan, hosts: [String: String]) {
        self.plan = plan
        self.hosts = hosts
    }

    /// Prints the instructions and the result of the checks.
    /// - Returns: whether all checks pass.
    func show() throws(CLIError) -> Bool {
        for line in try instructions() { Terminal.line(line) }
        let problems = try problems()
        Terminal.line(problems.isEmpty ? "Checked: the failover works." : "The failover does not work yet:")
        for problem in problems { Terminal.line("  - \(problem)") }
        return problems.isEmpty
    }

    func instructions() throws(CLIError) -> [String] {
        switch plan.failover {
        case nil: return []
        case .dns?:
            let servers = try NameServers(plan, hosts: hosts)
            return ["Enter these NS and glue records in the zone above \(servers.zone), or at its registrar:"]
                + servers.delegation.map { "  \($0)" } + [
                    "Each further machine adds two. They replace all other records of this name and the names below it.",
                    "Copy those that you need, such as MX, to \(FailoverFolder(plan.paths).zone(servers.zone)) on each machine.",
                    "Open port 53, UDP and TCP, to everybody.",
                ]
        case .floating(let address, let isForwarded)?:
            let firewall = "Let VRRP (IP protocol 112, multicast) pass between the machines."
            guard let name = directName(isForwarded) else {
                let ports = plan.isEncrypted ? "ports 80 and 443" : "port \(plan.httpAddress.port)"
                return ["Lead visitors to \(ports) of \(address).", firewall]
            }
            return [
                "Enter this record in the DNS, instead of all other addresses of the name:",
                "  \(name). \(address.bytes.count == 4 ? "A" : "AAAA") \(address)", firewall,
            ]
        }
    }

    /// The public name, unless it leads to a router or proxy, or is an IP address.
    private func directName(_ isForwarded: Bool) -> String? {
        if case .proxy = plan.pages { return nil }
        guard !isForwarded, let name = plan.publicAddress?.name, IPAddress(name) == nil else { return nil }
        return name
    }

    private func problems() throws(CLIError) -> [String] {
        guard let failover = plan.failover else { return [] }
        let service = FailoverService(failover)
        guard service.missingPackages.isEmpty else {
            return [
                "\(service.missingPackages.joined(separator: ", ")) must be installed: repeat `sudo starling setup`"
            ]
        }
        let own =
            service.isActive ? [] : ["\(service.unit) does not run here: see `sudo journalctl -u \(service.unit)`"]
        switch failover {
        case .dns: return own + (try problems(of: try NameServers(plan, hosts: hosts)))
        case .floating(let address, let isForwarded):
            let floating = try FloatingAddress(address, plan, networks: Machine.networks())
            let name = directName(isForwarded).flatMap { Self.problem(of: $0, Machine.lookUp($0), among: [address]) }
            return own + [try problem(of: floating), name].compactMap { $0 }
        }
    }

    private func problems(of servers: NameServers) throws(CLIError) -> [String] {
        var problems = [try FailoverService.problem(inZonesOf: FailoverFolder(plan.paths))].compactMap { $0 }
        for server in servers.servers {
            var silent: [String] = []
            for transport in ["UDP", "TCP"] {
                let records = try Dig.ask(
                    "SOA", of: servers.zone, at: server.address.description, overTCP: transport == "TCP")
                if records?.contains(where: { $0.type == "SOA" }) != true { silent.append(transport) }
            }
            guard !silent.isEmpty else { continue }
            problems.append(
                "\(server.name) does not answer for \(servers.zone) at port 53 of \(server.address) by \(silent.joined(separator: " or ")): "
                    + "open the port, and run `sudo starling setup --yes --dns-failover` there")
        }
        problems += Self.problems(inDelegation: try Dig.delegation(of: servers.zone), servers)
        let addresses = servers.servers.map(\.address)
        return problems
            + [Self.problem(of: servers.zone, Machine.lookUp(servers.zone), among: addresses)].compactMap { $0 }
    }

    /// - Parameter delegated: the addresses to which the parent zone delegates the name, or nil if they are unknown.
    static func problems(inDelegation delegated: Set<IPAddress>?, _ servers: NameServers) -> [String] {
        guard let delegated else {
            return ["no name server of the zone above \(servers.zone) answers, so its NS records cannot be checked"]
        }
        let missing = servers.servers.filter { !delegated.contains($0.address) }
        let surplus = delegated.subtracting(servers.servers.map(\.address)).map(\.description).sorted()
        return missing.map {
            "the NS record or the glue record for \($0.label).\(servers.zone) (\($0.address)) is missing"
        }
            + surplus.map { "an NS record leads to \($0), which is not a member: remove it" }
    }

    /// - Parameter found: the addresses that this machine's resolver has for the name.
    static func problem(of name: String, _ found: [IPAddress], among wanted: [IPAddress]) -> String? {
        guard !found.isEmpty else { return "\(name) leads nowhere yet; resolvers may need some minutes" }
        // Debian gives a machine's own name a loopback address, which visitors do not see.
        let wrong = found.filter { !wanted.contains($0) && !$0.isLoopback }.map(\.description).sorted()
        return wrong.isEmpty ? nil : "\(name) still leads to \(wrong.joined(separator: ", "))"
    }

    private func problem(of floating: FloatingAddress) throws(CLIError) -> String? {
        let address = floating.address.description
        let probe = HealthProbe.command("/livez", at: address, isVersion6: floating.isVersion6, plan)
        // The environment may name a proxy.
        guard try SystemTool(HealthProbe.program).run(Array(probe.dropFirst()), environment: [:]).code == 0 else {
            return "no server answers at port \(plan.httpAddress.port) of \(address)"
        }
        // Machines that do not hear each other all take the address. `arping -D` ends with 1 if another machine answers for it.
        guard !floating.isVersion6, Machine.addresses().contains(floating.address),
            try SystemTool(Self.arping).run(["-Dq", "-c", "1", "-w", "1", "-I", floating.network.interface, address])
                .code == 1
        else { return nil }
        return "both this machine and another one have \(address): let VRRP pass between the machines"
    }
}
