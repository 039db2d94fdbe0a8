import Testing

@Suite struct FederationCommandTests {
    @Test("Operators learn which prerequisites are missing, and federation stays off without them")
    func problems() async throws {
        try await withCluster(servers: 1) { cluster in
            let state = try await cluster.run(["admin", "federation"])
            #expect(state.code == 0 && state.output.hasPrefix("federation: off\n"), "\(state)")
            #expect(state.output.contains("problem: There are no accounts yet."))
            #expect(state.output.contains("problem: No server has a public address."))
            let on = try await cluster.run(["admin", "federation", "on"])
            #expect(on.code != 0 && on.errors.contains("There are no accounts yet."), "\(on)")
            #expect(try await cluster.run(["admin", "federation", "--json"]).output.contains(#""state":"off""#))
            #expect(try await cluster.run(["admin", "federation", "block"]).code != 0)
            let early = try await cluster.run(["admin", "federation", "block", "b.example"])
            #expect(early.code != 0 && early.errors.contains("Turn federation on first."), "\(early)")
            #expect(try await cluster.run(["admin", "federation", "settings"]).output.hasPrefix("only-allowed: off\n"))
            #expect(try await cluster.run(["admin", "federation", "rules", "--json"]).output == "{\"rules\":[]}\n")
        }
    }

    @Test("The restore and the state of a restored site say that federation is paused, and how to resume it")
    func restored() async throws {
        let settings = ["--public-address", "https://blog.example"]
        try await withCluster(servers: 1, settings) { cluster in
            try await federate(cluster)
            try await restore(cluster, settings)
            let text = try await federation(["state"], at: cluster)
            let json = try await federation(["state", "--json"], at: cluster)
            #expect(text.hasPrefix("federation: paused\n") && text.contains("starling admin federation on"), "\(text)")
            #expect(json.contains(#""paused":true"#) && json.contains("starling admin federation on"), "\(json)")
            let resumed = try await federation(["on"], at: cluster)
            #expect(resumed.hasPrefix("federation: on\n"))
            let state = try await federation(["state", "--json"], at: cluster)
            #expect(state.contains(#""paused":false,"problems":[]"#))
        }
    }

    private func federate(_ cluster: TestCluster) async throws {
        _ = try await cluster.run(["admin", "user", "create", "ada", "--role", "admin"], input: AppUser.password)
        let switched = try await cluster.run(["admin", "federation", "on"])
        try #require(switched.code == 0)
        // The server names its cluster in the setting before it makes the key.
        let port = try cluster.httpPort("a")
        _ = try await cluster.run(["admin", "federation"]) { _ in
            Ports.ask("/actor", port: port, headers: ["Accept: application/activity+json"]).contains("publicKeyPem")
        }
    }

    private func restore(_ cluster: TestCluster, _ settings: [String]) async throws {
        try #require(try await cluster.run(["operator", "snapshot", "save", "--out", "backup"]).code == 0)
        #expect(try await cluster.stop("a") == 0)
        let plan = ["cluster", "plan", "--servers", "a=127.0.0.1:\(cluster.base)", "--out", "new"]
        let restore = ["operator", "snapshot", "restore", "backup", "--data", "new-a", "--plan", "new/a.plan.json"]
        #expect(try await Program.run(plan, in: cluster.directory).code == 0)
        let said = try await Program.run(restore, in: cluster.directory).output
        #expect(said.contains("Federation is paused") && said.contains("starling admin federation on"), "\(said)")
        try cluster.start("a", settings + ["--data", "new-a", "--plan", "new/a.plan.json"])
        try await cluster.waitUntilReady("a")
    }

    /// Runs `admin federation` at the restored cluster.
    private func federation(_ arguments: [String], at cluster: TestCluster) async throws -> String {
        let files = ["--client-file", "new/client.json", "--operator-file", "new/operator.json"]
        return try await cluster.run(["admin", "federation"] + arguments + files).output
    }

    @Test("Operators import a list that people share, and export it as Mastodon reads it")
    func rules() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        try await cluster.startAll(["--public-address", "https://blog.example"])
        _ = try await cluster.run(["admin", "user", "create", "ada", "--role", "admin"], input: AppUser.password)
        let on = try await cluster.run(["admin", "federation", "on", "--only-allowed", "on"])
        try #require(on.code == 0, "\(on.errors)")
        func run(_ arguments: String..., input: String = "") async throws -> Program.Result {
            try await cluster.run(["admin", "federation"] + arguments, input: input)
        }
        let list = "# ours\nspam.example # \u{1b}[31mpills\nex***le.com\n"
        let asked = try await run("rules", "import", "-", input: list)
        #expect(asked.code != 0 && asked.output.hasPrefix("new: 1 (spam.example)\nleft out: "), "\(asked)")
        #expect(try await run("rules").output == "")
        let done = try await run("rules", "import", "--yes", "-", input: list)
        #expect(done.code == 0 && done.errors.contains("The rules are in force."), "\(done)")
        #expect(try await run("limit", "b.example", "--pictures", "off").output == "b.example: limit, no pictures\n")
        let rules = try await run("rules").output
        #expect(rules.hasPrefix("b.example: ") && rules.contains("spam.example: block (") && !rules.contains("\u{1b}"))
        let exported = try await run("rules", "export").output
        #expect(
            exported.hasPrefix("#domain,#severity,") && exported.contains("\nb.example,silence,true,false,,false\n"))
        #expect(try await run("settings").output.hasPrefix("only-allowed: on\n"))
        #expect(try await run("blocklist", "--json").output == "{\"blocklists\":[]}\n")
        #expect(try await run("refused", "--json").output == "{\"refused\":[]}\n")
    }
}
