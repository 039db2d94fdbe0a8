@testable import BlogActions
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace
import Waiting

@Suite("Turning federation on and off")
struct FederationTurningOnTests {
    @Test("the overview reports each problem that prevents turning federation on")
    func problems() async throws {
        let empty = TestMicroblog()
        #expect(try await empty.microblog.federationAdmin.overview().problems == [.noAccounts, .noAddress])
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            func problems() async throws -> [FederationProblem] { try await blog.federationAdmin.overview().problems }
            #expect(try await problems() == [.noAddress])
            await expectProblem(.invalid) { try await blog.federationAdmin.turnOn(by: alice) }
            #expect(try await blog.site.remember(address: "http://blog.example", of: "a"))
            #expect(try await problems() == [.notSecure("http://blog.example")])
            #expect(try await blog.site.remember(address: "https://blog.example:8443", of: "a"))
            #expect(try await problems() == [.notSecure("https://blog.example:8443")])
            #expect(try await blog.site.remember(address: "https://blog.example", of: "a"))
            #expect(try await blog.site.remember(address: "https://other.example", of: "b"))
            let different = FederationProblem.otherAddress("https://blog.example", expected: "https://other.example")
            #expect(try await problems() == [different])
            // The server b is not a member any more.
            #expect(try await blog.federationAdmin.overview(among: ["a"]).problems.isEmpty)
            _ = try await test.raw("bob").write(Tuple([.string("mine")]), to: FederationSpaces.marks, key: nil)
            await expectProblem(.invalid) { try await blog.federationAdmin.turnOn(by: alice, among: ["a"]) }
            _ = try await test.raw("bob").takeAll(Template([.any]), from: FederationSpaces.marks, page: Page(limit: 1))
            let bob = try await test.signIn("bob")
            await expectProblem(.notAllowed) { try await blog.federationAdmin.turnOn(by: bob, among: ["a"]) }
            try await blog.federationAdmin.turnOn(by: alice, among: ["a"])
            #expect(blog.federation.setting?.address == "https://blog.example")
            // The address can never change.
            #expect(try await blog.site.remember(address: "https://new.example", of: "a"))
            await expectProblem(.invalid) { try await blog.federationAdmin.turnOn(by: alice, among: ["a"]) }
            let moved = FederationEndpoint(address: "https://new.example", cluster: "c1")
            let problem = FederationProblem.otherAddress("https://new.example", expected: "https://blog.example")
            #expect(blog.federation.state(in: moved) == .paused(problem))
        }
    }

    private final class Place: Sendable {
        let current = Mutex(FederatedMicroblog.endpoint)
    }

    @Test("the cluster gets a key, and a restored copy sends nothing")
    func copy() async throws {
        let endpoint = Place()
        try await TestMicroblog.use({ $0.endpoint = { endpoint.current.withLock { $0 } } }) { test in
            let (federation, alice) = (test.microblog.federation, try await test.signIn("alice"))
            #expect(federation.state(in: FederatedMicroblog.endpoint) == .off)
            #expect(try await test.microblog.site.remember(address: FederatedMicroblog.address, of: "a"))
            try await test.microblog.federationAdmin.turnOn(by: alice)
            try await test.microblog.federationMaintenance.runMaintenance()
            #expect(federation.setting?.cluster == "c1")
            let key = try #require(try await federation.signingKey())
            #expect(try await federation.signingKey()?.publicKey == key.publicKey)
            let site = try #require(SiteAddress(FederatedMicroblog.address))
            #expect(federation.state(in: FederatedMicroblog.endpoint) == .on(site))
            let copy = FederationEndpoint(address: FederatedMicroblog.address, cluster: "c2")
            #expect(federation.state(in: copy) == .paused(.copy))
            #expect(await federation.interruption() == nil, "asking about another place changes nothing")
            endpoint.current.withLock { $0 = copy }
            #expect(await federation.interruption() == .copy)
            #expect(try await test.microblog.federationAdmin.overview().problems == [.copy])
            // An admin says that the copy is now the real site.
            try await test.microblog.federationAdmin.turnOn(by: alice)
            try await test.microblog.federationMaintenance.runMaintenance()
            #expect(federation.state(in: copy) == .on(site))
            #expect(federation.state(in: FederatedMicroblog.endpoint) == .paused(.copy))
        }
    }

    @Test("followers are rejected when it is turned off")
    func off() async throws {
        try await FederatedMicroblog.use { site in
            await site.receive(.follow("bob"), id: "https://b.example/f/1")
            _ = try await site.takeEntries()
            try await site.federationAdmin.turnOff(by: site.alice)
            let address = try #require(SiteAddress(FederatedMicroblog.address))
            #expect(site.federation.state(in: FederatedMicroblog.endpoint) == .ending(address))
            let copy = FederationEndpoint(address: FederatedMicroblog.address, cluster: "c2")
            #expect(site.federation.state(in: copy) == .off)
            _ = try await site.post("for us alone")
            try? await site.federationMaintenance.runMaintenance()
            var entries: [OutboxEntry] = []
            // The servers may also do this by themselves meanwhile.
            try await eventually("the follower is told") {
                entries += try await site.takeEntries()
                return !entries.isEmpty
            }
            #expect(entries.map(\.action) == [.reject] && entries.first?.to == ["bea@b.example"])
            #expect(entries.first?.uri == "https://b.example/f/1" && entries.first?.person == "bob")
            #expect(site.outbox.hosts(for: entries[0]) == ["b.example"])
            #expect(site.blog.accounts.counts(of: "bob", isForOutsider: false).followers == 0)
        }
    }
}
