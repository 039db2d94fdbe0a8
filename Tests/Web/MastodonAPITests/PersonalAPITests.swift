import Testing

@testable import TestGateway

@Suite("Lists, filters and other personal settings in the API")
struct PersonalAPITests {
    private struct Person {
        var browser: TestBrowser
        var app: Application
        var id: String

        /// - Returns: the body, of a response with this status.
        @discardableResult
        func ask(
            _ method: String, _ path: String, _ body: String? = nil, status: Int = 200,
            sourceLocation: SourceLocation = #_sourceLocation
        ) async throws -> String {
            let reply = try await app.ask(method, "/api/\(path)", body)
            #expect(reply.status == status, "\(method) \(path): \(reply)", sourceLocation: sourceLocation)
            return reply.body
        }

        func post(_ text: String, _ more: String = "") async throws -> String {
            try PersonalAPITests.first(in: try await ask("POST", "v1/statuses", #"{"status":"\#(text)"\#(more)}"#))
        }
    }

    /// Alice and bob, who follows her.
    private func withPeople(_ body: (Person, Person) async throws -> Void) async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            var people: [Person] = []
            for browser in [alice, bob] {
                let app = try await browser.application()
                let own = try await app.ask("GET", "/api/v1/accounts/verify_credentials").body
                people.append(Person(browser: browser, app: app, id: try PersonalAPITests.first(in: own)))
            }
            try await people[1].ask("POST", "v1/accounts/\(people[0].id)/follow")
            try await body(people[0], people[1])
        }
    }

