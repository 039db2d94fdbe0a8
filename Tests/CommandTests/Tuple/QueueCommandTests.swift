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

            for (command, id) in [("retry", "7"), ("delete", cat)] {
                #expect(try await queue(command, id).code == 0, "\(command)")
                let again = try await queue(command, id)
                #expect(again.code != 0 && again.errors.contains(id), "\(again)")
            }
            #expect(try await queue("resume").code == 0)
            let after = try await shown()
            #expect(!after.paused && after.failed.isEmpty && after.jobs.map(\.job) == ["fox.png", "owl.png"])
        }
    }
}
