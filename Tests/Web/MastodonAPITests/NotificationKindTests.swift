@testable import BlogModel
import Gateways
import Microblog
import OutgoingHTTP
@testable import TestGateway
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@Suite("Every kind of notification")
struct NotificationKindTests {
    /// Alice, an admin, gets the notifications.
    private struct Site {
        let store: InMemoryTupleStore
        let alice: Application
        let bob: Application

        /// - Returns: the id of the result.
        @discardableResult
        func send(_ app: Application, _ path: String, _ body: String = "{}", by method: String = "POST") async throws
            -> String
        {
            let reply = try await app.ask(method, "/api/v1/" + path, method == "GET" ? nil : body)
            try #require(reply.status == 200, "\(path): \(reply.body)")
            guard case .string(let id)? = try JSONParser.parse(Array(reply.body.utf8))["id"] else { return "" }
            return id
        }

        func id(of name: String) async throws -> String {
            try await send(alice, "accounts/lookup?acct=\(name)", by: "GET")
        }

        @discardableResult
        func post(_ app: Application, quoting quoted: String? = nil) async throws -> String {
            try await send(
                app, "statuses", #"{"status":"tea"\#(quoted.map { #","quoted_status_id":"\#($0)""# } ?? "")}"#)
        }

        func edit(_ post: String) async throws {
            try await send(bob, "statuses/\(post)", #"{"status":"coffee"}"#, by: "PUT")
        }

        func write(_ fields: [Value], to space: String) async throws {
            _ = try await store.acting(as: .user(BlogSpaces.server)).write(Tuple(fields), to: space, key: nil)
        }

        /// Bob posts an event, to which Alice is coming. Forms take only whole minutes.
        /// - Parameter isReminded: fixes the time of her reminder, however late a busy machine writes the answer.
        @discardableResult
        func event(in span: TimeSpan, isReminded: Bool = false) async throws -> String {
            var details = PostDetails()
            let start = EventTime(WallTime(milliseconds: store.clock.now) + span, offsetMinutes: 0)
            details.question = .event(
                EventPlan(Occasion(start: start, end: nil, zone: "UTC", place: "", isWeekly: false)))
            // This opens the space for limited posts.
            try await send(bob, "statuses", #"{"status":"tea","visibility":"unlisted"}"#)
            var post = Post(id: .zero, user: "bob", topic: .none, message: details.message("Tea"))
            post.revise(details, naming: [])
            let id = try await store.acting(as: .user(BlogSpaces.server)).write(
                Tuple(post.fields), to: post.space, key: nil
            ).id
            var answer = Vote(by: "alice", post: id, choices: [0], question: EventAnswer.question)
            if isReminded { answer.reminded = details.event?.reminderTimes.first }
            try await write(answer.record.fields, to: BlogSpaces.relations)
            // A post waits for the index.
            try await self.post(bob)
            return id.description
        }

        /// - Returns: a part of the notification's text on the page.
        func cause(_ kind: NotificationKind) async throws -> String {
            switch kind {
            case .mention:
                try await send(bob, "statuses", #"{"status":"@alice tea?"}"#)
                return "mentioned you:"
            case .favourite:
                try await send(bob, "statuses/\(post(alice))/favourite")
                return "liked your post:"
            case .boost:
                try await send(bob, "statuses/\(post(alice))/reblog")
                return "boosted your post:"
            case .follow:
                try await send(bob, "accounts/\(id(of: "alice"))/follow")
                return "followed you"
            case .followRequest:
                try await send(alice, "accounts/update_credentials", #"{"locked":true}"#, by: "PATCH")
                try await send(bob, "accounts/\(id(of: "alice"))/follow")
                return "wants to follow you"
            case .status:
                try await send(alice, "accounts/\(id(of: "bob"))/follow", #"{"notify":true}"#)
                try await post(bob)
                return "posted:"
            case .update:
                let post = try await post(bob)
                try await send(alice, "statuses/\(post)/reblog")
                try await edit(post)
                return "edited a post that you boosted:"
            case .quote:
                try await post(bob, quoting: post(alice))
                return "quoted your post:"
            case .quotedUpdate:
                let quoted = try await post(bob)
                try await post(alice, quoting: quoted)
                try await edit(quoted)
                return "edited a post that you quoted:"
            case .poll:
                // The API takes no poll as short as this.
                var details = PostDetails()
                details.question = .poll(
                    try Poll(
                        options: ["a", "b"], lasting: 300, from: WallTime(milliseconds: store.clock.now + 200 - 300_000)
                    ))
                let post = try #require(UInt64(try await post(alice)))
                try await write(
                    Fact.details(by: "alice", post: TupleID(post), details).fields, to: BlogSpaces.relations)
                return "made a poll that has ended:"
            case .eventChange:
                try await send(bob, "statuses/\(event(in: .days(2)))", by: "DELETE")
                return "cancelled an event:"
            case .eventGone:
                try await write(
                    AccountNotice.event(.eventDeleted, key: 1, detail: nil).record(for: "alice").fields,
                    to: BlogSpaces.own)
                return "An event is cancelled"
            case .groupPost, .groupNews:
                let groups = Microblog(store: store).groups
                let id = try await groups.create(
                    GroupSettings(title: "Eight"), owner: kind == .groupNews ? "bob" : "alice",
                    by: .operator("operator"))
                try await groups.add(["alice", "bob"], to: id, by: .operator("operator"))
                try await send(bob, "statuses", #"{"status":"!eight tea"}"#)
                return "posted:"
            case .eventReminder:
                try await event(in: .days(1) + .seconds(2), isReminded: true)
                return "reminds you of an event:"
            case .report:
                try await send(bob, "reports", #"{"account_id":"\#(id(of: "carol"))","comment":"spam"}"#)
                return "reported:"
            case .severed:
                let notice = AccountNotice.severed(target: "b.example", rule: TupleID(1), followers: 2, followed: 3)
                try await write(notice.record(for: "alice").fields, to: BlogSpaces.own)
                return "This site has blocked b.example."
            case .undelivered:
                let post = try #require(UInt64(try await post(alice)))
                try await write(
                    AccountNotice.undelivered(target: "b.example", post: TupleID(post)).record(for: "alice").fields,
                    to: BlogSpaces.own)
                return "Your post has not reached b.example."
            case .accountNotice:
                let notice = AccountNotice.event(.passwordChanged, key: 1, detail: nil)
                try await write(notice.record(for: "alice").fields, to: BlogSpaces.own)
                return "Your password was changed."
            case .addedToCollection:
                try await send(bob, "collections", #"{"name":"Rowers","account_ids":["\#(id(of: "alice"))"]}"#)
                return "added you to a collection:"
            case .collectionUpdate:
                try await send(bob, "collections", #"{"name":"Rowers","account_ids":["\#(id(of: "alice"))"]}"#)
                let list = try await bob.ask("GET", "/api/v1/accounts/\(id(of: "bob"))/collections").body
                let collection = try #require(list.firstMatch(of: #/collections\\?/(\d+)/#)?.1)
                try await send(bob, "collections/\(collection)", #"{"name":"Cheats"}"#, by: "PUT")
                return "changed a collection that includes you:"
            case .addedToGroup:
                let site = Microblog(store: store).site
                for change in [TopicChange.isPrivate(true), .reader("alice", true)] {
                    try await site.change("board", change, by: "operator")
                }
                return "You were added to a group"
            case .announcement:
                // Only an announcement without a post has this kind.
                var announcement = Announcement(
                    text: "We **row** today", updated: WallTime(milliseconds: store.clock.now))
                announcement.notifies = true
                try await write(announcement.fields, to: BlogSpaces.settings)
                return "We row today"
            case .moderationWarning:
                try await write(Decision(.warning, about: "alice", by: "bob").fields, to: BlogSpaces.reports)
                return "Read the details"
            }
        }
    }

    @Test("has a text on the page, in the API, in a push and on the command line", arguments: NotificationKind.allCases)
    func texts(_ kind: NotificationKind) async throws {
        let (receiver, device, store) = (try await Receiver.start(), PushDevice(), InMemoryTupleStore())
        let host = try #require(OutgoingHost("push.example=http://127.0.0.1:\(receiver.port)"))
        try await withServer(store: store, configured: { $0.outgoingHosts = [host] }) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            for browser in [bob, TestBrowser(client, "carol")] { try await browser.signUp(invitedBy: alice) }
            let subscription = [
                ("subscription[endpoint]", "https://push.example/abc"), ("subscription[keys][p256dh]", device.keys.key),
                ("subscription[keys][auth]", device.keys.secret), ("token", try await alice.token()),
            ]
            _ = try await alice.send("/account/push", subscription)
            let site = Site(store: store, alice: try await alice.application(), bob: try await bob.application())
            let pageText = try await site.cause(kind)

            let push = try await eventually("it is pushed") { () async throws -> JSON? in
                try receiver.requests.map { try JSONParser.parse(Array(device.read($0).utf8)) }
                    .first {
                        $0["notification_type"]?.text == "\"\(kind.has(.isGroupNotice) ? "mention" : kind.apiName)\""
                    }
            }
            let title = try #require(push["title"]?.text)
            #expect(!["null", #""""#, #""alice""#, #""bob""#].contains(title))

            let shown = try await site.alice.ask(
                "GET", "/api/v1/notifications?supported_types[]=mention&types[]=\(kind.apiName)"
            ).body
            #expect(shown.contains(#""type":"\#(kind.apiName)""#))
            #expect(shown.contains(#""fallback":{"title":""#) == kind.has(.needsFallback))
            #expect(try await alice.get("/notifications").body.contains(pageText) == (kind != .groupPost))
            let usual = try await site.alice.list("v1/notifications", "type")
            #expect(usual.contains(kind.has(.isOurOwn) ? "mention" : kind.apiName))
            if kind.has(.isOurOwn) {
                try await expectMessage(with: pageText, site.alice, notFor: kind == .announcement ? nil : site.bob)
            }
            #expect(!["", kind.apiName].contains(NotificationKind.commandText(of: kind.apiName)))
        }
    }

    /// Apps that know only Mastodon's types get a private message, which they can open.
    private func expectMessage(with text: String, _ app: Application, notFor other: Application?) async throws {
        func get(_ path: String) async throws -> JSON {
            try JSONParser.parse(Array(try await app.ask("GET", "/api/" + path).body.utf8))
        }
        guard case .array(let list) = try await get("v1/notifications"), let status = list.first?["status"],
            case .string(let id)? = status["id"], case .string(let content)? = status["content"]
        else { throw BlogError.noPost }
        #expect(content.contains(text) && status["visibility"] == "direct")
        let grouped = try await get("v2/notifications")
        #expect(grouped["statuses"]?.text.contains(status.text) == true)
        #expect(grouped["notification_groups"]?.text.contains(#""status_id":"\#(id)""#) == true)
        #expect(try await get("v1/statuses/\(id)") == status)
        #expect(try await get("v1/statuses/\(id)/context") == ["ancestors": [], "descendants": []])
        if let other { #expect(try await other.ask("GET", "/api/v1/statuses/\(id)").status == 404) }
    }
}
