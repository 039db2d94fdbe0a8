import ClusterStatus
import Localization
import SampleStatus
import Testing
import WebBasics

@Suite("The check of the site's name")
struct NameCheckTests {
    private struct Verdict {
        var titles: [String]
        var records: [String]
        var remedies: String
        var spare: Int
        var check: NameCheck
    }

    private func verdict(
        _ route: NameReport.Route = .addressRecords, voters: Int = 3, network: String = "192.0.2",
        _ change: (inout ClusterStatus) throws -> Void = { _ in }
    ) throws -> Verdict {
        var status = ClusterStatus.sample(voters: voters)
        status.giveName(route, network: network)
        try change(&status)
        let problems = status.siteProblems
        return Verdict(
            titles: problems.map { "\($0.title)" },
            records: problems.compactMap(\.command).flatMap { $0.split(separator: "\n") }.filter {
                !$0.hasPrefix("sudo")
            }.map(String.init),
            remedies: problems.map { "\($0.remedy)" }.joined(), spare: FailureTolerance.spareVoters(in: status),
            check: try #require(NameCheck(status)))
    }

    private func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(text)) }

    @Test(
        "Right records and open ports are no problem",
        arguments: [NameReport.Route.addressRecords, .nameServers, .forwarded])
    func right(_ route: NameReport.Route) throws {
        let found = try verdict(route)
        #expect(found.titles.isEmpty && found.spare == 1 && found.check.orderProspect == .good)
    }

    // MARK: - Address records

    @Test("A name with one address gets the other records, and no machine may fail") func oneAddress() throws {
        let found = try verdict { $0.pointName(to: "192.0.2.1") }
        #expect(found.titles == ["social.club.example does not lead to b and c"] && found.spare == 0)
        #expect(found.records == ["+ social.club.example. A 192.0.2.2", "+ social.club.example. A 192.0.2.3"])
        #expect(try verdict(voters: 5) { $0.pointName(to: "192.0.2.1", "192.0.2.2") }.spare == 1)
    }

    @Test("The record of a former machine is named") func stale() throws {
        let found = try verdict { $0.pointName(to: "192.0.2.1", "192.0.2.3", "192.0.2.9") }
        #expect(found.records == ["- social.club.example. A 192.0.2.9", "+ social.club.example. A 192.0.2.2"])
        #expect(found.spare == 0 && found.check.orderProspect == .partial)
    }

    @Test(
        "A name that does not exist is a problem on every route, and nothing is ordered",
        arguments: NameReport.Route.allCases)
    func nowhere(_ route: NameReport.Route) throws {
        let found = try verdict(route) { status in status.changeName { ($0.resolved, $0.delegates) = ([], []) } }
        #expect(found.titles == ["social.club.example is not in the DNS"])
        #expect(found.spare == 0 && found.check.orderProspect == .hopeless)
    }

    @Test("Without a resolver there is neither an alarm nor a promise") func unknown() throws {
        let found = try verdict { status in status.changeName { $0.resolved = nil } }
        #expect(found.titles.isEmpty && found.spare == 0 && found.check.orderProspect == .good)
    }

    @Test(
        "Nothing is ordered for a name without an answer, if its parent zone answers",
        arguments: NameReport.Route.allCases)
    func unanswered(_ route: NameReport.Route) throws {
        let dead = NameReport.Delegate("ns1.provider.example", at: [try ip("203.0.113.53")])
        for delegates in [[dead], []] {
            let found = try verdict(route) { status in
                status.changeName { ($0.resolved, $0.delegates) = (nil, delegates) }
            }
            #expect(found.check.orderProspect == .hopeless)
        }
    }

    @Test("One server's hosts file does not hide the others' answers") func union() throws {
        let found = try verdict { status in status.changeName(at: ["a"]) { $0.resolved = $0.ownAddresses } }
        #expect(found.titles.isEmpty)
    }

    @Test("A dead machine is one problem, which names its record") func dead() throws {
        let found = try verdict { $0.kill("c") }
        #expect(
            found.titles == ["Server c does not answer"]
                && found.remedies.hasSuffix(": social.club.example. A 192.0.2.3"))
        #expect(found.check.orderProspect == .partial)
        #expect(try !verdict(.nameServers) { $0.kill("c") }.remedies.contains("DNS"))
        #expect(
            NameRecords(found.check).changes(forNew: "c") == [
                "- social.club.example. A 192.0.2.3", "+ social.club.example. A NEW-ADDRESS",
            ])
    }

    @Test("Machines that talk through a private network are named by their public addresses") func privatePeers() throws
    {
        let found = try verdict(network: "10.0.0") { status in
            for (name, text) in [("a", "198.51.100.1"), ("b", "198.51.100.2")] {
                let address = try ip(text)
                status.changeName(at: [name]) { $0.ownAddresses.append(address) }
            }
            status.pointName(to: "198.51.100.1")
        }
        #expect(
            found.records == ["+ social.club.example. A 198.51.100.2", "+ social.club.example. A PUBLIC-ADDRESS-OF-c"])
    }

    @Test("An IPv6 record does not do for a machine whose neighbours have IPv4 records") func families() throws {
        let found = try verdict { status in
            let address = try ip("2001:db8::3")
            status.changeName(at: ["c"]) { $0.ownAddresses.append(address) }
            status.pointName(to: "192.0.2.1", "192.0.2.2", "2001:db8::3")
        }
        #expect(found.records == ["+ social.club.example. A 192.0.2.3"])
    }

    // MARK: - Proxies and NAT

    @Test("A proxy, a router and a load balancer that nobody has declared raise no alarm") func forwarded() throws {
        let declared = try verdict(.forwarded) { $0.pointName(to: "203.0.113.7") }
        let router = try verdict(network: "10.0.0") { status in
            let version6 = try ip("2001:db8::1")
            status.changeName { $0.ownAddresses.append(version6) }
            status.pointName(to: "203.0.113.7")
        }
        let balancer = try verdict {
            $0.pointName(to: "203.0.113.7")
            $0.probe("203.0.113.7", 443, .site)
            $0.probe("192.0.2.3", 443, .closed)
        }
        for found in [declared, router, balancer] {
            #expect(found.titles.isEmpty && found.check.orderProspect == .good)
            #expect(NameRecords(found.check).changes(forNew: "d").isEmpty)
        }
        #expect([declared, router, balancer].map(\.spare) == [1, 0, 0], "a guess is no reason for a promise")
        let oneDown = try verdict {
            $0.pointName(to: "203.0.113.7")
            $0.probe("203.0.113.7", 443, .site)
            $0.kill("c")
        }
        #expect(oneDown.titles == ["Server c does not answer"])
        let foreign = try verdict { $0.pointName(to: "203.0.113.7") }
        #expect(
            foreign.titles == ["social.club.example leads to a wrong address"]
                && foreign.check.orderProspect == .hopeless)
    }

    @Test("A proxy on one of the machines fails with it") func proxyOnMember() throws {
        let found = try verdict(.forwarded) { $0.pointName(to: "192.0.2.1") }
        #expect(found.titles.isEmpty && found.spare == 0)
    }

    // MARK: - Ports

    @Test("A port is closed if no other machine gets through, whatever its own machine finds") func ports() throws {
        let closed = try verdict(.nameServers) { $0.probe("192.0.2.3", 443, .closed, from: ["a", "b"]) }
        #expect(closed.titles == ["Port 443 of server c is closed"])
        #expect(closed.check.mustWithdraw("c") && !closed.check.mustWithdraw("a"))
        let all = try verdict(.nameServers) { status in
            for last in 1...3 { status.probe("192.0.2.\(last)", 443, .closed) }
        }
        #expect(all.titles.count == 3 && !all.check.mustWithdraw("c"), "no other machine is better")
        #expect(try verdict { $0.probe("192.0.2.3", 443, .closed, from: ["a"]) }.titles.isEmpty)
        #expect(try verdict { $0.probe("192.0.2.3", 443, .mute) }.titles.isEmpty, "an overload")
        #expect(try !verdict { $0.probe("192.0.2.3", 443, .closed) }.check.mustWithdraw("c"), "no failover reads it")
    }

    @Test("Probes from the time when a server was down do not count") func restart() throws {
        let found = try verdict { status in
            status.probe("192.0.2.3", 443, .closed, from: ["a", "b"])
            status.changeName(at: ["a", "b"]) { $0.serving = ["a", "b"] }
        }
        #expect(found.titles.isEmpty)
    }

    @Test("A closed port 80 holds orders back") func challengePort() throws {
        let found = try verdict(voters: 1) { $0.probe("192.0.2.1", 80, .other) }
        #expect(found.titles == ["Port 80 of server a is closed"] && found.check.orderProspect == .hopeless)
    }

    @Test("No machine may fail while only one name server answers") func nameServerPorts() throws {
        let found = try verdict(.nameServers) {
            for address in ["192.0.2.2", "192.0.2.3"] { $0.probe(address, 53, .closed) }
        }
        #expect(found.titles.count == 2 && found.spare == 0)
    }

    // MARK: - Failovers

    @Test("Name servers get names beside the site's, which replace its address record") func delegation() throws {
        let found = try verdict(.nameServers, voters: 1) { status in status.changeName { $0.delegates = [] } }
        #expect(found.titles == ["The DNS failover is not in use yet"])
        #expect(
            found.records == [
                "- social.club.example. A 192.0.2.1", "+ social.club.example. NS social-a.club.example.",
                "+ social-a.club.example. A 192.0.2.1",
            ])
    }

    @Test("A name that is a zone already gets glue records, because the names beside it are not the operator's")
    func glue() throws {
        let registrar = NameReport.Delegate("ns1.registrar.club.example", at: [try ip("203.0.113.53")])
        let found = try verdict(.nameServers, voters: 1) { status in status.changeName { $0.delegates = [registrar] } }
        #expect(
            found.records == [
                "- social.club.example. NS ns1.registrar.club.example.",
                "+ social.club.example. NS a.ns.social.club.example.",
                "+ a.ns.social.club.example. A 192.0.2.1",
            ])
    }

    @Test("A replaced machine changes one record") func replacement() throws {
        let old = try ip("192.0.2.9")
        let found = try verdict(.nameServers) { status in status.changeName { $0.delegates?[1].addresses = [old] } }
        #expect(found.records == ["- social-b.club.example. A 192.0.2.9", "+ social-b.club.example. A 192.0.2.2"])
        let records = NameRecords(try verdict(.nameServers) { $0.kill("c") }.check)
        #expect(
            records.changes(forNew: "c") == [
                "- social-c.club.example. A 192.0.2.3", "+ social-c.club.example. A NEW-ADDRESS",
            ])
        #expect(
            records.changes(forNew: "d") == [
                "+ social.club.example. NS social-d.club.example.", "+ social-d.club.example. A NEW-ADDRESS",
            ])
    }

    @Test("Wrong records are a mere warning only while visitors find the site") func warnings() {
        func isWarning(_ route: NameReport.Route, _ change: (inout ClusterStatus) -> Void) -> [Bool] {
            var status = ClusterStatus.sample(voters: 3)
            status.giveName(route)
            change(&status)
            return status.siteProblems.map(\.isWarning)
        }
        #expect(isWarning(.addressRecords) { $0.pointName(to: "192.0.2.1") } == [true])
        #expect(isWarning(.addressRecords) { $0.pointName(to: "192.0.2.1", "192.0.2.9") } == [false])
        #expect(isWarning(.nameServers) { status in status.changeName { $0.delegates = [] } } == [true])
        #expect(
            isWarning(.nameServers) { status in
                status.changeName { $0.delegates = [] }
                status.pointName(to: "192.0.2.9")
            } == [false])
    }

    @Test("A name with a floating address has no other") func floating() throws {
        let address = try ip("192.0.2.10")
        let found = try verdict(.floatingAddress) { status in
            status.changeName { $0.floatingAddress = address }
            status.pointName(to: "192.0.2.1")
        }
        #expect(
            found.records == ["- social.club.example. A 192.0.2.1", "+ social.club.example. A 192.0.2.10"]
                && found.spare == 0)
        let right = try verdict(.floatingAddress) { status in
            status.changeName { ($0.floatingAddress, $0.resolved) = (address, [address]) }
        }
        #expect(right.titles.isEmpty && right.spare == 1)
        let silent = try verdict(.floatingAddress) { status in
            status.changeName { ($0.floatingAddress, $0.resolved) = (address, [address]) }
            status.probe("192.0.2.10", 443, .closed)
        }
        #expect(silent.titles == ["No machine answers at 192.0.2.10"] && silent.spare == 0)
        let alone = try verdict { status in
            status.changeName(at: ["a"]) { ($0.floatingAddress, $0.route) = (address, .floatingAddress) }
            status.pointName(to: "192.0.2.10")
        }
        #expect(alone.spare == 0, "only one machine can take the address")
    }

    // MARK: - A site that has lost all machines

    /// The new machine is 192.0.2.1, and the name is still delegated to a at 198.51.100.1, and to b at 198.51.100.2.
    /// - Parameter result: how b's name server answers. Nothing answers at a's address.
    private func restored(
        _ route: NameReport.Route, b result: NameReport.Probe.Result,
        _ change: (inout ClusterStatus) throws -> Void = { _ in }
    ) throws -> Verdict {
        let (a, b) = (try ip("198.51.100.1"), try ip("198.51.100.2"))
        return try verdict(route, voters: 1) { status in
            status.changeName {
                $0.delegates = [.init("social-a.club.example", at: [a]), .init("social-b.club.example", at: [b])]
                $0.resolved = result == .closed ? nil : [b]
            }
            status.probe("198.51.100.1", 53, .closed)
            status.probe("198.51.100.2", 53, result)
            try change(&status)
        }
    }

    private static let removalsOfB = [
        "- social.club.example. NS social-b.club.example.", "- social-b.club.example. A 198.51.100.2",
    ]

    @Test(
        "With DNS failover, the first name server moves, and the others go",
        arguments: [NameReport.Probe.Result.closed, .site])
    func formerMachines(_ result: NameReport.Probe.Result) throws {
        let found = try restored(.nameServers, b: result)
        #expect(found.titles == ["social.club.example still leads to former machines"])
        #expect(
            found.records == ["- social-a.club.example. A 198.51.100.1"] + Self.removalsOfB + [
                "+ social-a.club.example. A 192.0.2.1"
            ])
        #expect(found.check.orderProspect == .hopeless)
        #expect(found.check.formerNameServers.map(\.description) == (result == .site ? ["198.51.100.2"] : []))
    }

    @Test("A former name server that still answers could lead the authority astray, and a dead one cannot")
    func halfChanged() throws {
        let own = try ip("192.0.2.1")
        let found = try [NameReport.Probe.Result.site, .closed].map { result in
            try restored(.nameServers, b: result) { status in
                status.changeName { $0.delegates?[0].addresses = [own] }
                status.pointName(to: "192.0.2.1")
            }
        }
        #expect(found.map(\.check.orderProspect) == [.partial, .good])
        #expect(found.allSatisfy { $0.records == Self.removalsOfB })
    }

    @Test(
        "With another failover, the old NS records must go",
        arguments: [NameReport.Route.addressRecords, .floatingAddress, .forwarded],
        [NameReport.Probe.Result.closed, .site])
    func hidden(_ route: NameReport.Route, _ result: NameReport.Probe.Result) throws {
        let floating = route == .floatingAddress ? try ip("192.0.2.10") : nil
        let found = try restored(route, b: result) { status in status.changeName { $0.floatingAddress = floating } }
        let removals = ["- social.club.example. NS social-a.club.example.", "- social-a.club.example. A 198.51.100.1"]
        let additions = route == .forwarded ? [] : ["+ social.club.example. A \(floating?.description ?? "192.0.2.1")"]
        #expect(found.titles == ["social.club.example still leads to former machines"])
        #expect(found.records == removals + Self.removalsOfB + additions)
        #expect(found.remedies.contains("hide the name’s address records") && found.check.orderProspect == .hopeless)
    }

    @Test(
        "Somebody else's name servers stay, even if their names look like the site's",
        arguments: [NameReport.Probe.Result.other, .closed])
    func lookalikes(_ result: NameReport.Probe.Result) throws {
        let found = try restored(.addressRecords, b: result) { $0.pointName(to: "192.0.2.1") }
        #expect(found.titles.isEmpty && found.check.orderProspect == .good)
    }

    @Test("Only name servers with the names that the site gives them can be its own") func ownNames() {
        func isOwn(_ name: String, _ hosts: String...) -> Bool {
            Delegation(of: name, to: hosts.map { .init($0, at: []) }).isOwn
        }
        let name = "social.club.example"
        #expect(isOwn(name, "social-a.club.example", "social-new-york.club.example", "b.ns.social.club.example"))
        #expect(isOwn("club.example", "a.ns.club.example") && !isOwn("club.example", "club-a.example"))
        #expect(!isOwn(name) && !isOwn(name, "social-a.club.example", "ns1.provider.example"))
        for host in ["ns1.club.example", "social-a.other.example", "a.ns.club.example", "ns.\(name)", name] {
            #expect(!isOwn(name, host), "\(host)")
        }
    }

    @Test("A new b does not take the name server's name from an a that has the former b's machine") func reused() throws
    {
        let own = try ip("192.0.2.1")
        let found = try verdict(.nameServers, voters: 1) { status in
            status.changeName { $0.delegates = [.init("social-b.club.example", at: [own])] }
        }
        #expect(found.titles.isEmpty)
        #expect(
            NameRecords(found.check).changes(forNew: "b") == [
                "+ social.club.example. NS social-b2.club.example.", "+ social-b2.club.example. A NEW-ADDRESS",
            ])
    }
}
