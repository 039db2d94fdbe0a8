@testable import IndexFixtures
@testable import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Conversations of direct posts")
struct ConversationTests {
    private func say(
        _ message: String, to answered: TupleID? = nil, _ test: TestMicroblog, as user: SignedInUser
    ) async throws -> TupleID {
        var draft = Draft(message: message, inReplyTo: answered)
        draft.visibility = .direct
        return try await test.microblog.posts.post(draft, as: user)
    }

    @Test("are listed per thread and set of participants, newest first, and only for participants")
    func list() async throws {
        try await TestMicroblog.use { test in
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            let mallory = try await test.signIn("mallory")
            let first = try await say("@carol hello", test, as: bob)
            let answer = try await say("hello", to: first, test, as: carol)
            let other = try await say("@carol another thing", test, as: bob)
            let wider = try await say("@bob @alice what do you think?", to: first, test, as: carol)
            func list(_ user: SignedInUser, _ page: StatusPage = StatusPage()) async throws -> [Conversation] {
                try await test.microblog.timelines.conversations(page, of: user)
            }
            let bobs = try await list(bob)
            #expect(bobs.map(\.last.id) == [wider, other, answer])
            #expect(bobs.map { $0.people.map(\.name) } == [["alice", "carol"], ["carol"], ["carol"]])
            #expect(bobs.map(\.isUnread) == [true, false, true] && Set(bobs.map(\.id)).count == 3)
            #expect(try await list(carol).map(\.isUnread) == [false, true, false])
            #expect(try await list(mallory).isEmpty)
            #expect(try await list(bob, StatusPage(limit: 1, maxID: wider)).map(\.last.id) == [other])
            #expect(try await list(bob, StatusPage(limit: 1, minID: answer)).map(\.last.id) == [other])
        }
    }

    @Test("are identified in a bounded number of steps, and another reply to a long one does not start a new one")
    func longThreads() {
        let state = BlogIndex.State()
        let author = state.people.register("mallory")
        let length = TupleID(UInt64(Threads.longestWalk) * 2 + 500)
        for time in 1...length {
            state.posts[time << 16] = PostHeader(author: author, topic: .notPublic)
            guard time > 1 else { continue }
            let reply = Fact.reply(by: "mallory", post: time << 16, to: (time - 1) << 16, author: "mallory")
            state.factIndexer.change(reply, time << 16 + 1, isPresent: true)
        }
        let roots = [length - 1, length].map { post in
            var known: [TupleID: TupleID] = [:]
            let root = state.threads.root(of: post << 16, &known)
            #expect(known.count <= Threads.longestWalk)
            return root
        }
        #expect(roots[0] == roots[1])
        var known: [TupleID: TupleID] = [:]
        #expect(state.threads.root(of: 300 << 16, &known) == 1 << 16)
    }

