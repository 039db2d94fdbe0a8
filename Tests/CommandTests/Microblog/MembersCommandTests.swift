import TestPlan
import Testing

@testable import starling

@Suite("Members-only posts and closed sites on the command line")
struct MembersCommandTests {
    private let password = "a horse on the battery"

    @Test("posts follow the site's default, and a closed site needs a token")
    func closing() async throws {
        try await withCluster(servers: 1) { cluster in
            _ = try await cluster.run(["admin", "user", "create", "ada", "--role", "admin"], input: password)
            let key = try await Program.run(
                at: "/usr/bin/curl",
                [
                    "-s", "--max-time", "60", "-d", "name=ada", "--data-urlencode", "password=\(password)",
                    "http://\(cluster.httpAddress("a"))/api/starling/keys",
                ],
                in: cluster.directory
            ).output
            let token = String(try #require(key.firstMatch(of: #/"token":"([^"]+)"/#)?.1, "\(key)"))
            let ada = ["STARLING_TOKEN": token, "STARLING_USER": "ada"]
            #expect(try await cluster.run(["post", "--members-only", "secret one"], environment: ada).code == 0)
            #expect(try await cluster.run(["admin", "access", "members"]).output == "access: members\n")
            let history = #"{"name":"ada","event":"write","message":["ada","old","a history"]}"# + "\n"
            let refused = try await cluster.run(["import", "-"], environment: ada, input: history)
            #expect(refused.code == 1 && refused.errors.contains("these posts would be public"))
            #expect(try await cluster.run(["post", "secret two"], environment: ada).output.contains("for members"))
            let other = try await cluster.run(["post", "--user", "bob", "secret three"], environment: ada)
            #expect(other.code == 4 && other.errors.contains("add --user ada"), "\(other.errors)")
            #expect(try await cluster.run(["post", "--no-members-only", "welcome"], environment: ada).code == 0)
            let open = try await cluster.run(["timeline"]).output
            #expect(open.contains("welcome") && !open.contains("secret"))
            #expect(try await cluster.run(["admin", "access", "closed"]).code == 0)
            #expect(try await !cluster.run(["timeline"]).output.contains("welcome"))
            let own = try await cluster.run(["timeline"], environment: ada).output
            #expect(["welcome", "secret one", "secret two", "members only"].allSatisfy { own.contains($0) })
        }
    }

}
