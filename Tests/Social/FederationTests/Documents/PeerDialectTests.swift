import Testing
import TupleJSON

@testable import Federation

@Suite("Documents as GoToSocial and snac write them")
struct PeerDialectTests {
    private func document(_ text: String) throws -> JSON { try #require(Documents.parse(Array(text.utf8))) }

    private func note(_ members: String) throws -> Note {
        let activity = try document(#"{"actor":"https://b.example/bea","object":{"type":"Note",\#(members)}}"#)
        return try #require(Note(in: activity))
    }

    @Test("a named reply without words is a vote")
    func votes() throws {
        for content in ["", "<br>", "<p> </p>", "<p>Why?</p>"] {
            let reply = try note(#""inReplyTo":"https://a.example/posts/1","name":"tea","content":"\#(content)""#)
            #expect(reply.vote == (content.contains("Why") ? nil : "tea"), "\(content)")
        }
    }

    @Test("a warning loses its markup, and keeps other words in angle brackets")
    func warnings() throws {
        let marked = [
            "<em>Film</em> ending": "Film ending", "one<br>two": "one\ntwo", "one<br/>two": "one\ntwo",
            "see <a href='https://b.example/'>this</a>": "see this (https://b.example/)",
            "<strong>A</strong> &amp; <rant>": "A & <rant>",
            "&lt;em&gt;A&lt;/em&gt;": "<em>A</em>", "<\u{2060}p>A<\u{2060}/p>": "<p>A</p>",
        ]
        for (summary, text) in marked { #expect(try note(#""summary":"\#(summary)""#).warning == text) }
        for text in ["<rant>no</rant>", "about <em> & more", "<a long story>", "1 < 2 <3", "<br", "<"] {
            #expect(try note(#""summary":"\#(text)""#).warning == text)
        }
    }

    @Test("the name of a profile field has no entities")
    func fields() throws {
        let field = #"{"type":"PropertyValue","name":"Q&#38;A <b>","value":"yes"}"#
        let actor = try document(
            #"{"id":"https://b.example/bea","type":"Person","inbox":"https://b.example/i","attachment":[\#(field)]}"#)
        #expect(RemotePerson(actor, name: "bea@b.example", fetched: 1)?.properties.first?.name == "Q&A <b>")
    }

    @Test("a rule for boosts is read and stored, and an empty one is none")
    func boostRules() throws {
        let rules: [String: String?] = [
            "{}": nil, #"{"always":"https://b.example/bea"}"#: "nobody",
            #"{"automaticApproval":"https://b.example/bea/followers","manualApproval":"as:Public"}"#:
                "followers public",
            #"{"automaticApproval":"https://c.example/cy"}"#: "nobody mentioned",
        ]
        let tag = #""tag":[{"type":"Mention","href":"https://c.example/cy","name":"@cy@c.example"}]"#
        for (json, text) in rules {
            let rule = try note(#"\#(tag),"interactionPolicy":{"canAnnounce":\#(json)}"#).boostRule
            #expect(rule?.text == text)
            #expect(rule == text.flatMap(InteractionRule.init(text:)))
        }
    }
}
