import Federation
import Microblog
import Testing
import TupleJSON
import TupleSpace
import WebBasics

@testable import TestGateway

@Suite("Requests as apps and bots send them")
struct TolerantReadingTests {
    @Test("all common forms of a time are equal, and a post that is scheduled for soon still waits")
    func times() async throws {
        try await Crew.use { crew in
            for text in [
                "2090-01-02T03:04:00Z", "2090-01-02T03:04Z", "2090-01-02 03:04:00 UTC", "2090-01-02t05:34:00.000+02:30",
                "Mon, 02 Jan 2090 03:04:00 GMT", "2 Jan 2090 04:04:00 +0100", " 2090-01-02T02:04-01 ",
                "20900102T030400Z", "2090-01-02T04:04+01:00[Europe/Paris]", "2090-01-02T03:04Z[UTC]",
                "2090-01-02 03:04:00 +0000 UTC", "2090-01-02T03:04:00,0Z", "2090/1/2 3:04",
                "2090-01-02T03:04:00+00:00Z",
                "Mon Jan  2 03:04:00 2090", "Mon Jan 02 2090 04:04:00 GMT+0100 (Central European Standard Time)",
                "Sun, 01 Jan 2090 22:04:00 EST", "January 2, 2090, 03:04", "02-Jan-2090 03:04:00 GMT",
            ] {
                let post = try await crew.ada.json(
                    "POST", "v1/statuses", ["status": "x", "scheduled_at": .string(text)])
                #expect(post["scheduled_at"] == "2090-01-02T03:04:00.000Z", "\(text)")
            }
            try await crew.ada.say(
                "soon", ["scheduled_at": .string(Timestamp.precise(milliseconds: crew.store.clock.now + 120_000))])
            #expect(try await crew.ada.list("v1/timelines/home").isEmpty)
        }
    }

    @Test("a time that does not exist, or whose zone is unknown, is not taken for another one")
    func impossibleTimes() async throws {
        try await Crew.use { crew in
            for text in [
                "2090-02-29T03:04:00Z", "2090-04-31", "2090-13-01", "2090-01-02T25:04:00Z", "2090-01-02T03:61:00Z",
                "2090-01-02T03:04:00+99:99", "2090-01-02T03:04[Europe/Paris]", "2090-01-02 3:04 PM",
                "2090-01-02 03:04 IST",
                "01/02/2090",
            ] {
                try await crew.ada.json(
                    "POST", "v1/statuses", ["status": "x", "scheduled_at": .string(text)], status: 422)
            }
            try await crew.ada.say("leap day", ["scheduled_at": "2092-02-29T24:00:00Z"])
            #expect(try await crew.ada.list("v1/scheduled_statuses", "scheduled_at") == ["2092-03-01T00:00:00.000Z"])
            // Go sends this for a time that is not set.
            try await crew.ada.say("now", ["scheduled_at": "0001-01-01T00:00:00Z"])
            #expect(try await crew.ada.list("v1/timelines/home") == ["now"])
        }
    }

    @Test("a value that cannot be stored never gets 200")
    func unstorable() async throws {
        try await Crew.use { crew in
            let report: JSON = ["account_id": .string(try await crew.bob.accountID()), "category": ""]
            try await crew.ada.json("POST", "v1/reports", report.adding(["status_ids": ["x"]]), status: 422)
            #expect(try await crew.ada.json("POST", "v1/reports", report)["category"] == "other")
            try await crew.ada.json("PUT", "v2/notifications/policy", ["for_bots": "drop"], status: 422)
            try await crew.ada.json("PUT", "v1/notifications/policy", ["filter_bots": true], status: 422)
            try await crew.ada.json("PUT", "v2/notifications/policy", ["for_bots": "accept"])
            #expect(throws: BlogError.self) { try PictureFocus("0.5,x,0.5") }
        }
    }

