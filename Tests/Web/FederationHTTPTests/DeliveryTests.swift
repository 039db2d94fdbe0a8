import ByteCoding
import Federation
import HTTPServer
import Microblog
import Synchronization
import TestPlan
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import FederationHTTP
@testable import TestGateway

@Suite("Deliveries to other instances")
struct DeliveryTests {
    /// A time that passes only when the test says so.
    private struct Time {
        private final class Hands: Sendable {
            let now = Mutex(MachineClock.wallMilliseconds)
        }

        private let hands: Hands
        let store: InMemoryTupleStore

        init() {
            let hands = Hands()
            store = InMemoryTupleStore(clock: ClusterClock { hands.now.withLock { $0 } })
            self.hands = hands
        }

        func pass(seconds: UInt64) async {
            hands.now.withLock { $0 += seconds * 1_000 }
            await store.pass(milliseconds: seconds * 1_000)
        }
    }

    /// A setting that a test changes while others read it.
    private final class Box: Sendable {
        private let held: Mutex<Bool>

        init(_ value: Bool) { held = Mutex(value) }

        var value: Bool {
            get { held.withLock { $0 } }
            set { held.withLock { $0 = newValue } }
        }
    }

    /// Waits until no server has the claim to send. Otherwise, it would expire when the test lets time pass, and another server would send again.
    private func waitUntilNobodySends(_ store: InMemoryTupleStore) async throws {
        let claim = Template([.literal(.string("sender")), .any, .any])
        try await eventually("all servers wait") {
            try await store.acting(as: .user(BlogSpaces.server)).count(claim, in: FederationSpaces.hosts).count == 0
        }
    }

