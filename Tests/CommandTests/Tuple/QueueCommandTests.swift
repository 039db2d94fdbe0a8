import Testing

@Suite struct QueueCommandTests {
    private struct Shown: Decodable {
        struct Job: Decodable {
            var id: String
            var job: String
            var state: String?
            var error: String?
        }

        var paused: Bool
        var jobs: [Job]
        var failed: [Job]
    }

    @Test("Admins see why jobs failed, and retry, delete and pause them")
    func administration() async throws {
        try await withCluster(servers: 1) { cluster in
            func queue(_ command: String, _ arguments: String...) async throws -> Program.Result {
                try await cluster.run(["queue", command, "photos"] + arguments)
            }
            func shown() async throws -> Shown { try await queue("show", "--json").json(Shown.self) }
            let cat = String(try await queue("add", "cat.png").output.dropLast())
            #expect(try await queue("add", "owl.png", "--delay", "3600").code == 0)
            let fox = #"["7", "fox.png", "no such file"]"#
            #expect(try await cluster.run(["tuple", "write", "photos failed", fox]).code == 0)
            #expect(try await queue("pause").code == 0)

            let before = try await shown()
            #expect(before.paused && before.failed.map(\.error) == ["no such file"])
            #expect(
                before.jobs.map(\.job) == ["cat.png", "owl.png"] && before.jobs.map(\.state) == ["waiting", "later"])
            #expect(try await queue("show").output.contains("failed: no such file"))
            let list = try await cluster.run(["queue", "list"]).output.split(separator: "\n")
            #expect(list.last?.split(separator: " ") == ["photos", "1", "0", "1", "1", "paused"], "\(list)")

            let waited = try await queue("job", "7", "--wait")
            #expect(waited.code == 1 && waited.output.contains("error: no such file"), "\(waited)")

            let elk = String(try await queue("add", "elk.png").output.dropLast())
            for (command, id) in [("retry", "7"), ("delete", cat), ("cancel", elk)] {
                #expect(try await queue(command, id).code == 0, "\(command)")
                let again = try await queue(command, id)
                #expect(again.code != 0 && again.errors.contains(id), "\(again)")
            }
            #expect(try await queue("resume").code == 0)
            let after = try await shown()
            #expect(!after.paused && after.failed.isEmpty && after.jobs.map(\.job) == ["fox.png", "owl.png"])
        }
    }

    @Test("Admins see one job, clear a queue, and give it to a program")
    func control() async throws {
        try await withCluster(servers: 1) { cluster in
            func queue(_ command: String, _ arguments: String...) async throws -> Program.Result {
                try await cluster.run(["queue", command, "photos"] + arguments)
            }
            let owl = String(try await queue("add", "owl.png", "--delay", "3600", "--unique", "owl").output.dropLast())
            let shown = try await queue("job", owl).output
            #expect(
                shown.hasPrefix("state: delayed\nattempts: 0\njob: owl.png\n") && shown.contains("\ndue: 2"), "\(shown)"
            )

            #expect(try await cluster.run(["tuple", "write", "photos results", #"["7", "small"]"#]).code == 0)
            let counted = try await queue("clear", "--results")
            #expect(counted.code != 0 && counted.errors.contains("has 1 result, and perhaps tracebacks"), "\(counted)")
            #expect(try await queue("clear", "--results", "--yes").output == "deleted 1 result\n")
            #expect(try await queue("job", "7").code == 3)

            let asked = try await queue("clear")
            #expect(asked.code != 0 && asked.errors.contains("0 waiting, 1 delayed and 0 failed jobs"), "\(asked)")
            #expect(try await queue("clear", "--yes").output == "deleted 1 job\n")
            #expect(try await queue("job", owl).code == 3)
            #expect(try await queue("add", "owl.png", "--unique", "owl").output != "\(owl)\n")

            #expect(try await queue("grant", "--user", "photo-worker").code == 0)
            let refused = try await queue("add", "fox.png")
            #expect(refused.code == 4, "\(refused)")
            #expect(try await queue("show").output.contains("owl.png"))
            #expect(try await queue("grant", "--default").code == 0)
            #expect(try await queue("add", "fox.png").code == 0)

            // As on a site with accounts.
            let signedIn = #"{"write":"signed-in","read":"signed-in","take":"signed-in"}"#
            #expect(try await cluster.run(["admin", "policy", "set", "--default", signedIn]).code == 0)
            let open = try await queue("show")
            #expect(open.output.contains("fox.png"), "\(open)")
            #expect(try await queue("clear", "--yes").output == "deleted 2 jobs\n")
        }
    }
}
