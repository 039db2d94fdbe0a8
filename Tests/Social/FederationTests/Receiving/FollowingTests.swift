import TestIDs
import Testing
import TupleJSON
import TupleSpace

@testable import Federation

/// Activities of remote actors whom a local user follows. They are our own, in the shapes that real instances send.
@Suite("Activities of followed people")
struct FollowingTests {
    private static let (bea, ada) = (TestInbox.bea, TestInbox.ada)

    private func send(_ activity: String, _ state: TestState, _ web: TestWeb = TestWeb()) throws -> TestInbox.Result {
        try TestInbox.send(activity, state, web)
    }

    private func activity(_ type: String, _ object: String, _ more: String = "") -> String {
        TestInbox.activity(type, object, more)
    }

    private func note(_ to: String, _ more: String = "", id: String = "https://b.example/p/1") -> String {
        #"{"id":"\#(id)","type":"Note","attributedTo":"\#(Self.bea.id)","content":"Hi","to":[\#(to)]\#(more)}"#
    }

    /// Ada follows Bea.
    private var following: TestState {
        var state = TestState()
        (state.people, state.followed) = ([Self.bea], [Self.bea.name])
        state.asked[["ada", Self.bea.name]] = 8
        return state
    }

    // MARK: - Posts

    @Test("a followed actor's new public and followers-only posts are accepted, and other posts are ignored")
    func posts() throws {
        let followers = #""\#(Self.bea.id)/followers""#
        #expect(try send(activity("Create", note(#""as:Public""#)), following).summary == "post")
        let answer = activity("Create", note(#""as:Public""#, #","inReplyTo":"https://c.example/1""#))
        guard case .post(let note, let answered)? = try send(answer, following).verified?.kind else {
            Issue.record("no post")
            return
        }
        #expect(note.inReplyTo == "https://c.example/1" && answered == nil)
        let secret = activity("Create", self.note(followers))
        #expect(try send(secret, following).summary == "post")
        // Bea writes to somebody else, to the followers of somebody else, or to nobody.
        for to in [#""https://c.example/carol""#, #""https://c.example/carol/followers""#, ""] {
            #expect(try send(activity("Create", self.note(to)), following).summary == "202", "\(to)")
        }
        // An old post was edited.
        #expect(try send(activity("Update", self.note(#""as:Public""#)), following).summary == "202")
        // The edit of a new post may arrive before the post.
        for (time, summary) in [("07:50", "post"), ("06:00", "202")] {
            let edited = self.note(#""as:Public""#, #","published":"2026-12-20T\#(time):00Z""#)
            #expect(try send(activity("Update", edited), following).summary == summary)
        }
        // No local user follows Bea.
        var state = following
        state.followed = []
        let ignored = try send(secret, state)
        #expect(ignored.summary == "202" && ignored.isUncertain && ignored.fetches == 0)
        #expect(try !TestInbox.send(secret, with: TestKey.ada, state).isUncertain)
        #expect(try !send(secret, TestState()).isUncertain)
    }

    @Test("local posts that are not public get likes and replies from those who may read them")
    func limitedPosts() throws {
        let post = "https://a.example/posts/8"
        let answer = activity("Create", note(#""\#(Self.ada)""#, #","inReplyTo":"\#(post)""#))
        var state = TestState()
        state.people = [Self.bea]
        #expect(try send(activity("Like", "\"\(post)\""), state).summary == "202")
        state.readers = [Self.bea.name]
        #expect(try send(activity("Like", "\"\(post)\""), state).summary == "like")
        #expect(try send(activity("Announce", "\"\(post)\""), state).summary == "boost")
        guard case .post(_, let answered)? = try send(answer, state).verified?.kind else {
            Issue.record("no post")
            return
        }
        #expect(answered?.id == 8)
        // An actor who may no longer read the post can still undo the like.
        state.readers = []
        #expect(try send(activity("Undo", activity("Like", "\"\(post)\"")), state).summary == "undo")
    }

    // MARK: - Boosts

    @Test("a boosted post is fetched from its own instance, with its author")
    func boosts() throws {
        let (carol, id) = (TestInbox.person("carol", at: "c.example", key: TestKey.ada), "https://c.example/p/1")
        var web = TestWeb()
        web.add(carol)
        func put(_ to: String, _ author: String = carol.id) {
            web[id] = #"{"id":"\#(id)","type":"Note","attributedTo":"\#(author)","content":"Tea","to":"\#(to)"}"#
        }
        put("as:Public")
        // Lemmy and Friendica send the whole post, which proves nothing.
        for object in ["\"\(id)\"", #"{"id":"\#(id)","type":"Note","content":"forged"}"#] {
            let result = try send(activity("Announce", object), following, web)
            guard case .boostNote(let fetched)? = result.verified?.kind else {
                Issue.record("\(result)")
                return
            }
            #expect(fetched.note.message == "Tea" && fetched.author.name == "carol@c.example" && result.fetches == 3)
            #expect(result.verified?.person.name == Self.bea.name)
        }
        var state = following
        state.posts[id] = KnownPost(id: 3, author: carol.name, isForAll: true)
        #expect(try send(activity("Announce", "\"\(id)\""), state, web).summary == "boost")
        state = following
        state.blockedHosts = ["c.example"]
        #expect(try send(activity("Announce", "\"\(id)\""), state, web).fetches == 0)
        state.followed = []
        #expect(try send(activity("Announce", "\"\(id)\""), state, web).fetches == 0)
        #expect(try send(activity("Announce", "\"https://a.example/posts/9\""), following, web).fetches == 0)
        put("\(carol.id)/followers")
        #expect(try send(activity("Announce", "\"\(id)\""), following, web).summary == "202")
        put("as:Public", "https://d.example/dan")
        #expect(try send(activity("Announce", "\"\(id)\""), following, web).summary == "202")
    }

    @Test("a boost that is undone before its post is fetched is remembered")
    func undoneBoosts() throws {
        let boost = activity("Announce", "\"https://c.example/p/1\"")
        guard case .undo(.boost(let post), let id)? = try send(activity("Undo", boost), following).verified?.kind else {
            Issue.record("no undo")
            return
        }
        #expect(post.id == 0 && id == "\(Self.bea.id)/Announce/1")
    }

    // MARK: - Responses to follows

    /// The ids that `OutgoingActivity` gives to follows.
    private func follow(_ fact: Int) -> String { "\(Self.ada)#follows/\(fact)" }

    @Test("an Accept counts in each format that instances send, but only if the user asked to follow")
    func accepts() throws {
        let whole = #""type":"Follow","actor":"\#(Self.ada)","object":"\#(Self.bea.id)""#
        let shapes = [
            // Mastodon, GoToSocial and Takahe repeat the Follow. Some instances give it another id, or none, or send
            // only its id.
            #"{"id":"\#(follow(8))",\#(whole)}"#, #"{"id":"https://b.example/follows/1/2",\#(whole)}"#, "{\(whole)}",
            "\"\(follow(8))\"", #"{"id":"\#(follow(8))"}"#,
        ]
        for shape in shapes {
            guard case .accept("ada")? = try send(activity("Accept", shape), following).verified?.kind else {
                Issue.record("\(shape)")
                continue
            }
            #expect(try send(activity("Reject", shape), following).summary == "reject")
        }
        // An `Undo` must contain the whole activity.
        #expect(try send(activity("Undo", activity("Accept", shapes[0])), following).summary == "reject")
        var state = following
        state.asked = [["carl", Self.bea.name]: 8]
        for shape in shapes { #expect(try send(activity("Accept", shape), state).summary == "202") }
    }

    @Test("nobody can accept for others, and an Accept of a former follow does not count")
    func strangeAccepts() throws {
        let others = [
            #"{"type":"Follow","actor":"\#(Self.ada)","object":"https://c.example/carol"}"#,
            #"{"type":"Invite","actor":"\#(Self.ada)","object":"\#(Self.bea.id)"}"#, "\"\(follow(7))\"",
            #"{"type":"Follow","actor":"https://c.example/carol","object":"\#(Self.bea.id)"}"#,
            "\"https://b.example/1\"",
        ]
        for object in others { #expect(try send(activity("Accept", object), following).summary == "202", "\(object)") }
        // Another server of the cluster may have found the person a moment ago.
        let unknown = try send(activity("Accept", "\"\(follow(8))\""), TestState())
        #expect(unknown.fetches == 0 && unknown.isUncertain)
    }

    // MARK: - Moving

    private func move(to target: String, of object: String = Self.bea.id) -> String {
        activity("Move", "\"\(object)\"", #","target":"\#(target)""#)
    }

    @Test("a move counts only if the new account names the old one")
    func moves() throws {
        var (web, new) = (TestWeb(), TestInbox.person("bea", at: "new.example", key: TestKey.ada))
        web.add(new)
        let refused = try send(move(to: new.id), following, web)
        #expect(refused.summary == "202" && refused.fetches == 1)
        new.aliases = [Self.bea.id]
        web.add(new)
        guard case .move(.remote(let found))? = try send(move(to: new.id), following, web).verified?.kind else {
            Issue.record("no move")
            return
        }
        #expect(found.name == "bea@new.example" && found.aliases == [Self.bea.id])
        #expect(try send(move(to: new.id), following, web).verified?.person.successor == new.id)
        web.pages[new.id] = .silence
        #expect(try send(move(to: new.id), following, web).summary == "503")
        // Nobody can move others, and no local user follows a stranger.
        #expect(try send(move(to: new.id, of: "https://b.example/dan"), following, web).fetches == 0)
        #expect(try send(move(to: new.id), TestState(), web).fetches == 0)
    }

    @Test("people move here only if they have named the old account here")
    func movesHere() throws {
        var state = following
        #expect(try send(move(to: Self.ada), state).summary == "202")
        state.aliases["ada"] = [Self.bea.id]
        guard case .move(.local("ada"))? = try send(move(to: Self.ada), state).verified?.kind else {
            Issue.record("no move")
            return
        }
    }

    // MARK: - Reports

    @Test("other instances report local users and posts")
    func reports() throws {
        let site = TestInbox.person("b.example", at: "b.example", key: TestKey.bea)
        var web = TestWeb()
        web.add(site, as: "Application")
        func report(_ objects: String, _ state: TestState = TestState()) throws -> TestInbox.Result {
            let flag = TestInbox.activity("Flag", objects, by: site.id, #","content":"spam""#)
            return try TestInbox.send(flag, by: site, state, web)
        }
        // Mastodon and GoToSocial; Misskey; Pleroma, which sends the posts; and an instance that names only the post.
        let post = "https://a.example/posts/7"
        let shapes = [
            #"["\#(Self.ada)","\#(post)","https://c.example/1"]"#, "\"\(Self.ada)\"",
            #"["\#(Self.ada)",{"type":"Note","id":"\#(post)","content":"x"}]"#, "\"\(post)\"",
        ]
        for shape in shapes {
            let result = try report(shape)
            guard case .report(let report)? = result.verified?.kind else {
                Issue.record("\(result)")
                continue
            }
            #expect(report.people == ["ada"] && report.comment == "spam" && result.fetches == 2)
            #expect(report.posts.map(\.id) == (shape.contains(post) ? [7] : []))
            #expect(result.verified?.person.name == "b.example@b.example")
        }
        #expect(try report(#"["https://c.example/carol","https://a.example/users/nobody"]"#).fetches == 0)
    }
}
