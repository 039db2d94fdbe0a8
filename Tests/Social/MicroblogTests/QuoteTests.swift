@testable import AccountArchives
@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Quotes")
struct QuoteTests {
    private func draft(
        _ message: String, quoting id: TupleID, by author: AccountName = "bob", _ visibility: Visibility = .public
    ) -> Draft {
        var draft = Draft(message: message)
        draft.quoted = QuotedAddress(id, url: "https://starling.example/@\(author)/\(id)")
        draft.visibility = visibility
        return draft
    }

    private func quote(_ id: TupleID, for reader: AccountName?, _ blog: Microblog) async throws -> Quote? {
        try await blog.timelines.status(id, for: reader.map(Reader.member)).original.post.quote
    }

    @Test("Each reader sees the quoted post as they may, at each server")
    func readers() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let mallory = try await test.signIn("mallory")
            let post = try await blog.posts.post(.init(message: "Earl Grey", topic: "tea"), as: bob)
            let made = try await blog.posts.publish(draft("Look at this", quoting: post), as: carol)
            #expect(made.original.post.quote?.status?.original.post.ownText == "Earl Grey")
            /// - Parameter text: nil if the quoted post is not sent at all.
            func expect(_ state: Quote.State, _ text: String?, for reader: AccountName? = "mallory") async throws {
                let second = Microblog(store: test.store)
                try await test.following(second) {
                    for server in [blog, second] {
                        let quote = try await quote(made.id, for: reader, server)
                        #expect(quote?.state == state && quote?.status?.original.post.message == text, "\(state)")
                    }
                }
            }
            for reader in [nil, "bob", "mallory"] as [AccountName?] {
                try await expect(.accepted, "Earl Grey", for: reader)
            }
            try await blog.relationships.relate("bob", .mute, true, as: mallory)
            try await expect(.mutedAccount, "Earl Grey")
            try await blog.relationships.relate("bob", .block, true, as: mallory)
            try await expect(.blockedAccount, "")
            try await blog.relationships.relate("mallory", .block, true, as: bob)
            try await expect(.unauthorized, nil)
            try await blog.posts.edit(post, "Lady Grey", PostDetails(), as: bob)
            try await expect(.accepted, "Lady Grey", for: nil)
            try await blog.posts.delete(post, canUndo: true, as: bob)
            try await expect(.deleted, nil, for: nil)
            try await blog.posts.restore(post, as: bob)
            try await expect(.accepted, "Lady Grey", for: nil)
            try await blog.site.change("tea", .isPrivate(true), by: "a test")
            try await eventually("the topic is private") { blog.index.read { !$0.topicRights.isEmpty } }
            try await expect(.unauthorized, nil, for: nil)
        }
    }

    @Test("The author of the quoted post is notified, finds the quotes, and can withdraw the post")
    func withdrawing() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "Earl Grey"), as: bob)
            let quote = try await blog.posts.post(draft("Look", quoting: post), as: carol)
            func told(_ user: SignedInUser) async throws -> [NotificationKind] {
                try await blog.notifications.notifications(of: user, StatusPage()).map(\.notification.kind)
            }
            func expect(_ ids: [TupleID], _ state: Quote.State) async throws {
                let status = try await blog.timelines.status(post, for: nil).original.post
                let found = try await blog.timelines.statuses(.quotes(of: post), StatusPage(), for: "bob").statuses
                #expect(status.quotes == ids.count && found.map(\.id) == ids)
                let shown = try await self.quote(quote, for: nil, blog)
                #expect(shown?.state == state && (shown?.status != nil) == !ids.isEmpty)
            }
            #expect(try await told(bob) == [.quote])
            try await expect([quote], .accepted)
            try await blog.posts.edit(post, "Lady Grey", PostDetails(), as: bob)
            #expect(try await told(carol) == [.quotedUpdate])
            // A user who is also mentioned gets only the mention.
            let second = try await blog.posts.post(draft("@bob yes", quoting: post, .private), as: carol)
            #expect(try await told(bob) == [.mention, .quote])
            try await blog.posts.delete(second, as: carol)

            await expectProblem(.notAllowed) { try await blog.posts.withdraw(from: quote, as: carol) }
            await expectProblem(.notFound) { try await blog.posts.withdraw(from: post, as: bob) }
            await expectProblem(.notFound) { try await blog.posts.withdraw(from: quote, quoted: quote, as: bob) }
            // A block by the author of the quote does not protect it.
            try await blog.relationships.relate("bob", .block, true, as: carol)
            _ = test.actions.take()
            for _ in 1...2 { try await blog.posts.withdraw(from: quote, as: bob) }
            #expect(test.actions.take() == [.add(.withdrawnQuote(by: "bob", post: quote, of: post))])
            try await blog.relationships.relate("bob", .block, false, as: carol)
            try await expect([], .revoked)
            let content = try await blog.timelines.status(quote, for: nil).original.post
            #expect(content.message == "Look")
            try await blog.posts.withdraw(from: quote, false, as: bob)
            try await expect([quote], .accepted)
            try await blog.posts.delete(quote, as: carol)
            #expect(try await blog.timelines.status(post, for: nil).original.post.quotes == 0)
        }
    }

    @Test("Authors decide who may quote a post, and only they may quote one that not everybody can read")
    func policies() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            func expectRefusal(_ words: String, _ id: TupleID, by user: SignedInUser = carol) async {
                do {
                    _ = try await blog.posts.post(draft("x", quoting: id), as: user)
                    Issue.record("this was not refused: \(words)")
                } catch { #expect("\(error)".contains(words), "\(error)") }
            }
            var own = Draft(message: "mine")
            own.quotePolicy = .nobody
            let post = try await blog.posts.post(own, as: bob)
            await expectRefusal("does not let others", post)
            _ = try await blog.posts.post(draft("again", quoting: post), as: bob)
            try await blog.posts.setQuotePolicy(.followers, of: post, as: bob)
            await expectRefusal("Only people who follow @bob", post)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            let quote = try await blog.posts.post(draft("well", quoting: post), as: carol)
            await expectProblem(.notAllowed) { try await blog.posts.setQuotePolicy(.everybody, of: post, as: carol) }
            // Another server has not heard of the change yet.
            try await blog.posts.setQuotePolicy(.nobody, of: post, as: bob)
            let fact = Fact.quotePolicy(by: "bob", post: post, .nobody)
            let tuple = try #require(blog.index.read { $0.claims.all(of: post)?.quoteTuples.policy })
            blog.index.change { $0.factIndexer.change(fact, tuple, isPresent: false) }
            await expectRefusal("does not let others", post)
            #expect(try await self.quote(quote, for: nil, blog)?.state == .accepted)

            var closed: [Visibility: TupleID] = [:]
            for visibility in [Visibility.private, .direct] {
                var draft = Draft(message: "for @carol")
                draft.visibility = visibility
                closed[visibility] = try await blog.posts.post(draft, as: bob)
            }
            let (hidden, direct) = (try #require(closed[.private]), try #require(closed[.direct]))
            await expectRefusal("only its author can quote it", hidden)
            await expectRefusal("for mentioned people only", direct, by: bob)
            await expectRefusal("does not exist", hidden, by: try await test.signIn("mallory"))
            let narrowed = try await blog.posts.publish(draft("x", quoting: hidden), as: bob)
            #expect(narrowed.original.post.visibility == .private)
            await expectProblem(.invalid) {
                _ = try await blog.posts.post(draft("x", quoting: quote, by: "carol", .direct), as: bob)
            }
            _ = try await blog.posts.post(draft("@carol x", quoting: quote, by: "carol", .direct), as: bob)
            try await blog.relationships.relate("carol", .block, true, as: bob)
            let open = try await blog.posts.post(.init(message: "for all"), as: bob)
            await expectRefusal("one of you blocks the other", open)
        }
    }

    @Test("Clients that do not know quotes see the address, and nobody else does")
    func addresses() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let post = try await blog.posts.post(.init(message: "Earl Grey"), as: bob)
            let url = "https://starling.example/@bob/\(post)"
            var poll = draft("Tea?", quoting: post)
            poll.details.question = .poll(try Poll(options: ["yes", "no"], lasting: 600, from: blog.clock.now))
            for (draft, words, message) in [
                (draft("Look", quoting: post), "Look", "Look\n\nRE: \(url)"),
                (draft(" ", quoting: post), "", "RE: \(url)"),
                (draft("See \(url), please", quoting: post), "See \(url), please", "See \(url), please"),
                (poll, "Tea?", "Tea?\n\nRE: \(url)\n- yes\n- no"),
            ] {
                let quote = try await blog.posts.publish(draft, as: bob)
                #expect(quote.original.post.ownText == words && quote.original.post.message == message)
                let tuples = try await test.raw(nil).readAll(
                    Timeline.everyone.template, from: "blog", page: Page(only: quote.id)
                ).tuples
                #expect(tuples.first?.tuple.fields[2] == .string(message))
            }
            // A changed text keeps the quote. Apps that edit descriptions send the whole message.
            let quote = try await blog.posts.post(draft("Look", quoting: post), as: bob)
            for message in ["Look here", "Look here\n\nRE: \(url)"] {
                try await blog.posts.edit(quote, message, PostDetails(), as: bob)
                let content = try await blog.timelines.status(quote, for: nil).original.post
                #expect(content.message == "Look here\n\nRE: \(url)" && content.quote?.state == .accepted)
            }
            let versions = try await blog.timelines.history(of: quote, for: nil).map(\.message)
            #expect(versions == ["Look", "Look here"])
            let exported = try await blog.exports.export(of: bob).posts.last
            #expect(exported?.message == "Look here\n\nRE: \(url)" && exported?.quotes?.id == post.description)
        }
    }

    @Test("A scheduled post keeps its quote, and is published without it if the quoted post is gone")
    func later() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let time = BlogClock().now + 3_600_000
            var posts: [TupleID] = []
            for word in ["one", "two"] {
                let post = try await blog.posts.post(.init(message: word), as: bob)
                posts.append(post)
                var draft = draft("I like \(word)", quoting: post)
                draft.quotePolicy = .nobody
                let later = try await blog.posts.schedule(draft, at: time, as: carol)
                #expect(try blog.posts.scheduledPost(later.id, of: carol).draft.quoted == draft.quoted)
            }
            try await blog.posts.delete(posts[1], as: bob)
            try await blog.posts.postScheduled(upTo: time)
            let made = try await blog.timelines.statuses(.by("carol"), StatusPage(), for: nil).statuses
            #expect(Set(made.map(\.original.post.ownText)) == ["I like one", "I like two"])
            #expect(made.compactMap { $0.original.post.quote?.post } == [posts[0]])
            #expect(made.allSatisfy { $0.original.post.quotePolicy == .nobody })
        }
    }

    @Test("A quote by a program counts only if the author's policy allows it, and earlier quotes stay")
    func programs() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "Earl Grey"), as: bob)
            let early = try await blog.posts.post(draft("early", quoting: post), as: carol)
            try await blog.posts.setQuotePolicy(.nobody, of: post, as: bob)
            let late = try await blog.posts.post(.init(message: "late"), as: carol)
            let fact = Fact.quote(by: "carol", post: late, of: post)
            let id = try await test.raw("carol").write(Tuple(fact.fields), to: fact.space, key: nil).id
            try await eventually("the claim is known") { blog.index.read { $0.facts[id] != nil } }
            for reader in [nil, "bob"] as [AccountName?] {
                #expect(try await quote(early, for: reader, blog)?.state == .accepted)
                let shown = try await quote(late, for: reader, blog)
                #expect(shown?.state == .rejected && shown?.status == nil)
            }
            #expect(try await blog.timelines.status(post, for: nil).original.post.quotes == 1)
            let told = try await blog.notifications.notifications(of: bob, StatusPage())
            #expect(told.map(\.status?.id) == [early])
        }
    }

    @Test("A quote shows nothing while one of the two authors blocks the other, so nobody keeps it by a block")
    func blocks() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "Earl Grey"), as: bob)
            let quote = try await blog.posts.post(draft("Look", quoting: post), as: carol)
            func expect(_ state: Quote.State) async throws {
                for reader in [nil, "mallory"] as [AccountName?] {
                    let shown = try await self.quote(quote, for: reader, blog)
                    #expect(shown?.state == state && (shown?.status != nil) == (state == .accepted))
                }
                let count = try await blog.timelines.status(post, for: nil).original.post.quotes
                #expect(count == (state == .accepted ? 1 : 0))
            }
            for (name, user) in [("bob", carol), ("carol", bob)] as [(AccountName, SignedInUser)] {
                try await expect(.accepted)
                try await blog.relationships.relate(name, .block, true, as: user)
                try await expect(.rejected)
                try await blog.relationships.relate(name, .block, false, as: user)
            }
        }
    }

    @Test("No preview, export or search leads from a withdrawn quote to the quoted post")
    func traces() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.previews.turn(on: true, by: try await test.signIn("alice"))
            let post = try await blog.posts.post(.init(message: "Earl Grey"), as: bob)
            let quote = try await blog.posts.post(draft("Look", quoting: post), as: carol)
            // The servers may not know this address as the site's own. Then they make a preview of the page.
            let url = "https://starling.example/@bob/\(post)"
            let link = try await blog.posts.post(.init(message: "See \(url)"), as: bob)
            let remark = try await blog.posts.post(.init(message: "Yes\n\nRE: https://a.example/@ann/7"), as: bob)
            var card = PreviewCard(link: url)
            card.title = "Earl Grey"
            let claim = blog.previews.claim(for: try #require(PreviewedLink(url[...])))
            #expect(try await claim.take(for: .seconds(60)))
            try await blog.previews.keep(card, picture: nil, after: claim)
            func title(_ id: TupleID) async throws -> String? {
                try await blog.timelines.status(id, for: nil).original.post.card?.title
            }
            try await eventually("the preview is there") { try await title(link) != nil }

            let former = try await blog.exports.export(of: carol)
            #expect(former.posts.first?.quotes?.id == post.description)
            try await blog.posts.withdraw(from: quote, as: bob)
            #expect(try await title(quote) == nil)
            let exported = try await blog.exports.export(of: carol).posts.first
            #expect(exported?.message == "Look" && exported?.quotes == nil)
            let again = try await blog.imports.importData(former, as: carol)
            #expect(again.posts == 0 && again.knownPosts == 1, "\(again)")
            for (text, ids) in [
                ("look", [quote]), ("has:quote", [quote]), ("has:link", [remark, link]), ("starling", [link]),
                ("ann", [remark]), ("-has:link", [quote, post]),
            ] {
                try await eventually("'\(text)' finds \(ids)") {
                    (try? await blog.timelines.search(text, limit: 9, for: nil).map(\.id)) == ids
                }
            }
        }
    }

    @Test("Strangers do not learn from a refusal that a hidden post quotes something")
    func silence() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "Earl Grey"), as: bob)
            let hidden = try await blog.posts.post(draft("Look", quoting: post, .private), as: carol)
            let plain = try await blog.posts.post(.init(message: "Look"), as: carol)
            let mallory = try await test.signIn("mallory")
            for id in [hidden, plain, TupleID(7)] {
                await expectProblem(.notFound) { try await blog.posts.withdraw(from: id, as: mallory) }
            }
        }
    }

    @Test("The tuples of quotes are those of the first version that had them")
    func format() {
        for (fact, fields) in [
            (Fact.quote(by: "bob", post: 9, of: 7), [.string("quote"), .string("bob"), .int(9), .int(7)]),
            (
                .quotePolicy(by: "bob", post: 9, .followers),
                ["quote-policy", "bob"].map { .string($0) } + [.int(9), .string("followers")]
            ),
            (
                .withdrawnQuote(by: "ann", post: 9, of: 7),
                ["withdrawn-quote", "ann"].map { .string($0) } + [.int(9), .int(7)]
            ),
        ] as [(Fact, [Value])] {
            #expect(fact.fields == fields && Fact(fields) == fact && fact.space == "relations")
        }
    }

    @Test("Posts that quote each other end after one level, and nobody claims a quote for others")
    func circle() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var ids: [TupleID] = []
            for word in ["one", "two"] { ids.append(try await blog.posts.post(.init(message: word), as: bob)) }
            for (post, quoted) in [(ids[0], ids[1]), (ids[1], ids[0]), (ids[1], ids[1])] {
                for name in ["mallory", "bob"] as [AccountName] {
                    let fact = Fact.quote(by: name, post: post, of: quoted)
                    let id = try await test.raw(name.text).write(Tuple(fact.fields), to: fact.space, key: nil).id
                    try await eventually("the claim is known") { blog.index.read { $0.facts[id] != nil } }
                    guard name == "mallory", post == ids[0] else { continue }
                    #expect(try await quote(post, for: nil, blog) == nil)
                }
            }
            let first = try await quote(ids[0], for: nil, blog)
            #expect(first?.post == ids[1] && first?.status?.original.post.quote?.post == ids[1])
            #expect(first?.status?.original.post.quote?.status == nil)
        }
    }
}
