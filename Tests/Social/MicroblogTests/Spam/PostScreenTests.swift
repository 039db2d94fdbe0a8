import BlogStore
import ByteCoding
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
@testable import TupleSpace
import Waiting

@Suite("The rules for posts that programs write")
struct PostScreenTests {
    private struct ScreenedSite {
        let test: TestMicroblog
        let screen: PostScreen
        let bob: Credential

        func refusal(_ operation: TupleSpace.Operation, as caller: Credential? = nil) async throws -> Failure? {
            try await inspection(operation, as: caller)?(test.store.follow([]).state.picture())
        }

        func inspection(_ operation: TupleSpace.Operation, as caller: Credential? = nil) async throws -> (
            @Sendable (StateMachine) -> Failure?
        )? {
            let machine = try await test.store.follow([]).state
            let header = CommandHeader(session: SessionID(1), sequence: 1, caller: (caller ?? bob).text)
            var writer = ByteWriter()
            operation.encode(into: &writer)
            return writer.bytes.withUnsafeBytes { screen.inspection(of: $0, under: header, in: machine) }
        }

        func refuse(_ body: (inout SpamRules) -> Void) async throws {
            try await test.microblog.spam.changeRules(by: .operator("a test"), body)
        }
    }

    private func use(_ screen: PostScreen = PostScreen(), _ body: (ScreenedSite) async throws -> Void) async throws {
        try await TestMicroblog.use {
            $0.screen = screen
        } _: { test in
            let key = try await test.microblog.sessions.makeKey(
                name: "bob", password: TestMicroblog.password, application: "a")
            try await body(ScreenedSite(test: test, screen: screen, bob: .token(Secret.digest(key.secret))))
        }
    }

    private func post(_ message: String, by user: String = "bob", topic: String = "tea") -> TupleSpace.Operation {
        .write(space: BlogSpaces.posts, tuple: PostTuple.plain(user: user, topic: topic, message: message))
    }

