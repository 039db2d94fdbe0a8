import ByteCoding
import Federation
import FederationHTTP
import Gateways
import HTTPServer
import Microblog
import OutgoingHTTP
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace
import WebBasics

/// Other instances, all in one receiver on loopback. Each host that is mapped to it has everybody whom somebody asks
/// for, and all have the same key.
final class TestPeer: Sendable {
    /// An activity that came to an inbox.
    struct Arrival: Sendable {
        var host: String
        var activity: JSON
        var request: Receiver.Request
    }

    typealias Answer = @Sendable (_ request: Receiver.Request, _ host: String) -> Receiver.Reply?

    /// A new key takes a tenth of a second or more.
    private static let sharedKey = SigningKey.make()

    private let receiver: Receiver
    private let key: SigningKey

    /// - Parameters:
    ///   - pause: before each usual response.
    ///   - answer: returns nil for the usual response.
    static func start(
        after pause: Duration = .zero, _ answer: @escaping Answer = { _, _ in nil }
    ) async throws -> TestPeer {
        let key = try #require(sharedKey)
        let receiver = try await Receiver.start { request, _ in
            let host = request.header("Host") ?? ""
            if let reply = answer(request, host) { return reply }
            var reply = usual(request, host, key)
            reply.pause = pause
            return reply
        }
        return TestPeer(receiver, key)
    }

    private init(_ receiver: Receiver, _ key: SigningKey) { (self.receiver, self.key) = (receiver, key) }

    /// Names only hosts that lead here. A test that asked for any other name would reach a real instance.
    func hosts(_ names: [String]) -> [OutgoingHost] {
        names.compactMap { OutgoingHost("\($0)=http://127.0.0.1:\(receiver.port)") }
    }

    var publicKey: String { key.publicKey }
    var requests: [Receiver.Request] { receiver.requests }

    var arrivals: [Arrival] {
        receiver.requests.compactMap { request in
            guard request.method == "POST", let activity = Documents.parse(request.body) else { return nil }
            return Arrival(host: request.header("Host") ?? "", activity: activity, request: request)
        }
    }

    /// The types of the activities that came to one host.
    func types(at host: String = "b.example") -> [String] {
        arrivals.filter { $0.host == host }.compactMap { $0.activity["type"]?.string }
    }

    // MARK: - Documents

    static func id(of name: String, at host: String = "b.example") -> String { "https://\(host)/users/\(name)" }

    private static func usual(_ request: Receiver.Request, _ host: String, _ key: SigningKey) -> Receiver.Reply {
        if request.method == "POST" { return .init(202) }
        if request.target.hasPrefix("/.well-known/webfinger"),
            let name = request.target.firstMatch(of: #/acct:([^@]+)@/#)?.1
        {
            return json(
                [
                    "subject": .string("acct:\(name)@\(host)"),
                    "links": [
                        [
                            "rel": "self", "type": "application/activity+json",
                            "href": .string(id(of: String(name), at: host)),
                        ]
                    ],
                ], type: "application/jrd+json")
        }
        let parts = request.target.split(separator: "/")
        guard parts.count == 2, parts[0] == "users" else { return .init(404) }
        return json(person(String(parts[1]), at: host, key: key.publicKey))
    }

    static func person(_ name: String, at host: String, key: String) -> JSON {
        let id = id(of: name, at: host)
        return [
            "@context": "https://www.w3.org/ns/activitystreams", "id": .string(id), "type": "Person",
            "preferredUsername": .string(name), "name": .string(name.uppercased()), "inbox": .string("\(id)/inbox"),
            "outbox": .string("\(id)/outbox"), "followers": .string("\(id)/followers"),
            "endpoints": ["sharedInbox": .string("https://\(host)/inbox")],
            "icon": ["type": "Image", "url": .string("https://\(host)/\(name).png")],
            "publicKey": ["id": .string("\(id)#main-key"), "owner": .string(id), "publicKeyPem": .string(key)],
        ]
    }

    static func json(_ document: JSON, type: String = "application/activity+json") -> Receiver.Reply {
        .init(200, headers: [("Content-Type", type)], body: document.bytes)
    }

    // MARK: - Activities

    /// Sends an activity by one of the peer's actors to an inbox of our server.
    /// - Parameter sign: false to leave the signature out.
    func send(
        _ type: String, _ object: JSON, by name: String = "bea", at host: String = "b.example", id: String? = nil,
        to client: RawClient, path: String = "/inbox", sign: Bool = true,
        date: UInt64 = MachineClock.wallMilliseconds / 1_000
    ) async throws -> RawClient.Reply {
        let person = Self.id(of: name, at: host)
        let activity: JSON = [
            "@context": "https://www.w3.org/ns/activitystreams",
            "id": .string(id ?? "\(person)/\(type.lowercased())/\(UInt64.random(in: 0 ... .max))"),
            "type": .string(type), "actor": .string(person), "object": object,
        ]
        return try await send(activity, by: person, to: client, path: path, sign: sign, date: date)
    }

    func send(
        _ activity: JSON, by person: String, to client: RawClient, path: String = "/inbox", sign: Bool = true,
        date: UInt64 = MachineClock.wallMilliseconds / 1_000, headers more: [(name: String, value: String)] = []
    ) async throws -> RawClient.Reply {
        let headers: [(name: String, value: String)] =
            [("Host", "blog.example"), ("Date", Timestamp.http(seconds: date))] + more
        let request = SignedRequest("POST", path, headers: headers, body: activity.bytes)
        let signed =
            headers + (sign ? RequestSignature.headers(signing: request, with: key, id: "\(person)#main-key") : [])
        return try await client.request(
            "POST", path,
            headers: Dictionary(signed.map { ($0.name, $0.value) }) { first, _ in first }
                .merging(["Content-Type": "application/activity+json"]) { own, _ in own },
            body: String(decoding: activity.bytes, as: UTF8.self))
    }

    /// Asks our server for a document. The request is signed by one of the peer's actors.
    func ask(
        _ path: String, by name: String = "bea", at host: String = "b.example", _ client: RawClient
    ) async throws -> RawClient.Reply {
        let headers: [(name: String, value: String)] = [
            ("Host", "blog.example"), ("Date", Timestamp.http(seconds: MachineClock.wallMilliseconds / 1_000)),
        ]
        let signature = RequestSignature.headers(
            signing: SignedRequest("GET", path, headers: headers), with: key,
            id: "\(Self.id(of: name, at: host))#main-key")
        return try await client.get(
            path,
            headers: Dictionary((headers + signature).map { ($0.name, $0.value) }) { first, _ in first }
                .merging(documentHeaders) { own, _ in own })
    }

    func follow(_ name: String, by follower: String = "bea", at host: String = "b.example", _ client: RawClient)
        async throws
    {
        let reply = try await send(
            "Follow", .string("https://blog.example/users/\(name)"), by: follower, at: host, to: client)
        try #require(reply.status == 202, "\(reply)")
    }
}

/// A server that federates as https://blog.example, with Ada's account.
struct FederatedSite {
    let client: RawClient
    let ada: TestBrowser
    let app: Application

