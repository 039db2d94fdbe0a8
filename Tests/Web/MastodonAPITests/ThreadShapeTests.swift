import Federation
import Testing
import TupleJSON

@testable import TestGateway

@Suite("Threads and hashtags have Mastodon's shape")
struct ThreadShapeTests {
    @Test("the author's continuation comes first, and each other reply is followed by its replies")
    func order() async throws {
        try await Crew.use { crew in
            let first = try await crew.ada.say("Who comes?")
            let (bob, cem) = (
                try await crew.bob.say("bob", answering: first), try await crew.cem.say("cem", answering: first)
            )
            try await crew.ada.say("to cem", answering: cem)
            try await crew.ada.say("to bob", answering: bob)
            try await crew.ada.say("three", answering: crew.ada.say("two", answering: first))
            let below = try await crew.bob.json("GET", "v1/statuses/\(first)/context")["descendants"]?.elements
            #expect(below?.compactMap { $0["message"]?.string } == ["two", "three", "bob", "to bob", "cem", "to cem"])
        }
    }

    @Test("continuing one's reply still answers the other person, unless their post is hidden")
    func addressee() async throws {
        try await Crew.use { crew in
            let (ada, bob) = (try await crew.ada.accountID(), try await crew.bob.accountID())
            try await crew.cem.json("POST", "v1/accounts/\(ada)/follow")
            let more = try await crew.ada.say(
                "more", answering: crew.ada.say("reply", answering: crew.bob.say("first")))
            try await crew.ada.say("two", answering: crew.ada.say("one"))
            #expect(try await crew.cem.json("GET", "v1/statuses/\(more)")["in_reply_to_account_id"]?.string == bob)
            #expect(try await crew.cem.list("v1/timelines/home") == ["two", "one"])
            #expect(try await crew.cem.list("v1/timelines/public") == ["two", "one", "first"])
            #expect(try await crew.cem.list("v1/accounts/\(ada)/statuses?exclude_replies=true") == ["two", "one"])

            let secret = try await crew.bob.say("@ada psst", ["visibility": "direct"])
            let open = try await crew.ada.say("aloud", answering: secret, ["visibility": "public"])
            let last = try await crew.ada.say("again", answering: open)
            #expect(try await crew.cem.json("GET", "v1/statuses/\(last)")["in_reply_to_account_id"]?.string == ada)
        }
    }

    @Test("an inherited topic places a reply on the page, and is no hashtag")
    func inheritedTopic() async throws {
        try await Crew.use { crew in
            let first = try await crew.ada.say("My #boats")
            let reply = try await crew.bob.say("Wood is heavy", answering: first)
            let chosen = try await crew.bob.say("Thirsty", answering: first, ["topic": "tea"])
            try await crew.bob.say("Fine #boats", answering: first)
            try await crew.cem.json("POST", "v1/filters", ["phrase": "boats", "context": ["thread"]])
            let status = try await crew.cem.json("GET", "v1/statuses/\(reply)")
            #expect(status["topic"] == "boats" && status["tags"] == [] && status["filtered"] == [])
            #expect(try await crew.cem.json("GET", "v1/statuses/\(chosen)")["tags"]?.elements.first?["name"] == "tea")
            #expect(try await crew.cem.list("v1/timelines/tag/boats") == ["Fine #boats", "My #boats"])
            let days = try await crew.cem.json("GET", "v1/tags/boats")["history"]?.elements ?? []
            #expect(days.count == 7 && days.compactMap { $0["uses"]?.string.flatMap(Int.init) }.reduce(0, +) == 2)
            #expect(try await crew.browser.get("/tags/boats").body.contains("Wood is heavy"))
        }
    }

    @Test("a hashtag is found with and without accents, and on a profile also in unlisted posts")
    func spellings() async throws {
        try await Crew.use { crew in
            for text in ["#café", "#cafe", "#й"] { try await crew.ada.say(text) }
            try await crew.ada.say("#tea #café", ["visibility": "unlisted"])
            for tag in ["cafe", "caf%C3%A9"] {
                #expect(try await crew.bob.list("v1/timelines/tag/\(tag)") == ["#cafe", "#café"])
            }
            #expect(try await crew.bob.list("v1/timelines/tag/%D0%B8").isEmpty, "й is a letter of its own")
            #expect(try await crew.bob.list("v1/accounts/\(crew.ada.accountID())/statuses?tagged=cafe").count == 3)
        }
    }

    @Test("Home leaves out mentions of muted people, and nobody follows somebody whom they block")
    func hiddenPeople() async throws {
        try await Crew.use { crew in
            let (bob, cem) = (try await crew.bob.accountID(), try await crew.cem.accountID())
            try await crew.ada.json("POST", "v1/accounts/\(bob)/follow")
            try await crew.ada.json("POST", "v1/accounts/\(cem)/mute", ["duration": .double(3_600.5)])
            for text in ["hello", "hello @cem"] { try await crew.bob.say(text) }
            #expect(try await crew.ada.list("v1/timelines/home") == ["hello"])
            try await crew.bob.json("POST", "v1/accounts/\(cem)/block")
            try await crew.bob.json("POST", "v1/accounts/\(cem)/follow", status: 403)
        }
    }
}
