import Testing
import Waiting

/// Real servers that people reach through a proxy.
@Suite(.timeLimit(.minutes(5))) struct NeedsAdminTests {
    private func send(_ request: String, _ body: String, _ cluster: TestCluster) throws -> String {
        let port = try cluster.httpPort("a")
        let line = try #require(Ports.Line(port: port))
        let head = "Host: 127.0.0.1:\(port)\r\nConnection: close\r\nContent-Length: \(body.utf8.count)"
        try #require(line.write("\(request) HTTP/1.1\r\n\(head)\r\nContent-Type: application/json\r\n\r\n\(body)"))
        return line.read()
    }

    private func writeAsStranger(_ cluster: TestCluster, seconds: Int) async throws -> Program.Result {
        try await cluster.run(
            ["tuple", "write", "notes", #"["native"]"#],
            environment: ["STARLING_OPERATOR_FILE": "", "STARLING_REQUEST_TIMEOUT": "\(seconds)"])
    }

    @Test("No stranger writes before the site has an admin, also while its server starts again")
    func strangers() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        let write = ("POST /v1/spaces/notes/tuples", #"{"tuple":["http"]}"#)
        for start in 1...2 {
            if start > 1 { _ = try await cluster.stop("a") }
            try cluster.start("a", ["--trusted-proxies", "10.0.0.9"])
            #expect(try await writeAsStranger(cluster, seconds: 2).code != 0)
            try await cluster.waitUntilReady("a")
            let refused = try await writeAsStranger(cluster, seconds: 2)
            #expect(refused.code != 0 && refused.errors.contains("first account"), "\(refused.errors)")
            for (request, body) in [write, ("PUT /request", "{}"), ("POST /", ""), ("POST /api/v1/apps", "{}")] {
                let reply = try send(request, body, cluster)
                #expect(reply.hasPrefix("HTTP/1.1 503") && reply.contains("has no admin yet"), "\(request): \(reply)")
            }
            #expect(try send("GET /setup", "", cluster).hasPrefix("HTTP/1.1 200"))
        }
        #expect(try await !cluster.run(["tuple", "spaces"]).output.contains("notes"))
        let token = try await cluster.run(["admin", "token", "create", "--user", "worker"]).output.dropLast()
        let asProgram = ["STARLING_OPERATOR_FILE": "", "STARLING_TOKEN": String(token)]
        #expect(try await cluster.run(["tuple", "write", "jobs", "[1]"], environment: asProgram).code == 0)
        #expect(try await writeAsStranger(cluster, seconds: 1).errors.contains("--anyone-can-write"))
        let made = try await cluster.run(
            ["admin", "user", "create", "ann", "--role", "admin"], input: AppUser.password)
        try #require(made.code == 0, "\(made.errors)")
        #expect(try await cluster.run(["admin", "policy", "set", "notes", "{}"]).code == 0)
        for start in 1...2 {
            if start > 1 {
                _ = try await cluster.stop("a")
                try cluster.start("a", ["--trusted-proxies", "10.0.0.9"])
                try await cluster.waitUntilReady("a")
            }
            #expect(try !send(write.0, write.1, cluster).contains("has no admin yet"))
            let written = try await writeAsStranger(cluster, seconds: 30)
            #expect(!written.errors.contains("first account"), "\(written.errors)")
            #expect(try send("GET /about", "", cluster).hasPrefix("HTTP/1.1 200"))
        }
    }
}
