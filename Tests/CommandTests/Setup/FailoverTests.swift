import ClusterStatus
import CommandArguments
import Foundation
import HTTPServer
import Testing
import WebBasics
import ZeroMQ

@testable import starling

/// The files and refusals of both failovers. packaging/check_failover.py runs them with gdnsd and keepalived.
@Suite struct FailoverTests {
    private let directory: TemporaryDirectory
    private var plan = SetupPlan(name: "a", address: "192.0.2.1")
    private let hosts = ["b": "192.0.2.2", "a": "192.0.2.1"]
    private var folder: FailoverFolder { FailoverFolder(plan.paths) }

    init() throws {
        directory = try TemporaryDirectory()
        plan.paths.settings = UserDirectories.parent(try directory.write("", to: "a.yaml"))
        (plan.publicAddress, plan.pages) = (PublicAddress("https://starling.example"), .acme)
    }

    private func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    private func refusal(_ body: () throws -> Void) -> String {
        do { try body() } catch { return "\(error)" }
        return "accepted"
    }

    private func floating(_ text: String) throws -> FloatingAddress {
        let networks = [
            LocalNetwork(interface: "eth0", address: try ip("192.0.2.1"), prefixLength: 25),
            LocalNetwork(interface: "eth1", address: try ip("2001:db8::1"), prefixLength: 64),
        ]
        return try FloatingAddress(try ip(text), plan, networks: networks)
    }

    // MARK: - The choice

    @Test("Flags that contradict each other are refused")
    func contradictions() {
        for flags in [
            ["--dns-failover", "--floating-address", "192.0.2.10"], ["--dns-failover", "--no-failover"],
            ["--reset", "--dns-failover"], ["--reset", "--no-failover"],
        ] {
            let reason = flags.contains("--reset") ? "--reset can be combined only with" : "a site has one failover"
            #expect(refusal { _ = try SetupCommand.parse(flags) }.contains(reason), "\(flags)")
        }
        for text in ["192.0.2.10/24", "starling.example", "192.0.2.10\n}"] {
            let said = refusal { _ = try SetupCommand.parse(["--floating-address", text]).failover(after: nil) }
            #expect(said.contains("one IP address"))
        }
    }

    @Test("A failover stays until a flag changes it, and further machines get the same")
    func choice() throws {
        for failover in [Failover.dns, .floating(try ip("192.0.2.10"), isForwarded: true)] {
            try folder.save(failover, of: "a")
            #expect(try folder.failover(of: "a") == failover)
            #expect(try folder.failover(of: "b") == nil)
            #expect(try SetupCommand.parse([]).failover(after: failover) == failover)
            #expect(try SetupCommand.parse(["--no-failover"]).failover(after: failover) == nil)
            #expect(try SetupCommand.parse(["--dns-failover"]).failover(after: failover) == .dns)
            var plan = plan
            plan.failover = failover
            let flags = try SetupCommand.parse([]).sharedFlags(plan).split(separator: " ").map(String.init)
            #expect(try SetupCommand.parse(flags).failover(after: nil) == failover)
        }
        try folder.write("{", to: folder.choice)
        #expect(refusal { _ = try folder.read() }.contains("choice.json is damaged"))
    }

    @Test("A reset moves the failover's files with the settings")
    func reset() throws {
        try folder.save(.dns, of: "a")
        var paths = plan.paths
        paths.data = paths.settings + "/data"
        #expect(SetupReset(name: "a", paths: paths).moves(of: "a", "old").contains { $0.from == folder.path })
    }

    // MARK: - DNS

    @Test("Each member is a name server, and the name falls back from ready servers to living ones")
    func nameServers() throws {
        let servers = try NameServers(plan, hosts: hosts)
        #expect(servers.records.contains("@ NS b.ns\nb.ns A 192.0.2.2\n"))
        for part in [
            #"listen => ["192.0.2.1"]"#, "datacenters => [ready, alive]", #"addrs_v4 => ["192.0.2.1", "192.0.2.2"]"#,
            "https://%%ITEM%%:443/health", "https://%%ITEM%%:443/livez",
        ] {
            #expect(servers.configuration.contains(part), "\(part)")
        }
    }

    @Test("Members with IPv6 get AAAA records")
    func nameServersWithVersion6() throws {
        var plan = plan
        plan.address = "2001:db8::1"
        let servers = try NameServers(plan, hosts: ["a": plan.address])
        #expect(servers.records.contains("a.ns AAAA 2001:db8::1\n"))
        #expect(servers.configuration.contains("addrs_v6") && servers.configuration.contains("//[%%ITEM%%]:443/"))
    }

    @Test("The operator's records stay when the members change, and when the failover is turned off")
    func ownRecords() throws {
        try NameServers(plan, hosts: hosts).write(to: folder)
        let zone = folder.zone("starling.example")
        let edited = try String(contentsOfFile: zone, encoding: .utf8) + "@ MX 10 mail.example.\n"
        try folder.write(edited, to: zone)
        let before = folder.contents
        try NameServers(plan, hosts: ["a": "192.0.2.1", "c": "192.0.2.3"]).write(to: folder)
        #expect(before.contains("192.0.2.2") && !folder.contents.contains("192.0.2.2"))
        folder.clear()
        #expect(try String(contentsOfFile: zone, encoding: .utf8) == edited)
        #expect(!FileManager.default.fileExists(atPath: folder.gdnsd))
    }

