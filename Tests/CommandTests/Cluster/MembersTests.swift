import Foundation
import TestPlan
import Testing
import Waiting

/// A cluster that people grow, shrink and move, by the commands alone.
@Suite(.serialized) struct MembersTests {
    struct Status: Decodable {
        struct Member: Decodable {
            var name: String
            var peer: String
            var voter: Bool
            var version: String?
            var publicKey: String
            var nextPublicKey: String?
        }
        struct Joiner: Decodable {
            var name: String
            var peer: String
            var publicKey: String
        }
        var leader: String?
        var members: [Member]
        var joining: [Joiner]

        var voters: [String] { members.filter(\.voter).map(\.name) }
    }

    /// Waits until a server's view of the cluster fulfils a condition. A follower's view is some heartbeats late.
    static func status(
        _ cluster: TestCluster, at names: [String]? = nil, when holds: (Status) -> Bool = { _ in true }
    ) async throws -> Status {
        try await eventually("the members are as expected") {
            let result = try await cluster.run(["cluster", "members", "--json"], at: names)
            try #require(result.code == 0, "\(result.errors)")
            let status = try result.json(Status.self)
            return holds(status) ? status : nil
        }
    }

    /// Runs a command that has to succeed.
    @discardableResult
    private func done(_ cluster: TestCluster, _ arguments: [String]) async throws -> Program.Result {
        let result = try await cluster.run(arguments)
        #expect(result.code == 0, "\(arguments): \(result.output)\(result.errors)")
        return result
    }

