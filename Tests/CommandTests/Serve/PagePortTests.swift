import Foundation
import Repository
import Testing
import Waiting

/// Tests security properties of the HTTP port that are not visible in any page.
@Suite("The page's port, from outside")
struct PagePortTests {
    private func curl(_ cluster: TestCluster, _ arguments: String...) async throws -> Program.Result {
        try await Program.run(
            at: "/usr/bin/curl", ["-ksi", "--max-time", "60"] + arguments, in: cluster.directory)
    }

    @Test("Requests with both Content-Length and chunking are refused, as are TRACE and directory listings")
    func strangeRequests() async throws {
        try await withSharedCluster { cluster in
            let port = try cluster.httpPort("a")
            // A proxy in front might see the end elsewhere, and take the rest for another's request.
            let both = Ports.ask("/livez", port: port, headers: ["Content-Length: 4", "Transfer-Encoding: chunked"])
            #expect(both.hasPrefix("HTTP/1.1 400"), "\(both)")
            #expect(Ports.ask("/livez", port: port).hasPrefix("HTTP/1.1 200"))
            let page = "http://\(cluster.httpAddress("a"))"
            let trace = try await curl(cluster, "-X", "TRACE", "-H", "X-Mine: come-back", page + "/")
            #expect(trace.output.hasPrefix("HTTP/1.1 405") && !trace.output.contains("come-back"), "\(trace)")
            for path in ["/assets/", "/assets", "/.git/config", "/assets/%2e%2e/layout.mustache"] {
                let reply = try await curl(cluster, page + path)
                #expect(reply.output.hasPrefix("HTTP/1.1 404"), "\(path): \(reply)")
            }
            // Browsers show only that there is no encryption. The log says what to type.
            _ = try await curl(cluster, "https://\(cluster.httpAddress("a"))/")
            let advice = "used https:// at port \(port), which has no certificate"
            try await eventually("the log has the advice") { cluster.log("a").contains(advice) }
        }
    }

    @Test("User content is shown where it cannot run scripts, and password fields are masked and work with managers")
    func sandbox() async throws {
        try await withCluster(servers: 1) { cluster in
            let password = "a horse on the battery"
            let made = try await cluster.run(["admin", "user", "create", "alice", "--role", "admin"], input: password)
            #expect(made.code == 0, "\(made.errors)")
            let page = "http://\(cluster.httpAddress("a"))"
            let key = try await curl(
                cluster, "--data-urlencode", "name=alice", "--data-urlencode", "password=\(password)",
                page + "/api/starling/keys")
            let token = try #require(key.output.firstMatch(of: #/"token":"([^"]+)"/#)?.1, "\(key)")
            let photo = Repository.url("Tests/Social/PicturesTests/Samples/photo.jpg").path
            let sent = try await curl(
                cluster, "-H", "Authorization: Bearer \(token)", "-F", "file=@\(photo)", page + "/api/v2/media")
            // Turned upright by a process of its own.
            #expect(sent.output.contains(#""original":{"width":32,"height":48"#), "\(sent)")
            let address = try #require(sent.output.firstMatch(of: #/"url":"([^"]+)"/#)?.1, "\(sent)")
            for shown in [String(address), page + "/avatars/alice"] {
                let reply = try await curl(cluster, "--head", shown).output.lowercased()
                #expect(
                    reply.hasPrefix("http/1.1 200") && reply.contains("; sandbox\r\n")
                        && reply.contains("x-content-type-options: nosniff"), "\(shown): \(reply)")
            }
            let form = try await curl(cluster, page + "/login").output
            let field = try #require(form.firstMatch(of: #/<input[^>]* name="password"[^>]*>/#)?.output, "\(form)")
            #expect(field.contains(#"type="password""#) && field.contains(#"autocomplete="current-password""#))
        }
    }

    @Test(
        "With TLS, cookies are restricted to this host, browsers are told to keep using TLS, and older versions are refused"
    )
    func encrypted() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        #expect(try await cluster.run(["cert", "authority", "--out", "ca"]).code == 0)
        #expect(try await cluster.run(["cert", "node", "--authority", "ca", "--plan", "plan/a.plan.json"]).code == 0)
        try cluster.start(
            "a",
            [
                "--web-certificate", "plan/a.cert.pem", "--web-certificate-key",
                "plan/a.key.pem",
            ])
        try await cluster.waitUntil("a", says: "secret=")
        let password = "a horse on the battery"
        let made = try await cluster.run(["admin", "user", "create", "alice", "--role", "admin"], input: password)
        #expect(made.code == 0, "\(made.errors)")

        let page = "https://\(cluster.httpAddress("a"))"
        let signedIn = try await curl(
            cluster, "--data-urlencode", "name=alice", "--data-urlencode", "password=\(password)", page + "/login")
        let cookie = try #require(
            signedIn.output.split(separator: "\r\n").first {
                $0.lowercased().hasPrefix("set-cookie: __host-starling=")
            }, "\(signedIn)")
        for word in ["Path=/", "Secure", "HttpOnly", "SameSite=Lax"] {
            #expect(cookie.contains("; \(word)"), "\(cookie)")
        }
        // Browsers keep for a name, and for no address, that it is reached by TLS only.
        let name = "starling.example:\(try cluster.httpPort("a"))"
        for path in ["/", "/livez", "/nowhere", "/api/v1/instance"] {
            let reply = try await curl(cluster, "--resolve", "\(name):127.0.0.1", "https://\(name)\(path)").output
                .lowercased()
            #expect(reply.contains("\r\nstrict-transport-security: max-age=31536000"), "\(path): \(reply)")
            #expect(reply.contains("\r\nx-content-type-options: nosniff"), "\(path): \(reply)")
        }
        // People forget to type https://. Programs are not redirected, and a proxy's redirect could lead in a circle.
        let plain = "http://\(cluster.httpAddress("a"))"
        let led = try await curl(cluster, "\(plain)/@alice?before=9").output.lowercased()
        #expect(led.hasPrefix("http/1.1 301") && led.contains("\r\nlocation: \(page)/@alice?before=9\r\n"), "\(led)")
        for arguments in [
            ["\(plain)/api/v1/instance"], ["-d", "name=alice", "\(plain)/login"],
            ["-H", "X-Forwarded-Proto: https", "\(plain)/"],
        ] {
            let reply = try await Program.run(at: "/usr/bin/curl", ["-si"] + arguments, in: cluster.directory).output
            #expect(reply.hasPrefix("HTTP/1.1 403") && reply.contains("https://"), "\(arguments): \(reply)")
        }
        // By this level curl itself would speak them.
        let ciphers = ["--ciphers", "DEFAULT@SECLEVEL=0"]
        for (version, code) in [("1.1", Int32(35)), ("1.2", 0)] {
            let reply = try await Program.run(
                at: "/usr/bin/curl", ["-ks", "--max-time", "60", "--tls-max", version] + ciphers + [page + "/livez"],
                in: cluster.directory)
            #expect(reply.code == code, "TLS \(version): \(reply)")
        }
    }
}