    @Test("can be marked as read or removed, and return as unread with a new post")
    func marks() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let first = try await say("@carol hello", test, as: bob)
            let id = try #require(try await blog.timelines.conversations(StatusPage(), of: carol).first).id
            #expect(try await !blog.timelines.mark(conversation: id, asRead: true, as: carol).isUnread)
            #expect(try await blog.timelines.mark(conversation: id, asRead: false, as: carol).isUnread)
            // Tuples that a program of theirs wrote, about another conversation.
            for read: TupleID in [.max, .max - 1] {
                let fields: [Value] = [.string("conversation"), .string("carol"), .int(1), .id(read), .id(TupleID.max)]
                _ = try await test.raw("carol").write(Tuple(fields), to: BlogSpaces.own, key: nil)
            }
            try await eventually("the index has them") {
                blog.index.read { $0.people.records(.conversation, of: "carol").count == 3 }
            }
            #expect(try await blog.timelines.conversations(StatusPage(), of: carol).count == 1)
            try await blog.timelines.remove(conversation: id, as: carol)
            #expect(try await blog.timelines.conversations(StatusPage(), of: carol).isEmpty)
            await expectProblem(.notFound) { try await blog.timelines.remove(conversation: id, as: carol) }
            let next = try await say("@carol are you there?", to: first, test, as: bob)
            let again = try await blog.timelines.conversations(StatusPage(), of: carol)
            #expect(again.map(\.last.id) == [next] && again.map(\.id) == [id] && again[0].isUnread)
            try await blog.posts.delete(next, as: bob)
            #expect(try await blog.timelines.conversations(StatusPage(), of: carol).isEmpty)
        }
    }

    @Test("are shown with all posts, also after one of them is deleted, and new posts reply to the first")
    func whole() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let first = try await say("@carol hello", test, as: bob)
            let id = try #require(blog.timelines.conversation(with: first, of: bob))
            var posts = [first]
            for number in 1...3 { posts.append(try await say("\(number)", to: first, test, as: carol)) }
            func page(before last: TupleID? = nil) async throws -> ConversationPage {
                try await blog.timelines.conversation(id, before: last, upTo: 3, of: bob)
            }
            let newest = try await page()
            #expect(newest.posts.map(\.id) == Array(posts[1...]) && newest.hasEarlier && newest.first == first)
            #expect(newest.conversation.people.map(\.name) == ["carol"] && newest.conversation.isUnread)
            let earlier = try await page(before: posts[1])
            #expect(earlier.posts.map(\.id) == [first] && !earlier.hasEarlier)
            try await blog.posts.delete(posts[2], as: carol)
            #expect(try await page().posts.map(\.id) == [first, posts[1], posts[3]])
            await expectProblem(.notFound) {
                _ = try await blog.timelines.conversation(
                    id, before: nil, upTo: 3, of: try await test.signIn("mallory"))
            }
        }
    }

    @Test("count as unread until they are marked as read, and so do their notifications")
    func news() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            func news() async -> [Int] {
                [
                    blog.timelines.unreadConversations(of: carol),
                    await blog.notifications.unread.count(of: carol, upTo: 9),
                ]
            }
            #expect(await news() == [0, 0])
            let first = try await say("@carol hello", test, as: bob)
            _ = try await say("@carol another thing", test, as: bob)
            _ = try await blog.posts.post(.init(message: "@carol, look"), as: bob)
            #expect(await news() == [2, 3])
            let id = try #require(blog.timelines.conversation(with: first, of: carol))
            _ = try await blog.timelines.mark(conversation: id, asRead: true, as: carol)
            #expect(await news() == [1, 2])
            try await blog.timelines.markAllConversationsAsRead(as: carol)
            #expect(await news() == [0, 1])
            _ = try await say("yes?", to: first, test, as: carol)
            #expect(await news() == [0, 1])
            // A conversation can be marked as unread even after one's own post.
            #expect(try await blog.timelines.mark(conversation: id, asRead: false, as: carol).isUnread)
            #expect(await news()[0] == 1)
            try await blog.relationships.relate("bob", .mute, true, as: carol)
            #expect(await news()[1] == 0)
        }
    }

    @Test("are not read with the page of notifications, and stay read behind hundreds of later ones")
    func ownReadState() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            func unreadInMail() async -> Int {
                await blog.notifications.unread.count(of: carol, only: .init(for: .mail), upTo: 999)
            }
            let first = try await say("@carol hello", test, as: bob)
            let mention = try await blog.posts.post(.init(message: "@carol, look"), as: bob)
            #expect(await blog.notifications.unread.count(of: carol, only: .init(for: .page), upTo: 9) == 1)
            await blog.notifications.unread.readAll(upTo: NotificationID(mention), as: carol)
            #expect(await unreadInMail() == 1)
            var last = first
            for number in 0..<510 { last = try await say("@carol \(number)", to: first, test, as: bob) }
            let id = try #require(blog.timelines.conversation(with: first, of: carol))
            try await blog.timelines.see(last.previous, inConversation: id, as: carol)
            #expect(await unreadInMail() == 1)
        }
    }

    @Test("stay hidden after a user leaves them, despite new posts, until the user restores them")
    func left() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let first = try await say("@carol hello", test, as: bob)
            let id = try #require(blog.timelines.conversation(with: first, of: carol))
            try await blog.timelines.remove(conversation: id, isForGood: true, as: carol)
            _ = try await say("@carol are you there?", to: first, test, as: bob)
            #expect(try await blog.timelines.conversations(StatusPage(), of: carol).isEmpty)
            #expect(blog.timelines.unreadConversations(of: carol) == 0)
            try await blog.timelines.restore(conversation: id, as: carol)
            #expect(try await blog.timelines.conversations(StatusPage(), of: carol).map(\.isUnread) == [true])
        }
    }

    @Test("count as unread only while the reader may see them")
    func rights() {
        let state = BlogIndex.State()
        var post = Post(id: TupleID(5 << 16), user: "bob", topic: "board", message: "hi")
        post.store(in: post.id, for: .people(.init(["ann"])))
        state.postIndexer.add(post)
        #expect(state.conversations.unreadState(for: "ann").unread == 1)
        state.postIndexer.changeRights(
            by: 1, TopicRight.fields(TopicRight.isPrivate, topic: "board", user: nil), isPresent: true)
        #expect(state.conversations.unreadState(for: "ann").unread == 0)
        state.postIndexer.changeRights(
            by: 2, TopicRight.fields(TopicRight.reader, topic: "board", user: "ann"), isPresent: true)
        #expect(state.conversations.unreadState(for: "ann").unread == 1)
        state.factIndexer.change(.block(by: "bob", "ann"), 3, isPresent: true)
        #expect(state.conversations.unreadState(for: "ann").unread == 0)
        state.factIndexer.change(.block(by: "bob", "ann"), 3, isPresent: false)
        #expect(state.conversations.unreadState(for: "ann").unread == 1)
    }
}
