import Gateways
import MastodonAPI
import Microblog
import OutgoingHTTP
import Synchronization
import TestReceiver
import Testing
import TupleSpace

@testable import TestGateway

@Suite("Notifications pushed to phones")
struct PushTests {
    private static let path = "/api/v1/push/subscription"

    private static func configure(_ configuration: inout GatewayConfiguration, _ receiver: Receiver) {
        configuration.outgoingHosts = ["push.example=http://127.0.0.1:\(receiver.port)"].compactMap { OutgoingHost($0) }
        configuration.pushTimes.turn = .milliseconds(20)
        configuration.pushTimes.pauses = [.milliseconds(20), .milliseconds(20)]
    }

    /// Gives the body a server, and what alice and bob have on their phones. Bob has done nothing yet.
    private func withPhones(
        _ receiver: Receiver, store: any SharedTupleStore = InMemoryTupleStore(),
        _ body: (_ alice: Application, _ bob: Application) async throws -> Void
    ) async throws {
        try await withServer(store: store, configured: { Self.configure(&$0, receiver) }) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(
                try await alice.application(scopes: "read write follow push"),
                try await bob.application(scopes: "read write follow"))
        }
    }

    private func subscribe(
        _ app: Application, _ device: PushDevice,
        _ more: String = #","data":{"alerts":{"mention":true,"follow":true}}"#,
        isStandard: Bool = true, endpoint: String = "https://push.example/abc", headers: [String: String] = [:]
    ) async throws -> RawClient.Reply {
        try await app.ask(
            "POST", Self.path,
            #"{"subscription":{"endpoint":"\#(endpoint)","standard":\#(isStandard),"keys":{"p256dh":"\#(device.keys.key)","auth":"\#(device.keys.secret)"}}\#(more)}"#,
            headers: headers)
    }

    /// Waits until so many first attempts are over, whatever became of them.
    private func waitUntilDone(_ count: UInt64, _ store: InMemoryTupleStore) async throws {
        let done = Template([.literal(.string("push")), .any, .any, .literal(.string("done")), .any])
        try await eventually("\(count) notifications are done") {
            let server = store.acting(as: .user(BlogSpaces.server))
            return try await server.count(done, in: BlogSpaces.settings).count == count
        }
    }

    private func post(_ text: String, by app: Application) async throws {
        let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"}"#)
        try #require(reply.status == 200, "\(reply)")
    }

    @Test("an application subscribes with its token, changes what it wants, and ends it")
    func subscription() async throws {
        try await withPhones(try await Receiver.start()) { alice, bob in
            #expect(try await alice.ask("GET", Self.path).status == 404)
            #expect(try await bob.ask("GET", Self.path).status == 403)
            let made = try await subscribe(alice, PushDevice())
            #expect(
                made.status == 200 && made.body.contains(#""endpoint":"https://push.example/abc","standard":true"#),
                "\(made)")
            #expect(made.body.contains(#""mention":true,"favourite":false,"reblog":false,"follow":true"#), "\(made)")
            let id = try #require(made.body.firstMatch(of: #/"id":(\d+),/#)?.1)
            #expect(Int32(id) != nil)
            let key = try #require(made.body.firstMatch(of: #/"server_key":"([\w=-]{88})"/#)?.1)
            #expect(try await alice.ask("GET", "/api/v2/instance").body.contains(#""vapid":{"public_key":"\#(key)"}"#))
            let app = try await alice.client.form("/api/v1/apps", [("client_name", "x"), ("redirect_uris", "app://x")])
            #expect(app.body.contains(#""vapid_key":"\#(key)""#), "\(app)")

            let changed = try await alice.ask(
                "PUT", Self.path, "data[alerts][reblog]=1&data[policy]=follower",
                type: "application/x-www-form-urlencoded")
            #expect(changed.body.contains(#""mention":false,"favourite":false,"reblog":true"#), "\(changed)")
            #expect(try await alice.ask("GET", Self.path).body == changed.body)
            #expect(changed.body.contains(#""policy":"follower""#))
            #expect(try await alice.ask("DELETE", Self.path).body == "{}\n")
            #expect(try await alice.ask("PUT", Self.path, "{}").status == 404)
        }
    }

    @Test("a subscription that cannot receive pushes is refused, with a reason")
    func refusals() async throws {
        try await withPhones(try await Receiver.start()) { alice, _ in
            for (endpoint, words) in [
                ("http://push.example/", "must begin with https:"), ("https://push.example:8080/", "have no port"),
                ("https://127.0.0.1/", "have a host name"), ("https://169.254.169.254/latest", "have a host name"),
                ("push.example", "is the address of a push service"), ("", "is missing"),
            ] {
                let reply = try await subscribe(alice, PushDevice(), endpoint: endpoint)
                #expect(reply.status == 422 && reply.body.contains(words), "\(endpoint): \(reply)")
            }
            let policy = try await subscribe(alice, PushDevice(), #","data":{"policy":"some"}"#)
            #expect(policy.status == 422 && policy.body.contains("all, followed, follower, none"), "\(policy)")
            let keys = #"{"subscription":{"endpoint":"https://push.example/","keys":{"p256dh":"BAAA","auth":"AAAA"}}}"#
            #expect(try await alice.ask("POST", Self.path, keys).body.contains("P-256"))
        }
    }

    @Test("a notification is encrypted for the device, and contains the app's access token", arguments: [true, false])
    func delivery(isStandard: Bool) async throws {
        let (receiver, device) = (try await Receiver.start(), PushDevice())
        try await withPhones(receiver) { alice, bob in
            _ = try await subscribe(alice, device, isStandard: isStandard)
            try await post(#"@alice \"tea\" at five?"#, by: bob)
            try await eventually("it is pushed") { receiver.requests.count == 1 }
            let request = try #require(receiver.requests.first)
            #expect(request.method == "POST" && request.target == "/abc" && request.header("TTL") == "172800")
            let text = try device.read(request)
            #expect(
                text.hasPrefix(#"{"access_token":"\#(alice.token)","preferred_locale":"en","notification_id":"#),
                "\(text)")
            #expect(text.contains(#""notification_type":"mention","icon":"http://localhost/"#), "\(text)")
            #expect(text.hasSuffix(#""title":"bob mentions you","body":"@alice \"tea\" at five?"}"#), "\(text)")
        }
    }

    @Test("a private message is pushed with only its sender and its text")
    func message() async throws {
        let (receiver, device) = (try await Receiver.start(), PushDevice())
        try await withPhones(receiver) { alice, bob in
            _ = try await subscribe(alice, device)
            let message = #"{"status":"@alice OK","visibility":"direct"}"#
            #expect(try await bob.ask("POST", "/api/v1/statuses", message).status == 200)
            try await eventually("it is pushed") { !receiver.requests.isEmpty }
            let text = try device.read(try #require(receiver.requests.first))
            #expect(text.hasSuffix(#""title":"bob","body":"OK"}"#), "\(text)")
        }
    }

    @Test("a message without words is pushed with the number of its pictures")
    func picture() async throws {
        let (receiver, device) = (try await Receiver.start(), PushDevice())
        try await withPhones(receiver) { alice, bob in
            _ = try await subscribe(alice, device)
            let head = "--xyz\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.gif\"\r\n\r\n"
            let upload = try await bob.ask(
                "POST", "/api/v2/media", "\(head)\(smallGIF())\r\n--xyz--\r\n",
                type: "multipart/form-data; boundary=xyz")
            let id = try #require(upload.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1)
            let message = #"{"status":"@alice","visibility":"direct","media_ids":["\#(id)"]}"#
            #expect(try await bob.ask("POST", "/api/v1/statuses", message).status == 200)
            try await eventually("it is pushed") { !receiver.requests.isEmpty }
            let text = try device.read(try #require(receiver.requests.first))
            #expect(text.hasSuffix(#""title":"bob","body":"A picture"}"#), "\(text)")
        }
    }

    @Test("a notification is in the language of the app that asked for it")
    func language() async throws {
        let (receiver, device) = (try await Receiver.start(), PushDevice())
        try await withPhones(receiver) { alice, bob in
            _ = try await subscribe(alice, device, headers: ["Accept-Language": "de-AT, en;q=0.7"])
            try await post("@alice Tee?", by: bob)
            try await eventually("it is pushed") { !receiver.requests.isEmpty }
            let text = try device.read(try #require(receiver.requests.first))
            #expect(text.contains(#""preferred_locale":"de""#) && text.contains("bob hat dich erwähnt"), "\(text)")
        }
    }

    @Test("a request to follow is pushed to whoever approves followers")
    func followRequests() async throws {
        let (receiver, device) = (try await Receiver.start(), PushDevice())
        try await withPhones(receiver) { alice, bob in
            let locked = try await alice.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"locked":true}"#)
            let id = try #require(locked.body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(locked)")
            _ = try await subscribe(alice, device, #","data":{"alerts":{"follow_request":true}}"#)
            #expect(try await bob.ask("POST", "/api/v1/accounts/\(id)/follow").status == 200)
            try await eventually("it is pushed") { !receiver.requests.isEmpty }
            let text = try device.read(try #require(receiver.requests.first))
            #expect(text.contains(#""notification_type":"follow_request""#), "\(text)")
            #expect(text.contains(#""title":"bob wants to follow you""#), "\(text)")
        }
    }

    @Test("people get the kinds of notifications that they want, from the people that they choose")
    func wanted() async throws {
        let (receiver, device, store) = (try await Receiver.start(), PushDevice(), InMemoryTupleStore())
        try await withPhones(receiver, store: store) { alice, bob in
            let id = try #require(
                try await bob.ask("GET", "/api/v1/accounts/lookup?acct=alice").body.firstMatch(of: #/"id":"(\d+)"/#)?.1)
            #expect(try await bob.ask("POST", "/api/v1/accounts/\(id)/follow").status == 200)
            _ = try await subscribe(alice, device, #","data":{"policy":"follower","alerts":{"mention":"true"}}"#)
            try await post("@alice one", by: bob)
            try await eventually("what a follower says is pushed") { !receiver.requests.isEmpty }
            try await waitUntilDone(1, store)
            #expect(try await bob.ask("POST", "/api/v1/accounts/\(id)/unfollow").status == 200)
            try await post("@alice two", by: bob)
            try await waitUntilDone(2, store)
            #expect(try receiver.requests.map(device.read).allSatisfy { $0.contains("@alice one") })
        }
    }

    @Test("a dropped notification is not pushed later, after the user starts to accept strangers")
    func unwanted() async throws {
        let (receiver, device, store) = (try await Receiver.start(), PushDevice(), InMemoryTupleStore())
        let token = Mutex("")
        try await withPhones(receiver, store: store) { alice, bob in
            _ = try await subscribe(alice, device)
            token.withLock { $0 = bob.token }
            for (count, action) in ["drop", "accept"].enumerated() {
                let policy = #"{"for_not_following":"\#(action)"}"#
                #expect(try await alice.ask("PATCH", "/api/v2/notifications/policy", policy).status == 200)
                if count == 0 { try await post("@alice one", by: bob) }
                try await waitUntilDone(1, store)
            }
        }
        // A server that starts looks at the last minutes.
        try await withServer(store: store, configured: { Self.configure(&$0, receiver) }) { client in
            let bob = Application(client: client, id: "", token: token.withLock { $0 })
            for count in 2...5 {
                try await post("@alice \(count)", by: bob)
                try await waitUntilDone(UInt64(count), store)
            }
        }
        let texts = try receiver.requests.map(device.read)
        #expect(texts.count == 4 && !texts.contains { $0.contains("@alice one") }, "\(texts)")
    }

    @Test("nor is a dropped notification pushed that arrived while no server was running")
    func unwantedWhileDown() async throws {
        let (receiver, store) = (try await Receiver.start(), InMemoryTupleStore())
        try await withPhones(receiver, store: store) { alice, _ in
            _ = try await subscribe(alice, PushDevice())
            let policy = #"{"for_not_following":"drop"}"#
            #expect(try await alice.ask("PATCH", "/api/v2/notifications/policy", policy).status == 200)
        }
        let post = Tuple(["bob", "general", "@alice one"].map { Value.string($0) })
        _ = try await store.acting(as: .user("bob")).write(post, to: "blog", lease: nil)
        try await withServer(store: store, configured: { Self.configure(&$0, receiver) }) { _ in
            try await waitUntilDone(1, store)
        }
        #expect(receiver.requests.isEmpty)
    }

    @Test("a notification that was read before its turn is not pushed")
    func alreadyRead() async throws {
        let (receiver, device, store) = (try await Receiver.start(), PushDevice(), InMemoryTupleStore())
        try await withPhones(receiver, store: store) { alice, _ in _ = try await subscribe(alice, device) }
        for word in ["read", "new"] {
            let post = Tuple(["bob", "general", "@alice \(word)"].map { Value.string($0) })
            let id = try await store.acting(as: .user("bob")).write(post, to: "blog", key: nil).id
            guard word == "read" else { continue }
            let marker = Marker.record(of: "alice", .notifications, id, version: 1)
            _ = try await store.acting(as: .user("alice")).write(Tuple(marker.fields), to: BlogSpaces.own, key: nil)
        }
        try await withServer(store: store, configured: { Self.configure(&$0, receiver) }) { _ in
            try await waitUntilDone(2, store)
        }
        #expect(try receiver.requests.map(device.read).map { $0.contains("@alice new") } == [true])
    }

    @Test("a notification is pushed once, although the cluster is too busy at first to record that")
    func busyCluster() async throws {
        let (receiver, store) = (try await Receiver.start { _, _ in .init(201) }, BusyStore())
        try await withPhones(receiver, store: store) { alice, bob in
            _ = try await subscribe(alice, PushDevice())
            store.refuse(#""done""#, times: 2)
            try await post("@alice one", by: bob)
            try await waitUntilDone(1, store.whole)
            #expect(store.refused == 2 && receiver.requests.count == 1)
        }
    }

    @Test("a push is retried after 503, and the subscription ends after 410")
    func answers() async throws {
        let receiver = try await Receiver.start { _, number in .init(number < 2 ? 503 : number == 2 ? 201 : 410) }
        try await withPhones(receiver) { alice, bob in
            _ = try await subscribe(alice, PushDevice())
            try await post("@alice one", by: bob)
            try await eventually("it is tried three times") { receiver.requests.count == 3 }
            let topics = Set(receiver.requests.map { $0.header("Topic") })
            #expect(topics.count == 1 && topics != [nil])
            try await post("@alice two", by: bob)
            try await eventually("the subscription is gone") { try await alice.ask("GET", Self.path).status == 404 }
            #expect(receiver.requests.count == 4)
        }
    }

    @Test(
        "a refusal ends the subscription, unless the reason may be the message, the cluster's clock or its key",
        arguments: [([400], true), ([413], false), ([403], false), ([401], false), ([201, 403], true)])
    func refusedMessages(statuses: [Int], isOver: Bool) async throws {
        let receiver = try await Receiver.start { _, number in .init(statuses[min(number, statuses.count - 1)]) }
        let store = InMemoryTupleStore()
        try await withPhones(receiver, store: store) { alice, bob in
            _ = try await subscribe(alice, PushDevice())
            for count in 1...statuses.count {
                try await post("@alice \(count)", by: bob)
                try await waitUntilDone(UInt64(count), store)
            }
            try await eventually("the subscription is there or gone") {
                try await alice.ask("GET", Self.path).status == (isOver ? 404 : 200)
            }
            #expect(receiver.requests.count == statuses.count)
        }
    }

    @Test("a push is retried after the service's Retry-After, even if all servers were restarted meanwhile")
    func restartOfAll() async throws {
        let time = Mutex<UInt64>(1_772_625_600_000)
        let store = InMemoryTupleStore(clock: ClusterClock { time.withLock { $0 } })
        let receiver = try await Receiver.start { _, number in
            number == 0 ? .init(429, headers: [("Retry-After", "400")]) : .init(201)
        }
        func pass(_ seconds: UInt64) async {
            time.withLock { $0 += seconds * 1_000 }
            await store.pass(milliseconds: seconds * 1_000)
        }
        try await withPhones(receiver, store: store) { alice, bob in
            _ = try await subscribe(alice, PushDevice())
            try await post("@alice one", by: bob)
            try await waitUntilDone(1, store)
        }
        await pass(390)
        try await withServer(store: store, configured: { Self.configure(&$0, receiver) }) { _ in
            #expect(receiver.requests.count == 1)
            await pass(11)
            try await eventually("it is sent") { receiver.requests.count == 2 }
        }
    }

    @Test("a server that stops lets a request end, so that no other one sends it again")
    func stop() async throws {
        let receiver = try await Receiver.start { _, _ in .init(after: .milliseconds(100)) }
        let store = InMemoryTupleStore()
        try await withPhones(receiver, store: store) { alice, bob in
            _ = try await subscribe(alice, PushDevice())
            try await post("@alice one", by: bob)
            try await eventually("it is being sent") { receiver.requests.count == 1 }
        }
        try await waitUntilDone(1, store)
    }

    @Test("if a service cannot be reached, the log and the servers page say so, once and without the device's address")
    func problem() async throws {
        // It does not speak TLS.
        let (receiver, lines) = (try await Receiver.start(), LogLines())
        try await withServer(
            logger: lines.logger,
            configured: {
                Self.configure(&$0, receiver)
                $0.outgoingHosts = ["push.example=127.0.0.1:\(receiver.port)"].compactMap { OutgoingHost($0) }
            }
        ) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            _ = try await subscribe(try await alice.application(scopes: "read push"), PushDevice())
            let app = try await bob.application()
            for word in ["one", "two", "three"] { try await post("@alice \(word)", by: app) }
            let heading = "Phones get no notifications through push.example"
            try await eventually("the page says so") { try await alice.get("/cluster").body.contains(heading) }
            #expect(try await !bob.get("/cluster").body.contains(heading))
            let told = lines.all.filter { $0.contains("push.example") }
            #expect(told.count == 1 && told[0].contains("port 443") && !told[0].contains("/abc"), "\(told)")
        }
    }

    @Test("each of many is pushed once, however many servers there are")
    func once() async throws {
        let (receiver, device, store) = (try await Receiver.start(), PushDevice(), InMemoryTupleStore())
        try await withPhones(receiver, store: store) { alice, bob in
            _ = try await subscribe(alice, device)
            try await withServer(store: store, configured: { Self.configure(&$0, receiver) }) { other in
                try await eventually("the other server knows it") {
                    try await Application(client: other, id: "", token: alice.token).ask("GET", Self.path).status == 200
                }
                let words = (1...20).map { "word\($0)" }
                for word in words { try await post("@alice \(word)", by: bob) }
                try await eventually("all are pushed") { receiver.requests.count >= words.count }
                let texts = try receiver.requests.map(device.read)
                #expect(words.allSatisfy { word in texts.count { $0.hasSuffix("@alice \(word)\"}") } == 1 }, "\(texts)")
            }
        }
    }

    @Test("a notification that no server has sent is pushed once by the next server that starts")
    func restart() async throws {
        let (receiver, device, store) = (try await Receiver.start(), PushDevice(), InMemoryTupleStore())
        try await withPhones(receiver, store: store) { alice, _ in _ = try await subscribe(alice, device) }
        for words in ["one", "two"] {
            let post = Tuple(["bob", "general", "@alice \(words)"].map { Value.string($0) })
            _ = try await store.acting(as: .user("bob")).write(post, to: "blog", lease: nil)
            try await withServer(store: store, configured: { Self.configure(&$0, receiver) }) { _ in
                try await eventually("it is pushed") {
                    try receiver.requests.last.map(device.read)?.hasSuffix("@alice \(words)\"}") ?? false
                }
            }
        }
        #expect(receiver.requests.count == 2)
    }
}
