import Federation
import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Rules against spam")
struct SpamRuleTests {
    private static func rules(_ rules: inout SpamRules) {
        (rules.words, rules.mentions) = (["Free  Coins\r\n\r\nass", "FREE COINS", "荒らし"], 2)
        rules.links = ["https://www.Spam.example/", "chat.example/invite", "bücher.example"]
    }

    @Test(
        "words and links match in any spelling, but not as parts of others",
        arguments: [
            ("FREE\n coins!", true), ("ｆｒｅｅ co\u{200B}ins", true), ("free **co**ins", true), ("これは荒らしです", true),
            ("see (a.SPAM.example/x).", true), ("[news](https://good.example@spam.example:8/)", true),
            ("https://chat.example/Invite/7?x", true), ("https://xn--bcher-kva.example", true),
            ("@a @b @c@d.example", true),
            ("a class with free coinsurance", false), ("https://nospam.example https://spam.example.org", false),
            ("https://chat.example/invited", false), ("@a @A @bea@spam.example", false),
        ])
    func matching(text: String, isRefused: Bool) throws {
        var (rules, details) = (SpamRules(), PostDetails())
        Self.rules(&rules)
        details.isMarkdown = true
        var post = Post(id: TupleID(0), user: "bob", topic: .none, message: text)
        post.details = details
        #expect(try (SpamFilter(rules.checked()).reason(toRefuse: post) != nil) == isRefused)
    }

    @Test("local and remote posts and edits are refused, and admins see them without private text")
    func refusing() async throws {
        try await FederatedMicroblog.use { site in
            try await site.blog.spam.changeRules(by: .user(site.alice), Self.rules)
            let own = try await site.post("hello")
            await expectProblem(.invalid) { _ = try await site.post("@carol secret free coins", .direct) }
            await expectProblem(.invalid) {
                try await site.blog.posts.edit(own, "spam.example", PostDetails(), as: site.bob)
            }
            let spam = try FederatedMicroblog.note(
                "<a href=\"https://spam.example/x\">news</a>", id: "https://b.example/p/2")
            #expect(await site.receive(.post(spam, answers: nil)) == .done)
            #expect(site.federation.post(uri: spam.id) == nil)
            await site.receive(.post(try FederatedMicroblog.note("harmless"), answers: nil))
            await site.receive(.edit(try FederatedMicroblog.note("free <b>coins</b>", updated: "2026-01-01T00:00:00Z")))
            let wave = try await site.blog.spam.find(.init(), by: .user(site.alice))
            #expect(wave.authors.flatMap(\.posts).map(\.excerpt) == ["harmless", "hello"])
            let refused = try await site.blog.spam.refusedPosts()
            #expect(
                refused.map(\.reason) == [
                    .word("Free Coins"), .link("spam.example"), .link("spam.example"), .word("Free Coins"),
                ])
            #expect(refused.first?.excerpt == "free coins" && refused.last?.excerpt == "")
            try await site.blog.accounts.deleteAccount(of: site.bob, password: TestMicroblog.password)
            #expect(try await site.blog.spam.refusedPosts().allSatisfy { $0.author.isRemote })
        }
    }

    @Test("only admins change the rules, and rules and records have limits")
    func limits() async throws {
        try await FederatedMicroblog.use { site in
            let (spam, admin) = (site.blog.spam, Administrator.user(site.alice))
            await expectProblem(.notAllowed) { try await spam.changeRules(by: .user(site.bob), Self.rules) }
            let longest = (0..<BlogLimits.refusedWords).map {
                String("\($0)\(String(repeating: "x", count: 999))".prefix(BlogLimits.refusedWordBytes))
            }
            try await spam.changeRules(by: admin) { $0.words = longest }
            await expectProblem(.invalid) { try await spam.changeRules(by: admin) { $0.words.append("more") } }
            await expectProblem(.conflict) { try await spam.changeRules(from: 0, by: admin, Self.rules) }
            try await spam.changeRules(by: admin, Self.rules)
            await expectProblem(.invalid) { try await spam.changeRules(by: admin) { $0.links = ["no link"] } }
            for number in 0...BlogLimits.refusedPosts {
                await expectProblem(.invalid) { _ = try await site.post("ass \(number)") }
            }
            let refused = try await spam.refusedPosts()
            #expect(refused.count == BlogLimits.refusedPosts && refused.last?.excerpt == "ass 1")
        }
    }
}
