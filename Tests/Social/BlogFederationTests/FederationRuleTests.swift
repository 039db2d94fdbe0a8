import BlogIndexing
import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace
import Waiting

@Suite("Rules for other instances")
struct FederationRuleTests {
    private typealias Site = FederatedMicroblog

    @Test("a subdomain's own rule counts, and a change keeps what it does not mention")
    func changes() async throws {
        try await Site.use { site in
            let federation = site.federation
            var change = RuleChange(.limit, comment: "loud")
            change.refusesPictures = true
            let first = try await site.federationAdmin.change("b.example", change, by: .user(site.alice))
            try await site.federationAdmin.change("good.b.example", RuleChange(.accept), by: .operator("olga"))
            let second = try await site.federationAdmin.change("b.example", RuleChange(.block), by: .user(site.alice))
            #expect(second.id == first.id && second.rule.comment == "loud" && second.rule.refusesPictures)
            try await eventually("all rules are known") { site.federationAdmin.rules(limit: 9).count == 2 }
            #expect(federation.isBlocked(host: "x.b.example") && !federation.isBlocked(host: "x.good.b.example"))
            #expect(federation.refusesPictures(from: "x.b.example"))
            #expect(!federation.refusesPictures(from: "good.b.example"))
            #expect(site.federationAdmin.rules(like: "LOUD", limit: 9).rules.map(\.id) == [first.id])
            #expect(site.federationAdmin.rules(limit: 1).next == "b.example")
            #expect(
                site.federationAdmin.rules(after: "b.example", limit: 1).rules.map(\.rule.host) == ["good.b.example"])
            await expectProblem(.notAllowed) {
                try await site.federationAdmin.change("c.example", RuleChange(.block), by: .user(site.bob))
            }
        }
    }

    @Test("only followers see people whom a rule limits, and only they are notified")
    func limits() async throws {
        try await Site.use { site in
            let (blog, post) = (site.blog, try site.known(try await site.post("hello")))
            await site.receive(.post(try Site.note("hi @bob"), answers: post))
            let reply = try #require(site.federation.post(uri: "https://b.example/p/1"))
            func isShown(to name: AccountName?) -> Bool {
                !blog.index.read {
                    $0.threads.replies(to: post.id, before: nil, upTo: 9, for: name.map(Reader.member)).ids
                }
                .isEmpty
            }
            #expect(isShown(to: "bob") && isShown(to: nil))
            #expect(try await site.notifications(of: site.bob).count == 1)
            try await site.federationAdmin.change("b.example", RuleChange(.limit), by: .user(site.alice))
            try await eventually("bea is limited") { site.federation.isLimited("bea@b.example") }
            #expect(!isShown(to: "bob") && !isShown(to: nil))
            #expect(try await site.notifications(of: site.bob).isEmpty)
            // Her own page still has it, and bob can ask for what was held back.
            #expect(blog.index.read { $0.access(for: "bob").allows(reply.id) })
            let requests = try await blog.notifications.notificationRequests(of: site.bob)
            #expect(requests.map(\.account.name) == ["bea@b.example"])
            try await blog.notifications.answerRequests(
                of: requests.map(\.account.id), isHeard: true, as: site.bob)
            #expect(isShown(to: "bob") && !isShown(to: "carol"))
            #expect(try await site.notifications(of: site.bob).count == 1)
        }
    }

    @Test("pictures are hidden if a rule refuses them")
    func pictures() async throws {
        try await Site.use { site in
            try await site.federation.remember(Site.person("bea"))
            #expect(site.blog.accounts.account(named: "bea@b.example")?.remoteAvatar != nil)
            var change = RuleChange()
            change.refusesPictures = true
            let rule = try await site.federationAdmin.change("b.example", change, by: .user(site.alice)).rule
            #expect(rule.kind == .accept && !site.federation.isBlocked(host: "b.example"))
            try await eventually("no picture is shown") {
                site.blog.accounts.account(named: "bea@b.example")?.remoteAvatar == nil
            }
        }
    }

    @Test("only allowed instances federate if an admin wants that, and nobody is forgotten")
    func allowed() async throws {
        try await Site.use { site in
            let federation = site.federation
            try await federation.remember(Site.person("bea"))
            try await site.federationAdmin.change("friend.example", RuleChange(.allow), by: .user(site.alice))
            let since = site.blog.index.read { $0.federation.settingID }
            try await site.federationAdmin.changeSetting(by: .user(site.alice)) { $0.isOnlyForAllowed = true }
            try await eventually("the setting is known") { federation.isBlocked(host: "b.example") }
            #expect(!federation.isBlocked(host: "x.friend.example") && !federation.isBlocked(host: "blog.example"))
            #expect(federation.isBlocked(host: "ann@b.example") && !federation.isBlocked(host: "ann@friend.example"))
            #expect(!federation.refusesPictures(from: "pictures.example"), "it may store those of an allowed server")
            try await site.federationMaintenance.runMaintenance()
            #expect(federation.person("bea@b.example") != nil)
            #expect(site.blog.index.read { $0.federation.settingID } == since, "it tells since when federation is on")
            #expect(federation.setting?.needsSignatures == true, "everybody could read everything otherwise")
            // The choice survives that federation is turned off and on.
            try await site.federationAdmin.turnOff(by: site.alice)
            try await site.federationAdmin.turnOn(by: site.alice)
            #expect(federation.setting?.isOnlyForAllowed == true)
            await expectProblem(.notAllowed) {
                try await site.federationAdmin.changeSetting(by: .user(site.bob)) { $0.isOnlyForAllowed = false }
            }
        }
    }

    @Test("a list is applied as a whole or not at all")
    func imports() async throws {
        try await Site.use { site in
            await site.receive(.follow("bob"))
            try await site.federationAdmin.change("strict.example", RuleChange(.block), by: .user(site.alice))
            try await site.federationAdmin.change(
                "soft.example", RuleChange(.limit, comment: "mine"), by: .user(site.alice))
            let hosts = (0..<1_000).map { "s\($0).example" } + ["b.example", "blog.example", "ex***le.com"]
            let text = (["strict.example,silence", "soft.example,suspend"] + hosts).joined(separator: "\n")
            let found = try await site.federationAdmin.prepareImport(text, by: .user(site.alice))
            #expect(found.new.count == 1_001 && found.stricter.examples == ["soft.example"])
            #expect(found.weaker.examples == ["strict.example"] && found.leftOut.reasons.count == 2)
            #expect(found.people.map { $0.name } == ["bob"] && found.people.first?.follows == 1)
            #expect(try await site.federationAdmin.storedRules().count == 2, "nothing has happened yet")
            // The server dies after the list was confirmed, and another one goes on.
            let id = try #require(found.id)
            let confirmed = RuleImport.confirmed(id)
            try await site.blog.database.commit(BlogTransaction([.write(confirmed, to: FederationSpaces.rules)]))
            try await eventually("the import is known") {
                !site.blog.index.read(\.federation.rules.unfinishedImports).isEmpty
            }
            try? await site.federationMaintenance.runMaintenance()
            try await eventually("all rules are there") { try await site.federationAdmin.storedRules().count == 1_003 }
            try await eventually("nothing of the import is left") {
                site.blog.index.read(\.federation.rules.unfinishedImports).isEmpty
            }
            var block = HostRule(.block, "soft.example", comment: "mine")
            block.remember(HostRule(.limit, "soft.example", comment: "mine"))
            #expect(try await site.federationAdmin.rule(for: "soft.example")?.rule == block)
            #expect(try await site.federationAdmin.rule(for: "strict.example")?.rule.kind == .block)
            #expect(
                try await site.federationAdmin.prepareImport(text, by: .operator("olga")).id == nil,
                "it changes nothing now")
        }
    }

    @Test("a list that nobody applies in time has no effect")
    func lateImport() async throws {
        try await Site.use { site in
            let found = try await site.federationAdmin.prepareImport("a.example", by: .user(site.alice))
            let id = try #require(found.id)
            await site.test.store.pass(milliseconds: 3_600_000)
            await expectProblem(.notFound) { try await site.federationAdmin.applyImport(id, by: .user(site.alice)) }
            let next = try #require(try await site.federationAdmin.prepareImport("a.example", by: .user(site.alice)).id)
            await expectProblem(.notAllowed) { try await site.federationAdmin.applyImport(next, by: .user(site.bob)) }
            try await site.federationAdmin.applyImport(next, by: .user(site.alice))
            #expect(try await site.federationAdmin.storedRules().map(\.rule.host) == ["a.example"])
            await expectProblem(.notFound) { try await site.federationAdmin.applyImport(next, by: .user(site.alice)) }
        }
    }

    @Test("repeatedly reading the federation overview causes no further writes")
    func overview() async throws {
        let store = CountingStore()
        let blog = Microblog(store: store, settings: Microblog.Settings())
        // The first look finds out whether all servers are upgraded.
        for _ in 1...3 { _ = try await blog.federationAdmin.overview() }
        #expect(store.count.withLock { $0 } <= 1)
    }
}

/// Counts the operations that need an entry in the cluster's log.
private struct CountingStore: SharedTupleStore, TupleStoreWrapper {
    final class Count: Sendable {
        private let number = Mutex(0)
        func withLock<Result: Sendable>(_ body: (inout Int) -> Result) -> Result { number.withLock { body(&$0) } }
    }

    private let whole: InMemoryTupleStore
    let base: any TupleStore
    let count: Count
    var clock: ClusterClock { whole.clock }

    init() {
        let store = InMemoryTupleStore()
        (whole, base, count) = (store, store, Count())
    }

    private init(_ former: CountingStore, _ base: any TupleStore) {
        (whole, self.base, count) = (former.whole, base, former.count)
    }

    func acting(as credential: Credential) -> any TupleStore { Self(self, whole.acting(as: credential)) }

    func perform(
        _ operation: TupleSpace.Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        count.withLock { $0 += 1 }
        return try await base.perform(operation, key: key)
    }
}
