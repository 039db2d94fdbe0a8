@testable import BlogActions
import BlogIndexing
@testable import BlogModel
@testable import Microblog
@testable import MicroblogFixtures
import Testing

@Suite("Names as people write them")
struct WrittenNameTests {
    private func draft(_ message: String, _ visibility: Visibility = .public) -> Draft {
        var draft = Draft(message: message)
        draft.visibility = visibility
        draft.details.isMarkdown = true
        return draft
    }

    @Test("A post is refused if its markup leaves open who reads it")
    func unclear() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await blog.posts.post(draft("_thanks @carol_", .direct), as: bob)
            _ = try await blog.accounts.create(
                name: "carol_", password: TestMicroblog.password, role: .user, by: "a test")
            try await blog.site.change("board", .isPrivate(true), by: "a test")
            try await blog.site.change("board", .reader("carol_", true), by: "a test")
            let plain = ["_see #board_", "__#board__", "#bo&#97;rd", "#tea#board", "#tea/#board"].map {
                Draft(message: $0)
            }
            let formatted = ["**#board**s", "#board`s`", "[#board](https://c.example)"].map { draft($0) }
            for unclear in plain + formatted + [draft("_thanks @carol_", .direct)] {
                await expectProblem(.invalid) { _ = try await blog.posts.post(unclear, as: bob) }
            }
            let post = try await blog.posts.publish(draft(#"_thanks @carol\__ **#board**"#), as: bob).original
                .post
            #expect(post.mentioned.map(\.name) == ["carol_"] && post.topic == "board")
        }
    }

    @Test("A handle with an umlaut mentions the account at the encoded host")
    func umlaut() async throws {
        try await FederatedMicroblog.use { site in
            try await site.letFollow(FederatedMicroblog.person("amt", at: "xn--bcher-kva.example"), as: site.bob)
            for visibility in [Visibility.public, .direct] {
                let status = try await site.blog.posts.publish(draft("@amt@Bücher.example", visibility), as: site.bob)
                #expect(status.original.post.mentioned.map(\.name) == ["amt@xn--bcher-kva.example"])
            }
        }
    }

    @Test("A mention is replaced as a whole, and its new name is no markup")
    func replacing() {
        let text = draft("").details.replacingMentions(in: #"é _a ＠bob\_@here\.example b_ `@c`"#) { _ in "bob_" }
        #expect(text == #"é _a ＠bob\_ b_ `@c`"#)
    }
}
