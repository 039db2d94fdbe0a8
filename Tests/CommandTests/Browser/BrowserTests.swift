import Foundation
import Repository
import TestPlan
import Testing

/// People at a real browser, against real servers.
@Suite("The page in a browser", .serialized)
struct BrowserTests {
    @Test(
        "people sign up, post, reply, follow and get notifications, also when a server dies; every page is accessible"
    )
    func journey() async throws { try await runJourney(["quick"]) }

    @Test("people complete the whole journey, with the steps that the quick one leaves out", .thorough)
    func wholeJourney() async throws { try await runJourney([]) }

    private func runJourney(_ options: [String]) async throws {
        try await run("journey.py", servers: 3, takesVideo: true) {
            ["http://\($0.httpAddress("b"))", String($0.pid("a") ?? 0)] + options
        }
    }

    @Test(
        "a page whose server dies goes on at another one, with its place, its draft and its unanswered like", .thorough)
    func movingOn() async throws {
        try await run("moving_on.py", servers: 3, flags: ["--no-request-limits"]) {
            [String($0.pid("a") ?? 0), "http://\($0.httpAddress("b"))"]
        }
    }

    @Test("three people exchange 30 messages while the leader dies, and each sees all, once and in order")
    func chat() async throws {
        try await run("chat.py", servers: 3) { cluster in
            cluster.names.map { "\($0),http://\(cluster.httpAddress($0)),\(cluster.pid($0) ?? 0)" }
        }
    }

    @Test("a passkey and an authenticator app are added at one server, and work once at another")
    func secondFactors() async throws {
        try await run("second_factors.py", servers: 3) { ["http://\($0.httpAddress("b"))"] }
    }

    @Test("a club closes its site, approves and warns a member, and hears their appeal", .thorough)
    func club() async throws {
        try await run("club.py", servers: 3) { ["http://\($0.httpAddress("b"))"] }
    }

    @Test(
        "in its first week, a club founds a group, invites members, talks, and learns who comes to an event", .thorough)
    func firstWeek() async throws {
        try await run("first_week.py", servers: 3) { ["http://\($0.httpAddress("b"))"] }
    }

    @Test("a reader opens posts by click and key, answers notifications in place, and reaches every menu")
    func reading() async throws {
        try await run("reading.py", servers: 1) { _ in [] }
    }

    @Test(
        "an author on a phone posts photos, a thread and a video that plays at another server, and gets notifications")
    func composing() async throws {
        try await run("composing.py", servers: 3, takesVideo: true) { ["http://\($0.httpAddress("b"))"] }
    }

    @Test("an admin, a phone user, a screen-reader user and a heavy reader complete their typical tasks", .thorough)
    func people() async throws {
        // Look at them in `.build/people/index.html`.
        try await run("people.py", servers: 1) { _ in [Repository.url(".build/people").path] }
    }

    @Test("a newcomer on a phone joins, reads 100 posts, and returns to their reading position in five ways", .thorough)
    func place() async throws {
        try await run("place.py", servers: 1, flags: ["--no-request-limits"]) { _ in [] }
    }

    @Test("a phone shows one title, posts after the first follow, and a strip for new posts and announcements")
    func frame() async throws {
        try await run("frame.py", servers: 1, flags: ["--no-request-limits"]) { _ in [] }
    }

    @Test("a like, an answer and a message take one request, show at once, and are taken back if they are refused")
    func taps() async throws {
        try await run("taps.py", servers: 1, flags: ["--no-request-limits"]) { _ in [] }
    }

    @Test("a like does not wait for a slow instance's pictures, which appear later, with and without JavaScript")
    func slowInstance() async throws {
        let port = Ports.base()
        let flags = [
            "--no-request-limits", "--public-address", "https://blog.example", "--outgoing-host",
            "b.example=http://127.0.0.1:\(port)",
        ]
        try await run("slow_instance.py", servers: 1, flags: flags) { _ in [String(port)] }
    }

    @Test("a student steps through a lesson and a failing seed, offline and by keyboard")
    func viewer() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        _ = try await Program.run(["lab", "figure-8", "--html", "lesson.html"], in: cluster.directory)
        _ = try await Program.run(
            ["simulate", "--seed", "1", "--without", "commitWithoutMajority", "--html", "seed.html"],
            in: cluster.directory)
        let result = try await Program.run(
            at: PythonEnvironment.program(of: "browser"),
            [Repository.url("Tests/CommandTests/Browser/viewer.py").path, "lesson.html", "seed.html"],
            in: cluster.directory, within: 300)
        #expect(result.code == 0 && result.output.contains("all is well"), "\(result.output)\n\(result.errors)")
    }

    /// - Parameter arguments: what the script needs besides the secret of the first account and the address of the first server.
    private func run(
        _ script: String, servers: Int, takesVideo: Bool = false, flags: [String] = [],
        _ arguments: (TestCluster) -> [String]
    ) async throws {
        let cluster = try await TestCluster(servers: servers)
        defer { cluster.end() }
        cluster.takesVideo = takesVideo
        try await cluster.startAll(flags)
        try await cluster.waitUntil("a", says: "secret=")
        let secret = try #require(cluster.log("a").firstMatch(of: #/secret=([\w-]+)/#)?.1)
        let result = try await Program.run(
            at: PythonEnvironment.program(of: "browser"),
            [
                Repository.url("Tests/CommandTests/Browser/\(script)").path, String(secret),
                "http://\(cluster.httpAddress("a"))",
            ] + arguments(cluster), in: cluster.directory,
            environment: ["PYTHONPATH": PythonEnvironment.supportFolder], within: 900)
        #expect(result.code == 0 && result.output.contains("all is well"), "\(result.output)\n\(result.errors)")
    }
}
