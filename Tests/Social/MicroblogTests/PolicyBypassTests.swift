@testable import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

/// Attempts to exceed one's rights through the tuplespace's own interfaces. None of the microblog's code runs there,
/// only the policies.
@Suite("Ways around rights")
struct PolicyBypassTests {
    private func expectRefused(
        _ comment: Comment, sourceLocation: SourceLocation = #_sourceLocation, _ body: () async throws -> Void
    ) async {
        await #expect(comment, sourceLocation: sourceLocation) { try await body() } throws: {
            ($0 as? Failure).map { [.notAllowed, .statementFailed].contains($0.code) } ?? false
        }
    }

    @Test("nobody writes or takes any kind of record without an account")
    func anonymous() async throws {
        try await TestMicroblog.use { test in
            let admin = test.store.acting(as: .operator)
            let fallback = try await admin.policy(of: nil).policy
            try await expectClosed(Tuple([.string("")]), in: "anything", under: fallback)
            for shape in Records.all {
                let policy = try await admin.policy(of: shape.space).policy ?? fallback
                // A policy might mistake the empty name for that of an anonymous caller.
                for name in ["", "alice"] {
                    try await expectClosed(sample(of: shape, filledWith: name), in: shape.space, under: policy)
                }
            }
        }
    }

    /// Expects that the same anonymous write and take succeed without the policy, and fail with it.
    private func expectClosed(_ tuple: Tuple, in space: String, under policy: Policy?) async throws {
        let store = InMemoryTupleStore()
        let nobody = store.acting(as: .anonymous)
        let comment: Comment = "\(tuple.fields) in \(space)"
        let template = Template(tuple.fields.map { .literal($0) })
        func write() async throws { _ = try await nobody.write(tuple, to: space, key: nil) }
        func take() async throws -> Int {
            try await nobody.takeAll(template, from: space, page: Page(limit: 9)).tuples.count
        }
        try await write()
        #expect(try await take() == 1, comment)

        try await write()
        _ = try await store.acting(as: .operator).setPolicy(policy, of: space)
        await expectRefused(comment, write)
        #expect(try await unlessForbidden(take) ?? 0 == 0, comment)
    }

    private func sample(of shape: RecordShape, filledWith text: String) -> Tuple {
        Tuple(
            shape.fields.map { field -> Value in
                switch field {
                case .tag(let tag): .string(tag)
                case .prefix(let prefix): .string(prefix + "1")
                case .column: .string(text)
                }
            })
    }

    @Test("nobody can read secrets: passwords, sessions, the cluster's secret, others' bookmarks")
    func secrets() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            // Something in each of them.
            _ = try await blog.database.clusterSecret()
            let post = try await blog.posts.post(.init(message: "hi"), as: bob)
            try await blog.posts.mark(post, .bookmark, true, as: bob)
            _ = try await blog.accounts.invite(as: .user, by: alice)
            _ = try await blog.moderation.report("bob", [post], category: "spam", comment: "", as: alice)
            try await blog.site.change("news", .restricted(true), by: "alice")
            try await blog.posts.edit(post, "ho", PostDetails(), as: bob)
            _ = try await blog.pictures.upload(PicturesOfPostsTests.picture, description: "", as: bob)
            for (space, arity) in [
                ("relations", 5), ("media", 6),
                ("credentials", 7), ("sessions", 6), ("settings", 2), ("own", 3), ("audit", 4), ("topics", 2),
                ("invitations", 4),
                ("reports", 5),
            ] {
                let any = Template(Array(repeating: .any, count: arity))
                #expect(try await test.raw("starling-server").count(any, in: space).count > 0, "\(space) is empty")
                for reader in [nil, "mallory"] as [AccountName?] {
                    let store = test.raw(reader?.text)
                    let found =
                        try await unlessForbidden {
                            try await store.readAll(any, from: space, page: Page(limit: 100)).tuples
                        } ?? []
                    let count = try await unlessForbidden { try await store.count(any, in: space).count } ?? 0
                    #expect(found.isEmpty && count == 0, "\(reader ?? "nobody") in \(space)")
                }
            }
            #expect(try await test.raw("bob").count(Template([.any, .any, .any]), in: "own").count == 1)
        }
    }

    @Test("nobody posts, deletes, changes or follows in another's name")
    func others() async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            let id = try await test.microblog.posts.post(.init(message: "mine"), as: bob)
            let mallory = test.raw("mallory")
            let forged = PostTuple.plain(user: "bob", topic: "t", message: "I resign")
            await expectRefused("a post") { _ = try await mallory.write(forged, to: "blog", key: nil) }
            await expectRefused("by a transaction") {
                _ = try await mallory.run(
                    Transaction([
                        .init(
                            .always, [.write(space: "blog", .init(forged.fields.map { .value($0) }), lease: .forever)])
                    ]))
            }
            #expect(try await unlessForbidden { try await mallory.take(id, from: "blog") }?.tuple == nil)
            await expectRefused("a change") { _ = try await mallory.replace(id, in: "blog", with: forged) }
            #expect(
                try await unlessForbidden { try await mallory.renew(id, in: "blog", lease: .milliseconds(1)) }?
                    .isPresent != true)
            await expectRefused("a follow") {
                _ = try await mallory.write(
                    Tuple([.string("follow"), .string("bob"), .string("mallory")]), to: "relations", key: nil)
            }
            #expect(try await test.microblog.timelines.status(id, for: nil).original.post.message == "mine")
        }
    }

    @Test("nobody gives themselves a role, a session, a token, a topic or another policy")
    func promotion() async throws {
        try await TestMicroblog.use { test in
            let mallory = test.raw("mallory")
            let account = Tuple([.string("mallory"), .string("mallory"), .string("admin"), .string("active"), .map([])])
            await expectRefused("a role") { _ = try await mallory.write(account, to: "accounts", key: nil) }
            let own = Template([.literal(.string("mallory")), .any, .any, .any, .any])
            _ = try await unlessForbidden { try await mallory.takeAll(own, from: "accounts", page: Page(limit: 1)) }
            #expect(try await test.raw("starling-server").count(own, in: "accounts").count == 1)
            let session = ["0123", "alice", "browser", "", "read write", ""].map { Value.string($0) }
            await expectRefused("a session") { _ = try await mallory.write(Tuple(session), to: "sessions", key: nil) }
            await expectRefused("a topic") {
                _ = try await mallory.write(
                    Tuple([.string("poster"), .string("news"), .string("mallory")]), to: "topics", key: nil)
            }
            await expectRefused("a policy") { _ = try await mallory.setPolicy(nil, of: "blog") }
            await expectRefused("a token") {
                _ = try await mallory.setToken(TokenRecord(digest: Secret.digest("x"), user: "alice", roles: ["admin"]))
            }
        }
    }

    @Test("only its posters can post in a restricted topic, and only its readers can see a private topic")
    func topics() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            for topic in ["news", "board"] { try await blog.site.change(topic, .restricted(true), by: "alice") }
            try await blog.site.change("board", .isPrivate(true), by: "alice")
            for topic in ["news", "board"] { try await blog.site.change(topic, .poster("bob", true), by: "alice") }
            let news = try await blog.posts.post(.init(message: "extra", topic: "news"), as: bob)
            let secret = try await blog.posts.post(.init(message: "between us", topic: "board"), as: bob)
            await expectRefused("a post") {
                _ = try await blog.posts.post(.init(message: "x", topic: "news"), as: carol)
            }
            await expectRefused("raw") {
                _ = try await test.raw("carol").write(
                    PostTuple.plain(user: "carol", topic: "board", message: "x"), to: "blog", key: nil)
            }

            #expect(try await blog.timelines.status(news, for: nil).original.post.message == "extra")
            for reader in [nil, "carol"] as [AccountName?] {
                await expectProblem(.notFound) {
                    _ = try await blog.timelines.status(secret, for: reader.map(Reader.member))
                }
                #expect(
                    try await blog.timelines.statuses(.everything, StatusPage(), for: reader.map(Reader.member))
                        .statuses.map(\.id) == [
                            news
                        ])
                #expect(
                    try await blog.timelines.statuses(.topic("board"), StatusPage(), for: reader.map(Reader.member))
                        .statuses.isEmpty)
                let raw = test.raw(reader?.text)
                #expect(try await raw.count(Timeline.topic("board").template, in: "blog").count == 0)
                #expect(
                    try await raw.read(
                        Timeline.topic("board").template, from: "blog", timeout: .none, consistency: .linearizable
                    ).tuple == nil)
            }
            // Nor what others do with it.
            await expectProblem(.notFound) { try await blog.posts.mark(secret, .boost, true, as: carol) }
            await expectProblem(.notFound) {
                _ = try await blog.posts.post(.init(message: "re", inReplyTo: secret), as: carol)
            }
            try await blog.site.change("board", .reader("carol", true), by: "alice")
            #expect(try await blog.timelines.status(secret, for: "carol").original.post.message == "between us")
            // Replies to it stay in the topic, whatever hashtags they have.
            try await blog.site.change("board", .poster("carol", true), by: "alice")
            for message in ["see #12", "see #tea"] {
                let answer = try await blog.posts.post(.init(message: message, inReplyTo: secret), as: carol)
                #expect(try await blog.timelines.status(answer, for: "carol").original.post.topic == "board")
            }
        }
    }

    @Test("a like that names the wrong author does not notify that user")
    func forgedNotices() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let id = try await blog.posts.post(.init(message: "hi"), as: bob)
            // Carol is told that her post, which is bob's, was liked.
            let forged = Tuple([.string("favourite"), .string("mallory"), .int(Int64(id.rawValue)), .string("carol")])
            _ = try await test.raw("mallory").write(forged, to: "relations", key: nil)
            let carol = try await test.signIn("carol")
            try await eventually("the index has heard") {
                try await blog.timelines.status(id, for: nil).original.post.favourites == 1
            }
            #expect(try await blog.notifications.notifications(of: carol, StatusPage()).isEmpty)
        }
    }

    @Test("only a post's author can set its details, edit history and parent")
    func forgedClaims() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let id = try await blog.posts.post(.init(message: "hi"), as: bob)
            let answer = try await blog.posts.post(.init(message: "ho", inReplyTo: id), as: carol)
            let (number, answered) = (Value.int(Int64(id.rawValue)), Value.int(Int64(answer.rawValue)))
            let warning = Value.map([.init(key: "warning", value: .string("shame"))])
            let mallory = test.raw("mallory")
            var last = Position(index: 0, ordinal: 0)
            for fields in [
                [.string("details"), .string("mallory"), number, warning],
                [.string("edit"), .string("mallory"), number, .string("I confess"), .map([])],
                [.string("reply"), .string("mallory"), number, answered, .string("carol")],
                [.string("reply"), .string("mallory"), answered, number, .string("bob")],
            ] as [[Value]] {
                last = try await mallory.write(Tuple(fields), to: "relations", key: nil).position
            }
            // Removing a false claim changes nothing either.
            let reply = Template([.literal(.string("reply")), .literal(.string("mallory")), .any, .any, .any])
            #expect(try await mallory.takeAll(reply, from: "relations", page: Page(limit: 9)).tuples.count == 2)
            _ = try await blog.posts.post(.init(message: "later", inReplyTo: answer), as: bob)
            let post = try await blog.timelines.status(id, for: nil).original.post
            #expect(post.details == PostDetails() && post.edited == nil && post.parent == nil && post.replies == 1)
            #expect(try await blog.timelines.history(of: id, for: nil).map(\.message) == ["hi"] && last.index > 0)
            #expect(try await blog.timelines.context(of: id, for: nil).descendants.map(\.id).first == answer)
        }
    }

    @Test("forged replies and likes do not crowd out a user's real notifications")
    func drowning() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hi"), as: carol)
            let mallory = test.raw("mallory")
            for number in [Int64.max, 7, Int64(post.rawValue)] {
                for fields in [
                    [.string("reply"), .string("mallory"), .int(number), .int(Int64(post.rawValue)), .string("carol")],
                    [.string("favourite"), .string("mallory"), .int(number &+ 1), .string("carol")],
                ] as [[Value]] {
                    _ = try await mallory.write(Tuple(fields), to: "relations", key: nil)
                }
            }
            // A real like, after all the forged ones.
            try await blog.posts.mark(post, .favourite, true, as: bob)
            let page = StatusPage(limit: 1)
            #expect(try await blog.notifications.notifications(of: carol, page).map(\.account.name) == ["bob"])
            #expect(try await blog.timelines.status(post, for: nil).original.post.replies == 0)
            try await blog.notifications.clearNotifications(of: carol)
            #expect(try await blog.notifications.notifications(of: carol, page).isEmpty)
            let answer = try await blog.posts.post(.init(message: "ho", inReplyTo: post), as: bob)
            #expect(try await blog.notifications.notifications(of: carol, page).map(\.status?.id) == [answer])
            _ = try await blog.posts.delete(answer, as: bob)
            #expect(try await blog.notifications.notifications(of: carol, page).isEmpty)
        }
    }

    @Test("tuples that are written and taken again do not accumulate in the index")
    func traces() async throws {
        try await TestMicroblog.use { test in
            let (blog, mallory) = (test.microblog, test.raw("mallory"))
            let before = blog.index.read { ($0.topics.count, $0.people.count) }
            var last = try await test.signIn("mallory").account.id
            for round in 0..<20 {
                let words = (0..<100).map { "#w\(round)x\($0)" }.joined(separator: " ")
                let post = try await mallory.write(
                    PostTuple.plain(user: "mallory", topic: "t\(round)", message: words), to: "blog", key: nil)
                _ = try await mallory.take(post.id, from: "blog")
                for fields in [
                    [.string("follow"), .string("mallory"), .string("nobody\(round)")],
                    [.string("favourite"), .string("mallory"), .int(Int64(round)), .string("x")],
                    [.string("details"), .string("mallory"), .int(Int64(round)), .map([])],
                ] as [[Value]] {
                    last = try await mallory.write(Tuple(fields), to: "relations", key: nil).id
                    _ = try await mallory.take(last, from: "relations")
                }
            }
            // This tuple reaches the index after all the others.
            let mark = try await mallory.write(
                Tuple([.string("follow"), .string("mallory"), .string("bob")]), to: "relations", key: nil)
            _ = try await mallory.write(
                PostTuple.plain(user: "mallory", topic: "end", message: "x"), to: "blog", key: nil)
            try await eventually("the index has seen it all") {
                blog.index.read { $0.facts[mark.id] != nil && $0.topics["end"] != nil }
            }
            let after = blog.index.read { ($0.topics.count, $0.people.count) }
            // At most one post's words at a time; and mallory.
            #expect(after.0 <= before.0 + 52 && after.1 <= before.1 + 2, "\(before) \(after)")
            #expect(blog.index.read { $0.marks.isEmpty && $0.followers.followed.count == 1 })
        }
    }

    @Test("a post disappears from timelines when its tuple is replaced by one that is not a post")
    func replaced() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            let old = try await blog.posts.post(.init(message: "old"), as: try await test.signIn("bob"))
            let mallory = test.raw("mallory")
            let new = try await mallory.write(
                PostTuple.plain(user: "mallory", topic: "t", message: "x"), to: "blog", key: nil)
            try await eventually("it is there") { blog.accounts.counts(of: "mallory", isForOutsider: false).posts == 1 }
            _ = try await mallory.replace(new.id, in: "blog", with: Tuple([.string("mallory"), .int(0)]))
            try await eventually("it has gone") {
                try await blog.timelines.statuses(.everything, StatusPage(limit: 1), for: nil).newest == old
            }
        }
    }

    @Test("neither a different case nor a hashtag gets a post into a restricted topic")
    func topicsByOtherWays() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.site.change("news", .restricted(true), by: "alice")
            try await blog.site.change("news", .poster("bob", true), by: "alice")
            try await blog.relationships.follow(topic: "news", true, as: carol)
            _ = try await blog.posts.post(.init(message: "extra", topic: "news"), as: bob)
            let mallory = try await test.signIn("mallory")
            await expectRefused("by capitals") {
                _ = try await blog.posts.post(.init(message: "by capitals", topic: "News"), as: mallory)
            }
            _ = try await blog.posts.post(.init(message: "by a word #news", topic: "x"), as: mallory)
            let topic = try await blog.timelines.statuses(.topic("news"), StatusPage(), for: nil)
            #expect(topic.statuses.map(\.original.post.message) == ["extra"])
            let home = try await blog.timelines.statuses(.home, StatusPage(), for: "carol")
            #expect(home.statuses.map(\.original.post.message) == ["extra"])

            try await blog.site.change("news", .isPrivate(true), by: "alice")
            try await blog.site.change("news", .reader("bob", true), by: "alice")
            #expect(blog.timelines.topics(like: "new", limit: 9, for: "mallory", now: 0).isEmpty)
            #expect(blog.timelines.topic("news", for: nil, now: 0).summary.posts == 0)
            #expect(blog.timelines.topics(like: "new", limit: 9, for: "bob", now: 0).map(\.name) == ["news"])
        }
    }

    @Test("a private topic's name ignores case, for posting and for reading")
    func capitals() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.site.change("board", .isPrivate(true), by: "a test")
            // Nor do admins have to know its spelling.
            try await blog.site.change("BOARD", .reader("CAROL", true), by: "a test")
            #expect(try await blog.site.rights(of: "Board").readers == ["carol"])
            #expect(try await blog.site.topicsForSome() == ["board"])

            // Phones begin every word with a capital.
            let drafts = [
                Draft(message: "salaries", topic: "Board"), .init(message: "salaries", topic: "BOARD"),
                .init(message: "salaries #Board"),
            ]
            for draft in drafts {
                let id = try await blog.posts.post(draft, as: bob)
                #expect(try await blog.timelines.status(id, for: "carol").original.post.topic == "board")
                await expectProblem(.notFound) { _ = try await blog.timelines.status(id, for: nil) }
            }
            #expect(try await test.raw(nil).count(Timeline.everyone.template, in: "blog").count == 0)
            #expect(try await blog.timelines.statuses(.by("bob"), StatusPage(), for: nil).statuses.isEmpty)
            #expect(blog.timelines.timeline(.topic("BOARD"), for: "carol") == .topic("board"))
            #expect(blog.timelines.timeline(.topic("BOARD"), for: nil) == .topic("BOARD"))

            // One with a capital of its own has its rights under the folded name, too, which policies look for.
            try await blog.site.change("Kontor", .restricted(true), by: "a test")
            #expect(try await blog.site.topicsForSome() == ["Kontor", "board"])
            for name in ["Kontor", "kontor"] {
                let right = Template.strings(TopicRight.restricted, name)
                #expect(try await test.raw(BlogSpaces.server).count(right, in: BlogSpaces.topics).count == 1, "\(name)")
            }
            await expectRefused("by no capitals") {
                _ = try await blog.posts.post(.init(message: "x", topic: "kontor"), as: bob)
            }
            try await blog.site.change("kontor", .restricted(false), by: "a test")
            #expect(try await blog.site.topicsForSome() == ["board"])

            // A post that was written before the topic was private, or by an operator.
            let old = PostTuple.plain(user: "bob", topic: "Board", message: "bonuses")
            let id = try await test.store.acting(as: .operator).write(old, to: "blog", key: nil).id
            try await eventually("the index has heard") { blog.index.read { $0.posts[id] != nil } }
            for reader in [nil, "mallory"] as [AccountName?] {
                await expectProblem(.notFound) {
                    _ = try await blog.timelines.status(id, for: reader.map(Reader.member))
                }
            }
            #expect(blog.accounts.counts(of: "bob", isForOutsider: false).posts == 0)

            // Importing the same post again adds nothing.
            var export = AccountExport()
            export.posts = [.init(time: nil, topic: "Board", message: "salaries")]
            #expect(try await blog.imports.importData(export, as: bob).posts == 0)
        }
    }

    @Test("a hashtag that is used only in a private topic is not revealed, not even by its capitalization")
    func privateWords() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.site.change("board", .isPrivate(true), by: "a test")
            _ = try await blog.posts.post(.init(message: "We buy #QuuxCorp", topic: "board"), as: bob)
            #expect(blog.timelines.topic("quuxCORP", for: nil, now: 0).summary == .init(name: "quuxCORP"))
            #expect(blog.timelines.topic("quuxCORP", for: "bob", now: 0).summary.name == "QuuxCorp")
        }
    }

    @Test("the minimum and maximum ids find nothing, even after forged replies name them")
    func extremeNumbers() async throws {
        try await TestMicroblog.use { test in
            let (blog, mallory) = (test.microblog, try await test.signIn("mallory"))
            // Streams pass these on to everybody who listens at that moment.
            for post in [0, -1] as [Int64] {
                let reply = Tuple([.string("reply"), .string("mallory"), .int(post), .int(1), .string("carol")])
                _ = try await test.raw("mallory").write(reply, to: "relations", key: nil)
            }
            for id in [TupleID.zero, .max] {
                await expectProblem(.notFound) { _ = try await blog.timelines.status(id, for: "mallory") }
                await expectProblem(.notFound) { _ = try await blog.timelines.context(of: id, for: nil) }
                await expectProblem(.notFound) { try await blog.posts.mark(id, .boost, true, as: mallory) }
                await expectProblem(.notFound) { _ = try await blog.posts.delete(id, as: mallory) }
                #expect(try await blog.pictures.image(id) == nil)
                #expect(try await blog.notifications.notice(NotificationID(id), for: "carol") == nil)
                #expect(!blog.timelines.hasHashtag("t", id))
            }
        }
    }

    @Test("gaps in pages and search results do not reveal the posts of a private topic")
    func gaps() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.site.change("board", .isPrivate(true), by: "alice")
            let open = try await blog.posts.post(.init(message: "the merger of two rivers", topic: "maps"), as: bob)
            let secret = try await blog.posts.post(.init(message: "the merger #maps", topic: "board"), as: bob)
            _ = try await blog.posts.mark(secret, .boost, true, as: bob)
            let page = StatusPage(limit: 1)
            for selection in [PostSelection.everything, .topic("maps"), .by("bob")] {
                let list = try await blog.timelines.statuses(selection, page, for: nil)
                #expect(list.statuses.map(\.id) == [open] && list.newest == open, "\(selection)")
            }
            let carol = try await test.signIn("carol")
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            #expect(try await blog.timelines.statuses(.home, page, for: "carol").newest == open)
            #expect(try await blog.timelines.statuses(.everything, page, for: "bob").newest == secret)
            try await eventually("both are indexed") {
                ((try? await blog.timelines.search("merger", limit: 9, for: "bob")) ?? []).map(\.id) == [secret, open]
            }
            #expect(try await blog.timelines.search("merger", limit: 1, for: nil).map(\.id) == [open])
            #expect(try await blog.timelines.search("merger", limit: 1, offset: 1, for: nil).isEmpty)
        }
    }

    @Test("signing out everywhere invalidates authorization codes that were not yet redeemed")
    func codes() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let wish = ApplicationGrant(
                client: "c", application: "an app", redirect: "app://x", scopes: .all, challenge: "")
            let codes = [try await blog.sessions.grant(wish, by: bob), try await blog.sessions.grant(wish, by: bob)]
            func redeem(_ code: String) async throws -> NewSession {
                try await blog.sessions.redeem(
                    code, client: "c", redirect: "app://x", verifier: nil, hasShownSecret: true)
            }
            #expect(try await redeem(codes[0]).user.name == "bob")
            #expect(await blog.sessions.isSignedIn(bob))
            _ = try await blog.moderation.signOut("bob", by: test.signIn("alice"))
            await expectProblem(.notAllowed) { _ = try await redeem(codes[1]) }
            #expect(await !blog.sessions.isSignedIn(bob))
        }
    }

    @Test("an ordinary user cannot change roles or suspend accounts through the microblog's API")
    func ownRole() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for name in ["bob", "BOB", "carol"] as [AccountName] {
                await expectProblem(.notAllowed, "\(name)") {
                    _ = try await blog.accounts.setRole(.admin, of: name, by: bob)
                }
                await expectProblem(.notAllowed, "\(name)") {
                    _ = try await blog.accounts.setStanding(.suspended, of: name, by: bob)
                }
            }
        }
    }
}
