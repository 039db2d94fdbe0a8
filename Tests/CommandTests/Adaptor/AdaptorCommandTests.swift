import Foundation
import Repository
import TestPlan
import Testing

/// `starling adaptor` with real servers and Python's own `xmlrpc.client`.
@Suite(.serialized) struct AdaptorCommandTests {
    private static let folder = Repository.url("Tests/CommandTests/Adaptor")

    private func python(
        _ script: URL, _ arguments: [String], in directory: TemporaryDirectory
    ) throws -> RunningProgram {
        try RunningProgram(at: "/usr/bin/python3", ["-B", script.path] + arguments, in: directory)
    }

    private func pythonWithRequests(
        _ script: String, _ arguments: [String], in directory: TemporaryDirectory
    ) throws -> RunningProgram {
        try RunningProgram(
            at: PythonEnvironment.program(of: "api"), ["-B", Self.folder.appending(path: script).path] + arguments,
            in: directory)
    }

    private func adaptor(_ arguments: [String], _ cluster: TestCluster) throws -> RunningProgram {
        try RunningProgram(["adaptor"] + arguments, in: cluster.directory, environment: cluster.environment())
    }

    @Test("If there are accounts, an adaptor acts with a user's token, and only under their name")
    func accounts() async throws {
        try await withCluster(servers: 1) { cluster in
            let password = "a horse on the battery"
            for (name, role) in [("alice", "admin"), ("bob", "user")] {
                let made = try await cluster.run(["admin", "user", "create", name, "--role", role], input: password)
                #expect(made.code == 0, "\(made.errors)")
            }
            let reply = try await Program.run(
                at: "/usr/bin/curl",
                [
                    "-s", "-H", "Content-Type: application/json", "-d", #"{"name":"bob","password":"\#(password)"}"#,
                    "http://\(cluster.httpAddress("a"))/api/starling/keys",
                ], in: cluster.directory)
            let key = try String(#require(reply.output.firstMatch(of: #/"token":"([^"]+)"/#)?.1, "\(reply.output)"))
            let ports = [Ports.base(), Ports.base()]
            for (port, token) in zip(ports, [key, "starling_nobody-knows-this-one"]) {
                let environment = cluster.environment().merging(
                    ["STARLING_TOKEN": token, "STARLING_OPERATOR_FILE": ""]) { _, new in new }
                let adaptor = try RunningProgram(
                    ["adaptor", "--name", "bob", "--listen", "127.0.0.1:\(port)"], in: cluster.directory,
                    environment: environment)
                let isKnown = token == key
                if isKnown { try await adaptor.waitUntil(says: "127.0.0.1:\(port)") }
                func call(_ what: String) async throws -> (code: Int32, output: String, errors: String) {
                    let code =
                        "import xmlrpc.client as x; s = x.ServerProxy('http://127.0.0.1:\(port)', allow_none=True); print(s.\(what))"
                    let result = try await Program.run(at: "/usr/bin/python3", ["-c", code], in: cluster.directory)
                    return (result.code, result.output, result.errors)
                }
                let own = try await call("_out(['bob', 'tea', 'mine'])")
                #expect((own.code == 0) == isKnown, "\(own.output) \(own.errors)")
                let forged = try await call("_out(['alice', 'tea', 'forged'])")
                #expect(forged.code != 0, "\(forged.output)")
                if isKnown {
                    #expect(forged.errors.contains("may not write"), "\(forged.errors)")
                    #expect(try await call("_rdall([None, None, None])").output == "[['bob', 'tea', 'mine']]\n")
                }
            }
        }
    }

    @Test("Legacy clients keep working on three servers, although one is killed during their conversation")
    func conversation() async throws {
        try await withCluster(servers: 3) { cluster in
            let ports = [Ports.base(), Ports.base()]
            let users = ["alice", "bob"]
            for (user, port) in zip(users, ports) {
                let text = "name: \(user)\nadapter:\n  host: localhost\n  port: \(port)\n  max_clients: 20\n"
                _ = try cluster.directory.write(text, to: "\(user).yaml")
            }
            let adaptors = try adaptor(["-c", "alice.yaml", "-c", "bob.yaml"], cluster)
            for (user, port) in zip(users, ports) {
                try await adaptors.waitUntil(says: "\(user)'s adaptor at http://localhost:\(port)")
            }
            let urls = ports.map { "http://127.0.0.1:\($0)" }

            let calls = Repository.url("Tests/Web/LegacyClientsTests/calls.py")
            let every = try python(calls, [urls[0]], in: cluster.directory)
            #expect(try await every.end() == 0, "\(every.said)")

            let talk = try python(
                Self.folder.appending(path: "conversation.py"), [urls[1], "400"], in: cluster.directory)
            try await talk.waitUntil(says: "half")
            cluster.kill("a")
            #expect(try await talk.end() == 0, "\(talk.said)")
            #expect(talk.said.contains("all there"))

            adaptors.send(SIGTERM)
            #expect(try await adaptors.end() == 0)
            #expect(adaptors.said.contains("all adaptors have ended"))
        }
    }

    @Test(
        "Clients of the first design find adaptors by name and write a post once; each operation is multicast once")
    func firstDesign() async throws {
        try await withCluster(servers: 1) { cluster in
            let (group, port) = ("224.0.0.1", Ports.base())
            let ports = [Ports.base(), Ports.base()]
            for (user, adapter) in zip(["alice", "bob"], ports) {
                let text = """
                    name: \(user)
                    notify: [{address: \(group), port: \(port)}]
                    adapter: {host: localhost, port: \(adapter)}
                    """
                _ = try cluster.directory.write(text, to: "\(user).yaml")
            }
            let doors = [Ports.base(), Ports.base()]
            let adaptors = try adaptor(
                [
                    "-c", "alice.yaml", "-c", "bob.yaml", "--naming", "127.0.0.1:\(doors[0])", "--shared",
                    "127.0.0.1:\(doors[1])",
                ], cluster)
            for name in ["alice's adaptor", "bob's adaptor", "an adaptor for everybody", "an adaptor for the names"] {
                try await adaptors.waitUntil(says: name)
            }
            let count = ["tuple", "count", "announcements", #"[null,"announced",null,null]"#]
            #expect(try await cluster.run(count) { $0.output == "2\n" }.output == "2\n")
            let urls = ([doors[0]] + ports).map { "http://localhost:\($0)" }
            let client = try python(
                Self.folder.appending(path: "first_design.py"), urls + [group, "\(port)"], in: cluster.directory)
            #expect(try await client.end() == 0, "\(client.said)\(adaptors.said)")
            #expect(client.said == "all right\n")
        }
    }

    @Test(
        "The last version's client loses and repeats nothing when the leader dies; at most one post times out", .timed)
    func lastVersion() async throws {
        let count = try await unanswered()
        #expect(count <= 1, "\(count) posts got no answer within a second")
    }

    /// - Returns: the number of the last version's posts that got no answer within its timeout of a second. One was in
    ///   flight at the leader that died.
    private func unanswered() async throws -> Int {
        struct Outcome: Decodable {
            var done: [Int]
            var unknown: [Int]
        }
        var outcome = Outcome(done: [], unknown: [])
        try await withCluster(servers: 3) { cluster in
            let urls = cluster.names.map { "http://\(cluster.httpAddress($0))" }
            let client = try pythonWithRequests("last_version.py", ["300"] + urls, in: cluster.directory)
            try await client.waitUntil(says: "half")
            let status = try await cluster.run(["cluster", "status", "--json"]).json(Leader.self)
            cluster.kill(try #require(status.leader))
            #expect(try await client.end() == 0, "\(client.said)")
            outcome = try JSONDecoder().decode(
                Outcome.self, from: Data(try #require(client.said.split(separator: "\n").last).utf8))
            #expect(outcome.done.count + outcome.unknown.count == 300, "\(outcome)")
            let others = cluster.names.filter { $0 != status.leader }
            let written = try await cluster.run(
                ["tuple", "read-all", "blog", #"["alice","last",null]"#, "--json", "--limit", "1000"], at: others)
            for number in outcome.done {
                #expect(written.output.components(separatedBy: "\"last\",\"\(number)\"]").count == 2, "\(number)")
            }
        }
        return outcome.unknown.count
    }

    private struct Leader: Decodable {
        var leader: String?
    }

    @Test("Invalid files and flags are refused with a message that names the mistake")
    func usage() async throws {
        let directory = try TemporaryDirectory()
        func errors(_ arguments: [String]) async throws -> String {
            let result = try await Program.run(
                ["adaptor", "--servers", "127.0.0.1:1", "--no-curve"] + arguments, in: directory)
            #expect(result.code == 2, "\(result.errors)")
            return result.errors
        }
        for (text, failure) in [
            ("adapter: {port: 1}", "name is missing"), ("name: a", "adapter is missing"),
            ("name: a\nadapter: {host: localhost}", "adapter has no port"),
            ("name: a\nadapter: {port: 70000}", "line 2: port must be 1 to 65535"),
            ("name: a\nadapter: {port: 1, max_clients: 0}", "max_clients must be 1 to 65536"),
            ("name: a\nadapter: {port: 1, hots: b}", "\"hots\" is not known in adapter"),
            ("name: a\nnotify: [{port: 1}]\nadapter: {port: 1}", "notify is a list of addresses"),
            ("name: a\nfilters: [[{class: Tuple}]]\nadapter: {port: 1}", "a filter: class is String"),
            ("name: '#a'\nadapter: {port: 1}", "begins neither with #"),
            ("nmae: a", "line 1: \"nmae\" is not known here"),
            ("name: a\nadapter: {host: 0.0.0.0, port: 1}", "can be reached from other machines"),
            ("- a", "must be a YAML mapping"),
        ] {
            let file = try directory.write(text, to: "wrong.yaml")
            let said = try await errors(["-c", file])
            #expect(said.contains(failure), "\(said)")
        }
        #expect(try await errors([]).contains("give -c FILE, or --name USER and --listen HOST:PORT"))
        #expect(try await errors(["--naming", "127.0.0.1:8001"]).contains("--naming and --shared go together"))
        #expect(try await errors(["-c", "a.yaml", "--name", "b"]).contains("--name and --listen go together"))
        #expect(try await errors(["-c", "a.yaml", "--max-clients", "5"]).contains("for an adaptor without a file"))
        #expect(try await errors(["-c", "nowhere.yaml"]).contains("nowhere.yaml: cannot be read"))
        let one = try directory.write("name: a\nadapter: {port: 8001}", to: "one.yaml")
        let two = try directory.write("name: b\nadapter: {port: 8001}", to: "two.yaml")
        #expect(try await errors(["-c", one, "-c", two]).contains("both have the port 8001"))
    }
}
