import Certificates
import ClusterStatus
import Foundation
import HTTPServer
import ServerLogging
import Microblog
import Raft
import Synchronization
import TestReceiver
import Testing
import TupleSpace
import WebBasics
import ZeroMQ

@testable import Gateways
@testable import TestGateway

@Suite("One certificate for the pages of all servers")
struct CertificateRenewalTests {
    private static let name = "starling.example"

    /// The cluster's time, which can pass at once.
    private final class Time: Sendable {
        private let ahead = Mutex<TimeInterval>(0)
        @Sendable func read() -> Date { Date() + ahead.withLock { $0 } }
        var now: Date { read() }
        func pass(days: Double) { ahead.withLock { $0 += days * 86_400 } }
    }

    /// Servers with a common store. Each has its own directory, keys and index.
    private final class Site: Sendable {
        let store: InMemoryTupleStore
        /// The same store as the servers see it.
        let cluster: BusyStore
        let time: Time
        let directory = FileManager.default.temporaryDirectory.path + "/certificates-\(UInt64.random(in: 0 ... .max))"
        let keys: [CurveKeyPair]
        /// The servers that are members.
        let members: Mutex<[Int]>
        /// How often all servers together have looked at the certificate.
        let looks = Mutex(0)
        /// The addresses of the name; nil if the servers do not check it. Server 0 has 192.0.2.1.
        let resolved = Mutex<[String]?>(nil)

        init(_ members: Int...) throws {
            keys = try (0..<4).map { _ in try CurveKeyPair.generate() }
            self.members = Mutex(members)
            let time = Time()
            (self.time, store) = (
                time, InMemoryTupleStore(clock: ClusterClock { UInt64(time.now.timeIntervalSince1970 * 1_000) })
            )
            cluster = BusyStore(store)
            for server in keys.indices {
                try FileManager.default.createDirectory(atPath: place(server), withIntermediateDirectories: true)
            }
        }

        deinit { try? FileManager.default.removeItem(atPath: directory) }

        func place(_ server: Int) -> String { "\(directory)/\(server)" }

        func certificate(_ server: Int) -> PageCertificate? {
            let file = CertificateRenewal.certificateFile(in: place(server))
            return try? PageCertificate(certificate: file, key: file)
        }

        /// Asks any server for the response to a challenge.
        @Sendable func fetch(_ name: String, _ token: String) async throws -> String? {
            try await Microblog(store: store).site.answer(toChallenge: token)
        }

        /// Runs these servers while the body does.
        func run(_ servers: [Int], at authority: FakeAuthority, _ body: () async throws -> Void) async throws {
            let running = servers.map { server in
                let blog = Microblog(store: cluster)
                var settings = CertificateRenewal.Settings(
                    name: CertificateRenewalTests.name, directory: place(server), authority: FakeAuthority.directory,
                    email: nil, keys: .init(publicKey: keys[server].publicKey.bytes, secretKey: keys[server].secretKey))
                (settings.pause, settings.send) = (.milliseconds(10), authority.send)
                let renewal = CertificateRenewal(
                    settings, blog, Members(site: self), logger: Logger.silent
                )
                return Task { [renewal] in
                    var renewal = renewal
                    async let following: Void = blog.run()
                    await renewal.run()
                    await following
                }
            }
            defer { running.forEach { $0.cancel() } }
            try await body()
        }
    }

    private struct Members: ClusterView {
        let site: Site
        let others = FakeCluster()

        func snapshot() async -> ClusterStatus {
            site.looks.withLock { $0 += 1 }
            var status = ClusterStatus(id: ClusterID(1), server: "0")
            status.members = site.members.withLock { $0 }.map {
                MemberStatus.sample($0 + 1, String($0), key: site.keys[$0].publicKey.z85)
            }
            guard let resolved = site.resolved.withLock({ $0 }) else { return status }
            var (report, name) = (
                ServerReport(), NameReport(name: CertificateRenewalTests.name, route: .addressRecords, port: 443)
            )
            (name.ownAddresses, name.resolved) = (
                ["192.0.2.1"].compactMap { IPAddress($0) }, resolved.compactMap { IPAddress($0) }
            )
            report.name = name
            (status.members[0].isReachable, status.members[0].report) = (true, report)
            return status
        }
        func readiness() async -> [HealthCheck] { await others.readiness() }
        func liveness() async -> HealthCheck { await others.liveness() }
        func metrics() async -> [MetricFamily] { [] }
        func waiting(in space: String, limit: Int) async -> [WaitingCommand]? { nil }
        func perform(_ action: ClusterAction) async -> ClusterActionOutcome { .refused("a test") }
    }

