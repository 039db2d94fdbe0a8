import BlogText
import Testing
import TupleJSON

@testable import Federation

/// The documents are our own, in the shapes of those that real instances write.
@Suite("Documents of other instances")
struct IncomingDocumentTests {
    private func note(_ object: String, _ activity: String = "") throws -> Note {
        let text = #"{"type":"Create","actor":"https://b.example/bea"\#(activity),"object":\#(object)}"#
        let document = try #require(Documents.parse(Array(text.utf8)), "\(text)")
        return try #require(Note(in: document))
    }

    @Test("a note in Mastodon's format is read with its audience, warning, times and attachments")
    func mastodon() throws {
        let note = try note(
            #"""
            {"id":"https://b.example/users/bea/statuses/1","type":"Note","summary":"Q&A","inReplyTo":"https://a.example/posts/7",
            "published":"2026-12-20T08:00:00Z","updated":"2026-12-20T09:00:00Z","url":"https://b.example/@bea/1",
            "attributedTo":"https://b.example/users/bea","to":["https://b.example/users/bea/followers"],
            "cc":["https://www.w3.org/ns/activitystreams#Public","https://a.example/users/ada"],"sensitive":true,
            "atomUri":"https://b.example/users/bea/statuses/1","content":"<p>Yes</p>","contentMap":{"en":"<p>Yes</p>"},
            "attachment":[{"type":"Document","mediaType":"image/png","url":"https://files.b.example/1.png","name":"a cat","blurhash":"x","focalPoint":[0.0,0.5],"width":9,"height":7}],
            "tag":[{"type":"Mention","href":"https://a.example/users/ada","name":"@ada@a.example"}],"replies":{"type":"Collection"}}
            """#)
        #expect(note.audience == .unlisted && note.warning == "Q&A" && note.isSensitive && note.language == "en")
        #expect(note.message == "Yes" && note.inReplyTo == "https://a.example/posts/7")
        #expect(note.published == 1_797_753_600_000 && note.updated == 1_797_757_200_000)
        #expect(note.url == "https://b.example/@bea/1" && note.people.contains("https://a.example/users/ada"))
        #expect(note.attachments.map(\.url) == ["https://files.b.example/1.png"])
        #expect(note.attachments.map(\.description) == ["a cat"] && note.attachments.map(\.mediaType) == ["image/png"])
        #expect(note.attachments.first?.size.map { [$0.width, $0.height] } == [9, 7])
    }

    @Test("members may be single values, lists, objects or links")
    func variants() throws {
        let note = try note(
            #"""
            {"id":"https://b.example/1","type":["Note"],"attributedTo":[{"id":"https://b.example/bea","type":"Person"}],
            "to":"as:Public","inReplyTo":{"id":"https://a.example/posts/7"},"content":"Hi",
            "url":[{"type":"Link","mediaType":"application/x","href":"https://b.example/x"},{"type":"Link","mediaType":"text/html","href":"https://b.example/1.html"}],
            "attachment":{"type":"Image","url":[{"type":"Link","href":"https://b.example/1.png","mediaType":"image/png"}],"summary":"a cat"},
            "tag":{"type":"Mention","href":"https://a.example/users/ada"}}
            """#)
        #expect(note.audience == .public && note.author == "https://b.example/bea")
        #expect(note.inReplyTo == "https://a.example/posts/7" && note.url == "https://b.example/1.html")
        #expect(note.attachments.map(\.url) == ["https://b.example/1.png"])
        #expect(note.attachments.map(\.description) == ["a cat"] && note.attachments.first?.size == nil)
        #expect(note.attachments.map(\.mediaType) == ["image/png"] && note.people.last == "https://a.example/users/ada")
    }

    @Test("an article's title and a poll's options become text, and an article's summary is no content warning")
    func otherTypes() throws {
        let article = try note(
            #"{"id":"https://b.example/1","type":"Article","name":"A <b>title</b>","summary":"In a nutshell","content":"<p>long</p>","to":["Public"]}"#
        )
        // A name is plain text.
        #expect(
            article.message == "A <b>title</b>\n\nhttps://b.example/1\n\nIn a nutshell\n\nlong"
                && article.warning.isEmpty)
        let poll = try note(
            #"{"id":"https://b.example/2","type":"Question","content":"<p>Tea?</p>","oneOf":[{"type":"Note","name":"yes"},{"type":"Note","name":"no"}]}"#,
            #","cc":["https://b.example/bea/followers"]"#)
        #expect(poll.message == "Tea?\n- yes\n- no\nhttps://b.example/2" && poll.audience == .private)
        let link = try note(
            #"{"id":"https://b.example/3","type":"Note","content":"x","attachment":[{"type":"Link","href":"https://c.example"},"https://c.example"]}"#
        )
        #expect(link.attachments.isEmpty && link.audience == nil)
    }

    @Test("documents that are too large, too deep or no objects are refused")
    func limits() {
        func nested(_ depth: Int) -> [UInt8] {
            Array((#"{"a":"# + String(repeating: "[", count: depth) + String(repeating: "]", count: depth) + "}").utf8)
        }
        #expect(Documents.parse(nested(31)) != nil && Documents.parse(nested(32)) == nil)
        #expect(Documents.parse(nested(100_000)) == nil && Documents.parse(Array("[]".utf8)) == nil)
        let large = Array(#"{"a":"\#(String(repeating: "x", count: FederationLimits.documentBytes))"}"#.utf8)
        #expect(Documents.parse(large) == nil && Documents.parse(Array(#"{"a":1,"a":2}"#.utf8)) == nil)
    }

    @Test("the Accept header decides whether a request is for an ActivityPub document")
    func accept() {
        let wanted = [
            "application/activity+json", "text/html;q=0.1, application/activity+json",
            #"application/ld+json; profile="https://www.w3.org/ns/activitystreams""#, "Application/Activity+JSON ;q=1",
        ]
        #expect(wanted.allSatisfy(Documents.isWanted))
        #expect(!["", "*/*", "text/html", "application/json"].contains(where: Documents.isWanted))
    }

    // MARK: - People

    private func person(_ members: String, id: String = "https://b.example/bea") throws -> RemotePerson? {
        let text = #"{"id":"\#(id)","type":"Person","preferredUsername":"bea",\#(members)}"#
        return RemotePerson(
            try #require(Documents.parse(Array(text.utf8)), "\(text)"), name: "bea@b.example", fetched: 5)
    }

    @Test("people are read from documents in several shapes")
    func people() throws {
        let bea = try #require(
            try person(
                #"""
                "inbox":"https://b.example/bea/inbox","endpoints":{"sharedInbox":"https://b.example/inbox"},"name":"Bea \u0007\n B",
                "summary":"<p>Hi</p><p>there</p>","url":["https://b.example/@bea"],"indexable":true,
                "icon":[{"type":"Image","url":{"type":"Link","href":"https://b.example/1.png"}}],"image":"https://b.example/2.png",
                "attachment":[{"type":"PropertyValue","name":"Pronouns","value":"she"},{"type":"Note","name":"x"}],
                "publicKey":[{"id":"https://b.example/bea#ed","owner":"https://c.example/x","publicKeyPem":"other"},{"id":"https://b.example/bea#main-key","owner":"https://b.example/bea","publicKeyPem":"PEM"}]
                """#))
        #expect(bea.displayName == "Bea B" && bea.note == "Hi\n\nthere" && bea.url == "https://b.example/@bea")
        #expect(bea.avatar == "https://b.example/1.png" && bea.header == "https://b.example/2.png" && bea.isIndexable)
        #expect(bea.key == "PEM" && bea.keyID == "https://b.example/bea#main-key" && bea.fetched == 5 && !bea.isBot)
        #expect(
            bea.properties == [.init(name: "Pronouns", value: "she")] && bea.sharedInbox == "https://b.example/inbox")
    }

    @Test("an inbox may be on another host, and a shared inbox on that host or the actor's")
    func foreignInbox() throws {
        #expect(try person(#""inbox":"https://c.example/inbox""#)?.inbox == "https://c.example/inbox")
        #expect(try person(#""inbox":"https://127.0.0.1/inbox""#) == nil)
        let bea = try person(#""inbox":"https://b.example/i","endpoints":{"sharedInbox":"https://c.example/inbox"}"#)
        #expect(bea?.inbox == "https://b.example/i" && bea?.sharedInbox == nil)
    }

    @Test("other accounts are read in several shapes, and are limited")
    func aliases() throws {
        func aliases(_ value: String) throws -> [String]? {
            try person(#""inbox":"https://b.example/i","alsoKnownAs":\#(value)"#)?.aliases
        }
        let old = "https://old.example/bea"
        #expect(try aliases("\"\(old)\"") == [old] && aliases("[\"\(old)\",\"acct:x@y\",7,null]") == [old])
        #expect(try aliases("null") == [])
        let many = (1...5_000).map { "\"\(old)/\($0)\"" }.joined(separator: ",")
        #expect(try aliases("[\(many)]")?.count == 10)
        let bea = try person(
            #""inbox":"https://b.example/i","manuallyApprovesFollowers":true,"outbox":"https://c.example/o","movedTo":"x""#
        )
        #expect(bea?.approvesFollowers == true && bea?.outbox == nil && bea?.successor == nil)
    }

    @Test("a reply to somebody else's followers is not for those of the author")
    func otherFollowers() throws {
        func audience(_ author: String, _ list: String) throws -> Note.Audience? {
            try note(
                #"{"id":"https://b.example/1","type":"Note","attributedTo":"\#(author)","content":"x","to":"\#(list)"}"#
            )
            .audience
        }
        // Friendica has its lists of followers in a folder.
        #expect(try audience("https://b.example/profile/bea", "https://b.example/followers/bea") == .private)
        #expect(try audience("https://b.example/users/9x", "https://b.example/users/9x/followers") == .private)
        // An instance with a single person may not name her there.
        #expect(try audience("https://b.example/ap/actor", "https://b.example/ap/followers") == .private)
        #expect(try audience("https://b.example/users/bea", "https://b.example/users/carol/followers") == .direct)
    }

    @Test("nobody can claim the key of another instance")
    func foreignKey() throws {
        let key =
            #""publicKey":{"id":"https://c.example/carol#main-key","owner":"https://b.example/bea","publicKeyPem":"PEM"}"#
        let bea = try person(#""inbox":"https://b.example/i",\#(key)"#)
        #expect(bea?.key == "PEM" && bea?.keyID.isEmpty == true)
    }

    @Test("an actor's long fields are truncated to the size limit, and an oversized key is refused")
    func largePeople() throws {
        let long = String(repeating: "ä", count: 2_000)
        let rows = Array(repeating: #"{"type":"PropertyValue","name":"\#(long)","value":"\#(long)"}"#, count: 20)
        let url = "https://b.example/" + String(repeating: "x", count: 900)
        let bea = try #require(
            try person(
                #""inbox":"https://b.example/i","name":"\#(long)","summary":"\#(long)","icon":"\#(url)","image":"\#(url)","attachment":[\#(rows.joined(separator: ","))]"#
            ))
        let bytes = bea.fields.reduce(0) { $0 + "\($1)".utf8.count }
        #expect(bytes < FederationLimits.personBytes * 3 / 2 && bea.displayName.utf8.count <= 200)
        let key = String(repeating: "k", count: FederationLimits.personBytes)
        #expect(try person(#""inbox":"https://b.example/i","publicKey":{"publicKeyPem":"\#(key)"}"#) == nil)
    }

    @Test(
        "URLs that could evade host rules or reach internal addresses are invalid",
        arguments: [
            "http://b.example/", "https://b.example:443/", "https://x@b.example/", "https://b.example./",
            "https://b..example/",
            "https://127.0.0.1/", "https://[::1]/", "https://2130706433/", "https://0x7f.1/", "https://%62.example/",
            "https:///x",
            "https://b.example\\@c.example/", "https://b.example/ä", "https://b.example/a b", "https://.example/",
            "file:///x",
        ])
    func urls(_ url: String) {
        #expect(!RemoteURL.isValid(url))
        #expect(RemoteURL.isValid("https://B.Example/a?b=c#d") && RemoteURL.isValid("https://xn--bcher-kva.example"))
    }

    @Test("full names are recognized, and nothing else is")
    func names() {
        #expect(Handle("acct:Bea@B.example")?.description == "Bea@b.example")
        #expect(Handle("@bea.smith-2@b.example")?.user == "bea.smith-2")
        for text in [
            "bea", "bea@", "@b.example", "bea@b@c.example", "b a@b.example", ".bea@b.example", "bea@127.0.0.1",
        ] {
            #expect(Handle(text) == nil, "\(text)")
        }
    }
}
