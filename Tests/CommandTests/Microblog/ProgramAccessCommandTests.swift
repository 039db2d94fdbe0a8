import Foundation
import TestPlan
import Testing

@testable import starling

@Suite("The spaces of programs on the command line")
struct ProgramAccessCommandTests {
    @Test("a first admin who is made by a command keeps members out, and old and new tokens of programs go on")
    func closing() async throws {
        try await withCluster(servers: 1) { cluster in
            let password = "a horse on the battery"
            func key(_ name: String, _ options: String...) async throws -> String {
                _ = try await cluster.run(["admin", "user", "create", name] + options, input: password)
                let reply = try await Program.run(
                    at: "/usr/bin/curl",
                    [
                        "-s", "--max-time", "60", "-d", "name=\(name)", "--data-urlencode", "password=\(password)",
                        "http://\(cluster.httpAddress("a"))/api/starling/keys",
                    ],
                    in: cluster.directory
                ).output
                return String(try #require(reply.firstMatch(of: #/"token":"([^"]+)"/#)?.1, "\(reply)"))
            }
            func token(_ user: String) async throws -> String {
                String(try await cluster.run(["admin", "token", "create", "--user", user]).output.dropLast())
            }
            func codes(_ token: String) async throws -> [Int32] {
                let environment = ["STARLING_TOKEN": token]
                return [
                    try await cluster.run(["queue", "add", "mails", "receipt"], environment: environment).code,
                    try await cluster.run(["tuple", "write", "locks", "[1]"], environment: environment).code,
                    try await cluster.run(["tuple", "take", "locks", "[1]"], environment: environment).code,
                ]
            }
            let program = try await token("shop-worker")
            let (admin, member) = (try await key("ada", "--role", "admin"), try await key("bob"))
            let ofMember = try await token("bob")
            #expect(try await cluster.run(["admin", "access"]).output.contains("members"))
            // Only a flag has precedence over the tests' operator file.
            let file = "\(cluster.directory.path)/member.token"
            try member.write(toFile: file, atomically: false, encoding: .utf8)
            let opened = try await cluster.run(["admin", "policy", "set", "locks", "{}", "--token-file", file])
            #expect(opened.code == 4, "\(opened)")
            let moderator = try await key("mo", "--role", "moderator")
            for refused in [member, moderator] { #expect(try await codes(refused) == [4, 4, 4]) }
            for allowed in [admin, program, ofMember, try await token("new-worker")] {
                #expect(try await codes(allowed) == [0, 0, 0])
            }
            #expect(try await cluster.run(["queue", "show", "mails"]).output.contains("receipt"))
            let policy = #"{"write":"signed-in","read":"signed-in","take":"signed-in"}"#
            #expect(try await cluster.run(["admin", "policy", "set", "--default", policy]).code == 0)
            #expect(try await codes(member) == [0, 0, 0])
        }
    }
}
