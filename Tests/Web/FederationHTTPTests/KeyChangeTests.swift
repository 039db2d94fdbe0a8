import BlogStore
import Federation
import Gateways
@testable import Microblog
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import FederationHTTP
@testable import TestGateway

@Suite("A new key for federation")
struct KeyChangeTests {
    private static let (ada, actor) = ("https://blog.example/users/ada", "https://blog.example/actor")

    /// An instance that never fetches a stored key again.
    private final class Instance: Sendable {
        struct State {
            var keys: [String: String] = [:]
            var isDown = false
            var appliesUpdates = true
            /// The key that arrives just after the next refusal.
            var lateKey: String?
            /// The type and the status of each request whose signature was checked.
            var log: [String] = []
        }

        private let held = Mutex(State())
        var state: State { held.withLock { $0 } }
        func change(_ body: (inout State) -> Void) { held.withLock { body(&$0) } }

        func respond(to request: Receiver.Request, at host: String) -> Receiver.Reply? {
            guard let signature = request.header("Signature").flatMap({ RequestSignature($0) }) else { return nil }
            let (signer, activity) = (String(signature.keyID.prefix { $0 != "#" }), Documents.parse(request.body))
            let signed = SignedRequest(request.method, request.target, headers: request.headers, body: request.body)
            return held.withLock { state in
                guard !state.isDown else { return .init(503) }
                guard let key = state.keys[signer] else { return nil }
                let isValid = signature.isValid(for: signed, by: key, host: host)
                state.log.append("\(activity?["type"]?.string ?? "GET") \(isValid ? 202 : 401)")
                guard isValid else {
                    state.keys[signer] = state.lateKey ?? key
                    return .init(401)
                }
                if state.appliesUpdates, let new = activity?["object"]?["publicKey"]?["publicKeyPem"]?.string {
                    state.keys[signer] = new
                }
                return nil
            }
        }
    }

    private struct World {
        let site: FederatedSite
        let peer: TestPeer
        let instance: Instance
        /// The services of an operator's command.
        let command: Microblog

        func key() async throws -> String {
            try #require(try await site.client.document("/actor")["publicKey"]?["publicKeyPem"]?.string)
        }

        @discardableResult
        func replaceKey() async throws -> String {
            let old = try await key()
            _ = try await command.secrets.replace(byOperator: "olga")
            try await eventually("the new key is served") { try await key() != old }
            return try await key()
        }

        func waitUntilListed(as states: [KeyHandover.State]) async throws {
            try await eventually("the list is \(states)") {
                try await command.federationAdmin.overview().oldKey.map(\.state) == states
            }
        }

        /// Skips the pauses between batches, until the instance has taken all keys.
        func finish() async throws {
            try await eventually("the list is empty") {
                try await command.keyHandovers.tryNow("b.example")
                return try await command.federationAdmin.overview().oldKey.isEmpty
            }
            #expect(Set(instance.state.keys.values) == [try await key()])
        }

        func deliverPost() async throws {
            _ = try await site.post("afterwards")
            try await eventually("the post is accepted") { instance.state.log.contains("Create 202") }
        }
    }

    /// - Parameter sweeps: false to hold the claim, so that only deliveries announce the key.
    private func withWorld(sweeps: Bool = true, follows: Bool = true, _ body: (World) async throws -> Void) async throws
    {
        let (instance, store) = (Instance(), InMemoryTupleStore())
        let peer = try await TestPeer.start { instance.respond(to: $0, at: $1) }
        try await FederatedSite.use(peer, store: store) { site in
            var settings = Microblog.Settings()
            settings.onAbsentIndexRead = { Issue.record("a command reads the index at \($0)") }
            let world = World(
                site: site, peer: peer, instance: instance, command: Microblog(store: store, settings: settings))
            _ = try await site.ask("GET", "/api/v2/search?resolve=true&q=@bea@b.example")
            if follows {
                try await peer.follow("ada", site.client)
                try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
            }
            let key = try await world.key()
            instance.change { $0.keys = [Self.ada: key, Self.actor: key] }
            if !sweeps { try #require(try await world.command.keyHandovers.claim.take(for: .seconds(3_600))) }
            try await body(world)
        }
    }

    @Test("goes ahead of an actor's next delivery")
    func beforeDelivery() async throws {
        try await withWorld(sweeps: false) { world in
            let key = try await world.replaceKey()
            try await world.deliverPost()
            #expect(world.instance.state.log.suffix(2) == ["Update 202", "Create 202"])
            #expect(world.instance.state.keys[Self.ada] == key)
            try await world.waitUntilListed(as: [.waiting])
        }
    }

    @Test("reaches an instance without followers that was down during two replacements")
    func outage() async throws {
        try await withWorld(follows: false) { world in
            world.instance.change { $0.isDown = true }
            for _ in 1...2 {
                try await world.replaceKey()
                try await world.waitUntilListed(as: [.unreachable])
            }
            world.instance.change { $0.isDown = false }
            try await world.finish()
        }
    }

    @Test("counts as taken by an instance that has fetched it, and refuses the old one")
    func fetched() async throws {
        try await withWorld(sweeps: false) { world in
            let key = try await world.replaceKey()
            world.instance.change { $0.keys = [Self.ada: key, Self.actor: key] }
            try await world.deliverPost()
            try await world.command.database.commit(BlogTransaction([world.command.keyHandovers.claim.removal]))
            try await world.waitUntilListed(as: [])
        }
    }

    @Test("breaks nothing at an instance that fails to store it, and admins see that instance")
    func ignored() async throws {
        try await withWorld { world in
            world.instance.change { $0.appliesUpdates = false }
            try await world.replaceKey()
            try await world.waitUntilListed(as: [.refused])
            #expect(try await world.site.ada.get("/admin/federation").body.contains("It refuses the new key."))
            try await world.deliverPost()
            let found = try await world.site.ask("GET", "/api/v2/search?resolve=true&q=@ben@b.example")
            #expect(found["accounts"]?.elements.count == 1)
            world.instance.change { $0.appliesUpdates = true }
            try await world.finish()
        }
    }

    @Test("breaks no lookup at an instance that takes it between two attempts")
    func duringLookup() async throws {
        try await withWorld(sweeps: false) { world in
            let key = try await world.replaceKey()
            world.instance.change { $0.lateKey = key }
            let found = try await world.site.ask("GET", "/api/v2/search?resolve=true&q=@ben@b.example")
            #expect(found["accounts"]?.elements.count == 1 && world.instance.state.log.contains("GET 401"))
        }
    }

    @Test("is announced when federation is on again")
    func whileOff() async throws {
        try await withWorld(follows: false) { world in
            try await world.command.federationAdmin.turnOff(byOperator: "olga")
            try await world.replaceKey()
            try await world.waitUntilListed(as: [.waiting])
            #expect(world.peer.arrivals.isEmpty)
            try await world.site.administer("on")
            try await world.finish()
        }
    }

    @Test("of a remote actor is taken from an Update that the old one has signed")
    func remote() async throws {
        try await withWorld { world in
            let changed = TestPeer.person("bea", at: "b.example", key: try await world.key())
            #expect(try await world.peer.send("Update", changed, to: world.site.client).status == 202)
            let stored = try await world.command.database.readAll(
                RemotePerson.template(), from: FederationSpaces.people)
            #expect(stored.compactMap { RemotePerson($0.tuple.fields)?.key } == [try await world.key()])
        }
    }
}
