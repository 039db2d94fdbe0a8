import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("The lines that apps get with a post, and send back")
struct RoundTripTests {
    private func texts(of id: String, _ app: Application) async throws -> (content: String, source: String) {
        let html = try #require(try await app.json("GET", "v1/statuses/\(id)")["content"]?.string)
        let lines = html.replacing("</p><p>", with: "\n\n").replacing("</p><p ", with: "\n\n<p ").replacing(
            "<br>", with: "\n")
        let source = try #require(try await app.json("GET", "v1/statuses/\(id)/source")["text"]?.string)
        return (lines.replacing(/<[^>]*>/, with: "").replacing("&amp;", with: "&"), source)
    }

    @Test("an edit stores none of them, and a copy has the readers of its original")
    func posts() async throws {
        try await Crew.use { crew in
            let app = crew.ada
            let topic = try #require(try await app.json("POST", "starling/groups", ["title": "Choir"])["topic"])
            let first = JSON.string(try await app.say("!choir first"))
            let kinds: [(String, JSON)] = [
                ("word", [:]), ("word", ["topic": "tea"]), ("!choir word", [:]), ("word !choir", [:]),
                ("word" + String(repeating: "s", count: 496), ["topic": topic]), ("word", ["local_only": true]),
                ("word", ["local_only": true, "visibility": "private"]), ("@bob word", ["visibility": "direct"]),
                ("word", ["quoted_status_id": first]), ("word", ["in_reply_to_id": first]),
            ]
            for (text, more) in kinds {
                let original = try await app.json("POST", "v1/statuses", more.adding(["status": .string(text)]))
                let id = try #require(original["id"]?.string)
                let (content, source) = try await texts(of: id, app)
                for sent in [content, source] {
                    let same = try await app.json("PUT", "v1/statuses/\(id)", ["status": .string(sent)])
                    #expect(same["edited_at"]?.string == nil, "\(sent)")
                    let copy = try await app.json(
                        "POST", "v1/statuses", ["status": .string(sent), "visibility": original["visibility"] ?? .null])
                    for member in ["group", "visibility", "local_only"] {
                        #expect(copy[member] == original[member], "\(sent)")
                    }
                }
                let edited = try await app.json(
                    "PUT", "v1/statuses/\(id)", ["status": .string(content.replacing("word", with: "note"))])
                #expect(edited["content"]?.string == original["content"]?.string?.replacing("word", with: "note"))
            }
        }
    }

    @Test("an edit of an event's news does not store its link to the answers")
    func news() async throws {
        try await Crew.use { crew in
            let (app, soon) = (crew.ada, WallTime(milliseconds: crew.store.clock.now) + .days(9))
            let start = EventTime(soon, offsetMinutes: 0).localText.replacing("T", with: " ")
            let event = try await app.say("Party\n\n📅 \(start) (UTC)\nAnswers show names.", ["language": "en"])
            for value in ["yes", "no"] {
                let fields = [("cancelled", value), ("token", try await crew.browser.token())]
                _ = try await crew.browser.send("/events/\(event)/cancel", fields)
            }
            let id = try #require(try await app.list("v1/accounts/\(app.accountID())/statuses", "id").first)
            let (content, source) = try await texts(of: id, app)
            #expect(content.hasPrefix("No longer cancelled: Party") && content.hasSuffix("change yours"))
            try await app.json(
                "PUT", "v1/statuses/\(id)", ["status": .string(content.replacing("Party", with: "Ball"))])
            #expect(try await texts(of: id, app).source == source.replacing("Party", with: "Ball"))
        }
    }

    @Test("Markdown that comes back as plain text mentions the same people")
    func markdown() async throws {
        try await Crew.use { crew in
            let id = try await crew.ada.say(
                "@**bob** see [what @cem wrote](https://a.example)",
                ["visibility": "direct", "content_type": "text/markdown"])
            let copy = try await crew.ada.say(try await texts(of: id, crew.ada).source, ["visibility": "direct"])
            try await crew.bob.json("GET", "v1/statuses/\(copy)")
            try await crew.cem.json("GET", "v1/statuses/\(copy)", status: 404)
        }
    }

    @Test("names that a sign joins all get a direct message", arguments: ["text/plain", "text/markdown"], ["/", "&"])
    func joinedNames(type: String, sign: String) async throws {
        try await Crew.use { crew in
            let id = try await crew.ada.say(
                "@bob\(sign)@cem hi", ["visibility": "direct", "content_type": .string(type)])
            for app in [crew.bob, crew.cem] { try await app.json("GET", "v1/statuses/\(id)") }
        }
    }

    @Test(
        "an event keeps its time and place, and gives them to no poll",
        arguments: [
            "", ", ask @bob & see #map", " https://meet.example/j?a=1&b=%40" + String(repeating: "c", count: 300),
        ])
    func events(restOfPlace: String) async throws {
        try await Crew.use { crew in
            let (app, year) = (
                crew.ada,
                try #require(
                    Int(EventTime(WallTime(milliseconds: crew.store.clock.now), offsetMinutes: 0).localText.prefix(4)))
                    + 1
            )
            let typed =
                "Party\n\n📅 \(year)-06-01 19:00 (Europe/Berlin)\n📍 Old chapel\(restOfPlace)\nAnswers show names."
            let id = try await app.say(typed, ["language": "en"])
            let (content, source) = try await texts(of: id, app)
            let marked = typed.replacing("\nAnswers", with: "\n🆔 \(id)\nAnswers")
            #expect(source == marked && content.contains("19:00 (Berlin, UTC+2)"))
            let html = try #require(try await app.json("GET", "v1/statuses/\(id)")["content"]?.string)
            #expect(html.contains("href=\"https://meet.example/") == restOfPlace.contains("https:"))
            for (sent, title) in [(content, "Feast"), (source, "Ball")] {
                try await app.json(
                    "PUT", "v1/statuses/\(id)", ["status": .string(sent.replacing("Party", with: title))])
                #expect(try await texts(of: id, app).source == marked.replacing("Party", with: title))
                try await app.json(
                    "PUT", "v1/statuses/\(id)", ["status": .string(sent.replacing("chapel", with: "hall"))], status: 422
                )
            }
            try await app.json("DELETE", "v1/statuses/\(id)")
            let poll = try await app.say(
                "Who?", ["poll": ["options": ["Coming", "Maybe", "Not coming"], "expires_in": 600]])
            #expect(try await texts(of: poll, app).content == "Who?")
        }
    }
}
