import Testing
import TupleSpace

@testable import Cluster

@Suite("Bytes that gateways have not read")
struct UnreadBytesTests {
    @Test("A reader's unread streams end with busy at their share of bytes, while others go on, and the share returns")
    func share() async throws {
        try await withCluster(1) { cluster in
            let store = cluster[0].store
            _ = try await store.acting(as: .operator).perform(.setPolicy(space: "s", Policy()), key: nil)
            let start = Position(index: 0, ordinal: 0)
            _ = try await store.write(Tuple([.bytes([UInt8](repeating: 7, count: 1_000_000))]), to: "s", key: nil)
            @Sendable func stream(of user: String) async throws -> EventStream {
                try await store.acting(as: .user(user)).events(matching: nil, in: "s", after: start)
            }
            @Sendable func firstEvents(of user: String) async throws -> Int? {
                try await stream(of: user).first { !$0.events.isEmpty }?.events.count
            }
            var unread: [EventStream] = []
            for _ in 0..<60 { unread.append(try await stream(of: "eve")) }
            let failure = await #expect(throws: Failure.self) { try await firstEvents(of: "eve") }
            #expect(failure?.code == .busy)
            #expect(try await firstEvents(of: "ann") == 1)
            withExtendedLifetime(unread) {}
            unread = []
            try await eventually("the share is free") { (try? await firstEvents(of: "eve")) == 1 }
        }
    }
}