    @Test("One server orders it, and the others receive it, also those that were off or join later")
    func shared() async throws {
        let site = try Site(0, 1, 2)
        let authority = FakeAuthority(fetch: site.fetch)
        try await site.run([0, 1], at: authority) {
            try await eventually("two have it") { site.certificate(0) != nil && site.certificate(1) != nil }
        }
        try await site.run([2], at: authority) {
            try await eventually("the third was off") { site.certificate(2) != nil }
        }
        try await site.run([0, 1, 2, 3], at: authority) {
            site.members.withLock { $0.append(3) }
            try await eventually("the fourth joins") { site.certificate(3) != nil }
        }
        #expect(authority.issued == 1 && authority.orders == [[Self.name]])
        #expect((1...3).allSatisfy { site.certificate($0) == site.certificate(0) })
        let file = CertificateRenewal.certificateFile(in: site.place(0))
        let attributes = try FileManager.default.attributesOfItem(atPath: file)
        #expect(attributes[.posixPermissions] as? Int == 0o600)
    }

    @Test("An order succeeds although the cluster is too busy at first to store the response to its challenge")
    func busyCluster() async throws {
        let site = try Site(0)
        let authority = FakeAuthority(fetch: site.fetch)
        site.cluster.refuse("acme-challenges", times: 2)
        try await site.run([0], at: authority) { try await eventually("it is there") { site.certificate(0) != nil } }
        #expect(site.cluster.refused == 2 && authority.orders == [[Self.name]])
    }

    @Test("It is renewed once when a third of its time is left, and all use the new one")
    func renewed() async throws {
        let site = try Site(0, 1, 2)
        let authority = FakeAuthority(now: site.time.read, fetch: site.fetch)
        try await site.run([0, 1, 2], at: authority) {
            try await eventually("all have the first") { (0...2).allSatisfy { site.certificate($0) != nil } }
            let first = site.certificate(0)
            site.time.pass(days: 61)
            try await eventually("all have the second") {
                (0...2).allSatisfy { site.certificate($0) != first && site.certificate($0) == site.certificate(0) }
            }
            #expect(authority.issued == 2)
        }
    }

    @Test("An authority that refuses it is asked four times in an hour at most, whatever the number of servers")
    func refused() async throws {
        let site = try Site(0, 1, 2, 3)
        let authority = FakeAuthority { _, _ in nil }
        try await site.run([0, 1, 2, 3], at: authority) {
            try await eventually("setup finds the reason, and the end of the hour") {
                let delay = CertificateDelay.read(in: site.place(0))
                let wait = Double(delay?.nextTry ?? 0) / 1_000 - site.time.now.timeIntervalSince1970
                return authority.orders.count == OrderAttempts.perHour && delay?.reason.contains("leads here") == true
                    && wait > 3_000
            }
            // Later, one server tries again.
            site.time.pass(days: 1)
            try await eventually("one more") { authority.orders.count > OrderAttempts.perHour }
        }
        #expect(authority.orders.count == OrderAttempts.perHour + 1 && authority.issued == 0)
    }

    @Test(
        "Nothing is ordered while the name leads elsewhere, however often the server starts, and then at once",
        arguments: [[], ["192.0.2.9"], ["192.0.2.1", "192.0.2.9"]])
    func awaitsName(_ wrong: [String]) async throws {
        let site = try Site(0)
        let authority = FakeAuthority(fetch: site.fetch)
        site.resolved.withLock { $0 = wrong }
        for start in 0..<5 {
            CertificateDelay.remove(in: site.place(0))
            try await site.run([0], at: authority) {
                try await eventually("it says why") { CertificateDelay.read(in: site.place(0))?.awaitsName == true }
                #expect(authority.orders.isEmpty)
                guard start == 4 else { return }
                site.resolved.withLock { $0 = ["192.0.2.1"] }
                try await eventually("it is there") { site.certificate(0) != nil }
            }
        }
        #expect(authority.orders.count == 1)
    }

    @Test("A server that stops during an order does not keep the next start from ordering")
    func interrupted() async throws {
        let site = try Site(0)
        let silent = FakeAuthority { _, _ in
            try await Task.sleep(for: .seconds(600))
            return nil
        }
        try await site.run([0], at: silent) { try await eventually("it orders") { !silent.orders.isEmpty } }
        try await site.run([0], at: FakeAuthority(fetch: site.fetch)) {
            try await eventually("it is there") { site.certificate(0) != nil }
        }
    }

