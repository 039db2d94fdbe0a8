import Federation
import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("Saving what was read changes nothing")
struct SavingTests {
    /// The marks that servers write or let expire by themselves, some seconds after the first account was created.
    private static let marks: [Value?] = ["limited", "setting-up", "followers-only change"].map { .string($0) }

    /// The tuples of all spaces with settings, without their ids.
    private func settings(_ crew: Crew) async throws -> Set<String> {
        var found: Set<String> = []
        for space in [
            BlogSpaces.own, BlogSpaces.accounts, BlogSpaces.settings, BlogSpaces.relations, FederationSpaces.rules,
        ] {
            for count in 1...8 {
                let tuples = try await crew.store.acting(as: .user(BlogSpaces.server)).readAll(
                    Template(Array(repeating: .any, count: count)), from: space, page: Page(limit: 500)
                ).tuples.filter { space != BlogSpaces.settings || !Self.marks.contains($0.tuple.fields.first) }
                found.formUnion(tuples.map { "\(space) \($0.tuple)" })
            }
        }
        return found
    }

    @Test("in the API", arguments: [false, true])
    func api(isChanged: Bool) async throws {
        try await Crew.use { crew in
            let app = crew.ada
            if isChanged {
                try await app.json(
                    "PUT", "v2/notifications/policy", ["for_not_following": "drop", "for_limited_accounts": "accept"])
                try await app.json(
                    "PATCH", "v1/accounts/update_credentials",
                    [
                        "display_name": "Ada", "locked": true, "indexable": false,
                        "source": ["language": "de", "privacy": "unlisted"],
                    ])
            }
            var paths = ["v1/notifications/policy", "v2/notifications/policy"]
            let made: [(String, JSON)] = [
                ("v1/lists", ["title": "Crew", "exclusive": .bool(isChanged)]),
                ("v2/filters", ["title": "Tea", "context": ["home"]]),
                ("v1/filters", ["phrase": "tea", "context": ["home"], "irreversible": .bool(isChanged)]),
                (
                    "v1/admin/domain_blocks",
                    ["domain": "bad.example", "reject_media": .bool(isChanged), "public_comment": "spam"]
                ),
            ]
            for (path, body) in made {
                paths.append("\(path)/\(try await app.json("POST", path, body)["id"]?.string ?? "")")
            }
            let (before, profile) = (try await settings(crew), try await app.json("GET", "v1/profile"))
            for path in paths + ["v1/profile"] {
                try await app.json("PUT", path, app.json("GET", path))
                #expect(try await settings(crew).symmetricDifference(before) == [], "\(path)")
            }
            let own = try await app.json("GET", "v1/accounts/verify_credentials")
            let members = ["source", "display_name", "locked", "bot", "discoverable", "indexable", "hide_collections"]
            try await app.json(
                "PATCH", "v1/accounts/update_credentials", .object(members.map { .init($0, own[$0] ?? .null) }))
            #expect(try await settings(crew).symmetricDifference(before) == [])
            #expect(try await app.json("GET", "v1/profile") == profile)
        }
    }

    @Test("in a post, which is then not marked as edited")
    func posts() async throws {
        try await Crew.use { crew in
            _ = try await crew.browser.send(
                "/posts", [("token", try await crew.browser.token()), ("message", "Without a language")])
            try await crew.ada.say("Behind a warning", ["spoiler_text": "Food"])
            try await crew.ada.say("*Markdown*", ["content_type": "text/markdown", "language": "de"])
            try await crew.ada.say(
                "Lunch?", ["poll": ["options": ["a", "b"], "expires_in": 300, "hide_totals": true]])
            let posts = try await crew.ada.json("GET", "v1/timelines/home").elements
            #expect(posts.count == 4)
            for post in posts {
                let path = "v1/statuses/\(post["id"]?.string ?? "")"
                var saved = JSON.object(["spoiler_text", "sensitive", "language"].map { .init($0, post[$0] ?? .null) })
                    .adding(["status": try await crew.ada.json("GET", path + "/source")["text"] ?? .null])
                if let end = post["poll"]?["expires_at"]?.string.flatMap(WrittenTime.milliseconds) {
                    let left = Double(end - crew.store.clock.now) / 1_000
                    saved = saved.adding(["poll": ["options": ["a", "b"], "expires_in": .double(left - 1)]])
                }
                #expect(try await crew.ada.json("PUT", path, saved) == post)
            }
        }
    }

