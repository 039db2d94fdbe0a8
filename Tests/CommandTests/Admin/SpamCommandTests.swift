import Foundation
import Testing

@Suite("starling admin spam")
struct SpamCommandTests {
    @Test("Operators change the rules, which hold for programs, too, and find a sender and suspend it")
    func spam() async throws {
        try await withCluster(servers: 1) { cluster in
            func run(_ arguments: String..., input: String = "") async throws -> Program.Result {
                try await cluster.run(["admin"] + arguments, input: input)
            }
            _ = try await cluster.run(["tuple", "write", "blog", #"["bob","news","Free coins"]"#])
            _ = try await run("user", "create", "ada", "--role", "admin", input: AppUser.password)
            _ = try await run("access", "open")
            _ = try await run("user", "create", "bob", input: AppUser.password)
            let doubtful = try await run("spam", "rules", "--words-from", "-", input: "casino*\n")
            #expect(doubtful.code != 0 && doubtful.errors.contains("give --yes"), "\(doubtful)")
            let rules = try await run(
                "spam", "rules", "--words-from", "-", "--link", "https://Spam.example/", input: "\u{FEFF}pills\r\n")
            #expect(rules.output == "word: pills\nlink: spam.example\nmentions: no limit\nhold: off\n", "\(rules)")
            let unknown = try await run("spam", "rules", "--remove", "other")
            #expect(unknown.code != 0 && unknown.errors.contains("'other' is not refused"), "\(unknown)")
            let token = try await run("token", "create", "--user", "bob").output
            try token.write(toFile: "\(cluster.directory.path)/token", atomically: true, encoding: .utf8)
            for (text, isRefused) in [("cheap pills", true), ("tea", false)] {
                let posted = try await cluster.run(["post", "--user", "bob", "--token-file", "token", text])
                #expect((posted.code != 0) == isRefused && posted.errors.contains("“pills”") == isRefused, "\(posted)")
            }
            let asked = try await run("spam", "find", "coins", "--then", "suspend")
            #expect(asked.output.hasPrefix("bob\n") && asked.errors.contains("give --yes"), "\(asked)")
            #expect(try await run("spam", "find", "coins", "--then", "suspend", "--yes").code == 0)
            #expect(try await run("spam", "find", "--state", "suspended").output.hasPrefix("bob\n"))
        }
    }
}
