import Foundation
import RichText
import TestIDs
import Testing
import TupleJSON
import TupleSpace

@testable import Federation

@Suite("Signatures inside activities")
struct DocumentSignatureTests {
    private let site: SiteAddress

    init() throws { site = try #require(SiteAddress("https://a.example")) }

    private func note(_ audience: Note.Audience = .public) -> OutgoingNote {
        var note = OutgoingNote(
            id: 7, author: "ada", url: "https://a.example/@ada/7", published: 1, audience: audience,
            content: "<p>a\tb</p>")
        var picture = OutgoingNote.Picture(
            url: "https://a.example/media/1", mediaType: "image/png", description: "x", width: 1, height: 1)
        (picture.focus, picture.blurhash, picture.milliseconds, picture.poster) = (
            [0.5, 0.5], "b", 1, "https://a.example/p"
        )
        note.pictures = [picture, picture]
        note.poll = NotePoll(
            options: ["a", "b", "c"], votes: [0, 0, 0], voters: 0, isMultiple: false, end: 9, isClosed: true)
        (note.updated, note.warning, note.language, note.inReplyTo) = (2, "w", "de", "https://b.example/1")
        (note.quote, note.quoteApproval, note.quoteRule) = (
            "https://b.example/2", "https://b.example/3", QuotePolicy.everybody.rule
        )
        note.mentions = [Mention(id: "https://b.example/bea", name: "bea@b.example")]
        note.hashtags = [.init("tea", url: "https://a.example/tags/tea")]
        note.emoji = [CustomEmoji("fern", url: "https://a.example/media/2")]
        note.counts = (1, 2)
        return note
    }

    private func sent(_ action: OutboxEntry.Action, _ object: OutgoingActivity.Object) throws -> JSON {
        let activity = OutgoingActivity(OutboxEntry(action, by: "ada", id: 1 << 56, object: 7), object)
        return try JSONParser.parse(activity.bytes(at: site, signedWith: TestKey.bea))
    }

    @Test("have the canonical form of RDF, whatever the order of members")
    func canonicalForm() throws {
        let members = [
            #""id":"https://a.example/1""#, #""type":"Note""#, #""contentMap":{"DE":"é\n\"x\""}"#,
            #""attachment":{"width":2}"#, #""focalPoint":[]"#,
        ]
        let streams = "https://www.w3.org/ns/activitystreams#"
        let expected = """
            <https://a.example/1> <http://joinmastodon.org/ns#focalPoint> <http://www.w3.org/1999/02/22-rdf-syntax-ns#nil> .
            <https://a.example/1> <http://www.w3.org/1999/02/22-rdf-syntax-ns#type> <\(streams)Note> .
            <https://a.example/1> <\(streams)attachment> _:c14n0 .
            <https://a.example/1> <\(streams)content> "é\\n\\"x\\""@de .
            _:c14n0 <\(streams)width> "2"^^<http://www.w3.org/2001/XMLSchema#nonNegativeInteger> .

            """
        for order in [members, members.reversed()] {
            let document = try JSONParser.parse(Array("{\(order.joined(separator: ","))}".utf8))
            #expect(CanonicalGraph(DocumentGraph(JSON.object([Documents.context]).adding(document))).nQuads == expected)
        }
    }

    @Test("do not depend on the labels of blank nodes that look alike")
    func equalNodes() {
        var (one, other) = (note(), note())
        one.poll?.options = ["a", "b", "c"]
        other.poll?.options = ["c", "a", "b"]
        let forms = [one, other].map {
            CanonicalGraph(DocumentGraph(JSON.object([Documents.context]).adding($0.json(at: site)))).nQuads
        }
        #expect(forms[0] == forms[1] && forms[0].contains("_:c14n9"))
    }

    @Test("cover every member of every activity", arguments: OutboxEntry.Action.allCases.filter { $0 != .forward })
    func allTerms(action: OutboxEntry.Action) throws {
        var (note, person) = (note(), OutgoingPerson(name: "ada", key: "k"))
        note.pictures[0].kind = .gifv
        (note.replyRule, note.replyApproval) = (QuotePolicy.nobody.rule, "https://b.example/4")
        (person.avatar, person.header, person.emoji, person.published) = (
            note.pictures[1], note.pictures[1], note.emoji, 1
        )
        (person.aliases, person.successor, person.isSuspended) = (["https://b.example/a"], "https://b.example/a", true)
        person.properties = [.init(name: "n", value: "v")]
        for object in [OutgoingActivity.Object.note(note), .person(person), .id("https://b.example/1"), .none] {
            #expect(DocumentGraph(try sent(action, object)).undefinedNames == [])
        }
    }

    @Test("are added to public activities only, and fit the key")
    func signed() throws {
        let activity = try sent(.post, .note(note()))
        let fields = try #require(activity["signature"])
        let signature = DocumentSignature(
            creator: "https://a.example/users/ada#main-key", created: fields["created"]?.string ?? "")
        let value = try #require(Data(base64Encoded: fields["signatureValue"]?.string ?? ""))
        #expect(SigningKey.isValid(Array(value), of: signature.signedText(of: activity), by: TestKey.bea.publicKey))
        #expect(activity["object"]?["content"]?.string == "<p>a&#9;b</p>")
        // Mastodon does not forward an activity with rules that its context lacks.
        #expect(activity["object"]?["interactionPolicy"]?["canReply"] == nil)
        for audience in [Note.Audience.private, .direct] {
            #expect(try sent(.post, .note(note(audience)))["signature"] == nil)
        }
    }
}