    @Test("A tuple cannot name its author's group, and no refusal tells whether a group exists")
    func groups() async throws {
        try await use { (site) async throws in
            let groups = site.test.microblog.groups
            let own = try await groups.create(GroupSettings(title: "Choir"), owner: "bob", by: .operator("a test"))
            let other = try await groups.create(GroupSettings(title: "Board"), owner: "carol", by: .operator("a test"))
            let refusal = try #require(try await site.refusal(post("hi !choir")))
            for topic in [own.topic, other.topic.uppercased(), GroupID.random().topic, "!everybody", "!choir"] {
                #expect(try await site.refusal(post("hi", topic: topic)) == refusal)
            }
            for name in ["!board", "!nothing"] { #expect(try await site.refusal(post(name)) == refusal) }
            #expect(try await site.refusal(post("Hi! Board #choir")) == nil)
            #expect(try await site.refusal(post("!board #choir", by: "carol")) == nil)
        }
    }

    /// Each way to store a tuple.
    private func ways(_ fields: [Value], in space: String) -> [TupleSpace.Operation] {
        let (tuple, any) = (Tuple(fields), Transaction.TemplateExpression(Template(fields.map { _ in .any })))
        let alternatives: [Transaction.Alternative] = [
            .init(.always, [.write(fields, to: space)]),
            .init(
                .always, [.writeHidden(space: space, .init(fields), lease: .forever, until: .after(milliseconds: 1))]),
            .init(.read(space: space, any), [.replace(step: 0, .init(fields))]),
            .init(.always, [.read(space: space, any), .replace(step: 1, .init(fields))]),
        ]
        return alternatives.map { .statement(Transaction([.init(.read(space: "other", any)), $0])) } + [
            .write(space: space, tuple: tuple), .writeLeased(space: space, tuple: tuple, leaseMilliseconds: 9),
            .replace(space: space, id: TupleID(1), tuple: tuple), .leave([FailureTuple(tuple, to: space)]),
            .keyed(key: "k", digest: [], .write(space: space, tuple: tuple)),
            .job(JobRequest(.finish, queue: "q", steps: [.write(space: space, .init(fields), lease: .forever)])),
        ]
    }

    /// Each place from which readers get the text of a post.
    private func places(of text: String) -> [(fields: [Value], space: String)] {
        let image = Value.map(["id": .int(1), "description": .string(text), "width": .int(1), "height": .int(1)])
        let poll = Value.map(["options": .list([.string("no"), .string(text)]), "end": .int(1)])
        let maps = [Value.map(["warning": .string(text)]), .map(["images": .list([image])]), .map(["poll": poll])]
        let facts = maps.map { [Value.string("details"), .string("bob"), .int(1), $0] }
        let edit = Fact.edit(by: "bob", post: 1, message: text, PostDetails()).fields
        let posts = [("tea", text), (text, "hello")].map { PostTuple.plain(user: "bob", topic: $0, message: $1).fields }
        return posts.map { ($0, BlogSpaces.posts) } + (facts + [edit]).map { ($0, BlogSpaces.relations) }
    }

    @Test("A refused word gets in by no operation and in no part of a post, and other words do")
    func everyWay() async throws {
        try await use { (site) async throws in
            try await site.refuse { $0.words = ["coins"] }
            for (text, isRefused) in [("coins", true), ("biscuits", false)] {
                for operation in places(of: text).flatMap({ ways($0.fields, in: $0.space) }) {
                    let failure = try await site.refusal(operation)
                    #expect((failure != nil) == isRefused, "\(operation)")
                    #expect(failure?.message.contains("does not allow “coins”") != false)
                }
            }
            for operation in ways(
                PostTuple.plain(user: "bob", topic: "tea", message: "coins").fields, in: "blog drafts")
            {
                #expect(try await site.refusal(operation) == nil)
            }
        }
    }

    @Test("Links and mentions count also in Markdown, for every program, and only while the rule exists")
    func rules() async throws {
        try await use { (site) async throws in
            #expect(try await site.refusal(post("free coins")) == nil)
            try await site.refuse { ($0.words, $0.links, $0.mentions) = (["free coins"], ["spam.example"], 1) }
            for text in ["free **co**ins", "https://a.spam.example/x", "@alice @carol", "@alice _@carol_"] {
                for caller in [site.bob, .user("bob"), .operator, .anonymous] {
                    #expect(try await site.refusal(post(text), as: caller)?.code == .notAllowed, "\(text)")
                }
            }
            try await site.refuse { $0.words = ["tea"] }
            #expect(try await site.refusal(post("free coins", topic: "money")) == nil)
            #expect(try await site.refusal(post("tea", topic: "money")) != nil)
        }
    }

    @Test("Admins see a refused post, unless it was in somebody else's name")
    func listed() async throws {
        try await use { (site) async throws in
            try await site.refuse { $0.words = ["coins"] }
            for user in ["carol", "bob"] { #expect(try await site.refusal(post("coins", by: user)) != nil) }
            let spam = site.test.microblog.spam
            try await eventually("the post is listed") { try await !spam.refusedPosts().isEmpty }
            #expect(try await spam.refusedPosts().map(\.author) == ["bob"])
        }
    }

    @Test("Programs have the site's limits of length, and operators do not")
    func lengths() async throws {
        try await use { (site) async throws in
            #expect(try await site.refusal(post(String(repeating: "語", count: 500))) == nil)
            for place in places(of: String(repeating: "a", count: 1_501)) where !"\(place)".contains("options") {
                let operation = TupleSpace.Operation.write(space: place.space, tuple: Tuple(place.fields))
                #expect(try await site.refusal(operation)?.message.contains("at most") == true, "\(place)")
                #expect(try await site.refusal(operation, as: .operator) == nil)
            }
            var longer = Site()
            longer.postLength = 600
            _ = try await site.test.microblog.database.server.write(
                Tuple(longer.fields), to: BlogSpaces.settings, key: nil)
            #expect(try await site.refusal(post(String(repeating: "a", count: 600))) == nil)
            #expect(try await site.refusal(post(String(repeating: "a", count: 601))) != nil)
        }
    }

    @Test("A transaction cannot take a post's text from a variable, but its author or id")
    func variables() async throws {
        try await use { (site) async throws in
            func copy(_ fields: [Transaction.Field], to space: String) -> TupleSpace.Operation {
                let draft = Transaction.Guard.take(space: "drafts", .init([.bind(0, nil)]))
                return .statement(Transaction([.init(draft, [.write(space: space, .init(fields), lease: .forever)])]))
            }
            let (bob, details) = (Transaction.Field.value(.string("bob")), Transaction.Field.value(.string("details")))
            let warning = Transaction.Field.value(.map(["warning": .string(String(repeating: "a", count: 501))]))
            let operations = [
                (copy([bob, bob, .formal(0)], to: "blog"), true), (copy([bob, .formal(0), bob], to: "blog"), true),
                (copy([details, bob, .id(ofStep: 0), .formal(0)], to: "relations"), true),
                (copy([.formal(0), bob, .formal(0), warning], to: "relations"), true),
                (copy([.formal(0), bob, bob], to: "blog"), false),
                (copy([bob, .formal(0), .id(ofStep: 0)], to: "blog"), false),
                (copy([.value(.string("boost")), bob, .formal(0), .formal(0)], to: "relations"), false),
            ]
            for (operation, isRefused) in operations {
                #expect(try await (site.refusal(operation) != nil) == isRefused, "\(operation)")
            }
        }
    }

    @Test("A post that names a private topic after its first hashtag is refused, but only to those who know the topic")
    func privateTopic() async throws {
        try await use { (site) async throws in
            let (blog, text) = (site.test.microblog, "The #budget has a hole #Board")
            for change in [TopicChange.isPrivate(true), .reader("carol", true)] {
                try await blog.site.change("board", change, by: "a test")
            }
            for user in ["bob", "carol"] {
                #expect(try await site.refusal(post(text, by: user, topic: "budget")) == nil)
            }
            try await blog.site.change("board", .reader("bob", true), by: "a test")
            #expect(try await site.refusal(post(text, topic: "budget"))?.message.contains("#Board") == true)
            for topic in ["board", "tea"] { #expect(try await site.refusal(post(text, topic: topic)) == nil) }
            for change in [TopicChange.isPrivate(true), .reader("bob", true)] {
                try await blog.site.change("2027", change, by: "a test")
            }
            #expect(try await site.refusal(post("#board x", topic: "general"))?.message.contains("#board") == true)
            #expect(try await site.refusal(post("for #2027", topic: "general"))?.message.contains("#2027") == true)
            #expect(try await site.refusal(post("#board #2027", topic: "board"))?.message.contains("only one") == true)
            // The text of a post in somebody else's name is not parsed.
            #expect(try await site.inspection(post("for #2027", topic: "general"), as: .anonymous) == nil)
        }
    }

    @Test("Only texts that must be parsed go to another thread, and one command has a limit for them")
    func inspections() async throws {
        try await use { (site) async throws in
            #expect(try await site.inspection(post("Tea at five!")) == nil)
            #expect(try await site.inspection(post("!é !é")) != nil)
            let long = PostTuple.plain(
                user: "bob", topic: "tea", message: "https://a.example/" + String(repeating: "a", count: 30_000))
            for (count, code) in [(8, nil), (9, Failure.Code.notAllowed)] {
                let steps = Array(repeating: Transaction.Step.write(long.fields, to: BlogSpaces.posts), count: count)
                #expect(try await site.refusal(.statement(Transaction([.init(.always, steps)])))?.code == code)
            }
        }
    }

    @Test("A cluster without accounts has no rules, whatever somebody writes to its settings")
    func withoutAccounts() async throws {
        let site = ScreenedSite(test: TestMicroblog(), screen: PostScreen(), bob: .anonymous)
        var rules = SpamRules()
        rules.words = ["coins"]
        for fields in [rules.fields, SetupMark.fields(founder: .string("bob"))] {
            _ = try await site.test.store.write(Tuple(fields), to: BlogSpaces.settings, key: nil)
        }
        #expect(try await site.refusal(post(String(repeating: "coins ", count: 200))) == nil)
    }
}
