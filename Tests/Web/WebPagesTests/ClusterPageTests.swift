import ClusterStatus
import Gateways
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import Testing

@testable import TestGateway
@testable import WebPages

@Suite("The cluster page")
struct ClusterPageTests {
    @Test("says whether all is well, who leads, who is behind, and what happened")
    func cluster() async throws {
        var cluster = FakeCluster()
        cluster.events = [
            .init(millisecondsSince1970: 1_700_000_000_000, text: "b leads in term 3", meaning: .leads("<b>")),
            .init(millisecondsSince1970: 1_700_000_000_000, text: "took a snapshot <at> log index 7"),
        ]
        try await withServer(cluster: cluster) { client in
            let page = try await client.get("/cluster").body
            #expect(
                page.contains(
                    "The other servers do its work. If another one fails, nothing can be posted until one is back."
                ))
            #expect(page.contains("aria-label=\"Seen from a: b answers in 0.25 ms; c does not answer\""), "\(page)")
            #expect(page.contains("12,345 changes behind") && page.contains("&lt;b&gt; became the leader"))
            #expect(page.contains("2023-11-14 22:13:20 UTC") && !page.contains("log index"))
            #expect(page.contains(#"<a href="http://127.0.0.1:2/cluster">"#))
            #expect(page.contains(#"<noscript><meta http-equiv="refresh""#))
            #expect(page.contains("Server a. Others: <a ") && page.contains(">b</a>, <a "))
            let figures = try await client.get("/cluster/figures").body
            #expect(figures.contains("took a snapshot &lt;at&gt; log index 7") && figures.contains("0.25 ms"))
            #expect(figures.contains("<svg viewBox") && figures.contains("12,345"))
        }
    }

    @Test("says how to bring a lost server back to those who may, and to nobody else")
    func lost() async throws {
        try await withServer { client in
            let restart = "systemctl restart starling@c"
            // Without accounts, the viewer may be the person who started the server.
            #expect(try await client.get("/cluster").body.contains(restart))
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let page = try await alice.get("/cluster").body
            #expect(page.contains(restart) && page.contains("href=\"/cluster/remove/3\""))
            #expect(try await !client.get("/cluster").body.contains(restart))
        }
    }

    @Test("leaves terms and log indexes to Figures, except in the demo", arguments: [false, true])
    func logs(isDemo: Bool) async throws {
        var cluster = FakeCluster()
        cluster.change = { $0.members[0].lastIndex = $0.members[0].commitIndex }
        try await withServer(cluster: cluster, configured: { $0.isDemo = isDemo }) { client in
            let (page, figures) = (try await client.get("/cluster").body, try await client.get("/cluster/figures").body)
            #expect(page.contains("Last index 41") == isDemo && figures.contains("Last index 41"))
        }
    }

    @Test("says which clock is wrong, what it says, and what to do")
    func wrongClock() async throws {
        let setting = "timedatectl set-ntp true"
        var cluster = FakeCluster()
        try await withServer(cluster: cluster) { client in
            let page = try await client.get("/cluster").body
            #expect(!page.contains(setting))
        }
        cluster.clocks[1] = -3_600_000
        try await withServer(cluster: cluster) { client in
            let page = try await client.get("/cluster").body
            #expect(page.contains("The clock of b is wrong") && page.contains(setting))
            #expect(
                page.contains("It says 2023-11-14 21:13:20 UTC, and most servers say 2023-11-14 22:13:20 UTC."),
                "\(page)")
            let status = try await client.get("/v1/cluster").body
            #expect(
                status.contains(#""clock_ahead_ms":-3600000"#) && status.contains(#""time":"2023-11-14T22:13:20Z""#))
        }
        cluster.isTimeCertain = false
        try await withServer(cluster: cluster) { client in
            let page = try await client.get("/cluster").body
            #expect(page.contains("Check both clocks."))
        }
    }

    @Test("A problem with the object store is on the page for operators, and the server still gets requests")
    func pictureStore() async throws {
        var cluster = FakeCluster(reachable: [true, true, true])
        for (problem, words, detail) in [
            (
                PictureStoreProblem.outOfOrder("correct object-store-key"), "Pictures cannot be stored",
                "correct object-store-key"
            ),
            (.shared(marks: ["starling-cluster-c2"]), "Another cluster uses the same bucket", "starling-cluster-c2"),
        ] {
            cluster.pictureStoreProblem = problem
            try await withServer(cluster: cluster) { client in
                let page = try await client.get("/cluster").body
                #expect(page.contains(words))
                #expect(page.contains(detail), "\(page)")
                let ready = try await client.get("/readyz?verbose")
                #expect(
                    ready.status == 200 && ready.body.contains("[!]object-store: ") && ready.body.hasSuffix("\nok\n"))
                #expect(try await client.get("/readyz").body == "ok\n")

                let alice = TestBrowser(client, "alice")
                try await alice.setUp()
                #expect(try await alice.get("/admin").body.contains(words))
                #expect(try await !client.get("/cluster").body.contains(words), "visitors cannot solve it")
            }
        }
    }

    @Test("The pages and the JSON have the same problems, and only admins read their details")
    func problems() async throws {
        var cluster = FakeCluster(reachable: [true, true, true])
        cluster.pictureStoreProblem = .outOfOrder("<the key> is wrong")
        cluster.change = { $0.members[1].report?.heard.removeLast() }
        try await withServer(cluster: cluster) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let (admin, servers) = (try await alice.get("/admin").body, try await alice.get("/cluster").body)
            let json = try await client.get("/v1/cluster").body
            for title in ["Servers b and c cannot reach each other", "Pictures cannot be stored"] {
                #expect([admin, servers, json].allSatisfy { $0.contains(title) }, "\(title)")
            }
            #expect(!servers.contains("can fail, and everything keeps working") && !servers.contains("Healthy"))
            let visited = try await client.get("/cluster").body
            #expect(servers.contains("&lt;the key&gt;") && !json.contains("the key") && !visited.contains("the key"))
        }
    }

    @Test(
        "tells only admins that none of them can be reached, unless there are no accounts or this is the demo",
        arguments: [false, true])
    func unreachable(isDemo: Bool) async throws {
        let title = "No admin can be reached"
        try await withServer(cluster: FakeCluster(reachable: [true, true, true]), configured: { $0.isDemo = isDemo }) {
            client in
            #expect(try await !client.get("/cluster").body.contains(title))
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            for path in ["/admin", "/cluster", "/admin/mail"] {
                let page = try await alice.page(path)
                #expect(page.text.contains(title) == !isDemo, "\(path)")
                #expect(isDemo || page.links.contains { $0.address == "/admin/mail" }, "\(path)")
            }
            let text = try await alice.page("/cluster").text
            #expect(text.contains("One of them can fail") && text.contains("Healthy") == isDemo)
            #expect(try await !client.get("/cluster").body.contains(title))
        }
    }

    @Test("The admins' first page opens without a majority, and says what is wrong")
    func overviewWithoutLeader() async throws {
        try await withServer(cluster: FakeCluster(leader: nil, reachable: [true, false, false])) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let page = try await alice.get("/admin")
            #expect(page.status == 200 && page.body.contains("Too few servers") && !page.body.contains("Last backup"))
        }
    }

    @Test("leads to the other servers as they are reached: by TLS, if pages are")
    func secureLinks() async throws {
        var cluster = FakeCluster()
        cluster.hasSecurePages = true
        try await withServer(cluster: cluster) { client in
            let page = try await client.get("/cluster").body
            #expect(page.contains("https://127.0.0.1:2/cluster") && !page.contains("http://127.0.0.1"))
            #expect(try await client.get("/").body.contains("https://127.0.0.1:2/"))
        }
    }

    @Test("shows who asks to join, with the key to compare, whatever it calls itself")
    func joining() async throws {
        try await withServer { client in
            let page = try await client.get("/cluster").body
            #expect(!page.contains("Asking to join"))
        }
        var cluster = FakeCluster()
        cluster.joining = [.sample(9, "<d>", key: String(repeating: "k<&>y", count: 8))]
        try await withServer(cluster: cluster) { client in
            let page = try await client.get("/cluster").body
            #expect(page.contains("Asking to join") && page.contains("<th scope=\"row\">&lt;d&gt;</th>"))
            #expect(page.contains("10.0.0.9:7440") && page.contains("<code>k&lt;&amp;&gt;yk&lt;"))
        }
    }

    @Test(
        "summarizes whether the cluster has a quorum, and says what to do",
        arguments: [
            (
                "b", [true, true, true], "Healthy",
                "All 3 servers answer. One of them can fail, and everything keeps working."
            ),
            ("b", [true, true, false], "Server c does not answer", "do its work. If another one fails"),
            (nil, [true, false, true], "No server leads", "which usually takes a second."),
            (nil, [true, false, false], "Too few servers", "Check whether the site opens on b and c"),
        ] as [(String?, [Bool], String, String)])
    func quorum(leader: String?, reachable: [Bool], word: String, text: String) async throws {
        try await withServer(cluster: FakeCluster(leader: leader, reachable: reachable)) { client in
            let page = try await client.get("/cluster").body
            #expect(page.contains("</span>\(word)</h2>") && page.contains(text), "\(page)")
        }
    }

    @Test("calls a server up to date only while there is a leader", arguments: ["a", nil])
    func upToDate(leader: String?) async throws {
        try await withServer(cluster: FakeCluster(leader: leader)) { client in
            let page = try await client.get("/cluster").body
            #expect(page.contains("up to date") == (leader != nil))
        }
    }

    @Test("says in the reader's language why a server cannot be removed")
    func needed() async throws {
        try await withServer(cluster: FakeCluster()) { client in
            let alice = TestBrowser(client, "alice", headers: ["Accept-Language": "de"])
            try await alice.setUp()
            #expect(try await alice.get("/cluster/remove/2").body.contains("Von den anderen antworten zu wenige"))
        }
    }

    @Test("keeps a server whose pictures most of the others lack")
    func lastPictures() async throws {
        let why = "The other servers do not have all pictures yet."
        for (missing, isKept) in [([0, 0, 1], true), ([0, 7, 0], false)] as [([UInt64?], Bool)] {
            let cluster = FakeCluster(reachable: [true, true, true], missingPictures: missing)
            try await withServer(cluster: cluster) { client in
                let alice = TestBrowser(client, "alice")
                try await alice.setUp()
                #expect(try await alice.get("/cluster/remove/2").body.contains(why) == isKept, "\(missing)")
            }
        }
    }

    @Test("says in an error how many servers are needed, and does not count learners")
    func tooFew() async {
        let status = await FakeCluster(leader: nil, reachable: [true, false, true], hasLearner: true).snapshot()
        let error = APIError(.serviceUnavailable, "no-leader", "nobody leads")
        let (_, paragraphs) = ErrorPages.explanation(error, status, Languages.english)
        #expect(paragraphs.first == "This server can reach 1 of 2 servers, and 2 are needed to change anything.")
    }

    @Test("says in the reader's language why something was not done")
    func translated() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            let bob = TestBrowser(client, "bob", headers: ["Accept-Language": "de"])
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            for (path, words) in [
                ("/admin", "Das dürfen nur Admins."), ("/moderation", "Das darf nur die Moderation."),
            ] {
                let page = try await bob.get(path)
                #expect(page.status == 403 && page.body.contains(words), "\(page)")
            }
        }
    }

    @Test("charts the last seconds, with gaps where nothing was proposed")
    func trends() async throws {
        var cluster = FakeCluster()
        cluster.recentSeconds = [(0, nil), (10, 0.5), (20, 1.5), (0, nil)].map {
            .init(changes: $0.0, commitMilliseconds: $0.1)
        }
        try await withServer(cluster: cluster) { client in
            let page = try await client.get("/cluster/figures").body
            #expect(
                page.contains(
                    "the last 4 seconds: Now 0 changes per second, On average 8 changes per second"),
                "\(page)")
            #expect(page.contains("Now – ms, On average 1.00 ms, At most 1.50 ms"))
        }
    }

    @Test("admins change the cluster after a page that says what it means, and with their password")
    func actions() async throws {
        var cluster = FakeCluster(reachable: [true, true, true], hasLearner: true)
        let key = String(repeating: "a-key", count: 8)
        cluster.joining = [.sample(9, "d", key: key)]
        try await withServer(cluster: cluster) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let actions: [(path: String, page: String, done: String, action: ClusterAction)] = [
                ("/cluster/lead/1", "b is the leader now.", "a", .init(.lead, 1)),
                ("/cluster/add/9?key=\(key)", key, "d", .init(.add, 9, publicKey: key)),
                ("/cluster/promote/3", "It gets a vote as soon as it has caught up.", "c", .init(.promote, 3)),
                (
                    "/cluster/remove/3", "Then: 2 servers, of which 0 can fail.", "c",
                    .init(.remove, 3)
                ),
            ]
            for (path, page, done, action) in actions {
                let asked = await cluster.actions.asked.count
                // Nobody else is offered it, or may do it.
                let (forAdmins, forBob) = (try await alice.get("/cluster").body, try await bob.get("/cluster").body)
                #expect(forAdmins.contains(path))
                #expect(!forBob.contains(path))
                #expect(try await bob.get(path).status == 403)
                #expect(try await client.get(path).headers["location"]?.hasPrefix("/login") == true)
                let password = ("password", TestBrowser.password)
                #expect(try await bob.send(path, [("token", try await bob.token()), password]).status == 403)
                // Neither a foreign page nor a borrowed browser does it.
                #expect(try await alice.send(path, [password]).status == 403)
                let token = ("token", try await alice.token())
                let wrong = try await alice.send(path, [token, ("password", "a guess")])
                #expect(wrong.status == 403 && wrong.body.contains("password"), "\(wrong)")
                try await alice.becomeStale()
                #expect(try await alice.send(path, [token, ("key", key)]).headers["location"] == "/confirm")
                #expect(await cluster.actions.asked.count == asked)

                let form = try await alice.get(path)
                #expect(form.status == 200 && form.body.contains(page), "\(form)")
                #expect(
                    form.page.form(to: String(path.prefix { $0 != "?" }))?.fields.contains { $0.0 == "password" }
                        == false)
                let reply = try await alice.send(path, [token, password, ("key", key)])
                let location = try #require(reply.headers["location"], "\(reply)")
                #expect(location.hasPrefix("/cluster?done=\(action.kind.rawValue)&server=\(done)&seal="), "\(location)")
                #expect(await cluster.actions.asked.last == action)
            }
            let password = ("password", TestBrowser.password)
            // The page confirms the action only to the user who did it, and only if it is true. It shows nothing that
            // others wrote into its address.
            let removed = try #require(
                try await alice.send("/cluster/remove/3", [("token", try await alice.token()), password])
                    .headers["location"])
            #expect(try await !alice.get(removed).body.contains("class=\"notice\""), "c is a member still")
            let promoted = try #require(
                try await alice.send("/cluster/promote/3", [("token", try await alice.token()), password])
                    .headers["location"])
            #expect(try await alice.get(promoted).body.contains("c gets a vote as soon as"))
            #expect(try await alice.get(promoted).body.contains("class=\"notice\""))
            let seal = promoted.split(separator: "seal=").last ?? ""
            for address in [
                "/cluster?done=promote&server=c", "/cluster?done=remove&server=b%20", "/cluster?done=lead&server=b",
                "/cluster?done=remove&server=x&seal=\(seal)",
            ] { #expect(try await !alice.get(address).body.contains("class=\"notice\""), "\(address)") }
            #expect(try await !bob.get(promoted).body.contains("class=\"notice\""))
            // Somebody else who calls itself d.
            #expect(try await alice.get("/cluster/add/9?key=other").status == 404)
            let audit = try await alice.get("/admin/log").body
            #expect(
                audit.contains("alice removed the server c") && audit.contains("alice made a the leader"), "\(audit)")
        }
    }

    @Test("impossible actions are not offered, and the cluster's refusals are shown")
    func refusals() async throws {
        let cluster = FakeCluster()
        try await withServer(cluster: cluster) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let fields = [("token", try await alice.token()), ("password", TestBrowser.password)]
            for (path, status, why) in [
                // c is unreachable: without b, a would be alone.
                ("/cluster/remove/2", 409, "Too few of the other servers answer"),
                ("/cluster/remove/1", 409, "You are on this server."),
                ("/cluster/promote/1", 409, "a is a voter already."), ("/cluster/remove/7", 404, ""),
                ("/cluster/add/2", 404, ""), ("/cluster/lead/x", 404, ""),
            ] {
                let form = try await alice.get(path)
                #expect(form.status == (status == 404 ? 404 : 200) && form.body.contains(why), "\(path) \(form)")
                #expect(!form.body.contains("type=\"password\""))
                let reply = try await alice.send(path, fields)
                #expect(reply.status == status && reply.body.contains(why), "\(path) \(reply)")
            }
            #expect(await cluster.actions.asked.isEmpty)
            try await withServer(cluster: FakeCluster(leader: nil)) { client in
                let bob = TestBrowser(client, "bob")
                try await bob.setUp()
                #expect(try await !bob.get("/cluster").body.contains("/cluster/lead/1"))
                #expect(try await bob.get("/cluster/lead/1").body.contains("The servers have no leader at the moment"))
            }

            await cluster.actions.answer(.refused("another change is going on"))
            let refused = try await alice.send("/cluster/lead/1", fields)
            #expect(refused.status == 409 && refused.body.contains("Nothing was changed: another change is going on."))
            await cluster.actions.answer(.uncertain("nobody answered."))
            let uncertain = try await alice.send("/cluster/lead/1", fields)
            #expect(
                uncertain.status == 200
                    && uncertain.body.contains("It is not clear whether this was done: nobody answered."))
        }
    }
}