    @Test("every route cleans its texts")
    func textsOfAllRoutes() async throws {
        try await Crew.use { crew in
            let line: JSON = " a\u{7}b\tc\r\n"
            let bob = try await crew.bob.accountID()
            let (trimmed, untrimmed) = (#":"ab c""#, #":" ab\tc\n""#)
            let requests: [(method: String, path: String, body: JSON, shows: String)] = [
                ("PUT", "v1/profile", ["display_name": line], trimmed),
                ("PUT", "v1/profile", ["display_name": "", "note": line], trimmed),
                ("PUT", "v1/profile", ["note": "", "fields_attributes": [["name": line, "value": "v"]]], trimmed),
                ("PUT", "v1/profile", ["fields_attributes": [["name": "n", "value": line]]], trimmed),
                ("POST", "v1/lists", ["title": line], untrimmed),
                ("POST", "v2/filters", ["title": line, "context": ["home"]], untrimmed),
                ("POST", "v1/accounts/\(bob)/note", ["comment": line], untrimmed),
                ("POST", "v1/reports", ["account_id": .string(bob), "comment": line], untrimmed),
                ("POST", "v1/apps", ["client_name": line, "redirect_uris": "app://back"], untrimmed),
            ]
            for (method, path, body, shows) in requests {
                let response = String(decoding: try await crew.ada.json(method, path, body).bytes, as: UTF8.self)
                #expect(response.contains(shows), "\(path): \(response)")
            }
            let post = try await crew.bob.json(
                "POST", "v1/statuses", ["status": "?", "poll": ["options": [line, "d"], "expires_in": 600]])
            #expect(post["poll"]?["options"]?.elements.first?["title"] == "ab c")
        }
    }

    @Test("an invalid parameter gets 422, and is not reported as missing")
    func refusals() async throws {
        try await Crew.use { crew in
            let wrong: [(JSON, String)] = [
                (["scheduled_at": "tomorrow"], "is a time"), (["media_ids": ["x"]], "is a list of ids"),
                (["poll": ["options": ["a", "b"], "expires_in": "long"]], "is a number"),
                (["poll": ["options": ["a", "b"], "expires_in": "1e99"]], "is a number"),
                (["poll": ["options": ["a", "b"]]], "is missing"),
            ]
            for (more, words) in wrong {
                let refusal = try await crew.ada.json("POST", "v1/statuses", more.adding(["status": "x"]), status: 422)
                #expect(refusal["error"]?.string?.contains(words) == true, "\(refusal)")
            }
            try await crew.ada.say("Lunch?", ["poll": ["options": ["a", "b"], "expires_in": .double(86_393.571)]])
        }
    }

    @Test("languages become short codes, and a few foreign letters do not decide")
    func languages() async throws {
        try await Crew.use { crew in
            try await crew.ada.json("PATCH", "v1/accounts/update_credentials", ["source": ["language": "fa_IR"]])
            for (text, sent, stored) in [
                ("a", "pt-BR", "pt"), ("a", "EN", "en"), ("a", "en_US", "en"), ("a", "zh-tw", "zh-TW"),
                ("a", "tok", "tok"), ("a", "deu", "de"), ("a", "iw_IL", "he"), ("a", "und", "fa"),
                ("a", "xx", "fa"), ("The value of π", "", "fa"), ("Καλημέρα @bob", "", "el"), ("سلام دوستان", "", "fa"),
                ("東京に行く", "", "ja"), ("¯\\_(ツ)_/¯", "", "fa"),
            ] {
                let post = try await crew.ada.json(
                    "POST", "v1/statuses", ["status": .string(text), "language": .string(sent)])
                #expect(post["language"]?.string == stored, "\(text) \(sent)")
            }
            let follow = try await crew.ada.json(
                "POST", "v1/accounts/\(crew.bob.accountID())/follow", ["languages": ["EN", "pt_BR", " de", "en"]])
            #expect(follow["languages"] == ["en", "pt", "de"])
            try await crew.bob.json("PATCH", "v1/accounts/update_credentials", ["source": ["language": "xx"]])
            #expect(try await crew.bob.json("POST", "v1/statuses", ["status": "a"])["language"] == "en")
        }
    }

    @Test("texts are trimmed before they are counted, and links count as 23")
    func texts() async throws {
        try await Crew.use { crew in
            func letters(_ count: Int) -> String { String(repeating: "a", count: count) }
            try await crew.ada.say("  \(letters(500)) \n")
            try await crew.ada.say("\(letters(470)) gemini://a.example/\(letters(40))")
            try await crew.ada.say("a\u{7}b\u{C}c")
            #expect(try await crew.ada.list("v1/timelines/home").first == "ab\nc")
            try await crew.ada.json(
                "PUT", "v1/profile", ["note": .string("\(letters(470)) https://a.example/\(letters(60))")])
        }
    }

    @Test("apps show 30 characters of a link")
    func links() async throws {
        try await Crew.use { crew in
            let text = "https://www.a.example/0123456789/0123456789/x?y&z xmpp:ann@a.example magnet:?xt=a&dn=b xmpp:no"
            let html =
                try await crew.ada.json("POST", "v1/statuses", ["status": .string(text)])["content"]?.string ?? ""
            let spans =
                #"<span class="invisible">https://www.</span><span class="ellipsis">a.example/0123456789/012345678</span>"#
            #expect(html.contains(spans + #"<span class="invisible">9/x?y&amp;z</span>"#), "\(html)")
            #expect(
                html.matches(of: #/href="([^"]*)/#).dropFirst().map(\.1) == [
                    "xmpp:ann@a.example", "magnet:?xt=a&amp;dn=b",
                ])
        }
    }

