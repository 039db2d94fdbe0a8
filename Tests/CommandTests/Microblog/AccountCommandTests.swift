import Foundation
import Testing
import Waiting

@Suite("Accounts on the command line")
struct AccountCommandTests {
    private let password = "a horse on the battery"

    @Test("are created by the operator, and from then on every interface requires a signed-in user to write")
    func accounts() async throws {
        try await withCluster(servers: 3) { cluster in
            let open = try await cluster.run(["post", "--user", "mallory", "--topic", "t", "before"])
            #expect(open.code == 0, "\(open.errors)")
            let first = try await cluster.run(
                ["admin", "user", "create", "alice", "--role", "admin"], input: password + "\n")
            #expect(first.code == 0 && first.output.contains("alice has an account now, as admin"), "\(first.errors)")
            #expect(try await cluster.run(["admin", "user", "create", "bob"], input: password).code == 0)
            try #require(try await cluster.run(["admin", "access", "open"]).code == 0)

            // Nobody, by the first clients' door, by the tuplespace's, by the command line.
            for (method, path, body) in [
                ("PUT", "request", #"{"type":"put","payload":{"user":"mallory","topic":"t","content":"after"}}"#),
                ("POST", "v1/spaces/blog/tuples", #"{"tuple":["mallory","t","after"]}"#),
                ("POST", "v1/spaces/anything/tuples", #"{"tuple":[1]}"#),
            ] {
                let reply = try await Program.run(
                    at: "/usr/bin/curl",
                    [
                        "-s", "--max-time", "60", "-X", method, "-H", "Content-Type: application/json",
                        "-d", body,
                        "http://\(cluster.httpAddress("a"))/\(path)",
                    ], in: cluster.directory)
                #expect(
                    reply.output.contains("not-allowed") || reply.output.contains(#""code":"fail""#),
                    "\(path): \(reply.output)")
            }
            let refused = try await cluster.run(
                ["post", "--user", "mallory", "--topic", "t", "after"], environment: ["STARLING_OPERATOR_FILE": ""])
            #expect(
                refused.code == 4 && refused.errors.contains("A caller with no token may not write")
                    && refused.errors.contains("space blog"), "\(refused.errors)")

            // A signed-in user can act only under their own name.
            let login = try await cluster.run(["login", "bob"], input: password)
            #expect(login.code == 0 && login.output.contains("you are bob now"), "\(login.errors)")
            #expect(try await cluster.run(["whoami"]).output == "bob\n")
            let post = try await cluster.run(["post", "Hello #world"])
            #expect(post.code == 0 && post.output.contains("posted under world as bob"), "\(post.errors)")
            let forged = try await cluster.run(["post", "--user", "alice", "--topic", "t", "I resign"])
            #expect(forged.code == 4, "\(forged.output) \(forged.errors)")
            let saved = try FileManager.default.attributesOfItem(
                atPath: "\(cluster.directory.path)/config/starling/login.json")
            #expect(saved[.posixPermissions] as? Int == 0o600)

            #expect(try await cluster.run(["follow", "alice"]).output == "you now follow alice\n")
            #expect(try await cluster.run(["follow", "#tea"]).code == 0)
            #expect(try await cluster.run(["follow", "nobody"]).code == 3)
            #expect(try await cluster.run(["notifications"]).output == "no notifications\n")
            // Indexed in the background.
            let found = try await cluster.run(["search", "hello"]) { $0.code == 0 }
            #expect(found.output.contains("Hello #world"), "\(found.errors)")

            let archive = try cluster.directory.write(
                "window.YTD.tweets.part0 = [{\"full_text\":\"an old song\",\"created_at\":\"Wed Oct 10 20:19:24 +0000 2018\"}]",
                to: "tweets.js")
            let imported = try await cluster.run(["account", "import", "\(archive)"])
            #expect(imported.code == 0 && imported.output == "1 new post was imported.\n", "\(imported.errors)")
            #expect(try await cluster.run(["account", "export"]).output.contains("an old song"))
            let status = try await cluster.run(["account", "imports", "--stop", "--failures", "failed.csv", "--clear"])
            #expect(status.output == "waiting for other instances: 0\nnot imported: 0\n", "\(status.errors)")
            func mode(_ name: String) throws -> Int? {
                let path = "\(cluster.directory.path)/\(name)"
                return try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int
            }
            #expect(try await cluster.run(["account", "export", "own.zip"]).code == 0)
            #expect(try mode("own.zip") == 0o600)
            #expect(try mode("failed.csv") == 0o600)
            // As the shell makes what it is to print to.
            let program = try Program.executable().path
            for (number, command) in [
                "account export", "export", "admin token create --user bob", "admin invite", "admin audit",
            ].enumerated() {
                let printed = try await Program.run(
                    at: "/bin/sh", ["-c", "umask 022; \(program) \(command) > printed-\(number)"],
                    in: cluster.directory,
                    environment: cluster.environment())
                #expect(printed.code == 0, "\(command): \(printed.errors)")
                #expect(try mode("printed-\(number)") == 0o600, "\(command)")
            }
            #expect(chmod("\(cluster.directory.path)/printed-2", 0o644) == 0)
            let careless = try await cluster.run(["tuple", "count", "blog", "[null]", "--token-file", "printed-2"])
            #expect(careless.code == 0 && careless.errors.contains("chmod 600"), "\(careless.errors)")
            let none = try cluster.directory.write("PK", to: "archive.zip")
            let packed = try await cluster.run(["account", "import", "\(none)"])
            #expect(packed.code == 2 && packed.errors.contains("Open it, and choose one file"), "\(packed.errors)")

            // Suspended: signed out everywhere at once.
            #expect(try await cluster.run(["admin", "user", "disable", "bob"]).code == 0)
            #expect(try await cluster.run(["post", "still here"]).code == 4)
            #expect(try await cluster.run(["whoami"]).code == 4)
            // The key that is kept is void, and in nobody's way.
            let suspended = try await cluster.run(["login", "bob"], input: password)
            #expect(suspended.code == 4 && suspended.errors.contains("suspended"), "\(suspended.errors)")
            #expect(try await cluster.run(["admin", "user", "enable", "bob"]).code == 0)
            #expect(
                try await cluster.run(["admin", "user", "password", "bob"], input: "another horse, another day").code
                    == 0)
            #expect(try await cluster.run(["login", "bob"], input: password).code == 4)
            #expect(try await cluster.run(["login", "bob"], input: "another horse, another day").code == 0)
            #expect(try await cluster.run(["admin", "user", "password", "bob"], input: password).code == 0)
            #expect(try await cluster.run(["login", "bob"], input: password).code == 0)
            let usage = try await cluster.run(["admin", "usage", "--json"])
            #expect(usage.output.contains(#""people":[]"#), "\(usage.output) \(usage.errors)")
            let audit = try await cluster.run(["admin", "audit"])
            #expect(audit.output.contains("password") && audit.output.contains("operator"), "\(audit.errors)")

            // Whichever server let them in may die.
            for name in ["a", "b"] {
                cluster.kill(name)
                let me = try await cluster.run(["whoami"])
                #expect(me.output == "bob\n", "without \(name): \(me.errors)")
                try cluster.start(name)
                try await cluster.waitUntilReady(name)
            }
            #expect(try await cluster.run(["logout"]).output == "bob is signed out\n")
            #expect(try await cluster.run(["logout"]).code == 3)
        }
    }

    @Test("an operator restricts a topic to some users, and creates an invitation")
    func topics() async throws {
        try await withCluster(servers: 1) { cluster in
            for (name, role) in [("alice", "admin"), ("bob", "user")] {
                #expect(
                    try await cluster.run(["admin", "user", "create", name, "--role", role], input: password).code == 0)
            }
            #expect(try await cluster.run(["admin", "topic", "create", "news", "--restricted"]).code == 0)
            #expect(try await cluster.run(["login", "bob"], input: password).code == 0)
            let refused = try await cluster.run(["post", "--topic", "news", "extra, extra"])
            #expect(refused.code == 4, "\(refused.output)")
            #expect(try await cluster.run(["admin", "topic", "grant", "news", "--post", "bob"]).code == 0)
            #expect(try await cluster.run(["post", "--topic", "news", "extra, extra"]).code == 0)
            #expect(try await cluster.run(["admin", "topic", "show", "news"]).output.contains("post: bob"))
            #expect(try await cluster.run(["admin", "topic", "revoke", "news", "--post", "bob"]).code == 0)
            #expect(try await cluster.run(["post", "--topic", "news", "more"]).code == 4)

            // Scripts read the code, and people the link.
            let invited = try await cluster.run(["admin", "invite"])
            let invitation = invited.output.trimmingCharacters(in: .newlines)
            #expect(invitation.utf8.count == 43)
            let link = "http://\(cluster.httpAddress("a"))/signup?invitation=\(invitation)"
            #expect(invited.errors.contains(link), "\(invited.errors)")
            #expect(try await cluster.run(["admin", "sign-up", "closed"]).output == "sign-up is closed now\n")
            #expect(
                try await cluster.run(["admin", "second-factor", "staff", "required"]).output.contains("is required"))
            #expect(
                try await cluster.run(["admin", "second-factor", "reset", "bob"]).output == "bob has no second factor\n"
            )
        }
    }

    @Test("an operator suspends several accounts, exports a user's data, and deletes accounts")
    func manyAccounts() async throws {
        try await withCluster(servers: 1) { cluster in
            for (name, role) in [("alice", "admin"), ("pills1", "user"), ("pills2", "user")] {
                #expect(
                    try await cluster.run(["admin", "user", "create", name, "--role", role], input: password).code == 0)
            }
            let spam = try await cluster.run(["admin", "user", "list", "--hours", "1", "--names"])
            #expect(spam.output == "pills1\npills2\n", "\(spam)")
            let some = try await cluster.run(["admin", "user", "disable", "pills1", "nobody", "pills2"])
            #expect(some.code == 1 && some.errors.contains("nobody: There is no such account."), "\(some)")
            #expect(some.output.contains("pills1 is suspended") && some.output.contains("pills2 is suspended"))

            // They cannot sign in, and have a right to their data all the same.
            let data = try await cluster.run(["admin", "user", "export", "pills1", "pills1.zip"])
            let file = try Data(contentsOf: URL(filePath: "\(cluster.directory.path)/pills1.zip"))
            #expect(data.code == 0 && file.starts(with: Array("PK".utf8)), "\(data)")
            #expect(try await cluster.run(["admin", "audit"]).output.contains("export data"))
            let twice = try await cluster.run(["admin", "user", "export", "pills2", "pills1.zip"])
            #expect(twice.code == 1 && twice.errors.contains("exists already, and is not overwritten"), "\(twice)")
            #expect(try Data(contentsOf: URL(filePath: "\(cluster.directory.path)/pills1.zip")) == file)

            let unsure = try await cluster.run(["admin", "user", "delete", "pills1"])
            #expect(unsure.code == 2 && unsure.errors.contains("give --yes"), "\(unsure)")
            #expect(try await cluster.run(["admin", "user", "delete", "--yes", "pills1", "pills2"]).code == 0)
            #expect(try await cluster.run(["admin", "user", "delete", "--yes", "alice"]).code == 4)
            #expect(try await cluster.run(["admin", "user", "list", "--names"]).output.isEmpty)
        }
    }

    @Test("login uses the site's public address, unless --web names another one")
    func publicAddress() async throws {
        let settings = ["--public-address", "http://127.0.0.1:1"]
        try await withCluster(servers: 1, settings) { cluster in
            let made = try await cluster.run(["admin", "user", "create", "alice", "--role", "admin"], input: password)
            #expect(made.code == 0, "\(made.errors)")
            let there = try await cluster.run(["login", "alice"], input: password)
            #expect(there.code == 5 && there.errors.contains("http://127.0.0.1:1 cannot be reached"), "\(there)")
            let here = ["login", "alice", "--web", "http://\(cluster.httpAddress("a"))"]
            let login = try await cluster.run(here, input: password)
            #expect(login.code == 0, "\(login.errors)")
        }
    }

    @Test("pages are at https with a certificate, and a new one is used without a restart")
    func certificate() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        func make() async throws {
            #expect(
                try await cluster.run(["cert", "node", "--authority", "ca", "--plan", "plan/a.plan.json"]).code == 0)
        }
        #expect(try await cluster.run(["cert", "authority", "--out", "ca"]).code == 0)
        try await make()
        try cluster.start("a", ["--web-certificate", "plan/a.cert.pem", "--web-certificate-key", "plan/a.key.pem"])
        try await cluster.waitUntil("a", says: "secret=")
        func serial() async throws -> String {
            // Browsers keep for a name, and for no address, that it is reached by TLS only.
            let name = "starling.example:\(try cluster.httpPort("a"))"
            let reply = try await Program.run(
                at: "/usr/bin/curl",
                ["-ksv", "--max-time", "60", "--resolve", "\(name):127.0.0.1", "https://\(name)/login"],
                in: cluster.directory)
            #expect(
                reply.code == 0 && reply.errors.lowercased().contains("strict-transport-security"), "\(reply.errors)")
            return try String(#require(reply.errors.firstMatch(of: #/start date: ([^\n]+)/#)?.1))
        }
        // Nobody's password goes anywhere before the page has shown who it is.
        let login = try await cluster.run(["login", "alice"], input: password)
        #expect(
            login.code == 5 && login.errors.contains("https://") && login.errors.contains("--web")
                && login.errors.contains("certificate"), "\(login)")
        let first = try await serial()
        // Certificates tell their time in seconds: another one is known by it only in the next.
        try await Task.sleep(for: .seconds(1.2))
        try await make()
        try await eventually("the new certificate is in use") { try await serial() != first }
        try await cluster.waitUntil("a", says: "was reloaded")
        let half = try await cluster.run([
            "serve", "--data", "x", "--name", "a", "--plan", "plan/a.plan.json", "--web-certificate", "y",
        ])
        #expect(half.code == 2 && half.errors.contains("belong together"), "\(half.errors)")
    }
}
