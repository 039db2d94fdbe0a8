import Gateways
import MastodonAPI
import Microblog
import OutgoingHTTP
import TestReceiver
import Testing
import TupleSpace
import WebPush
import ZeroMQ

@testable import TestGateway

@Suite("The tokens that push subscriptions store")
struct StoredPushTokenTests {
    private let store = InMemoryTupleStore()
    private let device = PushDevice()

    /// - Parameter keys: nil for a server that stores tokens as release 0.2.0 did.
    private func serve(_ keys: CurveKeyPair?, _ receiver: Receiver, _ body: (RawClient) async throws -> Void)
        async throws
    {
        var cluster = FakeCluster()
        cluster.publicKey = keys?.publicKey.bytes ?? []
        try await withServer(store: store, cluster: cluster) { configuration in
            configuration.outgoingHosts = [OutgoingHost("push.example=http://127.0.0.1:\(receiver.port)")].compactMap {
                $0
            }
            configuration.pushTimes.turn = .milliseconds(20)
            configuration.microblog.serverKeys = keys.map {
                .init(publicKey: $0.publicKey.bytes, secretKey: $0.secretKey)
            }
        } _: { client in
            try await body(client)
        }
    }

    /// The token as the thief of a backup gets it, with the secret in that backup.
    private func stolenToken() async throws -> String? {
        func fields(_ tag: String, _ count: Int, in space: String) async throws -> [Value] {
            let template = Template([.literal(.string(tag))] + Array(repeating: .any, count: count - 1))
            let found = try await store.acting(as: .user(BlogSpaces.server)).read(
                template, from: space, timeout: .none, consistency: .local)
            return try #require(found.tuple).tuple.fields
        }
        let (secret, push) = (try await fields("secret", 2, in: "settings"), try await fields("push", 4, in: "own"))
        guard case .bytes(let key) = secret[1], case .string(let session) = push[2], case .map(let map) = push[3],
            case .bytes(let sealed)? = map.first(where: { $0.key == "token" })?.value
        else { throw Failure(.malformed, "the subscription has no token") }
        return WebPush(clusterSecret: key)?.open(sealed, of: session)
    }

    @Test("A backup stops revealing a token after an upgrade, and a site with other keys learns it again from the app")
    func tokens() async throws {
        let receiver = try await Receiver.start()
        var tokens = (alice: "", bob: "")
        func push(_ word: String, _ client: RawClient) async throws -> String {
            let bob = Application(client: client, id: "", token: tokens.bob)
            _ = try await bob.ask("POST", "/api/v1/statuses", #"{"status":"@alice \#(word)"}"#)
            func text() throws -> String? { try receiver.requests.map(device.read).first { $0.contains(word) } }
            try await eventually("it is pushed") { try text() != nil }
            return try text() ?? ""
        }
        try await serve(nil, receiver) { (client) async throws in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let app = try await alice.application(scopes: "read push")
            tokens = (app.token, try await bob.application(scopes: "write").token)
            _ = try await app.ask(
                "POST", "/api/v1/push/subscription",
                #"{"subscription":{"endpoint":"https://push.example/a","keys":{"p256dh":"\#(device.keys.key)","auth":"\#(device.keys.secret)"}},"data":{"alerts":{"mention":true}}}"#
            )
            #expect(try await stolenToken() == app.token)
        }
        try await serve(.generate(), receiver) { (client) async throws in
            try await eventually("the token is protected") { try await stolenToken() == nil }
            #expect(try await push("upgraded", client).contains(tokens.alice))
        }
        try await serve(.generate(), receiver) { (client) async throws in
            #expect(try await !push("restored", client).contains("access_token"))
            let app = Application(client: client, id: "", token: tokens.alice)
            #expect(try await app.ask("GET", "/api/v1/accounts/verify_credentials").status == 200)
            #expect(try await push("learned", client).contains(tokens.alice))
            #expect(try await stolenToken() == nil)
        }
    }
}
