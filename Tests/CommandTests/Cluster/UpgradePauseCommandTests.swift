import Testing

@Suite("An upgrade from a release before the previous one")
struct UpgradePauseCommandTests {
    @Test("pauses the microblog, says why, and lets each server stop until the last is upgraded")
    func oneByOne() async throws {
        try await withCluster(servers: 3, ["--feature-level", "12"]) { cluster in
            let create = ["admin", "user", "create", "ada", "--role", "admin"]
            for name in cluster.names {
                try await cluster.waitUntil(name, says: "while a member runs a release before 0.6.0")
                let mayStop = try await cluster.run(["cluster", "may-stop", name, "--wait", "60"])
                #expect(mayStop.code == 0, "\(mayStop)")
                if name == "c" {
                    let refused = try await cluster.run(create, input: "a horse on the battery")
                    #expect(refused.code != 0 && refused.errors.contains("is being upgraded"), "\(refused)")
                    #expect(try await cluster.run(["cluster", "status"]).output.contains("feature level 12\n"))
                }
                #expect(try await cluster.stop(name) == 0)
                try cluster.start(name)
                try await cluster.waitUntilReady(name)
            }
            try await cluster.waitUntil("a", says: "the microblog is back")
            let created = try await cluster.run(create, input: "a horse on the battery")
            #expect(created.code == 0, "\(created)")
        }
    }
}
