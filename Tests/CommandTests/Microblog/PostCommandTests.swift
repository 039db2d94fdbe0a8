import Testing

@testable import starling

@Suite("Posting and reading on the command line")
struct PostCommandTests {
    private struct Page: Decodable {
        struct Post: Decodable { var user, topic, message, warning: String }
        var posts: [Post]
    }

    @Test("accepts @user, #topic, a byte order mark and CRLF, and shows the normalized post")
    func plain() async throws {
        try await withCluster(servers: 1) { cluster in
            let text = "\u{feff}zebra one\r\ntwo\r\n"
            let post = try await cluster.run(["post", "--user", "@ada", "--topic", "#Tea", "-"], input: text)
            #expect(post.code == 0 && post.output.hasPrefix("posted under Tea as ada: id "), "\(post)")
            for arguments in [["topic", "#Tea"], ["topic", "Tea"], ["timeline", "--user", "@ada"]] {
                let posts = try await cluster.run(arguments + ["--json"]).json(Page.self).posts
                #expect(posts.map { Array($0.message.utf8) } == [Array("zebra one\ntwo".utf8)], "\(arguments)")
            }
            // Indexed in the background.
            let found = try await cluster.run(["search", "zebra"]) { $0.code == 0 }
            #expect(found.output.hasSuffix("    zebra one\n    two\n\n") && !found.output.contains("#"), "\(found)")

            let refused = try await cluster.run(["post", "--user", "ada", "--topic", "t", "a\nb\u{1b}[31m"])
            #expect(
                refused.code == 2 && refused.errors.contains("character 2 of line 2, U+001B (escape)"), "\(refused)")
        }
    }

    @Test("takes as many characters as the site allows")
    func length() async throws {
        try await withCluster(servers: 1) { cluster in
            let password = "a horse on the battery"
            _ = try await cluster.run(["admin", "user", "create", "ada", "--role", "admin"], input: password)
            let request = ["-H", "Content-Type: application/json", "-d", #"{"name":"ada","password":"\#(password)"}"#]
            let key = try await Program.run(
                at: "/usr/bin/curl",
                request + ["-s", "--max-time", "60", "http://\(cluster.httpAddress("a"))/api/starling/keys"],
                in: cluster.directory
            ).output
            let asAda = ["STARLING_TOKEN": String(try #require(key.firstMatch(of: #/"token":"([^"]+)"/#)?.1, "\(key)"))]
            #expect(try await cluster.run(["admin", "site", "--post-length", "600"]).code == 0)
            let text = String(repeating: "a", count: 600)
            let posted = try await cluster.run(["post", "--user", "ada", text], environment: asAda) { $0.code == 0 }
            #expect(posted.code == 0, "\(posted)")
            let refused = try await cluster.run(["post", "--user", "ada", text + "a"], environment: asAda)
            #expect(refused.code == 2 && refused.errors.contains("at most 600 characters"), "\(refused)")
        }
    }

    @Test("A signed-in user sees what their page shows: content warnings first, and no blocked users")
    func signedIn() async throws {
        try await withCluster(servers: 1) { cluster in
            let web = "http://\(cluster.httpAddress("a"))"
            func send(_ path: String, _ fields: String, as token: String) async throws -> String {
                let headers = ["-H", "Authorization: Bearer \(token)", "-H", "Content-Type: application/json"]
                return try await Program.run(
                    at: "/usr/bin/curl", ["-s", "--max-time", "60", "-d", fields] + headers + [web + path],
                    in: cluster.directory
                ).output
            }
            func account(_ name: String, role: String = "user") async throws -> String {
                let password = "a horse on the battery"
                let made = try await cluster.run(["admin", "user", "create", name, "--role", role], input: password)
                #expect(made.code == 0, "\(made)")
                let fields = #"{"name":"\#(name)","password":"\#(password)"}"#
                let key = try await send("/api/starling/keys", fields, as: "")
                return String(try #require(key.firstMatch(of: #/"token":"([^"]+)"/#)?.1, "\(key)"))
            }
            let ada = try await account("ada", role: "admin")
            try #require(try await cluster.run(["admin", "access", "open"]).code == 0)
            let (bob, eve) = (try await account("bob"), try await account("eve"))
            let covered = #"{"status":"@bob The gardener #novels","spoiler_text":"Who did it"}"#
            #expect(try await send("/api/v1/statuses", covered, as: ada).contains("Who did it"))
            #expect(try await send("/api/v1/statuses", #"{"status":"Tea #novels"}"#, as: ada).contains("Tea"))
            let other = try await send("/api/v1/statuses", #"{"status":"Gloves #novels"}"#, as: eve)
            let id = try #require(other.firstMatch(of: #/"account":\{"id":"(\d+)"/#)?.1, "\(other)")
            #expect(try await send("/api/v1/accounts/\(id)/block", "{}", as: bob).contains(#""blocking":true"#))

            let asBob = ["STARLING_TOKEN": bob, "STARLING_WEB": web]
            for command in [
                ["timeline"], ["timeline", "--user", "@Ada"], ["topic", "#Novels"], ["notifications"],
                ["search", "gardener"],
            ] {
                // Indexed in the background.
                let shown = try await cluster.run(command, environment: asBob) {
                    $0.output.contains("    Content warning: Who did it")
                }
                #expect(shown.output.contains("    Content warning: Who did it"), "\(command): \(shown)")
                #expect(!shown.output.contains("The gardener") && !shown.output.contains("Gloves"), "\(command)")
                let opened = try await cluster.run(command + ["--open"], environment: asBob)
                #expect(opened.output.contains("    @bob The gardener"), "\(command): \(opened)")
            }
            let newest = try await cluster.run(["timeline", "--limit", "1"], environment: asBob).output
            let last = try #require(newest.firstMatch(of: #/Tea #novels\n\nolder: --before (\d+)/#)?.1, "\(newest)")
            let older = try await cluster.run(["timeline", "--before", String(last), "--json"], environment: asBob)
            #expect(try older.json(Page.self).posts.map(\.warning) == ["Who did it"], "\(older)")

            // Without the page there is what everybody may read.
            let alone = ["STARLING_TOKEN": bob, "STARLING_WEB": "http://127.0.0.1:1"]
            let left = try await cluster.run(["timeline"], environment: alone)
            #expect(left.code == 0 && left.output.contains("Gloves"), "\(left)")
            #expect(left.errors.contains("http://127.0.0.1:1 cannot be reached"), "\(left)")
        }
    }
}