    /// The id of what comes first.
    fileprivate static func first(in body: String) throws -> String {
        String(try #require(body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(body)"))
    }

    @Test("lists are made, filled, read and taken away")
    func lists() async throws {
        try await withPeople { alice, bob in
            #expect(try await bob.ask("GET", "v1/lists") == "[]\n")
            try await bob.ask("POST", "v1/lists", "{}", status: 422)
            try await bob.ask("POST", "v1/lists", #"{"title":"a","replies_policy":"some"}"#, status: 422)
            let made = try await bob.ask("POST", "v1/lists", #"{"title":"Friends"}"#)
            let id = try PersonalAPITests.first(in: made)
            #expect(made == #"{"id":"\#(id)","title":"Friends","replies_policy":"list","exclusive":false}"# + "\n")
            let changed = try await bob.ask("PUT", "v1/lists/\(id)", #"{"title":"F","exclusive":true}"#)
            #expect(changed.contains(#""id":"\#(id)","title":"F","replies_policy":"list","exclusive":true"#))
            let people = "v1/lists/\(id)/accounts"
            try await bob.ask("POST", people, #"{"account_ids":["\#(alice.id)"]}"#)
            try await bob.ask("POST", people, #"{"account_ids":["\#(alice.id)"]}"#, status: 422)
            try await bob.ask("POST", people, #"{"account_ids":["7"]}"#, status: 404)
            #expect(try await bob.ask("GET", people + "?limit=0").contains(#""username":"alice""#))
            #expect(try await bob.ask("GET", "v1/accounts/\(alice.id)/lists").contains(id))
            let post = try await alice.post("hello")
            #expect(try await PersonalAPITests.first(in: bob.ask("GET", "v1/timelines/list/\(id)")) == post)
            #expect(try await bob.ask("GET", "v1/timelines/home") == "[]\n")
            for path in ["v1/lists/\(id)", people, "v1/timelines/list/\(id)"] {
                try await alice.ask("GET", path, status: 404)
            }
            // As Mastodon's clients say whom, in the body.
            try await bob.ask("DELETE", people, #"{"account_ids":["\#(alice.id)"]}"#)
            #expect(try await bob.ask("GET", people) == "[]\n")
            try await bob.ask("DELETE", "v1/lists/\(id)")
            #expect(try await bob.ask("GET", "v1/lists") == "[]\n")
        }
    }

    @Test("an app with only the scope for bookmarks, likes or lists gets the private posts in them")
    func narrowScopes() async throws {
        try await withPeople { alice, _ in
            let post = try await alice.post("hello", #","visibility":"private""#)
            for mark in ["bookmark", "favourite"] { try await alice.ask("POST", "v1/statuses/\(post)/\(mark)") }
            let list = try await PersonalAPITests.first(in: alice.ask("POST", "v1/lists", #"{"title":"Own"}"#))
            try await alice.ask("POST", "v1/lists/\(list)/accounts", #"{"account_ids":["\#(alice.id)"]}"#)
            for (scope, path) in [
                ("bookmarks", "bookmarks"), ("favourites", "favourites"), ("lists", "timelines/list/\(list)"),
            ] {
                let app = try await alice.browser.application(scopes: "read:\(scope)")
                let reply = try await app.ask("GET", "/api/v1/\(path)")
                #expect(reply.status == 200 && reply.body.contains(post), "\(path): \(reply)")
                #expect(try await app.ask("GET", "/api/v1/statuses/\(post)").status == 404)
            }
        }
    }

    @Test("filters are created and changed through both API versions, and posts name the keywords that match")
    func filters() async throws {
        try await withPeople { alice, bob in
            let post = try await alice.post("a pot of tea")
            let words = #"[{"keyword":"tea","whole_word":true},{"keyword":"coffee"}]"#
            let made = try await bob.ask(
                "POST", "v2/filters", #"{"title":"Drinks","context":["home","public"],"keywords_attributes":\#(words)}"#
            )
            let id = try PersonalAPITests.first(in: made)
            #expect(
                made.contains(#""context":["home","public"],"expires_at":null,"filter_action":"warn","keywords":[{"#))
            let shown = try await bob.ask("GET", "v1/statuses/\(post)")
            #expect(
                shown.contains(#""filter_action":"warn"},"keyword_matches":["tea"],"status_matches":null}]"#),
                "\(shown)")
            #expect(try await bob.browser.get("/latest").body.contains("Filtered: Drinks"))
            let word = try #require(made.firstMatch(of: #/"id":"(\d+)","keyword":"tea"/#)?.1)
            let change = #"{"filter_action":"hide","keywords_attributes":[{"id":"\#(word)","_destroy":true}]}"#
            #expect(try await !bob.ask("PUT", "v2/filters/\(id)", change).contains(#""keyword":"tea""#))
            #expect(try await bob.ask("GET", "v1/timelines/home").contains(post))
            let keyword = try await PersonalAPITests.first(
                in: bob.ask("POST", "v2/filters/\(id)/keywords", #"{"keyword":"pot"}"#))
            #expect(try await !bob.ask("GET", "v1/timelines/home").contains(post))
            try await bob.ask("PUT", "v2/filters/keywords/\(keyword)", #"{"keyword":"cup"}"#)
            #expect(try await bob.ask("GET", "v1/timelines/home").contains(post))
            #expect(try await bob.ask("GET", "v1/timelines/public").contains(post))
            let entry = try await PersonalAPITests.first(
                in: bob.ask("POST", "v2/filters/\(id)/statuses", #"{"status_id":"\#(post)"}"#))
            #expect(try await !bob.ask("GET", "v1/timelines/public").contains(post))
            try await bob.ask("DELETE", "v2/filters/statuses/\(entry)")
            try await bob.ask("DELETE", "v2/filters/keywords/\(keyword)")
            #expect(try await bob.ask("GET", "v2/filters/\(id)/keywords").contains("coffee"))
            for path in [
                "v2/filters/\(id)", "v2/filters/\(id)/keywords", "v2/filters/keywords/\(keyword)", "v1/filters/5",
            ] {
                try await alice.ask("GET", path, status: 404)
            }
            for bad in ["{}", #"{"title":"a"}"#, #"{"title":"a","context":["kitchen"]}"#] {
                try await bob.ask("POST", "v2/filters", bad, status: 422)
            }
            try await bob.ask("DELETE", "v2/filters/\(id)")
            try await formerFilters(bob, post)
        }
    }

    private func formerFilters(_ bob: Person, _ post: String) async throws {
        let former = try await bob.ask(
            "POST", "v1/filters", #"{"phrase":"tea","context":["home"],"irreversible":true,"expires_in":3600}"#)
        let id = try PersonalAPITests.first(in: former)
        #expect(former.contains(#""phrase":"tea","context":["home"],"whole_word":true,"expires_at":"2"#))
        #expect(try await !bob.ask("GET", "v1/timelines/home").contains(post))
        #expect(try await bob.ask("GET", "v2/filters").contains(#""title":"tea""#))
        try await bob.ask("PUT", "v1/filters/\(id)", #"{"phrase":"tea","context":["home"],"expires_in":0}"#)
        #expect(try await bob.ask("GET", "v1/timelines/home").contains(post))
        try await bob.ask("DELETE", "v1/filters/\(id)")
        #expect(try await bob.ask("GET", "v2/filters") == "[]\n")
    }

    @Test("options of follows and mutes, notes and endorsements are stored and reported")
    func followOptions() async throws {
        try await withPeople { alice, bob in
            let path = "v1/accounts/\(alice.id)"
            let followed = try await bob.ask(
                "POST", path + "/follow", #"{"notify":true,"reblogs":false,"languages":["de"]}"#)
            #expect(followed.contains(#""showing_reblogs":false,"notifying":true,"languages":["de"]"#), "\(followed)")
            #expect(
                try await bob.ask("POST", path + "/follow", #"{"languages":[]}"#).contains(
                    #""notifying":true,"languages":null"#))
            let muted = try await bob.ask("POST", path + "/mute", #"{"notifications":false,"duration":600}"#)
            #expect(muted.contains(#""muting":true,"muting_notifications":false"#))
            #expect(try await bob.ask("GET", "v1/mutes").contains(#""mute_expires_at":"2"#))
            try await bob.ask("POST", path + "/mute", #"{"duration":"long"}"#, status: 422)
            #expect(
                try await bob.ask("POST", path + "/note", #"{"comment":"a friend"}"#).contains(#""note":"a friend""#))
            #expect(try await bob.ask("POST", path + "/endorse").contains(#""endorsed":true"#))
            #expect(try await alice.ask("GET", "v1/accounts/\(bob.id)/endorsements").contains(#""username":"alice""#))
            let removed = try await alice.ask("POST", "v1/accounts/\(bob.id)/remove_from_followers")
            #expect(removed.contains(#""followed_by":false"#))
            #expect(
                try await bob.ask("GET", "v1/accounts/relationships?id[]=\(alice.id)").contains(#""following":false"#))
            #expect(
                try await bob.ask("GET", "v1/accounts/familiar_followers?id[]=\(alice.id)")
                    == #"[{"id":"\#(alice.id)","accounts":[]}]"# + "\n")
        }
    }

    @Test("posts are pinned, and conversations muted")
    func pins() async throws {
        try await withPeople { alice, bob in
            let (first, second) = (try await alice.post("first"), try await alice.post("second"))
            #expect(try await alice.ask("POST", "v1/statuses/\(first)/pin").contains(#""pinned":true"#))
            let pinned = try await bob.ask("GET", "v1/accounts/\(alice.id)/statuses?pinned=true")
            #expect(pinned.contains(first) && !pinned.contains(second) && pinned.contains(#""pinned":false"#))
            try await bob.ask("POST", "v1/statuses/\(first)/pin", status: 422)
            let page = try await alice.app.client.get("/@alice").body
            let shown = page.matches(of: #/id="post-(\d+)"/#).map { String($0.1) }
            #expect(shown == [first, second] && page.contains("Pinned"))
            #expect(try await alice.ask("POST", "v1/statuses/\(first)/unpin").contains(#""pinned":false"#))
            #expect(try await bob.ask("POST", "v1/statuses/\(first)/mute").contains(#""muted":true"#))
            #expect(try await bob.ask("POST", "v1/statuses/\(first)/unmute").contains(#""muted":false"#))
            let tag = try await alice.ask("POST", "v1/featured_tags", ##"{"name":"#Tea"}"##)
            #expect(
                tag.contains(#""name":"Tea""#) && tag.contains(#""statuses_count":"0","last_status_at":null"#), "\(tag)"
            )
            #expect(try await bob.ask("GET", "v1/accounts/\(alice.id)/featured_tags").contains("Tea"))
            #expect(try await alice.ask("GET", "v1/tags/tea").contains(#""featuring":true"#))
            try await alice.ask("DELETE", "v1/featured_tags/\(PersonalAPITests.first(in: tag))")
            #expect(try await alice.ask("GET", "v1/featured_tags") == "[]\n")
        }
    }

    @Test("preferences are stored and serve as defaults for posts, and unsupported ones are refused")
    func preferences() async throws {
        try await withPeople { alice, _ in
            #expect(try await alice.ask("GET", "v1/directory").contains(#""username":"alice""#))
            let path = "v1/accounts/update_credentials"
            let source = #"{"source":{"privacy":"unlisted","sensitive":true,"language":"de"},"discoverable":false}"#
            #expect(
                try await alice.ask("PATCH", path, source).contains(
                    #""privacy":"unlisted","sensitive":true,"language":"de""#))
            let told = try await alice.ask("GET", "v1/preferences")
            #expect(told.contains(#""posting:default:visibility":"unlisted","posting:default:sensitive":true"#))
            let post = try await alice.ask("GET", "v1/statuses/\(alice.post("hello"))")
            #expect(post.contains(#""visibility":"unlisted","language":"de""#) && post.contains(#""sensitive":true"#))
            let other = try await alice.post("hello all", #","visibility":"public","sensitive":false,"language":"en""#)
            #expect(
                try await alice.ask("GET", "v1/statuses/\(other)").contains(#""visibility":"public","language":"en""#))
            #expect(try await !alice.ask("GET", "v1/directory").contains(#""username":"alice""#))
            let article = #"{"attribution_domains":["news.example"],"display_name":"A"}"#
            #expect(try await alice.ask("PATCH", path, article, status: 422).contains("previews of articles"))
            #expect(try await alice.ask("PATCH", path, #"{"locked":false}"#).contains(#""display_name":"alice""#))
            // As Mastodon for Android clears them.
            let written = try await alice.ask("PATCH", path, #"{"fields_attributes":[{"name":"a","value":"b"}]}"#)
            #expect(written.contains(#""name":"a""#))
            // Apps show it in a line, and a paragraph would have its own.
            #expect(!written.contains("<p>b</p>"))
            let fields = ["name", "value"].map {
                "--x\r\nContent-Disposition: form-data; name=\"fields_attributes[0][\($0)]\"\r\n\r\n\r\n"
            }
            let cleared = try await alice.app.ask(
                "PATCH", "/api/" + path, fields.joined() + "--x--\r\n", type: "multipart/form-data; boundary=x")
            #expect(cleared.status == 200 && !cleared.body.contains(#""name":"a""#))
        }
    }

    @Test("searches and lists obey each parameter, or refuse it")
    func parameters() async throws {
        try await withPeople { alice, bob in
            let (tea, both) = (try await alice.post("one #tea"), try await alice.post("two #tea #milk"))
            let milk = try await bob.post("three #milk")
            func ids(_ path: String) async throws -> [String] {
                try await bob.ask("GET", path).matches(of: #/[\[}],?\{"id":"(\d+)","created_at"/#).map { String($0.1) }
            }
            let tag = "v1/timelines/tag/tea"
            #expect(try await ids(tag) == [both, tea])
            #expect(try await ids(tag + "?any[]=milk") == [milk, both, tea])
            #expect(try await ids(tag + "?all[]=milk") == [both])
            #expect(try await ids(tag + "?none[]=milk") == [tea])
            #expect(try await ids(tag + "?only_media=true").isEmpty)
            #expect(try await ids("v1/timelines/public?only_media=1").isEmpty)
            try await bob.ask("GET", tag + "?any[]=a&any[]=b&any[]=c&any[]=d&any[]=e", status: 422)
            #expect(try await ids("v1/accounts/\(alice.id)/statuses?tagged=milk") == [both])
            #expect(try await ids("v1/timelines/public?max_id=abc").isEmpty)
            #expect(try await ids("v1/timelines/public?min_id=abc").count == 3)
            try await bob.ask("POST", "v1/statuses/\(tea)/favourite")
            #expect(try await ids("v1/trends/statuses?limit=1") == [tea])
            #expect(try await ids("v1/trends/statuses?limit=5&offset=1") == [milk, both])
            #expect(try await bob.ask("GET", "v1/trends") == bob.ask("GET", "v1/trends/tags"))
            #expect(try await bob.ask("GET", "v1/trends/tags?offset=2") == "[]\n")
            // Most posts have no topic, which is none of the first.
            for text in ["four", "five", "six"] { _ = try await bob.post(text) }
            #expect(try await bob.ask("GET", "v1/trends/tags?limit=1").contains(#""name":"milk""#))
            #expect(try await bob.ask("GET", "v1/suggestions") == "[]\n")
            try await bob.ask("GET", "v1/directory?order=odd", status: 422)
        }
    }

    @Test("an address or a full name finds the local user or post that it names, and nothing remote")
    func addresses() async throws {
        try await withPeople { alice, bob in
            let post = try await alice.post("hello")
            func found(_ text: String, _ more: String = "&resolve=true") async throws -> (people: Int, posts: Int) {
                let body = try await bob.ask("GET", "v2/search?q=\(RawClient.encode(text))\(more)")
                return (
                    body.matches(of: #/"username":"alice","acct":"alice","display/#).count,
                    body.matches(of: #/"created_at":"[^"]+","edited_at"/#).count
                )
            }
            for name in [
                "alice", "@alice", "@alice@localhost", "alice@localhost", "http://localhost/@alice", "alice ",
                " http://localhost/@alice\n",
            ] {
                #expect(try await found(name, "&type=accounts&resolve=true").people == 1, "\(name)")
            }
            for path in ["posts", "@alice"] { #expect(try await found("http://localhost/\(path)/\(post)").posts == 1) }
            #expect(try await found("alice@elsewhere.example", "&type=accounts").people == 0)
            #expect(try await found("https://elsewhere.example/@alice", "&type=accounts").people == 0)
            #expect(try await found("alice", "&type=accounts&following=true").people == 1)
            try await bob.ask("GET", "v2/search?q=alice&type=cats", status: 422)
            try await bob.ask("GET", "v1/accounts/lookup?acct=alice@elsewhere.example", status: 404)
            try await bob.ask("GET", "v1/accounts/lookup?acct=@alice@localhost")
            #expect(try await alice.ask("GET", "v1/accounts/search?q=alice&following=true") == "[]\n")
            #expect(try await bob.ask("GET", "v1/accounts/search?q=@alice%20").contains(#""username":"alice""#))
        }
    }
}
