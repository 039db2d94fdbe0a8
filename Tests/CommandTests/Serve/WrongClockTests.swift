import Foundation
import Testing

/// Real servers, one of which has a wrong clock.
@Suite(.serialized) struct WrongClockTests {
    private static let day = 86_400

    private func post(_ message: String, _ cluster: TestCluster, _ more: [String] = []) async throws {
        let result = try await cluster.run(["post", "--user", "ann", "--topic", "time", message] + more)
        try #require(result.code == 0, "\(result.errors)")
    }

    private func isNow(_ post: Timeline.Post) -> Bool { abs(post.time.timeIntervalSinceNow) < 60 }

    private func lead(_ name: String, _ cluster: TestCluster) async throws {
        // On a busy machine a server may not take over in time.
        let result = try await cluster.run(["cluster", "transfer", name]) { $0.code == 0 }
        try #require(result.code == 0, "\(result.errors)")
    }

    @Test(
        "Posts have the right time from a new cluster's first moment on, also while the server with the wrong clock leads",
        arguments: [-9_000 * day, 26_000 * day, 3_600])
    func leads(secondsAhead: Int) async throws {
        let cluster = try await TestCluster(servers: 3)
        defer { cluster.end() }
        let clock = try await WrongClock(ahead: secondsAhead, in: cluster.directory)
        for name in ["a", "b"] { try cluster.start(name) }
        try cluster.start("c", by: clock)
        for name in cluster.names { try await cluster.waitUntilReady(name) }
        try await post("1", cluster)
        try await lead("c", cluster)
        try await post("2", cluster)
        try await lead("a", cluster)
        try await post("3", cluster)
        let shown = try await cluster.posts()
        #expect(shown.map(\.message) == ["3", "2", "1"] && shown.allSatisfy(isNow), "\(shown)")

        let status = try await cluster.run(["cluster", "status"]) { $0.output.contains("clock of c") }
        #expect(status.output.contains("problem: The clock of c is wrong"), "\(status.output)")
        let metrics = Ports.ask("/metrics", port: try cluster.httpPort("a"))
        let line = metrics.split(separator: "\n").first { $0.hasPrefix(#"starling_clock_ahead_seconds{server="c"}"#) }
        #expect(line.flatMap { Double($0.split(separator: " ")[1]) }.map { abs($0) > 3_500 } == true, "\(line ?? "")")
        for name in cluster.names { try await cluster.waitUntil(name, says: "the clock of c is wrong") }
        #expect(Ports.ask("/cluster", port: try cluster.httpPort("b")).contains("The clock of c is wrong"))
    }

    @Test("A clock that is set to the future while its server leads alone is forgotten, also by a restored backup")
    func restored() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        let clock = try await WrongClock(ahead: 0, in: cluster.directory)
        try cluster.start("a", by: clock)
        try await cluster.waitUntilReady("a")
        try await post("1", cluster)
        try clock.set(ahead: 400 * Self.day)
        try await cluster.waitUntil("a", says: "clock was set")
        try await post("2", cluster)
        let save = try await cluster.run(["operator", "snapshot", "save", "--out", "backup"])
        try #require(save.code == 0, "\(save.errors)")
        try clock.set(ahead: 0)
        try await cluster.waitUntil("a", says: "clock was set", times: 2)
        try await post("3", cluster)
        let shown = try await cluster.posts()
        #expect(shown.map(\.message) == ["3", "2", "1"] && shown.map(isNow) == [true, false, true], "\(shown)")

        #expect(try await cluster.stop("a") == 0)
        let plan = ["cluster", "plan", "--servers", "a=127.0.0.1:\(cluster.base)", "--out", "new"]
        #expect(try await Program.run(plan, in: cluster.directory).code == 0)
        let restore = ["operator", "snapshot", "restore", "backup", "--data", "restored", "--plan", "new/a.plan.json"]
        #expect(try await Program.run(restore, in: cluster.directory).code == 0)
        try cluster.start("a", ["--data", "restored", "--plan", "new/a.plan.json"])
        try await cluster.waitUntilReady("a")
        let client = ["--client-file", "\(cluster.directory.path)/new/client.json"]
        try await post("4", cluster, client)
        let left = try await cluster.posts(client)
        #expect(left.map(\.message) == ["4", "2", "1"] && left.map(isNow) == [true, false, true], "\(left)")
    }
}