    @Test(
        "A cluster of one grows to three and shrinks back to one, its data with it, in either order of asking and adding",
        .thorough
    )
    func growsAndShrinks() async throws {
        try await withCluster(servers: 1) { cluster in
            try await done(cluster, ["tuple", "write", "jobs", #"["kept", 1]"#])
            // Asked first, added then.
            try cluster.startJoining("d")
            try await cluster.waitUntil("d", says: "waits to be added: starling cluster add d")
            let unasked = try await cluster.run(["cluster", "add", "d"])
            #expect(unasked.code == 2 && unasked.errors.contains("give --key"), "\(unasked.errors)")
            // One key in 85 begins with a dash.
            let wrong = try await cluster.run([
                "cluster", "add", "d", "--wait", "0", "--key", "-" + String(repeating: "0", count: 39),
            ])
            #expect(wrong.code == 3 && wrong.errors.contains("no server asks to join as d"), "\(wrong.errors)")
            let key = try #require(try await Self.status(cluster) { !$0.joining.isEmpty }.joining.first?.publicKey)
            let added = try await done(cluster, ["cluster", "add", "d", "--key", key])
            #expect(added.output.contains("It becomes a learner, and a voter as soon as it has caught up."))
            #expect(added.output.contains("after: 2 voters (a and d): none of them may fail"))
            #expect(added.output.contains("d is a voter"))
            try await cluster.waitUntil("d", says: "server d is a member of cluster")
            // Added first, asked then.
            let (directory, environment) = (cluster.directory, cluster.environment())
            let adding = try RunningProgram(["cluster", "add", "e", "--yes"], in: directory, environment: environment)
            try await adding.waitUntil(says: "waiting for server e to ask")
            let base = try cluster.startJoining("e")
            #expect(try await adding.end() == 0, "\(adding.said)")
            #expect(adding.said.contains("Now: 3 voters (a, d and e): 1 of them may fail at once"))
            let grown = try await Self.status(cluster) { $0.voters.count == 3 }
            #expect(grown.voters == ["a", "d", "e"] && grown.joining.isEmpty)
            // The data is available at the new addresses, and the program finds them.
            let read = try await Program.run(
                ["tuple", "read", "jobs", #"["kept", null]"#, "--servers", "127.0.0.1:\(base + 20)", "--no-curve"],
                in: cluster.directory)
            #expect(read.code != 0, "its clients' door is encrypted as all others are")
            try await done(cluster, ["cluster", "members", "--save-client-file", "all.json"])
            let through = try await Program.run(
                [
                    "tuple", "read", "jobs", #"["kept", null]"#, "--servers", "127.0.0.1:\(base + 20)", "--client-file",
                    "all.json",
                ],
                in: cluster.directory)
            #expect(through.code == 0 && through.output.contains("kept"), "\(through.errors)")
            // Doing it again changes nothing.
            #expect(try await done(cluster, ["cluster", "add", "e", "--yes"]).output.contains("e is a voter"))

            // A restart needs no more than the first start.
            #expect(try await cluster.stop("e") == 0)
            try cluster.launch("e", ["serve", "--data", "data-e", "--name", "e"])
            while !Ports.ask("/readyz", port: base + 40).hasPrefix("HTTP/1.1 200") {
                try await Task.sleep(for: .milliseconds(50))
            }

            for name in ["d", "e"] {
                let removed = try await done(cluster, ["cluster", "remove", name])
                #expect(removed.output.contains("\(name) is no longer a member"))
                #expect(try await cluster.waitForEnd(name) == 6)
                #expect(cluster.log(name).contains("was removed from the cluster"))
            }
            #expect(try await Self.status(cluster) { $0.voters.count == 1 }.voters == ["a"])
            #expect(try await done(cluster, ["tuple", "read", "jobs", #"["kept", null]"#]).output.contains("kept"))
        }
    }

    @Test("A new server with the name of a dead member is added only after that member is removed")
    func deadName() async throws {
        try await withCluster(servers: 3) { cluster in
            cluster.kill("c")
            // Before the new server has asked, too.
            let early = try await cluster.run(["cluster", "add", "c", "--yes"], at: ["a"])
            #expect(early.code == 1 && early.errors.contains("run `starling cluster remove c`"), "\(early)")
            #expect(!early.output.contains("is a voter"))
            try FileManager.default.removeItem(atPath: "\(cluster.directory.path)/data-c")
            try cluster.startJoining("c")
            try await cluster.waitUntil("c", says: "waits to be added")
            let late = try await cluster.run(["cluster", "add", "c", "--yes"], at: ["a"])
            #expect(late.code == 1 && !late.output.contains("is a voter"), "\(late)")
            try await done(cluster, ["cluster", "remove", "c"])
            #expect(try await done(cluster, ["cluster", "add", "c", "--yes"]).output.contains("c is a voter"))
        }
    }

    @Test("Changing the cluster needs the operator file of this cluster, with the right key")
    func permission() async throws {
        try await withCluster(servers: 1) { cluster in
            let none = try await cluster.run(["cluster", "transfer", "--operator-file", ""])
            #expect(none.code == 2, "\(none.errors)")
            let other = try await Program.run(
                ["cluster", "plan", "--servers", "z=127.0.0.1:9000", "--out", "other"], in: cluster.directory)
            #expect(other.code == 0)
            let foreign = try await cluster.run(["cluster", "remove", "a", "--operator-file", "other/operator.json"])
            #expect(foreign.code == 2 && foreign.errors.contains("is of cluster"), "\(foreign.errors)")
            // The right cluster's id with another key.
            func lines(_ file: String) throws -> [Substring] {
                try String(contentsOfFile: "\(cluster.directory.path)/\(file)", encoding: .utf8).split(separator: "\n")
            }
            let id = try #require(try lines("plan/operator.json").first { $0.contains("\"cluster\"") })
            let forged = try lines("other/operator.json").map { $0.contains("\"cluster\"") ? id : $0 }
            _ = try cluster.directory.write(forged.joined(separator: "\n"), to: "forged.json")
            let refused = try await cluster.run(["cluster", "transfer", "--operator-file", "forged.json"])
            #expect(
                refused.code == 4 && refused.errors.contains("only an operator may change the cluster"),
                "\(refused.errors)")
        }
    }

    @Test("A change that would break the cluster is refused with the reason, and changes nothing")
    func refusals() async throws {
        try await withCluster(servers: 3) { cluster in
            let unknown = try await cluster.run(["cluster", "remove", "zoe"])
            #expect(
                unknown.code == 3
                    && unknown.errors.contains("no member of the cluster is called zoe; the members are a, b, c"))
            let majority = try await cluster.run(["cluster", "remove", "b", "c"])
            #expect(
                majority.code == 1 && majority.errors.contains("are a majority of the 3 voters"), "\(majority.errors)")
            let all = try await cluster.run(["cluster", "remove", "a", "b", "c", "--force"])
            #expect(all.code == 1 && all.errors.contains("without a voter"), "\(all.errors)")
            // With one dead, another cannot go: two would be left, of which one is heard.
            cluster.kill("c")
            try await Task.sleep(for: .seconds(2))
            // On a slow machine the election timeout grows, and c may still count as alive. A new leader has never heard it.
            _ = try await cluster.run(["cluster", "transfer"], at: ["a", "b"]) { $0.code == 0 }
            for force in [[], ["--force"]] {
                let dead = try await cluster.run(["cluster", "remove", "b"] + force)
                #expect(dead.code == 1, "\(dead.errors)")
                #expect(dead.errors.contains("heard"), "\(dead.errors)")
            }
            // The dead one can.
            try await done(cluster, ["cluster", "remove", "c"])
            #expect(try await Self.status(cluster) { $0.voters.count == 2 }.voters == ["a", "b"])
            // Its directory is of no use any more, and says so.
            try cluster.start("c")
            #expect(try await cluster.waitForEnd("c") == 6)
        }
    }

