@testable import BlogFederation
import BlogStore
import Federation
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Shared blocklists")
struct SharedBlocklistTests {
    private struct SharedList {
        let site: FederatedMicroblog
        var address = "https://lists.example/one"
        var service: BlocklistService { site.blog.blocklists }

        @discardableResult
        func serve(_ bytes: some Sequence<UInt8>) async throws -> BlocklistSubscription {
            try await service.request(address, by: .user(site.alice))
            try await service.refresh(at: site.blog.clock.now) { _ in .file(Array(bytes)) }
            return try await service.downloaded(address, within: .zero)
        }

        func accept(_ text: String) async throws {
            let version = try #require(try await serve(text.utf8).pending)
            try await service.accept(address, version: version.id, by: .user(site.alice))
        }

        func rules() async throws -> String {
            try await site.federationAdmin.storedRules().map { "\($0.rule.kind) \($0.rule.host.dropLast(8))" }.joined(
                separator: ", ")
        }
    }

    @Test("a list is taken back without touching the site's own rules or those of other lists")
    func ownership() async throws {
        try await FederatedMicroblog.use { site in
            let (one, two) = (SharedList(site: site), SharedList(site: site, address: "https://lists.example/two"))
            try await site.federationAdmin.set(HostRule(.allow, "a.example"), by: site.alice)
            let text = "a.example\nx.a.example\nb.example\nc.example\nd.example\nblog.example"
            #expect(try await one.serve(text.utf8).skipped == 1)
            #expect(try await one.rules() == "allow a")
            try await one.accept(text)
            try await two.accept("#domain,#severity\nb.example,silence\nx.c.example,silence")
            #expect(try await one.rules() == "allow a, block b, block c, block d, limit x.c")
            #expect(site.federation.isBlocked(host: "x.c.example"))
            await expectProblem(.invalid) {
                try await site.federationAdmin.removeRule(for: "d.example", by: site.alice)
            }
            try await site.federationAdmin.set(HostRule(.block, "d.example"), by: site.alice)
            await expectProblem(.notAllowed) { try await one.service.unsubscribe(one.address, by: .user(site.bob)) }
            try await one.service.unsubscribe(one.address, by: .user(site.alice))
            #expect(try await one.rules() == "allow a, limit b, block d, limit x.c")
        }
    }

    @Test("a moderator cannot undo a listed block, not even by a rule for a domain above or below it")
    func moderators() async throws {
        try await FederatedMicroblog.use { site in
            try await SharedList(site: site).accept("x.b.example")
            _ = try await site.blog.accounts.setRole(.moderator, of: "carol", by: site.alice)
            let (carol, rules) = (try await site.test.signIn("carol"), site.federationAdmin)
            for rule in [
                HostRule(.limit, "b.example"), HostRule(.limit, "y.x.b.example"), HostRule(.block, "x.b.example"),
            ] {
                await expectProblem(.notAllowed) { try await rules.set(rule, by: carol) }
            }
            try await rules.set(HostRule(.limit, "c.example"), by: carol)
            try await rules.set(HostRule(.block, "b.example"), by: carol)
            try await rules.set(HostRule(.limit, "b.example"), by: site.alice)
        }
    }

    @Test("lists are read however they were saved, and a broken download changes nothing")
    func downloads() async throws {
        try await FederatedMicroblog.use { site in
            let list = SharedList(site: site)
            try await list.accept("a.example\nb.example")
            let broken = [
                "", "[]", "#domain\n", "<html>\nc.example\nd.example", "[\n\"a.example\",\n\"c.example\",", "{}",
                "a.example\n\0", "Bad\ngateway\nc.example",
            ]
            for text in broken { #expect(try await list.serve(text.utf8).problem == .unreadable, "\(text)") }
            let wide: [UInt8] = [0xFF, 0xFE] + "a.example\r\nb.example".utf8.flatMap { [$0, 0] }
            let latin: [UInt8] = Array("a.example\rb.example # caf".utf8) + [0xE9]
            let texts = [
                "\u{FEFF}Severity;Domain\r\nsuspend;A.example\r\n;b.example", #"[{"domain":"a.example"},"b.example"]"#,
            ]
            for bytes in [wide, latin] + texts.map({ Array($0.utf8) }) {
                #expect(try await list.rules() == "block a, block b")
                let result = try await list.serve(bytes)
                #expect(result.problem == nil && result.pending == nil && result.applied?.count == 2)
            }
        }
    }

    @Test("an update waits for an admin if it ends follows or drops most entries")
    func updates() async throws {
        try await FederatedMicroblog.use { site in
            let list = SharedList(site: site)
            await site.receive(.follow("bob"))
            try await list.accept("a.example\nc.example")
            try await list.serve("c.example\nd.example\ne.example".utf8)
            let short = try #require(try await list.serve("c.example".utf8).pending)
            let text = "b.example\nc.example\nd.example"
            #expect(try await list.service.preview(list.serve(text.utf8))?.people.map(\.name) == ["bob"])
            await expectProblem(.conflict) {
                try await list.service.accept(list.address, version: short.id, by: .user(site.alice))
            }
            #expect(try await list.rules() == "block c, block d, block e")
            try await list.accept(text)
            #expect(try await list.rules() == "block b, block c, block d")
        }
    }

    @Test("after a restore, the update of one list does not lift the blocks of a list that the backup lacks")
    func restored() async throws {
        try await FederatedMicroblog.use { site in
            let (one, two) = (SharedList(site: site), SharedList(site: site, address: "https://lists.example/two"))
            try await one.accept("a.example")
            try await two.accept("c.example")
            var lists = try await two.service.read()
            lists.all[1].applied = nil
            try await two.service.save(lists, BlogTransaction())
            #expect(try await one.serve("a.example".utf8).pending != nil)
            #expect(try await one.rules() == "block a, block c")
            try await two.accept("c.example")
            #expect(try await one.serve("a.example".utf8).pending == nil)
        }
    }

    @Test("one server downloads a list once a day, and another finishes an interrupted change")
    func servers() async throws {
        try await FederatedMicroblog.use { site in
            let (list, other) = (SharedList(site: site), Microblog(store: site.test.store).blocklists)
            try await list.accept("a.example")
            var downloads = 0
            func download(_: String) -> BlocklistService.Download {
                downloads += 1
                return .failure("HTTP 500")
            }
            let tomorrow = site.blog.clock.now + .days(1)
            try await list.service.refresh(at: tomorrow) { address in
                await #expect(throws: Never.self) { try await other.refresh(at: tomorrow, download) }
                return download(address)
            }
            try await other.refresh(at: site.blog.clock.now, download)
            #expect(try await list.rules() == "block a" && downloads == 1)
            var lists = try await other.read()
            (lists.all, lists.isSettled) = ([], false)
            try await list.service.save(lists, BlogTransaction())
            try await other.refresh(at: tomorrow, download)
            #expect(try await list.rules().isEmpty)
        }
    }
}
