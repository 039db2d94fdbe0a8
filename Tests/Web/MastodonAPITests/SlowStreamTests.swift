import Gateways
import Synchronization
import Testing
import TupleSpace

@testable import TestGateway

@Suite("A stream that waits for a write", .timeLimit(.minutes(5)))
struct SlowStreamTests {
    /// A store in which the commits of notifications' numbers hang until the test releases them.
    private struct HangingStore: SharedTupleStore, TupleStoreWrapper {
        final class Gate: Sendable {
            let isOpen = Atomic(false)
            let isReached = Atomic(false)
        }

        let whole: InMemoryTupleStore
        let base: any TupleStore
        let gate: Gate
        var clock: ClusterClock { whole.clock }

        func acting(as credential: Credential) -> any TupleStore {
            Self(whole: whole, base: whole.acting(as: credential), gate: gate)
        }

        func perform(
            _ operation: TupleSpace.Operation, key: IdempotencyKey?
        ) async throws(Failure) -> (reply: Reply, position: Position) {
            let text = "\(operation)"
            if text.contains("notification-numbers"), text.contains("absent") {
                gate.isReached.store(true, ordering: .relaxed)
                while !gate.isOpen.load(ordering: .relaxed), !Task.isCancelled {
                    try? await Task.sleep(for: .milliseconds(5))
                }
            }
            return try await base.perform(operation, key: key)
        }
    }

    private struct Scene {
        let bob: Application
        /// The stream `user` of alice, which waits for the number of a notification.
        let waiting: TestSocket
        let bobsStream: TestSocket
        /// The number of bob's posts that have mentioned alice.
        let mentions: Int
        let gate: HangingStore.Gate
    }

    private func post(_ text: String, by app: Application) async throws {
        try #require(try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"}"#).status == 200)
    }

    private func follow(_ stream: String, on socket: TestSocket) async throws {
        try await socket.say(#"{"type":"subscribe","stream":"\#(stream)"}"#)
        // The refusal shows that the server has handled the message before it.
        try await socket.say(#"{"type":"subscribe","stream":"?"}"#)
        _ = try #require(await socket.text(with: "Unknown stream type"))
    }

    /// Returns nil if the connection ends first, and throws if neither happens.
    private func text(with words: String, on socket: TestSocket) async throws -> String? {
        try await withThrowingTaskGroup(of: String?.self) { group in
            group.addTask { await socket.text(with: words) }
            group.addTask {
                try await eventually("the stream has '\(words)', or ends", within: .seconds(30)) { false }
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }

    private func withHangingCommit(_ body: (Scene) async throws -> Void) async throws {
        let (whole, gate) = (InMemoryTupleStore(), HangingStore.Gate())
        let configure = { (configuration: inout GatewayConfiguration) in
            configuration.limitsRequests = false
            configuration.readyWithin = .seconds(60)
        }
        try await withServer(store: HangingStore(whole: whole, base: whole, gate: gate), configured: configure) {
            client in
            defer { gate.isOpen.store(true, ordering: .relaxed) }
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let apps = [try await alice.application(), try await bob.application()]
            var sockets: [TestSocket] = []
            for app in apps {
                let socket = try await TestSocket.open(client, "/api/v1/streaming?access_token=\(app.token)")
                try await follow("user", on: socket)
                sockets.append(socket)
            }
            try await follow("public", on: sockets[0])
            var mentions = 0
            // Only the second notification within one second needs a stored number.
            try await eventually("a commit hangs") { () async throws -> Bool in
                mentions += 1
                try await post("@alice mention \(mentions).", by: apps[1])
                return gate.isReached.load(ordering: .relaxed)
            }
            try await body(
                Scene(bob: apps[1], waiting: sockets[0], bobsStream: sockets[1], mentions: mentions, gate: gate))
        }
    }

    @Test("delays no other member's events, and later sends its own in order")
    func delaysNobodyElse() async throws {
        try await withHangingCommit { scene in
            try await post("meanwhile", by: scene.bob)
            try #require(try await text(with: "meanwhile", on: scene.bobsStream) != nil)

            scene.gate.isOpen.store(true, ordering: .relaxed)
            var (events, numbers) = ([String](), [Int]())
            while let text = await scene.waiting.text(with: "event"), !text.contains("meanwhile") {
                let kind = try #require(text.firstMatch(of: #/"event":"(\w+)"/#)).1
                events.append("\(kind) \(try #require(text.firstMatch(of: #/mention (\d+)\./#)).1)")
                guard kind == "notification" else { continue }
                let number = try #require(text.firstMatch(of: #/"payload":"\{\\"id\\":\\"(\d+)/#)).1
                numbers.append(try #require(Int(number)))
            }
            #expect(events == (1...scene.mentions).flatMap { ["update \($0)", "notification \($0)"] })
            #expect(numbers == Set(numbers).sorted())
        }
    }

    @Test("ends once too many events wait, and no other stream ends with it")
    func endsAlone() async throws {
        try await withHangingCommit { scene in
            for number in 1...1_030 {
                try await post("post \(number).", by: scene.bob)
                try #require(try await text(with: "post \(number).", on: scene.bobsStream) != nil)
            }
            #expect(try await text(with: "post 1.", on: scene.waiting) == nil)
        }
    }
}
