import Foundation
import Synchronization
import TestReceiver
import Testing
import Waiting

/// Real servers that die, and a phone.
@Suite("Notifications that survive a server")
struct PushTests {
    @Test("Another server sends the notification that a server was about to send when it died", .timeLimit(.minutes(5)))
    func death() async throws {
        let (device, cluster) = (PushDevice(), try await TestCluster(servers: 3))
        defer { cluster.end() }
        // Each server has a receiver of its own, which shows who sent a message. The first message is never answered.
        let isFirst = FirstCall()
        var receivers: [String: Receiver] = [:]
        for name in cluster.names {
            let receiver = try await Receiver.start { _, _ in .init(after: isFirst() ? .seconds(3_600) : .zero) }
            receivers[name] = receiver
            try cluster.start(
                name,
                ["--outgoing-host", "push.example=http://127.0.0.1:\(receiver.port)"])
        }
        for name in cluster.names { try await cluster.waitUntilReady(name) }
        for (name, role) in [("alice", "admin"), ("bob", "user")] {
            let made = try await cluster.run(
                ["admin", "user", "create", name, "--role", role], input: AppUser.password)
            try #require(made.code == 0, "\(made.errors)")
        }
        let (alice, bob) = (try await AppUser.signIn("alice", cluster), try await AppUser.signIn("bob", cluster))
        let subscribed = try await alice.ask(
            "/api/v1/push/subscription", at: "b",
            [
                "subscription[endpoint]=https://push.example/abc", "subscription[keys][p256dh]=\(device.keys.key)",
                "subscription[keys][auth]=\(device.keys.secret)", "data[alerts][mention]=true",
            ])
        try #require(subscribed.contains(#""mention":true"#), "\(subscribed)")

        func post(_ text: String, at server: String) async throws {
            let reply = try await bob.ask("/api/v1/statuses", at: server, ["status=@alice \(text)"])
            try #require(reply.contains(text), "\(reply)")
        }
        /// Waits until there are so many messages.
        func messages(_ count: Int) async throws -> [Receiver.Request] {
            try await eventually("\(count) messages arrive", within: .seconds(120)) {
                let messages = receivers.values.flatMap(\.requests)
                return messages.count >= count ? messages : nil
            }
        }
        try await post("first", at: "a")
        _ = try await messages(1)
        let sender = try #require(cluster.names.first { receivers[$0]?.requests.isEmpty == false })
        cluster.kill(sender)
        let left = try #require(cluster.names.first { $0 != sender })
        _ = try await messages(2)
        for number in 1...5 { try await post("more\(number)", at: left) }
        let texts = try await messages(7).map(device.read)
        #expect(texts.count { $0.contains("first") } == 2, "\(texts)")
        for number in 1...5 { #expect(texts.count { $0.contains("more\(number)") } == 1, "\(texts)") }
    }
}

/// Returns true for the first call only.
private final class FirstCall: Sendable {
    private let isOver = Mutex(false)

    func callAsFunction() -> Bool {
        isOver.withLock { isOver in
            defer { isOver = true }
            return !isOver
        }
    }
}
