import RichText
import TestIDs
import Testing
import TupleJSON
import TupleSpace

@testable import Federation

@Suite("Documents for other instances")
struct OutgoingDocumentTests {
    private static let day: UInt64 = 1_797_753_600_000
    private static let everybody = "https://www.w3.org/ns/activitystreams#Public"
    private let site: SiteAddress

    init() throws { site = try #require(SiteAddress("https://a.example")) }

    private func note(_ audience: Note.Audience = .public) -> OutgoingNote {
        var note = OutgoingNote(
            id: 7, author: "ada", url: "https://a.example/@ada/7", published: Self.day, audience: audience,
            content: "<p>Wet</p>")
        note.mentions = [.init(id: "https://b.example/bea", name: "bea@b.example")]
        return note
    }

    private func sent(_ action: OutboxEntry.Action, _ object: OutgoingActivity.Object, post: TupleID = 0) -> JSON {
        var entry = OutboxEntry(action, by: "ada", isByServer: true, id: 9 << 16, object: 8)
        (entry.post, entry.uri) = (post, "https://b.example/f/1")
        return OutgoingActivity(entry, object).json(at: site)
    }

    @Test("a note has everything that people see")
    func full() {
        var note = note()
        (note.warning, note.language, note.inReplyTo) = ("weather", "en", "https://b.example/p/1")
        note.hashtags = [.init("rain", url: "https://a.example/tags/rain")]
        note.pictures = [
            .init(
                url: "https://a.example/media/6", mediaType: "image/png", description: "a puddle", width: 4, height: 3)
        ]
        #expect(
            note.json(at: site).text == """
                {"id":"https://a.example/posts/7","type":"Note","attributedTo":"https://a.example/users/ada",\
                "url":"https://a.example/@ada/7","published":"2026-12-20T08:00:00.000Z","to":["\(Self.everybody)"],\
                "cc":["https://a.example/users/ada/followers","https://b.example/bea"],"inReplyTo":"https://b.example/p/1",\
                "summary":"weather","sensitive":true,"content":"<p>Wet</p>","contentMap":{"en":"<p>Wet</p>"},\
                "tag":[{"type":"Mention","href":"https://b.example/bea","name":"@bea@b.example"},\
                {"type":"Hashtag","href":"https://a.example/tags/rain","name":"#rain"}],\
                "attachment":[{"type":"Image","mediaType":"image/png","url":"https://a.example/media/6","name":"a puddle","width":4,"height":3}],\
                "replies":{"id":"https://a.example/posts/7/replies","type":"Collection","first":{"type":"CollectionPage",\
                "partOf":"https://a.example/posts/7/replies","items":[],"next":"https://a.example/posts/7/replies?page=1"}}}
                """)
    }

    @Test("our own notes are read with the same audience", arguments: Note.Audience.allCases)
    func audiences(_ audience: Note.Audience) throws {
        let activity = sent(.post, .note(note(audience)))
        #expect(activity["to"]?.ids == activity["object"]?["to"]?.ids && activity["object"]?["@context"] == nil)
        let read = try #require(Note(in: activity))
        #expect(read.audience == audience && read.people.contains("https://b.example/bea") && read.message == "Wet")
        #expect(read.author == "https://a.example/users/ada" && read.published == Self.day)
        #expect((activity["to"]?.ids.contains(Self.everybody) == true) == (audience == .public))
    }

