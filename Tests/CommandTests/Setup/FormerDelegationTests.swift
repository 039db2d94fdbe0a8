import ClusterStatus
import HTTPServer
import Testing
import WebBasics

@testable import starling

/// `setup` on a new machine, while the name is still delegated to two old ones. packaging/check_three_machines.py runs it with gdnsd.
@Suite struct FormerDelegationTests {
    private let name = "social.example.org"
    private let own: IPAddress
    private let old: [IPAddress]

    init() throws {
        own = try #require(IPAddress("192.0.2.21"))
        old = ["192.0.2.1", "192.0.2.2"].compactMap { IPAddress($0) }
    }

    /// - Parameter result: how the second name server answers. The first one is dead.
    private func delegation(
        _ result: NameReport.Probe.Result, hosts: [String] = ["social-a.example.org", "social-b.example.org"]
    ) -> Delegation {
        Delegation(
            of: name, to: zip(hosts, old).map { .init($0, at: [$1]) },
            probes: [.init(old[0], port: 53, .closed), .init(old[1], port: 53, result)])
    }

    private func advice(_ failover: Failover?, _ delegation: Delegation) -> NameAdvice {
        var plan = SetupPlan(name: "a", address: own.description)
        (plan.publicAddress, plan.pages, plan.failover) = (PublicAddress("https://\(name)"), .acme, failover)
        var report = NameReport(name: name, route: failover == .dns ? .nameServers : .addressRecords, port: 443)
        (report.delegates, report.probes) = (delegation.delegates, delegation.probes)
        if delegation.probes.contains(where: { $0.result != .closed }) { report.resolved = [old[1]] }
        return NameAdvice(plan, NameCheck([.init("a", at: [own], isUp: true)], reports: ["a": report], seenBy: "a"))
    }

    private func records(_ lines: [String]) -> [String] {
        lines.filter { $0.contains(". A ") || $0.contains(". NS ") }.map { String($0.dropFirst(2)) }
    }

    @Test("DNS failover is suggested for the site's own delegation, and not for somebody else's")
    func suggestion() {
        func suitability(_ delegation: Delegation) -> FailoverSetup.Suitability {
            FailoverSetup.suitability(of: delegation, at: own, hasMailRecords: false)
        }
        #expect(suitability(delegation(.closed)) == .usedBefore && suitability(delegation(.site)) == .usedBefore)
        #expect(suitability(Delegation(of: name, to: [])) == .suitable)
        let doubt = FailoverSetup.Suitability.doubtful(
            "it would replace all other DNS records of \(name), such as those for mail")
        #expect(suitability(delegation(.other)) == doubt)
        #expect(suitability(delegation(.closed, hosts: ["ns1.example.org", "ns2.example.org"])) == doubt)
    }

    @Test("`setup` prints exactly the records to change", arguments: [NameReport.Probe.Result.closed, .site])
    func changes(_ result: NameReport.Probe.Result) {
        let advice = advice(.dns, delegation(result))
        let steps = advice.steps(faults: [])
        let expected = [
            "- social-a.example.org. A 192.0.2.1", "- social.example.org. NS social-b.example.org.",
            "- social-b.example.org. A 192.0.2.2", "+ social-a.example.org. A 192.0.2.21",
        ]
        #expect(records(steps) == expected && records(advice.preview) == expected)
        #expect(steps.first == "\(name) is still delegated to the site's former machines.")
        #expect(steps.joined().contains("still answers for the name at 192.0.2.2") == (result == .site))
    }

    @Test(
        "Without DNS failover, `setup` says that the NS records must go",
        arguments: [NameReport.Probe.Result.closed, .site])
    func hidden(_ result: NameReport.Probe.Result) {
        let steps = advice(nil, delegation(result)).steps(faults: [])
        #expect(steps.first?.hasSuffix("They hide its address records, so they must go.") == true)
        #expect(
            records(steps) == [
                "- social.example.org. NS social-a.example.org.", "- social-a.example.org. A 192.0.2.1",
                "- social.example.org. NS social-b.example.org.", "- social-b.example.org. A 192.0.2.2",
                "+ social.example.org. A 192.0.2.21",
            ])
    }

    @Test("Somebody else's delegation is replaced only on request, and with a warning")
    func foreign() {
        #expect(!records(advice(nil, delegation(.other)).steps(faults: [])).contains { $0.contains(" NS ") })
        let said = advice(.dns, delegation(.other)).steps(faults: []).joined()
        #expect(said.contains("First copy any that you need") && !said.contains("former machine"))
    }
}
