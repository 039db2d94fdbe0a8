import AccountArchives
@testable import BlogIndexing
@testable import BlogModel
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleJSON
import TupleSpace
import Waiting

@Suite("Polls")
struct PollTests {
    private static let now = BlogClock().now

    /// Alice asks for tea or coffee.
    private static func use(
        isMultiple: Bool = false, _ visibility: Visibility = .public,
        _ body: (TestMicroblog, SignedInUser, TupleID) async throws -> Void
    ) async throws {
        try await TestMicroblog.use { test in
            let alice = try await test.signIn("alice")
            var draft = Draft(message: "What to drink?")
            draft.visibility = visibility
            draft.details.question = .poll(
                try Poll(
                    options: ["Tea", "Coffee"], isMultiple: isMultiple, lasting: 300, from: now))
            try await body(test, alice, try await test.microblog.posts.post(draft, as: alice))
        }
    }

    private func results(_ test: TestMicroblog, _ id: TupleID, for reader: AccountName? = nil) async throws
        -> QuestionResults
    {
        try #require(
            try await test.microblog.timelines.status(id, for: reader.map(Reader.member) ?? "alice").original.post
                .results)
    }

    @Test("count one vote per person, and refuse invalid choices and the author's own vote")
    func voting() async throws {
        try await Self.use { test, alice, id in
            let blog = test.microblog
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            for choices in [[], [2], [-1], [0, 1]] {
                await expectProblem(.invalid, "\(choices)") { _ = try await blog.posts.vote(choices, in: id, as: bob) }
            }
            #expect(try await blog.posts.vote([1], in: id, as: bob).original.post.results?.ownChoices == [1])
            await expectProblem(.invalid, "a second time") { _ = try await blog.posts.vote([0], in: id, as: bob) }
            await expectProblem(.invalid, "your own") { _ = try await blog.posts.vote([0], in: id, as: alice) }
            _ = try await blog.posts.vote([1, 1], in: id, as: carol)
            let found = try await results(test, id)
            #expect(found.votes(at: 0) == [0, 2] && found.voters == 2 && found.ownChoices.isEmpty)
            #expect(try await results(test, id, for: "bob").ownChoices == [1])

            let plain = try await blog.posts.post(.init(message: "no poll"), as: alice)
            await expectProblem(.notFound) { _ = try await blog.posts.vote([0], in: plain, as: bob) }
        }
    }

    @Test("take several choices where their author allows it")
    func several() async throws {
        try await Self.use(isMultiple: true) { test, _, id in
            _ = try await test.microblog.posts.vote([1, 0], in: id, as: test.signIn("bob"))
            let found = try await results(test, id)
            #expect(found.votes(at: 0) == [1, 1] && found.voters == 1 && found.voteCount == 2)
        }
    }

    @Test("count one of two votes that somebody gives at two servers at once")
    func atOnce() async throws {
        try await Self.use { test, _, id in
            let other = Microblog(store: test.store)
            try await test.following(other) {
                let bob = try await test.signIn("bob")
                async let first = try? test.microblog.posts.vote([0], in: id, as: bob)
                async let second = try? other.posts.vote([1], in: id, as: bob)
                let done = await [first, second].count { $0 != nil }
                try await eventually("it is heard of") { try await results(test, id).voters > 0 }
                let found = try await results(test, id)
                #expect(done == 1 && found.voters == 1 && found.voteCount == 1)
            }
        }
    }

    @Test("ignore invalid votes in raw tuples, and show nobody another user's vote")
    func rawVotes() async throws {
        try await Self.use { test, _, id in
            let poll = try await results(test, id).question
            func write(_ choices: [Int], by name: AccountName, question: UInt64? = nil) async throws {
                let vote = Vote(by: name, post: id, choices: choices, question: question ?? poll.digest)
                _ = try await test.raw(name.text).write(Tuple(vote.record.fields), to: BlogSpaces.relations, key: nil)
            }
            try await write([0, 1], by: "mallory")
            try await write([7], by: "carol")
            try await write([0], by: "alice")
            try await write([0], by: "bob", question: 1)
            _ = try await test.microblog.posts.vote([1], in: id, as: test.signIn("bob"))
            try await write([0], by: "bob")
            try await eventually("the last is heard of") {
                test.microblog.index.read { $0.people.records(.vote, of: "bob").count } == 3
            }
            #expect(try await results(test, id).votes(at: 0) == [0, 1])

            let votes = Template([.literal(.string("vote")), .any, .any, .any, .any])
            #expect(try await test.raw("starling-server").count(votes, in: BlogSpaces.relations).count >= 3)
            for reader in [nil, "alice", "carol"] as [AccountName?] {
                let found = try await unlessForbidden {
                    try await test.raw(reader?.text).readAll(
                        votes, from: BlogSpaces.relations, page: Page(limit: 9))
                }
                #expect(found?.tuples.allSatisfy { $0.tuple.fields[1] == .name(reader ?? "") } ?? true)
            }
        }
    }

    @Test("count only votes of users who may read the post, including votes in raw tuples")
    func closed() async throws {
        try await Self.use(.private) { test, _, id in
            let mallory = try await test.signIn("mallory")
            await expectProblem(.notFound) { _ = try await test.microblog.posts.vote([0], in: id, as: mallory) }
            let vote = Vote(
                by: "mallory", post: id, choices: [0], question: try await results(test, id).question.digest)
            _ = try await test.raw("mallory").write(Tuple(vote.record.fields), to: BlogSpaces.relations, key: nil)
            try await test.microblog.relationships.relate("alice", .follow, true, as: try await test.signIn("bob"))
            _ = try await test.microblog.posts.vote([1], in: id, as: try await test.signIn("bob"))
            #expect(try await results(test, id).votes(at: 0) == [0, 1])
        }
    }

    @Test("reset their votes when the options change, but not when only the text changes")
    func changing() async throws {
        try await Self.use { test, alice, id in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await blog.posts.vote([1], in: id, as: bob)
            var details = try await blog.timelines.status(id, for: "alice").original.post.details
            try await blog.posts.edit(id, "What would you like?", details, as: alice)
            #expect(try await results(test, id).voters == 1)
            details.question = .poll(try Poll(options: ["Tea", "Water"], lasting: 300, from: Self.now))
            try await blog.posts.edit(id, "What would you like?", details, as: alice)
            let post = try await blog.timelines.status(id, for: "bob").original.post
            #expect(post.results?.voters == 0 && post.ownText == "What would you like?")
            #expect(post.message == "What would you like?\n- Tea\n- Water")
            _ = try await blog.posts.vote([0], in: id, as: bob)
            #expect(try await results(test, id).votes(at: 0) == [1, 0])
            #expect(
                try await blog.timelines.history(of: id, for: nil).map { $0.details.poll?.options[1] } == [
                    "Coffee", "Coffee", "Water",
                ])
        }
    }

    @Test("notify their author and all who voted when they are over, once, and take no vote then")
    func ending() async throws {
        try await Self.use { test, alice, id in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await blog.posts.vote([1], in: id, as: bob)
            func told(_ user: SignedInUser) async throws -> Int {
                try await blog.notifications.notifications(of: user, StatusPage()).count {
                    $0.notification.kind == .poll && $0.status?.id == id
                }
            }
            let end = Self.now + 300_000
            blog.index.endPolls(upTo: end - 1)
            #expect(try await told(bob) == 0)
            for _ in 1...2 { blog.index.endPolls(upTo: end) }
            let carol = try await test.signIn("carol")
            #expect(try await [told(bob), told(alice), told(carol)] == [1, 1, 0])

            // As if they had asked long ago.
            let old = try await blog.posts.post(.init(message: "And then?"), as: alice)
            var details = PostDetails()
            details.question = .poll(try Poll(options: ["a", "b"], lasting: 300, from: Self.now - 300_000))
            let fact = Fact.details(by: "alice", post: old, details)
            _ = try await test.raw("alice").write(Tuple(fact.fields), to: fact.space, key: nil)
            try await eventually("it has a poll") {
                try await blog.timelines.status(old, for: nil).original.post.results != nil
            }
            await expectProblem(.invalid) { _ = try await blog.posts.vote([0], in: old, as: bob) }
            let late = Vote(by: "bob", post: old, choices: [0], question: try #require(details.poll).digest)
            _ = try await test.raw("bob").write(Tuple(late.record.fields), to: fact.space, key: nil)
            try await eventually("it is heard of") {
                blog.index.read { $0.people.records(.vote, of: "bob").count } == 2
            }
            #expect(try await results(test, old).voters == 0)
        }
    }

    @Test("notify at their end despite forged details, and all overdue ones end at once")
    func endingAnyhow() async throws {
        try await Self.use { test, alice, id in
            let (blog, mallory) = (test.microblog, test.raw("mallory"))
            let details = try await blog.timelines.status(id, for: nil).original.post.details
            let fact = Fact.details(by: "mallory", post: id, details)
            let written = try await mallory.write(Tuple(fact.fields), to: fact.space, key: nil)
            _ = try await mallory.take(written.id, from: fact.space)
            // A like is in the same space, so the index has the earlier tuples once it has this one.
            try await blog.posts.mark(id, .favourite, true, as: test.signIn("bob"))
            blog.index.endPolls(upTo: Self.now + 300_000)
            #expect(
                try await blog.notifications.notifications(of: alice, StatusPage()).map(\.notification.kind).contains(
                    .poll))
        }
        let state = BlogIndex.State()
        for time: UInt64 in 1...2_500 {
            state.polls.schedule(end: WallTime(milliseconds: time), of: TupleID(time), isPresent: true)
        }
        state.notifier.endPolls(upTo: 2_499)
        #expect(state.polls.due(at: 9_999).map(\.time) == [2_500])
    }

    @Test("cache their results until the cache is invalidated, or the poll or its author differs")
    func countedOnce() throws {
        let known = KnownVotes()
        var poll = try Poll(options: ["Tea", "Coffee"], lasting: 300, from: Self.now)
        var count = 0
        func look(_ author: AccountName? = "alice") {
            _ = known.results(of: .poll(poll), in: 7, by: author, formerMembers: []) {
                count += 1
                return QuestionResults(.poll(poll))
            }
        }
        for _ in 1...3 { look() }
        #expect(count == 1)
        known.forget(7)
        look()
        look("bob")
        poll.end = poll.end + 1
        look("bob")
        #expect(count == 4)
    }

    @Test("leave no votes when their post or its author goes")
    func deletion() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            var posts: [TupleID] = []
            for _ in 1...2 {
                var draft = Draft(message: "What to drink?")
                draft.details.question = .poll(try Poll(options: ["Tea", "Coffee"], lasting: 300, from: Self.now))
                posts.append(try await blog.posts.post(draft, as: bob))
                _ = try await blog.posts.vote([0], in: posts[posts.count - 1], as: carol)
            }
            func votes(_ place: Int) async throws -> UInt64 {
                try await test.raw(BlogSpaces.server).count(
                    Vote.template(post: posts[place]), in: BlogSpaces.relations
                ).count
            }
            try await blog.posts.delete(posts[0], as: bob)
            #expect(try await [votes(0), votes(1)] == [0, 1])
            try await blog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            #expect(try await votes(1) == 0)
        }
    }

    @Test("are exported with their votes, and imported as plain text")
    func ownData() async throws {
        try await Self.use { test, alice, id in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await blog.posts.vote([1], in: id, as: bob)
            let data = try await blog.exports.export(of: alice)
            #expect(data.posts.first?.poll?.voters == 1)
            #expect(data.json(of: "alice").text.contains(#"{"title":"Coffee","votes":1}"#))
            #expect(try await blog.exports.export(of: bob).votes.map(\.options) == [["Coffee"]])
            _ = try await blog.imports.importData(data, as: bob)
            let own = try await blog.timelines.statuses(.by("bob"), StatusPage(), for: "bob").statuses.map(
                \.original.post)
            #expect(own.map(\.ownText) == ["What to drink?\n- Tea\n- Coffee"] && own[0].results == nil)
        }
    }

    @Test("say what is wrong with them, with the limit")
    func rules() throws {
        let long = String(repeating: "é", count: 51)
        let cases: [([String], Int, String)] = [
            (["a"], 300, "2 to 10 options; this one has 1"), (["a", "", " "], 300, "this one has 1"),
            ((0...10).map(String.init), 300, "this one has 11"), (["a", long], 300, "at most 50 characters"),
            (["a", "a "], 300, "differ"), (["a", "b\nc"], 300, "single line"),
            (["a", "b"], 299, "300 to 2629746 seconds"),
            (["a", "b"], 2_629_747, "not 2629747"), (["a", "b"], -1, "not -1"),
        ]
        for (options, seconds, words) in cases {
            let problem = #expect(throws: BlogError.self) { try Poll(options: options, lasting: seconds, from: 0) }
            #expect(problem?.description.contains(words) ?? false, "\(options): \(problem?.description ?? "")")
        }
        #expect(try Poll(options: ["a", "", "b"], lasting: 300, from: 7).end == 300_007)
    }

    @Test("are not read from tuples with invalid options or an invalid end")
    func tuples() throws {
        let poll = try Poll(options: ["a", "b"], isMultiple: true, hidesTotals: true, lasting: 300, from: 0)
        #expect(Poll(poll.value.entries ?? []) == poll)
        for change in [
            ("options", Value.list([.string("a")])), ("options", .list([.string("a"), .int(1)])),
            ("end", .int(1 << 50)),
            ("end", .int(-1)), ("options", .list([.string("a"), .string(String(repeating: "b", count: 2_000))])),
        ] {
            let entries = (poll.value.entries ?? []).map {
                $0.key == change.0 ? .init(key: $0.key, value: change.1) : $0
            }
            #expect(Poll(entries) == nil, "\(change)")
        }
    }
}