    @Test("Leadership moves to the named server, and a second transfer reports that it leads already")
    func transfer() async throws {
        try await withCluster(servers: 3) { cluster in
            let before = try await Self.status(cluster)
            let target = try #require(["a", "b", "c"].first { $0 != before.leader })
            // On a busy machine it may take longer than an election does, and then nothing happens.
            let told = try await cluster.run(["cluster", "transfer", target]) { $0.code == 0 }
            #expect(told.output.contains("\(target) leads"), "\(told)")
            #expect(try await Self.status(cluster) { $0.leader == target }.leader == target)
            let again = try await cluster.run(["cluster", "transfer", target]) { $0.output.contains("already") }
            #expect(again.code == 0 && again.output.contains("\(target) leads already"), "\(again)")
            let anybody = try await cluster.run(["cluster", "transfer"]) { $0.code == 0 }
            #expect(anybody.output.contains(" leads"), "\(anybody)")
        }
    }

    @Test("All servers move to new addresses at once, and find one another by the member file")
    func moves() async throws {
        try await withCluster(servers: 3) { cluster in
            try await done(cluster, ["tuple", "write", "jobs", #"["kept", 1]"#])
            let base = Ports.base(for: 3)
            let list = ["a", "b", "c"].enumerated().map { "\($0.element)=127.0.0.1:\(base + $0.offset)" }.joined(
                separator: ",")
            let moved = try await done(cluster, ["cluster", "move", list])
            #expect(moved.output.contains("the cluster knows the new addresses"))
            try await done(cluster, ["cluster", "members", "--save-client-file", "moved.json"])
            for name in cluster.names { #expect(try await cluster.stop(name) == 0) }
            for (i, name) in cluster.names.enumerated() {
                try cluster.start(
                    name,
                    [
                        "--peer", "127.0.0.1:\(base + i)", "--client", "127.0.0.1:\(base + 20 + i)", "--http",
                        "127.0.0.1:\(base + 40 + i)",
                    ])
            }
            let read = try await Program.run(
                [
                    "tuple", "read", "jobs", #"["kept", null]"#, "--client-file", "moved.json", "--request-timeout",
                    "60",
                ],
                in: cluster.directory)
            #expect(read.code == 0 && read.output.contains("kept"), "\(read.errors)")
        }
    }

    @Test("A completed change is visible at every server, even at one that was slow to learn of it")
    func settles() async throws {
        try await withCluster(servers: 3) { cluster in
            let leader = try await Self.status(cluster).leader
            let slow = try #require(cluster.names.first { $0 != leader })
            let pid = try #require(cluster.pid(slow))
            for port in 9_000..<9_003 {
                kill(pid, SIGSTOP)
                async let resumed: Void = {
                    try await Task.sleep(for: .milliseconds(600))
                    kill(pid, SIGCONT)
                }()
                let moved = try await cluster.run(
                    ["cluster", "move", "a=127.0.0.1:\(port)"], at: cluster.names.filter { $0 != slow })
                #expect(moved.code == 0, "\(moved.errors)")
                let seen = try await cluster.run(["cluster", "members", "--json"], at: [slow]).json(Status.self)
                #expect(seen.members.first { $0.name == "a" }?.peer == "127.0.0.1:\(port)")
                try await resumed
            }
        }
    }

    @Test("A server gets a new key while it serves, and its old one is of no use afterwards")
    func rotates() async throws {
        try await withCluster(servers: 3) { cluster in
            let rotate = ["cluster", "rotate-key", "b", "--plan", "plan/b.plan.json"]
            let before = try #require(try await Self.status(cluster).members.first { $0.name == "b" })
            // An earlier attempt left a plan that lists other operators. The server must use only its keys.
            let other = try await Program.run(
                ["cluster", "plan", "--servers", "a=127.0.0.1:9000,b=127.0.0.1:9001", "--out", "other"],
                in: cluster.directory)
            #expect(other.code == 0)
            let path = cluster.directory.path
            try FileManager.default.copyItem(
                atPath: "\(path)/other/b.plan.json", toPath: "\(path)/plan/b.plan.json.next")
            func operators() throws -> [String]? {
                let data = try Data(contentsOf: URL(fileURLWithPath: "\(path)/plan/b.plan.json"))
                return (try JSONSerialization.jsonObject(with: data) as? [String: Any])?["operators"] as? [String]
            }
            let listed = try operators()
            let begun = try await done(cluster, rotate)
            #expect(begun.output.contains("Start b again, then repeat this command"))
            #expect(try operators() == listed && listed?.count == 1)
            #expect(!FileManager.default.fileExists(atPath: "\(path)/plan/b.plan.json.next"))
            func b(_ status: Status) -> Status.Member? { status.members.first { $0.name == "b" } }
            let both = try #require(b(try await Self.status(cluster) { b($0)?.nextPublicKey != nil }))
            #expect(both.publicKey == before.publicKey && both.nextPublicKey != nil)
            // It still runs with the old one.
            let early = try await cluster.run(rotate)
            #expect(early.code == 1 && early.errors.contains("does not answer"), "\(early.errors)")
            #expect(try await cluster.stop("b") == 0)
            try cluster.start("b")
            try await cluster.waitUntilReady("b")
            #expect(try await done(cluster, rotate).output.contains("b has only its new key now"))
            let after = try #require(b(try await Self.status(cluster) { b($0)?.nextPublicKey == nil }))
            #expect(after.publicKey == both.nextPublicKey && after.nextPublicKey == nil)
            try await done(cluster, ["tuple", "write", "jobs", #"["still", 1]"#])
        }
    }

    @Test("The only server gets a new key, and the client file that was used leads to it afterwards")
    func rotatesAlone() async throws {
        try await withCluster(servers: 1) { cluster in
            let rotate = ["cluster", "rotate-key", "a", "--plan", "plan/a.plan.json"]
            try await done(cluster, rotate)
            let early = try await cluster.run(rotate)
            #expect(early.code == 1 && early.errors.contains("does not answer"), "\(early.errors)")
            #expect(try await cluster.stop("a") == 0)
            try cluster.start("a")
            try await cluster.waitUntilReady("a")
            #expect(try await done(cluster, rotate).output.contains("a has only its new key now"))
            try await done(cluster, ["tuple", "write", "jobs", #"["still", 1]"#])
        }
    }

    @Test("A server that cannot join says why: its name is taken, its directory is another's, nobody answers")
    func cannotJoin() async throws {
        try await withCluster(servers: 1) { cluster in
            let base = Ports.base()
            try cluster.launch(
                "second-a",
                [
                    "serve", "--data", "data-second", "--name", "a", "--join", cluster.clientAddress("a"),
                    "--client-file",
                    "plan/client.json", "--peer", "127.0.0.1:\(base)", "--client", "127.0.0.1:\(base + 20)", "--http",
                    "127.0.0.1:\(base + 40)",
                ])
            try await cluster.waitUntil("second-a", says: "a member is called a already")
            let join = [
                "--name", "d", "--peer", "127.0.0.1:7001", "--client", "127.0.0.1:7002", "--http", "127.0.0.1:7003",
            ]
            let other = try await Program.run(
                [
                    "serve", "--data", "data-a", "--join", cluster.clientAddress("a"), "--client-file",
                    "plan/client.json",
                ] + join,
                in: cluster.directory)
            #expect(other.code == 1 && other.errors.contains("is not empty"), "\(other.errors)")
            let nobody = try await Program.run(
                [
                    "serve", "--data", "data-x", "--join", "127.0.0.1:1", "--no-curve",
                ] + join, in: cluster.directory, environment: ["STARLING_REQUEST_TIMEOUT": "1"])
            #expect(nobody.code == 5 && nobody.errors.contains("no server answered"), "\(nobody.errors)")
            let both = try await cluster.run(
                ["serve", "--data", "x", "--plan", "plan/a.plan.json", "--join", "127.0.0.1:1"] + join)
            #expect(both.code == 2 && both.errors.contains("either"), "\(both.errors)")
            let rubbish = try cluster.directory.write("[]", to: "rubbish.json")
            let members = try await Program.run(
                cluster.serveArguments("a") + ["--members", rubbish], in: cluster.directory)
            #expect(
                members.code == 2 && members.errors.contains("is not what `starling cluster members --json` prints"))
        }
    }

    @Test(
        "A joining server announces its current addresses, and exits if it reaches no cluster that could add it")
    func waits() async throws {
        try await withCluster(servers: 1) { cluster in
            let first = try cluster.startJoining("d")
            try await cluster.waitUntil("d", says: "waits to be added")
            try await cluster.waitUntil("d", says: "get 503 until this server has caught up")
            #expect(!cluster.log("d").contains("could not"), "nothing has failed")
            cluster.kill("d")
            let base = try cluster.startJoining("d", base: Ports.base())
            #expect(base != first)
            let asks = try await Self.status(cluster) { $0.joining.first?.peer == "127.0.0.1:\(base)" }
            #expect(asks.joining.map(\.peer) == ["127.0.0.1:\(base)"])
            #expect(try await cluster.stop("d") == 0)
            #expect(try await cluster.stop("a") == 0)
            try cluster.launch(
                "alone",
                [
                    "serve", "--data", "data-d", "--name", "d", "--join", cluster.clientAddress("a"), "--client-file",
                    "plan/client.json",
                ], environment: ["STARLING_REQUEST_TIMEOUT": "1"])
            #expect(try await cluster.waitForEnd("alone") == 5)
            #expect(cluster.log("alone").contains("is not a member yet, and knows no cluster that could add it"))
        }
    }

    @Test("`cluster watch` reports the leader's death as it happens")
    func watch() async throws {
        try await withCluster(servers: 3) { cluster in
            let arguments = ["cluster", "watch", "--interval", "0.1", "--client-file", "plan/client.json"]
            try cluster.launch("watch", arguments)
            try await cluster.waitUntil("watch", says: "leader ")
            let leader = try #require(try await Self.status(cluster).leader)
            cluster.kill(leader)
            try await cluster.waitUntil("watch", says: "✗\(leader)")
            #expect(try await cluster.run(["cluster", "watch", "--interval", "0"]).code == 2)
        }
    }
}