    @Test("Names and addresses that a zone cannot have are refused")
    func unusableZones() {
        for (address, part) in [
            ("https://192.0.2.1", "needs a domain name"), ("https://[2001:db8::1]", "needs a domain name"),
            ("https://starling", "needs a domain name"), ("", "give --public-address"),
        ] {
            var plan = plan
            plan.publicAddress = PublicAddress(address)
            #expect(refusal { _ = try NameServers(plan, hosts: hosts) }.contains(part), "\(address)")
        }
        for (hosts, part) in [
            (["b": "2001:db8::2"], "IPv4 for all servers or IPv6 for all"), (["b": "127.0.0.1"], "visitors can reach"),
            (["b\n$INCLUDE x": "192.0.2.2"], "cannot be the name"),
        ] {
            #expect(refusal { _ = try NameServers(plan, hosts: hosts) }.contains(part), "\(hosts)")
        }
    }

    @Test("The check prints all records, and names those that are missing or outdated")
    func delegation() throws {
        var plan = plan
        plan.failover = .dns
        let (a, b, old) = (try ip("192.0.2.1"), try ip("192.0.2.2"), try ip("192.0.2.9"))
        func advice(_ delegates: [NameReport.Delegate]?) -> NameAdvice {
            var report = NameReport(name: "starling.example", route: .nameServers, port: 443)
            report.delegates = delegates
            let machines = [NameCheck.Machine("a", at: [a], isUp: true), .init("b", at: [b], isUp: true)]
            return NameAdvice(plan, NameCheck(machines, reports: ["a": report], seenBy: "a"))
        }
        let first = NameReport.Delegate("a.ns.starling.example", at: [a])
        #expect(
            advice([]).instructions().filter { $0.hasPrefix("  ") } == [
                "  starling.example. NS a.ns.starling.example.", "  a.ns.starling.example. A 192.0.2.1",
                "  starling.example. NS b.ns.starling.example.", "  b.ns.starling.example. A 192.0.2.2",
            ])
        #expect(advice([first, .init("b.ns.starling.example", at: [b])]).problems.isEmpty)
        #expect(advice([first]).problems == ["starling.example does not lead to b"])
        #expect(
            advice([first, .init("b.ns.starling.example", at: [old])]).problems.last
                == "remove this record: b.ns.starling.example. A 192.0.2.9")
        #expect(
            advice([first]).steps(faults: []).filter { $0.hasPrefix("  ") } == [
                "  starling.example. NS b.ns.starling.example.", "  b.ns.starling.example. A 192.0.2.2",
            ], "`setup` names only the records that are missing")
        #expect(advice(nil).problems.first?.contains("cannot be checked") == true)
    }

    @Test("DNS failover is not suggested where it cannot work")
    func doubts() {
        func doubt(_ change: (inout SetupPlan) -> Void) -> String {
            var plan = plan
            change(&plan)
            guard case .doubtful(let reason) = FailoverSetup(plan, former: nil, nil).suitabilityOfNameServer else {
                return ""
            }
            return reason
        }
        #expect(doubt { $0.publicAddress = nil }.contains("needs a domain name"))
        #expect(doubt { $0.pages = .proxy("127.0.0.1") }.contains("bypass your proxy"))
        #expect(doubt { $0.isForwarded = true }.contains("bypass your proxy"))
        #expect(doubt { $0.address = "10.0.0.1" }.contains("no public address"))
    }

    // MARK: - A floating address

    @Test("keepalived uses the interface of the address's network, and no check disqualifies a machine")
    func keepalived() throws {
        let text = try floating("192.0.2.10").configuration
        for part in ["interface eth0", "virtual_router_id 10", "192.0.2.10/32", "https://127.0.0.1:443/health"] {
            #expect(text.contains(part), "\(part)")
        }
        #expect(text.ranges(of: "vrrp_script").count == 2 && text.ranges(of: "weight 40").count == 2)
        let version6 = try floating("2001:db8::100").configuration
        for part in ["interface eth1", "virtual_router_id 1\n", "2001:db8::100/128", "https://[::1]:443/livez"] {
            #expect(version6.contains(part), "\(part)")
        }
    }

    @Test("A floating address must be one that a machine of the network can have")
    func unusableAddresses() {
        for (address, part) in [
            ("192.0.2.130", "in no network of this machine (192.0.2.1/25 on eth0"), ("127.0.0.2", "in no network"),
            ("2001:db9::1", "in no network"), ("192.0.2.0", "whole network"), ("192.0.2.127", "whole network"),
        ] {
            #expect(refusal { _ = try floating(address) }.contains(part), "\(address)")
        }
    }

    @Test("The server must listen at the floating address")
    func listener() throws {
        let (version4, version6) = (try floating("192.0.2.10"), try floating("2001:db8::10"))
        try FailoverSetup.checkListener("0.0.0.0:443", version4)
        try FailoverSetup.checkListener("*:443", version6)
        #expect(refusal { try FailoverSetup.checkListener("192.0.2.1:443", version4) }.contains("listens only at"))
        #expect(refusal { try FailoverSetup.checkListener("0.0.0.0:443", version6) }.contains("listens only at"))
    }
}
