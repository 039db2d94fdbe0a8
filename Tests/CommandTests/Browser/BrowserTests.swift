import Foundation
import Repository
import TestPlan
import Testing

/// People at a real browser, against real servers.
@Suite("The page in a browser", .serialized)
struct BrowserTests {
    @Test(
        "people sign up, post, answer, follow and see each other's news, also when a server dies; everybody can use every page"
    )
    func journey() async throws {
        try await run("journey.py", servers: 3) { cluster in
            ["http://\(cluster.httpAddress("b"))", String(cluster.pid("a") ?? 0)]
                + (TestPlan.isThorough ? [] : ["quick"])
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

    @Test("a reader opens posts by click and key, answers notifications in place, and reaches every menu")
    func reading() async throws {
        try await run("reading.py", servers: 1) { _ in [] }
    }

    @Test(
        "an author on a phone posts photos, a thread and a video that plays at another server, and gets notifications")
    func composing() async throws {
        try await run("composing.py", servers: 3) { ["http://\($0.httpAddress("b"))"] }
    }

    @Test("an admin, a phone user, a screen-reader user and a heavy reader do what they came for", .thorough)
    func people() async throws {
        // Look at them in `.build/people/index.html`.
        try await run("people.py", servers: 1) { _ in [Repository.url(".build/people").path] }
    }

    /// - Parameter arguments: what the script needs besides the secret of the first account and the address of the first server.
    private func run(
        _ script: String, servers: Int, _ arguments: (TestCluster) -> [String]
    ) async throws {
        let cluster = try await TestCluster(servers: servers)
        defer { cluster.end() }
        try await cluster.startAll(["--password-rounds", "10"])
        try await cluster.waitUntil("a", says: "secret=")
        let secret = try #require(cluster.log("a").firstMatch(of: #/secret=([\w-]+)/#)?.1)
        let result = try await Program.run(
            at: PythonEnvironment.program(of: "browser"),
            [
                Repository.url("Tests/CommandTests/Browser/\(script)").path, String(secret),
                "http://\(cluster.httpAddress("a"))",
            ] + arguments(cluster), in: cluster.directory, within: 900)
        #expect(result.code == 0 && result.output.contains("all is well"), "\(result.output)\n\(result.errors)")
    }
}
