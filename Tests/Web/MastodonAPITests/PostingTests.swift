import Foundation
import Testing

@testable import TestGateway

/// The kinds of posts, for clients of the Mastodon API and on the page.
@Suite("Polls, scheduled posts and conversations")
struct PostingTests {
    private struct People {
        var alice: TestBrowser
        var bob: TestBrowser
        var alices: Application
        var bobs: Application
    }

    private func withPeople(_ body: (People) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(
                People(alice: alice, bob: bob, alices: try await alice.application(), bobs: try await bob.application())
            )
        }
    }

    private func id(_ reply: RawClient.Reply) throws -> String {
        String(try #require(reply.body.firstMatch(of: /^\{"id":"(\d+)"/)?.1, "\(reply)"))
    }

    private static let tea =
        #"{"status":"Tea?","language":"en","poll":{"options":["yes","no"],"expires_in":600,"multiple":false}}"#

    @Test("a poll is made, voted on and changed by an app")
    func poll() async throws {
        try await withPeople { people in
            let made = try await people.alices.ask("POST", "/api/v1/statuses", Self.tea)
            let id = try id(made)
            #expect(
                made.body.contains(#""content":"<p>Tea?</p>""#) && made.body.contains(#""name":"an app""#), "\(made)")
            #expect(made.body.contains(#""votes_count":0,"voters_count":0,"options":[{"title":"yes","votes_count":0}"#))
            let path = "/api/v1/polls/\(id)"
            for (body, words) in [
                ("{}", "one of the options 0 to 1"), (#"{"choices":["x"]}"#, "the number of an option"),
                (#"{"choices":[5]}"#, "one of the options"),
            ] {
                let reply = try await people.bobs.ask("POST", "\(path)/votes", body)
                #expect(reply.status == 422 && reply.body.contains(words), "\(body): \(reply)")
            }
            let voted = try await people.bobs.ask("POST", "\(path)/votes", #"{"choices":["1"]}"#)
            #expect(voted.body.contains(#""voted":true,"own_votes":[1]"#) && voted.body.contains(#""voters_count":1"#))
            #expect(try await people.bobs.ask("POST", "\(path)/votes", #"{"choices":["0"]}"#).status == 422)
            let seen = try await people.bobs.client.get(path)
            #expect(seen.status == 200 && !seen.body.contains("own_votes"), "\(seen)")

            let source = try await people.alices.ask("GET", "/api/v1/statuses/\(id)/source")
            #expect(source.body.contains(#""text":"Tea?""#), "\(source)")
            let change = #"{"status":"Tea?","poll":{"options":["yes","never"],"expires_in":600,"hide_totals":true}}"#
            let changed = try await people.alices.ask("PUT", "/api/v1/statuses/\(id)", change)
            #expect(
                changed.body.contains(#""voters_count":0,"options":[{"title":"yes","votes_count":null}"#), "\(changed)")
            let history = try await people.alices.ask("GET", "/api/v1/statuses/\(id)/history")
            let former = #""poll":{"options":[{"title":"yes"},{"title":"no"}],"id":"\#(id)""#
            #expect(history.body.contains(former), "\(history)")
        }
    }

    @Test("invalid polls, invalid times and translation requests are refused with a reason")
    func refusals() async throws {
        try await withPeople { people in
            for (fields, words) in [
                (#""poll":{"options":["a"],"expires_in":600}"#, "2 to 10 options"),
                (#""poll":{"options":["a","b"]}"#, "expires_in"),
                (#""poll":{"options":["a","b"],"expires_in":5}"#, "300 to 2629746 seconds"),
                (#""scheduled_at":"tomorrow""#, "is a time such as"),
            ] {
                let reply = try await people.bobs.ask("POST", "/api/v1/statuses", "{\"status\":\"x\",\(fields)}")
                #expect(reply.status == 422 && reply.body.contains(words), "\(fields): \(reply)")
            }
            let id = try id(try await people.bobs.ask("POST", "/api/v1/statuses", #"{"status":"x","scheduled_at":""}"#))
            let translated = try await people.bobs.ask("POST", "/api/v1/statuses/\(id)/translate")
            #expect(translated.status == 422 && translated.body.contains("translates no posts"))
        }
    }

    @Test("a scheduled post is stored, rescheduled and cancelled, and one whose time has passed is posted at once")
    func later() async throws {
        try await withPeople { people in
            // Asked twice it is the same.
            let now = Date()
            func post(in seconds: TimeInterval) async throws -> RawClient.Reply {
                let time = (now + seconds).formatted(.iso8601)
                return try await people.bobs.ask(
                    "POST", "/api/v1/statuses", "{\"status\":\"later\",\"scheduled_at\":\"\(time)\"}",
                    headers: ["Idempotency-Key": "\(seconds)"])
            }
            #expect(try await post(in: -5).body.contains(#""content":"<p>later</p>""#))
            let kept = try await post(in: 3_600)
            #expect(kept.body.contains(#""params":{"text":"later""#) && !kept.body.contains("content"), "\(kept)")
            let id = try id(kept)
            let path = "/api/v1/scheduled_statuses"
            #expect(try await self.id(post(in: 3_600)) == id)
            #expect(try await people.bobs.ask("GET", path).body.matches(of: /"scheduled_at":"/).count == 1)
            #expect(try await people.alices.ask("GET", "\(path)/\(id)").status == 404)
            let moved = try await people.bobs.ask(
                "PUT", "\(path)/\(id)", #"{"scheduled_at":"2099-01-31T08:00:00+01:00"}"#)
            #expect(moved.body.contains(#""scheduled_at":"2099-01-31T07:00:00.000Z""#), "\(moved)")
            #expect(try await people.bobs.ask("PUT", "\(path)/\(id)", #"{"scheduled_at":"2020-01-31"}"#).status == 422)
            #expect(try await people.bobs.ask("DELETE", "\(path)/\(id)").body == "{}\n")
            #expect(try await people.bobs.ask("GET", path).body == "[]\n")
        }
    }

    @Test("direct posts are conversations, which are unread until somebody reads them")
    func conversations() async throws {
        try await withPeople { people in
            let path = "/api/v1/conversations"
            let stream = try await people.bobs.client.connect()
            let headers = ["Authorization": "Bearer \(people.bobs.token)"]
            try await stream.send(RawClient.head("GET", "/api/v1/streaming/direct", headers: headers, body: nil))
            _ = await stream.read(until: ":thump")
            _ = try await people.alices.ask("POST", "/api/v1/statuses", #"{"status":"@bob hi","visibility":"direct"}"#)
            #expect(await stream.read(until: "\n\n")?.contains("event: conversation") ?? false)
            let found = try await people.bobs.ask("GET", path)
            #expect(
                found.body.contains(#""unread":true,"accounts":[{"id""#) && found.headers["link"] != nil, "\(found)")
            let id = try #require(found.body.firstMatch(of: /^\[\{"id":"(\d+)"/)?.1)
            #expect(try await people.bobs.ask("POST", "\(path)/\(id)/read").body.contains(#""unread":false"#))
            #expect(try await people.alices.ask("GET", path).body.contains(#""unread":false"#))
            #expect(try await people.bobs.ask("DELETE", "\(path)/\(id)").body == "{}\n")
            #expect(try await people.bobs.ask("GET", path).body == "[]\n")
            #expect(try await people.bobs.ask("DELETE", "\(path)/\(id)").status == 404)
        }
    }

    @Test("a post with only pictures has empty text, before and after an edit")
    func picturesAlone() async throws {
        try await withPeople { people in
            let form = """
                --xyz\r\nContent-Disposition: form-data; name="file"; filename="a.gif"\r\n\
                Content-Type: image/gif\r\n\r\n\(smallGIF())\r\n--xyz--\r\n
                """
            let picture = try id(
                try await people.bobs.ask("POST", "/api/v2/media", form, type: "multipart/form-data; boundary=xyz"))
            let body = #"{"status":"","media_ids":["\#(picture)"]}"#
            let made = try await people.bobs.ask("POST", "/api/v1/statuses", body)
            #expect(made.body.contains(#""content":"""#), "\(made)")
            let path = "/api/v1/statuses/\(try id(made))"
            #expect(try await people.bobs.ask("GET", "\(path)/source").body.contains(#""text":"""#))
            let described = #"{"media_attributes":[{"id":"\#(picture)","description":"a dot","focus":"0.5,-0.5"}]}"#
            let changed = try await people.bobs.ask("PUT", path, described)
            #expect(changed.body.contains(#""focus":{"x":0.5,"y":-0.5}"#), "\(changed)")
            #expect(
                changed.body.contains(#""content":"""#) && changed.body.contains(#""description":"a dot""#),
                "\(changed)")
        }
    }

    @Test("the page makes polls, takes votes without script, and shows how they stand")
    func page() async throws {
        try await withPeople { people in
            func send(_ options: [String]) async throws -> RawClient.Reply {
                let fields = options.enumerated().map { ("option\($0 + 1)", $1) }
                return try await people.alice.send(
                    "/posts",
                    [("message", "Tea?"), ("duration", "3600"), ("token", try await people.alice.token())] + fields)
            }
            let refused = try await send(["yes & no"])
            #expect(refused.status == 422 && refused.body.contains("2 to 10 options"))
            // Only the part of the form that has an error is open.
            #expect(
                refused.body.contains(#"value="yes &amp; no""#)
                    && refused.body.matches(of: /data-opens="\w+" checked/).count == 1)
            #expect(try await send(["yes", "<no>"]).status == 303)
            let page = try await people.bob.get("/latest").body
            let action = try #require(page.firstMatch(of: /action="(\/posts\/\d+\/vote)"/)?.1, "\(page)")
            #expect(page.contains(#"value="1"> <bdi>&lt;no&gt;</bdi>"#) && !page.contains("- yes"))
            let vote = [("choice", "1"), ("back", "/latest"), ("token", try await people.bob.token())]
            #expect(try await people.bob.send(String(action), vote).body.contains("Your vote has been counted."))
            #expect(try await people.bob.send(String(action), vote).status == 422)
            let seen = try await people.bob.get("/latest").body
            #expect(seen.contains("100 %") && seen.contains("your vote") && seen.contains("1 voter ·"), "\(seen)")
            #expect(try await people.bob.get("/@alice.atom").body.contains("- yes"))
        }
    }
}