    @Test("A renewal that has failed for a dead record is repeated as soon as the record is gone")
    func deadRecord() async throws {
        let site = try Site(0)
        let authority = FakeAuthority(now: site.time.read) { name, token in
            site.resolved.withLock { $0?.count } == 2 ? nil : try await site.fetch(name, token)
        }
        site.resolved.withLock { $0 = ["192.0.2.1"] }
        try await site.run([0], at: authority) {
            try await eventually("the first is there") { site.certificate(0) != nil }
            site.resolved.withLock { $0 = ["192.0.2.1", "192.0.2.9"] }
            authority.forgetChallenges()
            site.time.pass(days: 61)
            try await eventually("it says when it tries again") {
                CertificateDelay.read(in: site.place(0))?.nextTry != nil
            }
            authority.forgetChallenges()
            site.resolved.withLock { $0 = ["192.0.2.1"] }
            try await eventually("the second is there") {
                authority.issued == 2 && CertificateDelay.read(in: site.place(0)) == nil
            }
        }
    }

    @Test("A server that was removed does not get the next one")
    func removed() async throws {
        let site = try Site(0, 1, 2)
        let authority = FakeAuthority(now: site.time.read, fetch: site.fetch)
        try await site.run([0, 1, 2], at: authority) {
            try await eventually("all have the first") { (0...2).allSatisfy { site.certificate($0) != nil } }
            let first = site.certificate(2)
            site.members.withLock { $0 = [0, 1] }
            site.time.pass(days: 61)
            try await eventually("two have the second") {
                site.certificate(0) != first && site.certificate(1) == site.certificate(0)
            }
            #expect(site.certificate(2) == first)
            let shared = try await Microblog(store: site.store).site.sharedCertificate(for: Self.name)
            #expect(shared?.isFor(all: [site.keys[1].publicKey.bytes]) == true)
            #expect(shared?.isFor(all: [site.keys[2].publicKey.bytes]) == false)
            #expect(authority.issued == 2)
        }
    }

    @Test("The key that a removed server has is of no use after a day, also if another server joined since")
    func keyOfRemoved() async throws {
        let site = try Site(0, 1, 2)
        let authority = FakeAuthority(now: site.time.read, fetch: site.fetch)
        try await site.run([0, 1, 2, 3], at: authority) {
            try await eventually("all have the first") { (0...2).allSatisfy { site.certificate($0) != nil } }
            let first = site.certificate(2)
            site.members.withLock { $0 = [0, 1, 3] }
            try await eventually("the new one has it") { site.certificate(3) == first }
            site.time.pass(days: 1.1)
            try await eventually("the members have another") {
                site.certificate(0) != first && [1, 3].allSatisfy { site.certificate($0) == site.certificate(0) }
            }
            #expect(site.certificate(2) == first && authority.issued == 2)
        }
    }

    @Test("The shared tuple is written again if it is damaged, and never without a reason")
    func writes() async throws {
        let site = try Site(0, 1)
        let authority = FakeAuthority(fetch: site.fetch)
        let shared = { try await Microblog(store: site.store).site.sharedCertificate(for: Self.name) }
        try await site.run([0, 1], at: authority) {
            try await eventually("both have it") { site.certificate(0) != nil && site.certificate(1) != nil }
            let template = Template([.literal(.string("certificate")), .literal(.string(Self.name)), .type(.map)])
            let damaged = [.string("certificate"), .string(Self.name), .map([])].map { Transaction.Field.value($0) }
            _ = try await site.store.run(
                Transaction([
                    .init(
                        .always,
                        [
                            .takeIfAny(space: "settings", .init(template.fields.map { .plain($0) })),
                            .write(space: "settings", .init(damaged), lease: .forever),
                        ])
                ]))
            try await eventually("it is whole again") { try await shared() != nil }
            // Each copy has a new random number whenever the tuple is written.
            let (before, looks) = (try await shared(), site.looks.withLock { $0 })
            try await eventually("they look again") { site.looks.withLock { $0 } > looks + 20 }
            #expect(try await shared() == before)
        }
        #expect(authority.issued == 1)
    }

    @Test("The servers page warns before a certificate expires, and says what to do")
    func page() async throws {
        let store = InMemoryTupleStore()
        let site = Microblog(store: store).site
        var warning = ExpiringCertificate(server: "b", time: WallTime(milliseconds: 1_700_000_000_000))
        warning.file = "/etc/starling/x.pem"
        try await site.warn(warning, of: "b")
        try await withServer(store: store) { client in
            let page = try await client.get("/cluster").body
            #expect(
                page.contains("The certificate of b has expired") && page.contains("/etc/starling/x.pem"), "\(page)")
            warning = ExpiringCertificate(server: "b", time: WallTime(milliseconds: 1_700_100_000_000))
            warning.problem = "<nobody> answers"
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            try await site.warn(warning, of: "b")
            let servers = try await alice.get("/cluster").body
            #expect(servers.contains("After 2023-11-16, browsers") && servers.contains("&lt;nobody&gt; answers"))
            #expect(try await alice.get("/admin").body.contains("The certificate of b expires soon"))
        }
    }
}