    @Test("each activity has its own id, and the same one at each try")
    func ids() {
        let person = OutgoingPerson(name: "ada", key: "PEM")
        let entry = 9 << 16
        let expected: [(OutboxEntry.Action, OutgoingActivity.Object, String, String)] = [
            (.post, .note(note()), "Create", "posts/8#create"),
            (.edit, .note(note()), "Update", "posts/8#update/\(entry)"),
            (.delete, .none, "Delete", "posts/8#delete"),
            (.boost, .id("https://b.example/p/1"), "Announce", "users/ada#boosts/8"),
            (.undoBoost, .id("https://b.example/p/1"), "Undo", "users/ada#boosts/8/undo"),
            (.like, .id("https://b.example/p/1"), "Like", "users/ada#likes/8"),
            (.undoLike, .id("https://b.example/p/1"), "Undo", "users/ada#likes/8/undo"),
            (.block, .id("https://b.example/bea"), "Block", "users/ada#blocks/8"),
            (.follow, .id("https://b.example/bea"), "Follow", "users/ada#follows/8"),
            (.undoFollow, .id("https://b.example/bea"), "Undo", "users/ada#follows/8/undo"),
            (.move, .id("https://b.example/ada"), "Move", "users/ada#moves/8"),
            (.accept, .id("https://b.example/bea"), "Accept", "users/ada#accepts/\(entry)"),
            (.reject, .id("https://b.example/bea"), "Reject", "users/ada#rejects/\(entry)"),
            (.profile, .person(person), "Update", "users/ada#update/\(entry)"),
            (.deleteAccount, .none, "Delete", "users/ada#delete"),
        ]
        for (action, object, type, id) in expected {
            let document = sent(action, object)
            #expect(
                document["type"]?.string == type && document["id"]?.string == "https://a.example/\(id)", "\(action)")
            #expect(document["actor"]?.string == "https://a.example/users/ada" && document["@context"] != nil)
            #expect(document.text == sent(action, object).text)
        }
    }

    @Test("an Undo repeats the whole activity, and an Accept the whole Follow")
    func repeated() {
        let boost = sent(.boost, .id("https://b.example/p/1"))
        let undo = sent(.undoBoost, .id("https://b.example/p/1"))
        #expect(undo["object"]?["id"]?.string == boost["id"]?.string && undo["object"]?["@context"] == nil)
        #expect(undo["object"]?["object"]?.string == "https://b.example/p/1" && undo["to"]?.ids == [Self.everybody])
        #expect(sent(.like, .none, post: 5)["object"]?.string == "https://a.example/posts/5")
        let accept = sent(.accept, .id("https://b.example/bea"))
        #expect(
            accept["object"]?.text == """
                {"id":"https://b.example/f/1","type":"Follow","actor":"https://b.example/bea","object":"https://a.example/users/ada"}
                """)
    }

    @Test("a move names both accounts, and a report does not say who wrote it")
    func movesAndReports() {
        let move = sent(.move, .id("https://b.example/ada"))
        #expect(
            move["object"]?.string == "https://a.example/users/ada" && move["target"]?.string == "https://b.example/ada"
        )
        #expect(move["to"]?.ids == ["https://a.example/users/ada/followers"])
        let reported = ["https://b.example/bea", "https://b.example/p/1"]
        let report = sent(.report, .report(reported, comment: "spam"))
        #expect(report["id"]?.string == "https://a.example/actor#reports/8" && report["type"]?.string == "Flag")
        #expect(report["actor"]?.string == site.actor && report["object"]?.ids == reported)
        #expect(report["content"]?.string == "spam" && !report.text.contains("users/ada"))
    }

    @Test("the id of a local follow identifies the follower and the follow")
    func follows() {
        let follow = site.follow(site.follow(by: "ada", 8))
        #expect(follow?.person == "ada" && follow?.fact == 8)
        for id in [
            "https://a.example/users/ada", "https://a.example/users/ada#likes/8",
            "https://b.example/users/ada#follows/8",
        ] {
            #expect(site.follow(id) == nil)
        }
    }

    @Test("an edit says when it was made, and a new post that was edited keeps its time")
    func edits() {
        #expect(sent(.edit, .note(note()))["object"]?["updated"]?.string == "1970-01-01T00:00:00.009Z")
        var edited = note()
        edited.updated = Self.day + 1
        #expect(sent(.post, .note(edited))["published"]?.string == "2026-12-20T08:00:00.000Z")
        #expect(sent(.edit, .note(edited))["published"]?.string == "2026-12-20T08:00:00.001Z")
    }

    @Test("our own profiles can be read, and the site's actor has the name of the host")
    func people() throws {
        var ada = OutgoingPerson(name: "ada", key: "PEM")
        (ada.displayName, ada.note, ada.published, ada.isBot) = ("Ada", "<p>Hi &amp; hello</p>", Self.day + 5_000, true)
        ada.properties = [.init(name: "Site", value: "<a href=\"https://ada.example\">ada.example</a>")]
        ada.avatar = .init(
            url: "https://a.example/media/5", mediaType: "image/png", description: "", width: 0, height: 0)
        let document = ada.json(at: site)
        #expect(document["published"]?.string == "2026-12-20T00:00:00.000Z" && document["type"]?.string == "Service")
        let read = try #require(RemotePerson(document, name: "ada@a.example", fetched: 3))
        #expect(read.displayName == "Ada" && read.note == "Hi & hello" && read.key == "PEM" && read.isBot)
        #expect(read.keyID == "https://a.example/users/ada#main-key" && read.sharedInbox == "https://a.example/inbox")
        #expect(read.properties.map(\.name) == ["Site"])
        #expect(read.properties.first?.verifiableLink == "https://ada.example")
        #expect(read.avatar == "https://a.example/media/5" && read.inbox == "https://a.example/users/ada/inbox")
        #expect(!read.approvesFollowers && read.aliases.isEmpty && read.successor == nil)
        #expect(read.outbox == "https://a.example/users/ada/outbox" && document["alsoKnownAs"] == nil)
        (ada.approvesFollowers, ada.aliases, ada.successor) = (true, ["https://b.example/ada"], "https://c.example/ada")
        let moved = try #require(RemotePerson(ada.json(at: site), name: "ada@a.example", fetched: 3))
        #expect(moved.approvesFollowers && moved.aliases == ada.aliases && moved.successor == ada.successor)
        let actor = OutgoingPerson(name: nil, key: "PEM").json(at: site)
        #expect(actor["id"]?.string == site.actor && actor["preferredUsername"]?.string == "a.example")
        #expect(RemotePerson(actor, name: "", fetched: 0)?.key == "PEM")
    }

    @Test("collections show their size, and the outbox its posts")
    func collections() {
        let outbox = site.outbox(of: "ada")
        #expect(OutgoingCollection.json(outbox, count: 3)["totalItems"]?.integer == 3)
        let page = OutgoingCollection.page("\(outbox)?page=1", of: outbox, [note()], next: nil, at: site)
        let item = page["orderedItems"]?.elements.first
        #expect(item?["id"]?.string == "https://a.example/posts/7#create" && item?["@context"] == nil)
        #expect(page["@context"] != nil && page["next"] == nil && page["partOf"]?.string == outbox)
        let replies = OutgoingCollection.replies(to: 7, ["https://b.example/p/1"], at: site)
        #expect(replies["id"]?.string == site.replies(to: 7) && replies["items"]?.ids == ["https://b.example/p/1"])
    }
}