    @Test("a token in a form counts, and a wrong one does not")
    func tokenInForm() async throws {
        try await Crew.use { crew in
            for (token, status) in [(crew.bob.token, 200), ("wrong", 401)] {
                let reply = try await crew.bob.client.form(
                    "/api/v1/statuses", [("status", "hi"), ("access_token", token)])
                #expect(reply.status == status)
            }
        }
    }

    @Test("a reopened report keeps its id, and a warning names its posts")
    func reports() async throws {
        try await Crew.use { crew in
            let (cem, post) = (try await crew.cem.accountID(), JSON.string(try await crew.cem.say("rude")))
            let report = try await crew.bob.json(
                "POST", "v1/reports", ["account_id": .string(cem), "status_ids": [post]])
            let path = "v1/admin/reports/\(report["id"]?.string ?? "")"
            for action in ["resolve", "reopen", "resolve", "reopen", "assign_to_self"] {
                #expect(try await crew.ada.json("POST", "\(path)/\(action)")["id"] == report["id"])
            }
            try await crew.ada.json(
                "POST", "v1/admin/accounts/\(cem)/action",
                ["type": "none", "text": "Be kind", "report_id": report["id"] ?? .null])
            #expect(try await crew.ada.json("GET", path)["action_taken"] == true)
            #expect(
                try await crew.cem.json("GET", "v1/notifications").elements.first?["moderation_warning"]?["status_ids"]
                    == [post])
        }
    }

    @Test("a domain block keeps both comments apart")
    func domainBlock() async throws {
        try await Crew.use { crew in
            let id = try await crew.ada.json(
                "POST", "v1/admin/domain_blocks", ["domain": "bad.example", "private_comment": "ours"])["id"]
            let rule = try await crew.ada.json(
                "PUT", "v1/admin/domain_blocks/\(id?.string ?? "")", ["public_comment": "spam", "obfuscate": true])
            #expect(rule["private_comment"] == "ours" && rule["public_comment"] == "spam" && rule["obfuscate"] == true)
            var stored = HostRule(.block, "bad.example", comment: "two\nlines")
            #expect(HostRule(stored.fields)?.publicComment == "")
            stored.isObfuscated = true
            #expect(HostRule(stored.fields)?.publicHost == "bad.*****le")
        }
    }
}
