@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Who may read a post")
struct VisibilityTests {
    /// Alice follows bob, who writes one post of each kind to carol; mallory is anybody.
    private struct Scene {
        var test: TestMicroblog
        var blog: Microblog { test.microblog }
        var posts: [Visibility: TupleID] = [:]

        static func use(_ body: (Scene) async throws -> Void) async throws {
            try await TestMicroblog.use { test in
                var scene = Scene(test: test)
                let (alice, bob) = (try await test.signIn("alice"), try await test.signIn("bob"))
                try await test.microblog.relationships.relate("bob", .follow, true, as: alice)
                for visibility in Visibility.allCases {
                    var draft = Draft(message: "\(visibility) word for @carol #tea")
                    draft.visibility = visibility
                    scene.posts[visibility] = try await test.microblog.posts.post(draft, as: bob)
                }
                try await body(scene)
            }
        }

        func kinds(_ selection: PostSelection, for reader: AccountName?) async throws -> Set<Visibility> {
            let statuses = try await blog.timelines.statuses(selection, StatusPage(), for: reader.map(Reader.member))
                .statuses
            return kinds(of: statuses.map(\.original.id))
        }

        func kinds(of ids: [TupleID]) -> Set<Visibility> { Set(posts.filter { ids.contains($0.value) }.keys) }
    }

    private static let readers: [(name: AccountName?, sees: Set<Visibility>)] = [
        (nil, [.public, .unlisted]), ("mallory", [.public, .unlisted]), ("alice", [.public, .unlisted, .private]),
        ("carol", Set(Visibility.allCases)), ("bob", Set(Visibility.allCases)),
    ]