    /// Runs a server while the closure runs.
    /// - Parameter hosts: the names of the other instances.
    static func use(
        _ peer: TestPeer, hosts: [String] = ["b.example"], store: any SharedTupleStore = InMemoryTupleStore(),
        configured: (inout GatewayConfiguration) -> Void = { _ in }, _ body: (FederatedSite) async throws -> Void
    ) async throws {
        try await withServer(
            store: store,
            configured: {
                configure(&$0, peer, hosts)
                configured(&$0)
            }
        ) { client in
            let ada = TestBrowser(client, "ada")
            try await ada.setUp()
            let token = ("token", try await ada.token())
            // The server tells the others its address a moment after its start.
            try await eventually("federation can be turned on") {
                try await ada.send("/admin/federation/on", [token]).body.contains("Federation is on")
            }
            try await eventually("there is a key") {
                try await client.get("/users/ada", headers: documentHeaders).status == 200
            }
            try await body(FederatedSite(client: client, ada: ada, app: try await ada.application()))
        }
    }

    static func configure(_ configuration: inout GatewayConfiguration, _ peer: TestPeer, _ hosts: [String]) {
        configuration.publicAddress = PublicAddress("https://blog.example")
        configuration.outgoingHosts = peer.hosts(hosts)
        configuration.previewHosts = peer.hosts(hosts)
        configuration.federationTimes.look = .milliseconds(20)
        configuration.federationTimes.turn = .milliseconds(50)
        configuration.federationTimes.dependency = .milliseconds(50)
        configuration.federationTimes.newKey = (.zero, .zero)
        configuration.federationTimes.tick = .milliseconds(50)
        // On a busy machine, even a quick peer needs longer than usual.
        configuration.federationTimes.waits.reading = .seconds(2)
        configuration.federationTimes.waits.sending = .seconds(10)
    }

    /// - Returns: the id of the new post.
    func post(_ text: String, _ more: String = "") async throws -> String {
        let post = try await ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#)
        return try #require(post["id"]?.string, "\(post)")
    }

    func ask(
        _ method: String, _ path: String, _ body: String? = nil, _ place: SourceLocation = #_sourceLocation
    ) async throws -> JSON {
        let reply = try await app.ask(method, path, body)
        try #require(reply.status == 200, "\(path): \(reply)", sourceLocation: place)
        return try JSONParser.parse(Array(reply.body.utf8))
    }

    /// Presses a button of the page about federation.
    func administer(_ action: String, _ fields: [(String, String)] = []) async throws {
        _ = try await ada.send("/admin/federation/\(action)", [("token", try await ada.token())] + fields)
    }
}

let documentHeaders = ["Accept": "application/activity+json", "Host": "blog.example"]

extension RawClient {
    /// Asks for a document as other instances do.
    func document(_ path: String, headers: [String: String] = [:]) async throws -> JSON {
        let reply = try await get(path, headers: documentHeaders.merging(headers) { _, new in new })
        try #require(reply.status == 200, "\(path): \(reply)")
        return try #require(Documents.parse(Array(reply.body.utf8)), "\(reply.body)")
    }
}
