@testable import BlogIndexing
import Federation
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Spam waves and held accounts")
struct SpamWaveTests {
    private func mention(
        _ site: FederatedMicroblog, _ text: String, by name: String, at host: String = "b.example",
        created: UInt64? = nil, isPublic: Bool = true
    ) async throws {
        var person = FederatedMicroblog.person(name, at: host)
        person.created = created
        let readers = ["\(FederatedMicroblog.address)/users/bob"] + (isPublic ? ["as:Public"] : [])
        let note = try FederatedMicroblog.note(text, id: "\(person.id)/\(text.count)", to: readers)
        #expect(await site.receive(.post(note, answers: nil), by: person) == .done)
    }

    private func found(_ site: FederatedMicroblog, _ narrow: (inout SpamWave.Query) -> Void) async throws -> [String] {
        var query = SpamWave.Query()
        narrow(&query)
        return try await site.blog.spam.find(query, by: .user(site.alice)).authors.map(\.account.shortName).sorted()
    }

    @Test("a held account reaches nobody, also after a restart, and its release loses nothing")
    func holding() async throws {
        try await FederatedMicroblog.use { site in
            let spam = site.blog.spam
            try await spam.changeRules(by: .user(site.alice)) { $0.hold = .young }
            try await mention(site, "hello", by: "bea")
            try await mention(site, "a secret", by: "bea", isPublic: false)
            await site.receive(.follow("bob"))
            await site.receive(.like(try site.known(await site.post("mine"))))
            #expect(try await site.notifications(of: site.bob).isEmpty)
            try await mention(site, "hello", by: "old", created: 1)
            #expect(try await found(site) { $0.state = .held } == ["bea"])
            let other = Microblog(store: site.test.store)
            try await site.test.following(other) { #expect(other.spam.isHeld("bea@b.example")) }
            await expectProblem(.notAllowed) { try await spam.release("bea@b.example", by: .user(site.bob)) }
            try await spam.release("bea@b.example", by: .user(site.alice))
            try await mention(site, "thank you all", by: "bea")
            #expect(try await site.notifications(of: site.bob).count == 6)
            #expect(spam.heldCount == 0)
        }
    }

    @Test("no instance fills the queue, and blocked accounts leave it")
    func bounded() {
        let table = SuspensionTable()
        for number in 0..<BlogLimits.heldAccounts / 2 {
            let person = FederatedMicroblog.person("s\(number)")
            table.set(.held, of: AccountName(person.name), isPresent: true)
            table.set(person, isPresent: true, HostRules())
        }
        #expect(!table.hasRoom(toHoldFrom: "b.example") && table.hasRoom(toHoldFrom: "c.example"))
        table.evaluate(FederatedMicroblog.person("s0"), HostRules([HostRule(.block, "s0@b.example")]))
        #expect(table.hasRoom(toHoldFrom: "b.example"))
    }

    @Test("a wave is found by word, instance and age, but never by private text")
    func finding() async throws {
        try await FederatedMicroblog.use { site in
            try await mention(site, "BITCOINS", by: "new", at: "a.c.example", created: site.blog.clock.now.milliseconds)
            try await mention(site, "old coins", by: "old", created: 1)
            try await mention(site, "private coins", by: "shy", isPublic: false)
            _ = try await site.post("@carol coins", .direct)
            #expect(try await found(site) { $0.text = "coin" } == ["new", "old"])
            #expect(try await found(site) { $0.instance = "C.example" } == ["new"])
            #expect(try await found(site) { $0.accountDays = 7 } == ["new", "shy"])
            _ = try await site.post("coins", .unlisted)
            let (spam, names) = (site.blog.spam, ["new@a.c.example", "bob"] as [AccountName])
            await expectProblem(.notAllowed) { _ = try await spam.find(.init(), by: .user(site.bob)) }
            let outcome = try await spam.perform(.suspend, on: names + ["alice"], by: .user(site.alice))
            #expect(outcome.done == 2 && outcome.failures.map(\.item) == ["alice"])
            #expect(try await found(site) { $0.state = .suspended } == ["bob", "new"])
            #expect(try await spam.perform(.restore, on: names, by: .user(site.alice)).done == 2)
            #expect(try await found(site) { $0.text = "coin" } == ["bob", "new", "old"])
        }
    }

    @Test("moderators block instances, but leave the allow list to admins")
    func moderators() async throws {
        try await FederatedMicroblog.use { site in
            _ = try await site.blog.accounts.setRole(.moderator, of: "carol", by: site.alice)
            let (carol, rules) = (try await site.test.signIn("carol"), site.federationAdmin)
            try await rules.set(HostRule(.block, "b.example"), by: carol)
            await expectProblem(.notAllowed) { try await rules.set(HostRule(.allow, "b.example"), by: carol) }
            try await rules.removeRule(for: "b.example", by: carol)
            try await rules.set(HostRule(.allow, "c.example"), by: site.alice)
            await expectProblem(.notAllowed) { try await rules.removeRule(for: "c.example", by: carol) }
        }
    }
}
