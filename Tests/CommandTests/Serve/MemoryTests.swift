import Foundation
import OutgoingHTTP
import Replica
import Testing

@testable import starling

@Suite("How much memory tuples may take") struct MemoryTests {
    @Test(
        "Tuples get half of the memory that the program leaves, and at least 8 MiB",
        arguments: [(24 << 30, 12_224), (2 << 30, 960), (350 << 20, 131), (10 << 20, 8)] as [(UInt64, UInt64)])
    func share(room: UInt64, mebibytes: UInt64) {
        var settings = ReplicaSettings()
        settings.useMemory(room)
        #expect(settings.memoryForTuples >> 20 == mebibytes)
        #expect(settings.longestLogBytes <= Int(room / 8))
    }

    @Test("Servers that are started together share the machine")
    func together() throws {
        let all = try #require(UInt64(ServerMemory.share(of: 1)))
        let third = try #require(UInt64(ServerMemory.share(of: 3)))
        #expect(all > 100 && third == all / 3)
    }

    @Test("A server looks for free memory only after its memory use has changed a lot")
    func freeMemory() {
        // In MiB, after the last search and now.
        let cases = [(0, 90, true), (90, 150, false), (90, 600, true), (600, 340, true), (1_000, 1_200, false)]
        for (last, now, isWorth) in cases {
            #expect(ServerMemory.isWorthSearching(UInt64(last) << 20, UInt64(now) << 20) == isWorth, "\(last), \(now)")
        }
    }

    private static func write(_ cluster: TestCluster, to space: String, as token: String) async throws
        -> OutgoingReply
    {
        let text = String(repeating: "z", count: 1_000_000)
        return try await PageServer("http://" + cluster.httpAddress("a")).send(
            "/v1/spaces/\(space)/tuples", body: #"{"tuple": ["x", "\#(text)"]}"#, token: token)
    }

    /// - Returns: how many tuples of 1 MB somebody could write, and what was said then.
    private static func fill(_ cluster: TestCluster, as token: String) async throws -> (count: Int, refusal: String) {
        for count in 0..<100 {
            let response = try await write(cluster, to: "mine", as: token)
            if response.status != 201 {
                return (count, "\(response.status) " + String(decoding: response.body, as: UTF8.self))
            }
        }
        return (100, "")
    }

    @Test("The smallest server sets a user's memory limit; at the limit others still write, and servers can restart")
    func member() async throws {
        let cluster = try await TestCluster(servers: 3)
        defer { cluster.end() }
        func startAll() async throws {
            for name in cluster.names { try cluster.start(name, name == "b" ? ["--memory-mebibytes", "120"] : []) }
            for name in cluster.names { try await cluster.waitUntilReady(name) }
        }
        try await startAll()
        var tokens: [String: String] = [:]
        for (name, role) in [("warden", "admin"), ("mallory", "user"), ("ann", "user")] {
            let made = try await cluster.run(
                ["admin", "user", "create", name, "--role", role], input: "four candles under a piano\n")
            try #require(made.code == 0, "\(made.errors)")
            let token = try await cluster.run(["admin", "token", "create", "--user", name])
            tokens[name] = token.output.trimmingCharacters(in: .whitespacesAndNewlines)
        }
        let mallory = try #require(tokens["mallory"]), ann = try #require(tokens["ann"])
        let (greedy, refusal) = try await Self.fill(cluster, as: mallory)
        #expect((15...23).contains(greedy))
        #expect(refusal.hasPrefix("503") && refusal.contains("memory") && refusal.contains("limit-reached"))
        #expect(try await Self.write(cluster, to: "other", as: ann).status == 201)
        for name in cluster.names { cluster.kill(name) }
        try await startAll()
        #expect(try await Self.fill(cluster, as: mallory).count == 0)
        #expect(try await Self.write(cluster, to: "other", as: ann).status == 201)
        let deleted = try await cluster.run(["admin", "usage", "--delete-tuples", "mallory"])
        #expect(deleted.code == 0 && deleted.output.contains("\(greedy)"), "\(deleted.errors)")
        #expect(try await Self.fill(cluster, as: mallory).count > 10)
    }
}
