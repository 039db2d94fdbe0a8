import Foundation
import Repository
import TestPlan
import Testing

/// Three real servers that federate as https://blog.example, and one of somebody else.
@Suite("Followers on another server")
struct FederationTests {
    private static let scripts = Repository.url("Tests/CommandTests").path

    /// Runs servers that know one other host, and turns federation on. Ada is an admin.
    /// - Parameter port: that of the other server.
    private func withSite(port: Int, _ body: (TestCluster, _ settings: [String]) async throws -> Void) async throws {
        let cluster = try await TestCluster(servers: 3)
        defer { cluster.end() }
        let settings = [
            "--public-address", "https://blog.example", "--outgoing-host",
            "b.example=http://127.0.0.1:\(port)",
        ]
        try await cluster.startAll(settings)
        for (name, role) in [("ada", "admin"), ("bob", "user")] {
            let made = try await cluster.run(
                ["admin", "user", "create", name, "--role", role], input: AppUser.password)
            try #require(made.code == 0, "\(made.errors)")
        }
        try #require(try await cluster.run(["admin", "access", "open"]).code == 0)
        // The servers tell their address a moment after the first account was made.
        let on = try await cluster.run(["admin", "federation", "on"])
        try #require(on.code == 0, "\(on.errors)")
        try await body(cluster, settings)
    }

    private func python(
        _ script: String, _ cluster: TestCluster, port: Int, input: Pipe? = nil, environment: [String: String] = [:]
    ) throws
        -> RunningProgram
    {
        let ports = try cluster.names.map { String(try cluster.httpPort($0)) }
        let folders = "\(Self.scripts)/Microblog:\(PythonEnvironment.supportFolder)"
        return try RunningProgram(
            at: PythonEnvironment.program(of: "federation"),
            ["\(Self.scripts)/Federation/\(script)", "\(cluster.directory.path)/peer", String(port)] + ports,
            in: cluster.directory,
            environment: ["PYTHONPATH": folders, "PASSWORD": AppUser.password].merging(environment) { $1 },
            input: input)
    }

    @Test("see the activities of local users, and their own arrive", .timeLimit(.minutes(10)))
    func beingFollowed() async throws {
        let port = Ports.base()
        try await withSite(port: port) { cluster, _ in
            let conversation = try python("being_followed.py", cluster, port: port)
            let code = try await conversation.end(within: 500)
            #expect(code == 0 && conversation.said.contains("all is well"), "\(conversation.said)")
        }
    }

    @Test("are followed by local users, talk to them in public and in private, and move here", .timeLimit(.minutes(10)))
    func following() async throws {
        let port = Ports.base()
        try await withSite(port: port) { cluster, _ in
            let conversation = try python("following.py", cluster, port: port)
            let code = try await conversation.end(within: 500)
            #expect(code == 0 && conversation.said.contains("all is well"), "\(conversation.said)")
        }
    }

    @Test(
        "come at a thousand a minute, and all are accepted, though each of our servers is killed meanwhile",
        .thorough, .timeLimit(.minutes(15)))
    func thousandMoving() async throws {
        let (people, port) = (1_000, Ports.base())
        try await withSite(port: port) { cluster, settings in
            let village = try python("moving.py", cluster, port: port, environment: ["PEOPLE": "\(people)"])
            for (number, name) in cluster.names.enumerated() {
                try await village.waitUntil(says: "accepted ", times: 2 * number + 1, within: 300)
                cluster.kill(name)
                try cluster.start(name, settings)
                try await cluster.waitUntilReady(name)
            }
            let code = try await village.end(within: 700)
            #expect(code == 0 && village.said.contains("all is well"), "\(village.said)")
            let ada = try await AppUser.signIn("ada", cluster)
            for name in cluster.names {
                let account = try await ada.ask("/api/v1/accounts/verify_credentials", at: name, [])
                #expect(account.contains(#""followers_count":\#(people),"#), "\(name): \(account)")
            }
            print("\(people) followers: \(village.said.split(separator: "\n").suffix(2).joined(separator: "; "))")
        }
    }

    @Test(
        "get each post once and in order, though their server was down while each of ours was killed in turn",
        .timeLimit(.minutes(10)))
    func killedServers() async throws {
        let port = Ports.base()
        try await withSite(port: port) { cluster, settings in
            let ada = try await AppUser.signIn("ada", cluster)
            func startPeer() async throws -> (RunningProgram, Pipe) {
                let input = Pipe()
                let peer = try python("peer.py", cluster, port: port, input: input)
                try await peer.waitUntil(says: "the peer listens")
                // This also tells our servers that the other one is there again.
                try input.fileHandleForWriting.write(contentsOf: Data("Follow https://blog.example/users/ada\n".utf8))
                return (peer, input)
            }
            let (peer, _) = try await startPeer()
            try await peer.waitUntil(says: "Accept ")
            peer.kill()
            var texts: [String] = []
            for name in cluster.names {
                for number in 1...3 {
                    texts.append("number \(number) at \(name)")
                    let reply = try await ada.ask("/api/v1/statuses", at: name, ["status=\(texts[texts.count - 1])"])
                    try #require(reply.contains(texts[texts.count - 1]), "\(reply)")
                }
                cluster.kill(name)
                try cluster.start(name, settings)
                try await cluster.waitUntilReady(name)
            }
            let (again, input) = try await startPeer()
            defer { withExtendedLifetime(input) {} }
            try await again.waitUntil(says: "Create ", times: texts.count, within: 300)
            let arrived = again.said.split(separator: "\n").filter { $0.hasPrefix("Create ") }
            #expect(
                arrived.map { $0.split(separator: " ", maxSplits: 2).last.map(String.init) } == texts, "\(again.said)")
        }
    }
}