    @Test("everybody can reply in a restricted topic, and admins can post there")
    func restrictedAnswers() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            try await blog.site.change("news", .restricted(true), by: "a test")
            try await blog.site.change("news", .poster("bob", true), by: "a test")
            let post = try await blog.posts.post(
                .init(message: "big news", topic: "news"), as: try await test.signIn("bob"))
            let answer = try await blog.posts.post(
                .init(message: "well", inReplyTo: post), as: try await test.signIn("carol"))
            #expect(try await blog.timelines.status(answer, for: nil).original.post.topic == .none)
            let other = try await blog.posts.post(.init(message: "more news", topic: "news"), as: alice)
            #expect(
                try await blog.timelines.statuses(.topic("news"), StatusPage(), for: nil).statuses.map(\.id) == [
                    other, post,
                ])
        }
    }

    @Test("a reply inherits its parent's topic only if everybody may read the parent")
    func topicsOfAnswers() async throws {
        try await Scene.use { scene in
            let carol = try await scene.test.signIn("carol")
            for (asked, id) in scene.posts {
                for visibility in Visibility.allCases {
                    var draft = Draft(message: "well", inReplyTo: id)
                    draft.visibility = visibility
                    let answer = try await scene.blog.posts.publish(draft, as: carol).original.post
                    #expect(answer.topic == (asked.isClosed ? .none : "tea"), "\(visibility) to \(asked)")
                }
            }
            let topics = scene.blog.timelines.topics(like: "", limit: 10, for: nil, now: 0).map(\.name)
            #expect(topics.sorted() == ["general", "tea"])
        }
    }

    @Test("a post's visibility decides who sees it by id, on its author's page and in timelines")
    func reading() async throws {
        try await Scene.use { scene in
            let blog = scene.blog
            for (reader, sees) in Self.readers {
                for (visibility, id) in scene.posts {
                    let status = try? await blog.timelines.status(id, for: reader.map(Reader.member))
                    #expect((status != nil) == sees.contains(visibility), "\(reader ?? "nobody"): \(visibility)")
                    if let status { #expect(status.original.post.visibility == visibility) }
                }
                let own = try await scene.kinds(.by("bob"), for: reader)
                #expect(own == sees, "\(reader ?? "nobody")")
                for selection in [PostSelection.everything, .topic("tea")] {
                    #expect(try await scene.kinds(selection, for: reader) == [.public], "\(reader ?? "nobody")")
                }
            }
            #expect(try await scene.kinds(.home, for: "alice") == [.public, .unlisted, .private])
            #expect(try await scene.kinds(.home, for: "bob") == Set(Visibility.allCases))
            #expect(blog.accounts.counts(of: "bob", isForOutsider: false).posts == 2)
            let forAll = [Visibility.public, .unlisted].compactMap { scene.posts[$0] }
            #expect(blog.accounts.counts(of: "bob", isForOutsider: false).lastPost == forAll.max())
        }
    }

    @Test("posts in a private topic are left out of post counts until the topic is public again")
    func privateTopics() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var posts: [TupleID] = []
            func post(_ topic: String, _ visibility: Visibility = .public) async throws {
                var draft = Draft(message: "one for the #board", topic: topic)
                draft.visibility = visibility
                posts.append(try await blog.posts.post(draft, as: bob))
            }
            func expect(_ count: Int) async throws {
                try await eventually("\(count) count") {
                    blog.accounts.counts(of: "bob", isForOutsider: false).posts == count
                }
                #expect(blog.site.counts(now: 0).posts == count)
            }
            try await post("tea")
            for visibility in [Visibility.public, .unlisted, .private] { try await post("board", visibility) }
            try await expect(3)
            try await blog.site.change("board", .isPrivate(true), by: "a test")
            try await expect(1)
            let written = try await test.raw("bob").write(
                PostTuple.plain(user: "bob", topic: "board", message: "from a program"), to: "blog", key: nil)
            try await blog.posts.delete(posts[1], as: bob)
            try await expect(1)
            try await blog.posts.delete(written.id, as: bob)
            try await blog.site.change("board", .isPrivate(false), by: "a test")
            try await expect(2)
        }
    }

    @Test("raw tuples reveal only public posts, and users cannot write to the space of limited posts")
    func tuples() async throws {
        try await Scene.use { scene in
            for reader in [nil, "mallory", "alice", "carol"] as [AccountName?] {
                let raw = scene.test.raw(reader?.text)
                let posts = try await raw.readAll(Timeline.everyone.template, from: "blog", page: Page(limit: 10))
                    .tuples
                #expect(posts.map(\.id) == [scene.posts[.public]])
                let any = Template(Array(repeating: .any, count: 5))
                #expect(try await scene.test.raw("starling-server").count(any, in: "limited").count > 0)
                let found = try await unlessForbidden {
                    try await raw.readAll(any, from: "limited", page: Page(limit: 10)).tuples
                }
                #expect(found?.isEmpty ?? true, "\(reader ?? "nobody")")
                let forged = Tuple([.string("bob"), .string("x"), .string("never said"), .int(0), .map([])])
                let failure = await #expect(throws: Failure.self) {
                    _ = try await raw.write(forged, to: "limited", key: nil)
                }
                #expect(failure?.code == .notAllowed)
            }
        }
    }

    @Test("limited posts in their first tuple format are still read correctly")
    func format() async throws {
        try await TestMicroblog.use { test in
            func entry(_ key: String, _ value: Value) -> Value.MapEntry { .init(key: key, value: value) }
            let details: [Value.MapEntry] = [
                entry("audience", .list([.string("carol")])), entry("language", .string("en")),
                entry("old", .bool(true)), entry("sensitive", .bool(true)), entry("visibility", .string("direct")),
                entry("warning", .string("the ending")),
            ]
            let id = TupleID(1_600_000_000_000 << 16 | 0x8000)
            let tuple = Tuple([
                .string("bob"), .string("tea"), .string("it was the gardener"), .int(Int64(id.rawValue)), .map(details),
            ])
            _ = try await test.raw(BlogSpaces.server).write(tuple, to: "limited", key: nil)
            try await eventually("carol sees it") {
                (try? await test.microblog.timelines.status(id, for: "carol")) != nil
            }
            let post = try await test.microblog.timelines.status(id, for: "carol").original.post
            #expect(post.details.warning == "the ending" && post.details.isSensitive && post.details.language == "en")
            #expect(post.visibility == .direct && post.message == "it was the gardener" && post.topic == "tea")
            await expectProblem(.notFound) { _ = try await test.microblog.timelines.status(id, for: "alice") }
        }
    }

    @Test("named users are notified, and nobody can reply to, like or boost a post that they may not read")
    func acting() async throws {
        try await Scene.use { scene in
            let blog = scene.blog
            let (carol, mallory) = (try await scene.test.signIn("carol"), try await scene.test.signIn("mallory"))
            let told = try await blog.notifications.notifications(of: carol, StatusPage()).compactMap { $0.status?.id }
            #expect(scene.kinds(of: told) == Set(Visibility.allCases))
            let (direct, unlisted) = (try #require(scene.posts[.direct]), try #require(scene.posts[.unlisted]))
            for mark in [Mark.favourite, .boost, .bookmark] {
                await expectProblem(.notFound) { try await blog.posts.mark(direct, mark, true, as: mallory) }
            }
            await expectProblem(.notFound) {
                _ = try await blog.posts.post(.init(message: "me too", inReplyTo: direct), as: mallory)
            }
            await expectProblem(.notAllowed) { try await blog.posts.mark(direct, .boost, true, as: carol) }
            try await blog.posts.mark(unlisted, .boost, true, as: carol)

            // The author of the parent can read a reply, whether or not it names them.
            var answer = Draft(message: "thank you", inReplyTo: direct)
            answer.visibility = .direct
            let id = try await blog.posts.post(answer, as: carol)
            #expect(try await blog.timelines.status(id, for: "bob").original.post.message == "thank you")
            #expect(try await blog.timelines.context(of: direct, for: "bob").descendants.map(\.id) == [id])
            await expectProblem(.notFound) { _ = try await blog.timelines.status(id, for: "alice") }
        }
    }

    @Test("a report includes a direct post only if the reporter may read it, and a moderator can then delete it")
    func reporting() async throws {
        try await Scene.use { scene in
            let blog = scene.blog
            let (alice, carol) = (try await scene.test.signIn("alice"), try await scene.test.signIn("carol"))
            let mallory = try await scene.test.signIn("mallory")
            let direct = try #require(scene.posts[.direct])
            for reporter in [mallory, carol] {
                _ = try await blog.moderation.report("bob", [direct], category: "other", comment: "", as: reporter)
            }
            #expect(try await blog.moderation.reports(for: alice).reports.map(\.posts) == [[], [direct]])
            #expect(try await blog.posts.delete(direct, as: alice).user == "bob")
            await expectProblem(.notFound) { _ = try await blog.timelines.status(direct, for: "bob") }
        }
    }

    @Test("a reply to a post that is not public reveals neither that post nor its author")
    func traces() async throws {
        try await Scene.use { scene in
            let (blog, carol) = (scene.blog, try await scene.test.signIn("carol"))
            let direct = try #require(scene.posts[.direct])
            let answer = try await blog.posts.post(.init(message: "in public", inReplyTo: direct), as: carol)
            #expect(try await !blog.timelines.status(answer, for: "bob").original.post.readerState[.isParentGone])
            #expect(try await blog.timelines.status(answer, for: "mallory").original.post.readerState[.isParentGone])

            let open = try #require(scene.posts[.public])
            for visibility in [Visibility.direct, .public] {
                var draft = Draft(message: "an answer", inReplyTo: open)
                draft.visibility = visibility
                _ = try await blog.posts.post(draft, as: carol)
            }
            #expect(try await blog.timelines.status(open, for: "mallory").original.post.replies == 1)
        }
    }

    @Test("a content warning does not bypass a restricted topic, and an import skips posts in such a topic")
    func restricted() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.site.change("news", .restricted(true), by: "a test")
            // A poster may also post with a warning, however the topic is spelled.
            let ball = "Fu\u{DF}ball"
            for change in [TopicChange.restricted(true), .poster("bob", true)] {
                try await blog.site.change(ball, change, by: "a test")
            }
            try await eventually("the index knows who may") { blog.site.rights(of: ball, for: nil)?.posters == ["bob"] }
            var allowed = Draft(message: "a goal", topic: ball)
            allowed.details.warning = "the result"
            _ = try await blog.posts.post(allowed, as: bob)
            try await eventually("the index has heard") { blog.site.rights(of: "news", for: nil) != nil }
            var draft = Draft(message: "#news of mine")
            draft.details.warning = "careful"
            let failure = await #expect(throws: Failure.self) { _ = try await blog.posts.post(draft, as: bob) }
            #expect(failure?.code == .notAllowed)
            var file = AccountExport()
            file.posts = ["#news of old", "plain"].map { .init(time: 1_600_000_000_000, message: $0) }
            let result = try await blog.imports.importData(file, as: bob)
            #expect(result.posts == 1 && !result.leftOut.isEmpty)
        }
    }

    @Test("an edit keeps the visibility, and adding a content warning hides the text from raw tuple clients")
    func changing() async throws {
        try await Scene.use { scene in
            let (blog, bob) = (scene.blog, try await scene.test.signIn("bob"))
            for (visibility, id) in scene.posts {
                try await blog.posts.edit(id, "changed", PostDetails(), as: bob)
                let status = try await blog.timelines.status(id, for: "carol")
                #expect(status.original.post.message == "changed" && status.original.post.visibility == visibility)
                #expect(status.original.post.edited != nil)
            }
            await expectProblem(.notFound) {
                _ = try await blog.timelines.status(try #require(scene.posts[.private]), for: nil)
            }

            let id = try #require(scene.posts[.public])
            var details = PostDetails()
            details.warning = "the ending"
            try await blog.posts.edit(id, "the gardener", details, as: bob)
            try await eventually("the post has moved") {
                (try? await blog.timelines.status(id, for: nil))?.original.post.details.warning == "the ending"
            }
            #expect(try await scene.kinds(.everything, for: nil) == [.public])
            #expect(try await scene.test.raw(nil).count(Template([.any, .any, .any]), in: "blog").count == 0)

            for (_, id) in scene.posts {
                _ = try await blog.posts.delete(id, as: bob)
                await expectProblem(.notFound) { _ = try await blog.timelines.status(id, for: "bob") }
            }
            let any = Template(Array(repeating: .any, count: 5))
            #expect(try await scene.test.raw(BlogSpaces.server).count(any, in: "limited").count == 0)
        }
    }

    @Test("a block hides both users from each other, and a mute hides posts only in timelines and threads")
    func blocking() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let (carol, mallory) = (try await test.signIn("carol"), try await test.signIn("mallory"))
            let question = try await blog.posts.post(.init(message: "a question"), as: bob)
            let answer = try await blog.posts.post(.init(message: "nonsense", inReplyTo: question), as: mallory)
            for post in [question, answer] { try await blog.posts.mark(post, .boost, true, as: carol) }
            try await blog.posts.mark(question, .favourite, true, as: mallory)
            func sees(_ reader: AccountName, _ author: AccountName) async throws -> [String] {
                var places: [String] = []
                let lists: [(String, [Status])] = [
                    (
                        "posts",
                        try await blog.timelines.statuses(.everything, StatusPage(), for: .member(reader)).statuses
                    ),
                    ("thread", try await blog.timelines.context(of: question, for: .member(reader)).descendants),
                    (
                        "boosts",
                        try await blog.timelines.statuses(.by("carol"), StatusPage(), for: .member(reader)).statuses
                    ),
                ]
                for (name, list) in lists where list.contains(where: { $0.original.account.name == author }) {
                    places.append(name)
                }
                let likes = blog.timelines.accounts(who: .favourite, question, StatusPage(), for: .member(reader))
                    .accounts
                if likes.contains(where: { $0.name == author }) { places.append("likes") }
                if !blog.timelines.accounts(like: author.text, limit: 5, for: .member(reader)).isEmpty {
                    places.append("people")
                }
                return places
            }
            #expect(try await sees("bob", "mallory") == ["posts", "thread", "boosts", "likes", "people"])
            try await blog.relationships.relate("mallory", .mute, true, as: bob)
            #expect(try await sees("bob", "mallory") == ["boosts", "likes", "people"])
            #expect(try await blog.timelines.status(answer, for: "bob").id == answer)
            try await blog.relationships.relate("mallory", .mute, false, as: bob)
            try await blog.relationships.relate("mallory", .block, true, as: bob)
            #expect(try await sees("bob", "mallory") == [])
            await expectProblem(.notFound) { _ = try await blog.timelines.status(answer, for: "bob") }
            await expectProblem(.notFound) { _ = try await blog.timelines.status(question, for: "mallory") }
            #expect(
                try await blog.timelines.statuses(.everything, StatusPage(), for: "mallory").statuses.map(\.id) == [
                    answer
                ])
            // An admin sees both.
            #expect(try await blog.timelines.statuses(.everything, StatusPage(), for: "alice").statuses.count == 2)
        }
    }

    @Test("an imported post is sorted by its own time, is imported once, and notifies nobody")
    func old() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let new = try await blog.posts.post(.init(message: "new"), as: bob)
            var draft = Draft(message: "years ago, @carol #tea")
            draft.written = 1_600_000_000_000
            let old = try await blog.posts.post(draft, as: bob)
            #expect(old.milliseconds == 1_600_000_000_000)
            #expect(try await blog.posts.post(draft, as: bob) == old)
            draft.message = "at the same moment"
            let other = try await blog.posts.post(draft, as: bob)
            #expect(other != old && other.milliseconds == old.milliseconds)
            // Other services export only the second, and a reply must be later than its parent.
            (draft.message, draft.inReplyTo) = ("an answer within a second", other)
            let answer = try await blog.posts.post(draft, as: bob)
            #expect(try await blog.timelines.context(of: other, for: nil).descendants.map(\.id) == [answer])
            _ = try await blog.posts.delete(answer, as: bob)
            draft.inReplyTo = nil
            let ids = try await blog.timelines.statuses(.by("bob"), StatusPage(), for: nil).statuses.map(\.id)
            #expect(ids.first == new && Set(ids) == [new, old, other])
            #expect(
                try await blog.timelines.statuses(.topic("tea"), StatusPage(), for: nil).statuses.map(\.id) == [old])
            #expect(try await blog.notifications.notifications(of: carol, StatusPage()).isEmpty)
        }
    }
}