    /// The fields that a browser sends for a form.
    private func fields(of form: Substring) -> [(String, String)] {
        func text(_ html: Substring) -> String {
            [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")].reduce(String(html)) {
                $0.replacing($1.0, with: $1.1)
            }
        }
        func attribute(_ name: String, _ tag: Substring) -> String? {
            tag.firstRange(of: " \(name)=\"").map { text(tag[$0.upperBound...].prefix { $0 != "\"" }) }
        }
        var fields: [(String?, String)] = []
        for input in form.matches(of: #/<input[^>]*>/#).map(\.output) {
            let type = attribute("type", input) ?? ""
            guard type != "file", !["checkbox", "radio"].contains(type) || input.contains(" checked") else { continue }
            fields.append((attribute("name", input), attribute("value", input) ?? (type == "checkbox" ? "on" : "")))
        }
        for area in form.matches(of: #/(?s)<textarea([^>]*)>\n?(.*?)</textarea>/#) {
            fields.append((attribute("name", area.1), text(area.2)))
        }
        for select in form.matches(of: #/(?s)<select([^>]*)>(.*?)</select>/#) {
            let options = select.2.matches(of: #/<option[^>]*>/#).map(\.output)
            let chosen = options.first { $0.contains(" selected") } ?? options.first
            fields.append((attribute("name", select.1), chosen.flatMap { attribute("value", $0) } ?? ""))
        }
        return fields.compactMap { name, value in name.map { ($0, value) } }
    }

    @Test("on every page that the settings and the administration link to")
    func pages() async throws {
        try await Crew.use { crew in
            var (waiting, seen, saved) = (["/account", "/admin"], Set(["/account", "/admin"]), Set<String>())
            while let path = waiting.popLast() {
                let page = try await crew.browser.get(path).body
                waiting += page.matches(of: #/href="(/(?:account|admin)/[a-z/-]+)"/#).map { String($0.1) }.filter {
                    seen.insert($0).inserted
                }
                for form in page.matches(of: #/(?s)<form[^>]* action="([^"#]+)[^>]*>(.*?)</form>/#)
                where form.2.contains(">Save</button>") {
                    let before = try await settings(crew)
                    let reply = try await crew.browser.send(String(form.1), fields(of: form.2))
                    #expect(try await settings(crew).symmetricDifference(before) == [], "\(form.1) on \(path)")
                    if reply.status < 400 { saved.insert(String(form.1)) }
                }
            }
            #expect(saved.isSuperset(of: ["/account/preferences", "/admin/site", "/admin/spam/rules"]), "\(saved)")
        }
    }

    @Test("a policy for notifications applies from then on, and a request shows what it holds")
    func policy() async throws {
        try await Crew.use { crew in
            let post = try await crew.bob.say("Like me")
            for (action, mark) in [("accept", "favourite"), ("drop", "reblog"), ("filter", nil)] {
                try await crew.bob.json("PUT", "v2/notifications/policy", ["for_not_following": .string(action)])
                if let mark { try await crew.cem.json("POST", "v1/statuses/\(post)/\(mark)") }
            }
            try await crew.cem.say("@bob hello")
            #expect(try await crew.bob.list("v1/notifications", "type") == ["favourite"])
            #expect(
                try await crew.bob.list("v1/notifications?account_id=\(crew.cem.accountID())", "type") == [
                    "mention", "favourite",
                ])
        }
    }

    @Test("rules against spam are saved only after the admin has seen what they would refuse")
    func spamRules() async throws {
        try await Crew.use { crew in
            try await crew.bob.say("My casino night")
            try await crew.bob.say("@cem the casino is secret", ["visibility": "direct"])
            let form = [("token", try await crew.browser.token()), ("words", "#\ncasino  # since May")]
            let page = try await crew.browser.send("/admin/spam/rules", form).body
            #expect(
                page.contains("would have refused: 1 of 1.") && page.contains("My casino night")
                    && !page.contains("is secret"))
            try await crew.bob.say("Still a casino")
            _ = try await crew.browser.send("/admin/spam/rules", form + [("confirmed", "yes")])
            try await crew.bob.json("POST", "v1/statuses", ["status": "casino"], status: 422)
            try await crew.bob.say("A fine #walk")
        }
    }
}
