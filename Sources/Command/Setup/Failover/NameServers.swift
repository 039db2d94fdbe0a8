import Cluster
import ClusterStatus
import Foundation
import HTTPServer
import WebBasics
import ZeroMQ

/// The members of the cluster as name servers of the public name, and the files with which gdnsd serves that name.
struct NameServers {
    struct Server: Equatable {
        var name: String
        var address: IPAddress

        /// The name server's name within the zone. The label `ns` keeps it apart from the operator's names, such as `mail`.
        var label: String { "\(name).ns" }
    }

    /// The time for which resolvers may keep the site's addresses, in seconds. The health checks need up to 8 s more to drop one.
    static let timeToLive = 3
    /// The serial number and the timers of the SOA record. A new machine recognizes the site's former ones by them, so they must stay.
    static let zoneNumbers = [1, 7_200, 1_800, 1_209_600, 60]

    let plan: SetupPlan
    /// The public name.
    let zone: String
    /// The address at which this machine answers queries.
    let own: IPAddress
    /// Sorted by name.
    let servers: [Server]

    /// - Parameter hosts: the host of each member, by its name. They come from a server, which has fewer rights than this process. So only
    ///   valid names and IP addresses get into the files.
    init(_ plan: SetupPlan, hosts: [String: String]) throws(CLIError) {
        let own = try Self.address(of: plan.name, at: plan.address)
        var servers: [Server] = []
        for (name, host) in hosts.sorted(by: { $0.key < $1.key }) {
            guard PlannedServer.isValid(name: name) else {
                throw CLIError(.failed, "\"\(name)\" cannot be the name of a name server")
            }
            let address = try Self.address(of: name, at: host)
            // If all servers of one IP version failed, gdnsd would announce them all the same.
            guard address.bytes.count == own.bytes.count else {
                throw CLIError(
                    .wrongUsage,
                    "--dns-failover needs IPv4 for all servers or IPv6 for all, but \(plan.name) has \(own) and \(name) has \(address)"
                )
            }
            servers.append(Server(name: name, address: address))
        }
        self.plan = plan
        self.own = own
        self.servers = servers
        zone = try Self.zone(of: plan)
    }

    private static func zone(of plan: SetupPlan) throws(CLIError) -> String {
        guard let name = plan.publicAddress?.name else {
            throw CLIError(.wrongUsage, "--dns-failover is for a name: give --public-address, too")
        }
        let labels = name.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
        guard IPAddress(name) == nil, labels.count > 1, labels.allSatisfy({ PlannedServer.isValid(name: $0) }) else {
            throw CLIError(
                .wrongUsage,
                "--dns-failover needs a domain name in --public-address, such as starling.example, and not \(name)")
        }
        return name
    }

    /// A host name with addresses of both kinds means IPv4, as it does for the servers.
    private static func address(of name: String, at host: String) throws(CLIError) -> IPAddress {
        let found = Machine.lookUp(host).filter { !$0.isLoopback }
        guard let address = found.min(by: { ($0.bytes.count, $0.description) < ($1.bytes.count, $1.description) })
        else {
            throw CLIError(
                .wrongUsage,
                "--dns-failover announces the servers' addresses, but server \(name) is at \(host), which leads to no address that visitors can reach"
            )
        }
        return address
    }

    private var isVersion6: Bool { own.bytes.count == 16 }
    private var recordType: String { isVersion6 ? "AAAA" : "A" }

    // MARK: - Files

    /// gdnsd answers with the servers that can write. If none can, as under overload or without a majority, it answers with those that are
    /// alive, because they still serve readers. If none is alive, it answers with all.
    var configuration: String {
        let addresses = Set(servers.map { "\"\($0.address)\"" }).sorted().joined(separator: ", ")
        let tiers = [(name: "ready", path: "/health"), (name: "alive", path: "/livez")]
        let checks = tiers.map { tier in
            let command = HealthProbe.command(tier.path, at: "%%ITEM%%", isVersion6: isVersion6, plan)
            return """
                  \(tier.name) => {
                    plugin => extmon, interval => 3, timeout => 2, down_thresh => 2, ok_thresh => 1, up_thresh => 2
                    cmd => [\(command.map { "\"\($0)\"" }.joined(separator: ", "))]
                  }
                """
        }
        // With this `up_thresh`, one server that passes the check is enough. By default, half of them have to.
        let groups = tiers.map {
            "    \($0.name) => { service_types => \($0.name), up_thresh => 0.01, addrs_v\(isVersion6 ? 6 : 4) => [\(addresses)] }"
        }
        return """
            # Starling rewrites this file when the members change. Your own records belong in the folder zones.
            options => {
              listen => ["\(own)"]
              min_ttl => \(Self.timeToLive)
              run_dir => /run/starling-dns
              state_dir => /run/starling-dns/state
            }
            service_types => {
            \(checks.joined(separator: "\n"))
            }
            plugins => { metafo => { resources => { site => {
              datacenters => [ready, alive]
              dcmap => {
            \(groups.joined(separator: "\n"))
              }
            } } } }

            """
    }

    /// All names are relative, so the zones of former public names can include the same records.
    var records: String {
        let head = [
            "; Starling rewrites this file when the members change. Your own records belong in the folder zones.",
            "$TTL 300",
            "@ 60 SOA \(servers.first?.label ?? "ns") hostmaster \(Self.zoneNumbers.map { "\($0)" }.joined(separator: " "))",
            "@ \(Self.timeToLive)/\(Self.timeToLive) DYNA metafo!site",
        ]
        let lines = servers.flatMap { ["@ NS \($0.label)", "\($0.label) \(recordType) \($0.address)"] }
        return (head + lines).joined(separator: "\n") + "\n"
    }

    /// Writes the zone file only if it is missing. It belongs to the operator from then on.
    func write(to folder: FailoverFolder) throws {
        try folder.write(configuration, to: folder.gdnsd)
        try folder.write(records, to: folder.members)
        guard !FileManager.default.fileExists(atPath: folder.zone(zone)) else { return }
        let text = """
            ; Add your own records at the end, the same on every machine. Starling never changes this file.
            $INCLUDE \(folder.members)
            $TTL 3600

            """
        try folder.write(text, to: folder.zone(zone))
    }
}

extension ClusterStatus {
    /// The host of each member, by its name.
    var hosts: [String: String] {
        var hosts: [String: String] = [:]
        for member in members { hosts[member.name] = Endpoint(member.peerAddress)?.host }
        return hosts
    }
}