    @Test("bring each post once to each instance, signed by its author, and in order")
    func order() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer, hosts: ["b.example", "c.example"]) { site in
            for (name, host) in [("bea", "b.example"), ("ben", "b.example"), ("carl", "c.example")] {
                try await peer.follow("ada", by: name, at: host, site.client)
            }
            try await eventually("all are accepted") { peer.arrivals.count == 3 }
            for number in 1...5 { _ = try await site.post("number \(number)") }
            let key = try await site.client.document("/users/ada")["publicKey"]?["publicKeyPem"]?.string ?? ""
            for host in ["b.example", "c.example"] {
                func creates() -> [TestPeer.Arrival] {
                    peer.arrivals.filter { $0.host == host && $0.activity["type"]?.string == "Create" }
                }
                try await eventually("\(host) has all") { creates().count >= 5 }
                let texts = creates().compactMap { $0.activity["object"]?["content"]?.string }
                #expect(texts == (1...5).map { "<p>number \($0)</p>" })
                let request = try #require(creates().first).request
                #expect(request.target == "/inbox" && request.header("User-Agent")?.hasPrefix("Starling/") == true)
                let signature = try #require(request.header("Signature").flatMap { RequestSignature($0) })
                #expect(signature.keyID == "https://blog.example/users/ada#main-key")
                let signed = SignedRequest(request.method, request.target, headers: request.headers, body: request.body)
                #expect(signature.isValid(for: signed, by: key, host: host))
            }
        }
    }

    @Test("bring edits, boosts, profile changes and an app's deletions")
    func changes() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            try await peer.follow("ada", site.client)
            try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
            let post = try await site.post("A fine day")
            _ = try await site.ask("PUT", "/api/v1/statuses/\(post)", #"{"status":"A wet day"}"#)
            // The edit waits until the instance has stored the post, and other activities would overtake it.
            try await eventually("the edit arrives") { peer.types().count == 3 }
            _ = try await site.ask("POST", "/api/v1/statuses/\(post)/reblog")
            _ = try await site.ask("POST", "/api/v1/statuses/\(post)/unreblog")
            try await eventually("the boost is undone") { peer.types().count == 5 }
            _ = try await site.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"display_name":"Ada L."}"#)
            let changes = ["Accept", "Create", "Update", "Announce", "Undo", "Update"]
            try await eventually("all arrive") { peer.types().count >= changes.count }
            #expect(peer.types() == changes)
            let undone = try #require(peer.arrivals[4].activity["object"]?["id"]?.string)
            #expect(undone == peer.arrivals[3].activity["id"]?.string)

            _ = try await site.ask("DELETE", "/api/v1/statuses/\(post)")
            try await eventually("the deletion arrives") { peer.types().last == "Delete" }
            #expect(peer.arrivals.last?.activity["object"]?["id"]?.string == "https://blog.example/posts/\(post)")
        }
    }

    @Test("do not leave out what was posted while an instance was down, nor send it twice when it is back")
    func recovery() async throws {
        let (isDown, time) = (Box(false), Time())
        let peer = try await TestPeer.start { request, host in
            request.method == "POST" && host == "b.example" && isDown.value ? .init(503) : nil
        }
        try await FederatedSite.use(peer, hosts: ["b.example", "c.example"], store: time.store) { site in
            try await peer.follow("ada", site.client)
            try await peer.follow("ada", by: "carl", at: "c.example", site.client)
            try await eventually("both are accepted") { peer.arrivals.count == 2 }
            isDown.value = true
            for number in 1...3 { _ = try await site.post("number \(number)") }
            // The other instance need not wait.
            try await eventually("c.example has all") { peer.types(at: "c.example").count == 4 }
            // The first request to b.example may still be on its way.
            try await waitUntilNobodySends(time.store)
            isDown.value = false
            func texts() -> [String] {
                peer.arrivals.filter { $0.host == "b.example" }.compactMap { $0.activity["object"]?["content"]?.string }
            }
            // This was refused.
            #expect(texts() == ["<p>number 1</p>"])
            await time.pass(seconds: 100)
            _ = try await site.post("number 4")
            try await eventually("b.example has all") { texts().count >= 5 }
            #expect(texts() == [1, 1, 2, 3, 4].map { "<p>number \($0)</p>" })
        }
    }

    @Test("are retried at once when the unreachable instance sends an activity itself")
    func sign() async throws {
        let (isDown, store) = (Box(false), InMemoryTupleStore())
        let peer = try await TestPeer.start { request, _ in
            request.method == "POST" && isDown.value ? .init(503) : nil
        }
        try await FederatedSite.use(peer, store: store) { site in
            try await peer.follow("ada", site.client)
            try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
            isDown.value = true
            let post = try await site.post("Is anybody there?")
            try await eventually("it is refused") { peer.types().count == 2 }
            try await waitUntilNobodySends(store)
            isDown.value = false
            let like = try await peer.send("Like", .string("https://blog.example/posts/\(post)"), to: site.client)
            #expect(like.status == 202)
            try await eventually("it is sent again") { peer.types().count == 3 }
        }
    }

    @Test("reach people whom this instance did not know before a post mentioned them")
    func mentions() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            _ = try await site.post("Hello @bea@b.example")
            try await eventually("she has it") { peer.types() == ["Create"] }
            let note = try #require(peer.arrivals.first?.activity["object"])
            #expect(note["tag"]?.elements.first?["href"]?.string == "https://b.example/users/bea", "\(note)")
            #expect(note["content"]?.string?.contains(#"href="https://b.example/users/bea""#) == true, "\(note)")
        }
    }

    @Test("name unknown people from the start, because an instance accepts a post once")
    func mentionsBesideFollowers() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            try await peer.follow("ada", site.client)
            try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
            _ = try await site.post("Hello @ben@b.example")
            try await eventually("the post arrives") { peer.types().count > 1 }
            let tags = peer.arrivals[1].activity["object"]?["tag"]?.elements ?? []
            #expect(tags.map { $0["href"]?.string } == ["https://b.example/users/ben"], "\(peer.arrivals[1])")
        }
    }

    @Test("are made by one of several servers at a time")
    func severalServers() async throws {
        let (peer, store) = (try await TestPeer.start(), InMemoryTupleStore())
        try await FederatedSite.use(peer, store: store) { site in
            try await peer.follow("ada", site.client)
            try await withServer(
                store: store, configured: { FederatedSite.configure(&$0, peer, ["b.example"]) }
            ) { _ in
                for number in 1...20 { _ = try await site.post("number \(number)") }
                try await eventually("all arrive") { peer.types().count >= 21 }
            }
            #expect(peer.types() == ["Accept"] + Array(repeating: "Create", count: 20))
        }
    }

    @Test("that have begun may end when a server stops, and the next server does not repeat them")
    func stop() async throws {
        let store = InMemoryTupleStore()
        let peer = try await TestPeer.start { request, _ in
            request.method == "POST" ? .init(202, after: .milliseconds(500)) : nil
        }
        try await FederatedSite.use(peer, store: store) { site in
            try await peer.follow("ada", site.client)
            try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
            _ = try await site.post("Good night")
            try await eventually("it is being sent") { peer.types().count == 2 }
        }
        try await withServer(store: store, configured: { FederatedSite.configure(&$0, peer, ["b.example"]) }) {
            client in
            let ada = TestBrowser(client, "ada")
            let reply = try await ada.send("/login", [("name", "ada"), ("password", TestBrowser.password)])
            try #require(reply.status == 303, "\(reply)")
            let site = FederatedSite(client: client, ada: ada, app: try await ada.application())
            _ = try await site.post("Good morning")
            try await eventually("the next post arrives") { peer.types().count == 3 }
            let texts = peer.arrivals.compactMap { $0.activity["object"]?["content"]?.string }
            #expect(texts == ["<p>Good night</p>", "<p>Good morning</p>"])
        }
    }

    @Test(
        "bring posts to 500 instances within seconds, though 1,000 others are unreachable and need no memory for them",
        .thorough)
    func manyServers() async throws {
        OpenFiles.allowMany()
        let hosts = (1...500).map { "h\($0).example" }
        let silent = (1...1_000).map { "silent\($0).example" }
        let delivered = Mutex(0)
        let peer = try await TestPeer.start { request, host in
            // Our server gives up before that.
            if host.hasPrefix("silent") { return .init(202, after: .seconds(600)) }
            if request.method == "POST" { delivered.withLock { $0 += 1 } }
            return nil
        }
        let store = InMemoryTupleStore()
        try await FederatedSite.use(peer, hosts: hosts + silent, store: store) { site in
            let server = store.acting(as: .user(BlogSpaces.server))
            for host in hosts + silent {
                let id = TestPeer.id(of: "x", at: host)
                var person = RemotePerson(id: id, name: "x@\(host)", inbox: "\(id)/inbox")
                person.fetched = MachineClock.wallMilliseconds
                let follow = RemoteFollow(of: "ada", by: person.name, id: "\(id)/follow")
                let fact = ["follow", person.name, "ada"].map { Value.string($0) }
                _ = try await server.write(Tuple(person.fields), to: FederationSpaces.people, lease: nil)
                _ = try await server.write(Tuple(follow.fields), to: FederationSpaces.people, lease: nil)
                _ = try await server.write(Tuple(fact), to: BlogSpaces.relations, lease: nil)
            }
            try await eventually("the server knows all followers") {
                let account = try await site.ask("GET", "/api/v1/accounts/verify_credentials")
                return account["followers_count"]?.integer == Int64(hosts.count + silent.count)
            }
            func reached(_ text: String) -> Int {
                Set(peer.arrivals.filter { $0.activity["object"]?["content"]?.string == "<p>\(text)</p>" }.map(\.host))
                    .count { !$0.hasPrefix("silent") }
            }
            for text in ["Good morning, everybody", "Good evening"] {
                let began = ContinuousClock.now
                _ = try await site.post(text)
                try await eventually("all have it") { reached(text) == hosts.count }
                print("500 servers got a post within \(ContinuousClock.now - began)")
            }
            #expect(peer.arrivals.count { !$0.host.hasPrefix("silent") } == 2 * hosts.count)
            // The cluster's records of unreachable instances do not grow with the posts.
            func records() async throws -> Int {
                Int(try await server.count(HostRecord.template(), in: FederationSpaces.hosts).count)
            }
            try await eventually("each of them has a record") { try await records() >= silent.count }
            for number in 1...20 { _ = try await site.post("number \(number)") }
            // Each post has its own time limit: an unoptimised build needs about a minute of processor time for all of them.
            for number in 1...20 {
                try await eventually("the others have \(number) more posts") {
                    delivered.withLock { $0 } >= (2 + number) * hosts.count
                }
            }
            try await eventually("each of them has the last one") { reached("number 20") == hosts.count }
            try await eventually("no other record is left") {
                let late = try await server.count(LateRecord.template, in: FederationSpaces.hosts).count
                return try await records() <= silent.count + 1 && late == 0
            }
        }
    }

    @Test("bring the Undo of a boost even if the post is gone by then")
    func endOfBoost() async throws {
        let site = try #require(SiteAddress("https://blog.example"))
        let documents = SiteDocuments(microblog: Microblog(store: InMemoryTupleStore()), site: site)
        for (action, isSent) in [(OutboxEntry.Action.undoBoost, true), (.boost, false)] {
            var entry = OutboxEntry(action, by: "ada", isByServer: true, id: TupleID(9), object: TupleID(8))
            entry.post = TupleID(7)
            let activity = try await documents.activity(for: entry)?.json(at: site)
            #expect((activity?["object"]?["id"]?.string == "https://blog.example/users/ada#boosts/8") == isSent)
        }
    }

    @Test("look up only a limited number of unknown people whom one author mentions")
    func manyMentions() async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            for letter in ["x", "y", "z"] {
                _ = try await site.post((1...20).map { "@\(letter)\($0)@b.example" }.joined(separator: " "))
            }
            func found() -> Int { Set(peer.requests.map(\.target).filter { $0.hasPrefix("/users/") }).count }
            try await eventually("some are found") { found() >= GatewayLimits.unknownMentions }
            try await eventually("each post has arrived") {
                Set(peer.arrivals.map { $0.activity["id"]?.string }).count >= 2
            }
            #expect(found() == GatewayLimits.unknownMentions)
        }
    }

    @Test("move to another server of the cluster if this one can reach no other instance")
    func cutOff() {
        var hosts = SilentHosts()
        let now = ContinuousClock.now
        for host in ["a.example", "b.example", "a.example"] { hosts.note(host, .silence, at: now) }
        #expect(!hosts.isCutOff(at: now + .seconds(600)), "two sites may be down")
        hosts.note("c.example", .silence, at: now + .seconds(50))
        #expect(!hosts.isCutOff(at: now + .seconds(59)) && hosts.isCutOff(at: now + .seconds(60)))
        hosts.note("d.example", .answered(status: 404), at: now + .seconds(61))
        #expect(!hosts.isCutOff(at: now + .seconds(600)))
    }
}
