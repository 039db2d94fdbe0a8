import Foundation
import Repository
import Testing

@Suite("Mail through a real SMTP server")
struct MailCommandTests {
    private static let password = "the postman rings"
    private static let login = ["--login", "club", "--authority", "mail.pem"]
    private let port = Ports.base(for: 3)

    private func withSite(servers: Int, _ body: (TestCluster, RunningProgram) async throws -> Void) async throws {
        try await withCluster(
            servers: servers, ["--public-address", "https://blog.example"]
        ) { cluster in
            let script = Repository.url("Tests/CommandTests/Admin/mail_server.py").path
            let smtp = try RunningProgram(at: "/usr/bin/python3", [script, "\(port)"], in: cluster.directory)
            defer { smtp.kill() }
            try await smtp.waitUntil(says: "listening")
            _ = try await cluster.run(["admin", "user", "create", "ada", "--role", "admin"], input: AppUser.password)
            try await body(cluster, smtp)
        }
    }

    private static func set(_ host: String, _ port: Int) -> [String] {
        ["admin", "mail", "set", host, "--port", "\(port)", "--from", "club@blog.example"]
    }

    @Test("is encrypted and authenticated, and failures name their cause but no password")
    func security() async throws {
        try await withSite(servers: 1) { cluster, smtp in
            func expect(
                _ words: String, _ options: [String], host: String = "127.0.0.1", offset: Int = 0,
                password: String = Self.password, to address: String = "ann@example.org"
            ) async throws {
                let set = try await cluster.run(Self.set(host, port + offset) + options, input: password)
                try #require(set.code == 0, "\(set.errors)")
                let test = try await cluster.run(["admin", "mail", "test", address])
                let said = test.output + test.errors
                #expect(said.contains(words) && (test.code == 0) == (words == "has accepted"), "\(options): \(said)")
                #expect(!(said + cluster.log("a")).contains(password))
            }
            try await expect("has accepted", Self.login)
            try await expect("has accepted", Self.login + ["--security", "tls"], offset: 1)
            try await expect("has accepted", ["--security", "none"], offset: 2)
            try await expect("not trusted", ["--login", "club"])
            try await expect("not trusted", Self.login, host: "localhost")
            try await expect("does not offer this encryption", Self.login, offset: 2)
            try await expect("another user name or password", Self.login, password: "a mistyped secret")
            try await expect("550 5.1.1 no such mailbox", Self.login, to: "gone@example.org")
            #expect(
                smtp.said.ranges(of: "mail for ann@example.org (Test mail)").count == 3, "\(smtp.said)")
            let status = try await cluster.run(["admin", "mail", "status", "--json"]).output
            #expect(status.contains("club@blog.example") && !status.contains(Self.password))
            smtp.kill()
            try await expect("does not answer", Self.login)
        }
    }

    @Test("is sent once by another server, if its sender is killed")
    func killedSender() async throws {
        try await withSite(servers: 3) { cluster, smtp in
            _ = try await cluster.run(Self.set("127.0.0.1", port) + Self.login, input: Self.password)
            let hold = try cluster.directory.write("", to: "hold")
            let command = try RunningProgram(
                ["admin", "mail", "test", "ann@example.org"], in: cluster.directory, environment: cluster.environment())
            try await smtp.waitUntil(says: "holding")
            command.kill()
            let socket = try #require(smtp.said.firstMatch(of: #/socket (\d+)\./#)?.1)
            let found = try cluster.names.first { name in
                let files = "/proc/\(cluster.pid(name) ?? 0)/fd"
                return try FileManager.default.contentsOfDirectory(atPath: files).contains {
                    (try? FileManager.default.destinationOfSymbolicLink(atPath: "\(files)/\($0)"))
                        == "socket:[\(socket)]"
                }
            }
            let sender = try #require(found)
            try FileManager.default.removeItem(atPath: hold)
            cluster.kill(sender)
            try await smtp.waitUntil(says: "This site can send e-mail.")
            let status = try await cluster.run(["admin", "mail", "status"], at: cluster.names.filter { $0 != sender }) {
                $0.output.contains("waiting: 0")
            }
            #expect(status.output.contains("waiting: 0\ngiven up: 0"), "\(status)")
            #expect(
                smtp.said.ranges(of: "mail for").count == 1 && smtp.said.ranges(of: "holding").count == 1,
                "\(smtp.said)")
        }
    }
}
