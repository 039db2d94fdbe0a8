import Cluster
import ClusterStatus
import Foundation
import Raft
import Testing
import StarlingThreads
import Waiting

@testable import starling

/// Clusters from a list of names and a secret. packaging/check_orchestration.py runs them as Compose and Kubernetes do.
@Suite struct ListedStartTests {
    private static let secret = String(repeating: "0f", count: 16)
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    private func names(_ more: [Setting: String] = [:]) throws -> ServerNames {
        let flags: [Setting: String] = [
            .name: "a", .clusterServers: "c.example,a.example,b", .clusterSecret: Self.secret,
        ]
        return try ServerNames(
            Settings(flags: flags.merging(more) { $1 }, config: nil, environment: ["HOME": directory.path]))
    }

    private func serve(
        _ number: Int, of listed: ClosedRange<Int>, _ base: Int, data: String? = nil, flags: [String] = [],
        secret: String = ListedStartTests.secret, former: String = ""
    ) throws -> RunningProgram {
        let list = listed.map { "s\($0)=127.0.0.1:\(base + $0)" }.joined(separator: ",")
        return try RunningProgram(
            ["serve", "--name", "s\(number)", "--data", data ?? "s\(number)", "--cluster-servers", list] + flags,
            in: directory,
            environment: [
                "STARLING_CLUSTER_SECRET": secret, "STARLING_FORMER_CLUSTER_SECRET": former,
                "STARLING_SETUP_SECRET": "sesame",
            ])
    }

    private func waitUntilOK(_ path: String, at port: Int) async throws {
        try await eventually("\(path) at port \(port) is OK", within: .seconds(90)) {
            Ports.ask(path, port: port).hasPrefix("HTTP/1.1 200")
        }
    }

    @Test("Only the first server founds a cluster, and only if all others say that they are empty")
    func founding() throws {
        let names = try names()
        let empty = RollCall.Answer.empty(list: "a=a.example:7440,b=b:7440,c=c.example:7440")
        #expect(RollCall(names: names, answers: ["b": empty, "c": empty]).decision == .found)
        #expect(RollCall(names: try self.names([.name: "b"]), answers: ["a": empty, "c": empty]).decision != .found)
        var status = ClusterStatus(id: ClusterID(1), server: "c")
        status.members = [MemberStatus(names.all[2].server.member(id: NodeID(3)))]
        let obstacles: [(RollCall.Answer, String)] = [
            (.silent, "does not answer"), (.otherKey, "cluster-secret"), (.running(status), "no leader"),
            (.empty(list: "c=c.example:7440"), "another list"),
        ]
        for (answer, reason) in obstacles {
            let decision = "\(RollCall(names: names, answers: ["b": empty, "c": answer]).decision)"
            #expect(decision.hasPrefix("wait") && decision.contains(reason))
        }
        status.leader = "c"
        #expect(RollCall(names: names, answers: ["b": empty, "c": .running(status)]).decision == .join(status))
    }

    @Test("A wrong list, name or secret is refused with the remedy")
    func mistakes() {
        let mistakes: [(Setting, String, String)] = [
            (.name, "d", "add it to the list"), (.clusterSecret, "short", "at least 32"),
            (.clusterServers, "a,,b", "NAME=HOST:PORT"), (.clusterServers, "a,10.0.0.2", "NAME=HOST:PORT"),
            (.clusterServers, "a=*", "NAME=HOST:PORT"), (.clusterServers, "a.one,a.two", "repeats a name"),
            (.clusterServers, "a,b,c,d,e,f,g,h", "at most 7"), (.plan, "file", "remove --plan"),
            (.curve, "no", "curve: yes"),
        ]
        for (setting, value, part) in mistakes {
            let error = #expect(throws: CLIError.self) { try names([setting: value]) }
            #expect(error?.text.contains(part) == true, "\(value)")
        }
    }

    @Test("An empty server's port is free as soon as it is closed")
    func portIsFree() async throws {
        let (names, address) = try (names(), ListenAddress("127.0.0.1:\(Ports.base(for: 1))", "--client"))
        for _ in 0..<50 {
            let port = EmptyServerPort()
            port.close()
            let obstacle = try await blocking { () throws -> String? in
                try port.run(at: address.endpoint, names)
                return address.obstacle
            }
            try #require(obstacle == nil)
        }
    }

    @Test("Three servers form a cluster, and the founder returns as a new member after it lost its data")
    func forming() async throws {
        let base = Ports.base(for: 3)
        func start(_ number: Int, secret: String = Self.secret) throws -> RunningProgram {
            try serve(number, of: 0...2, base, secret: secret)
        }
        func ready(_ number: Int) async throws { try await waitUntilOK("/readyz", at: base + 40 + number) }
        var servers = [try start(0), try start(1), try start(2, secret: Self.secret + "x")]
        defer { for server in servers { server.kill() } }
        try await servers[2].waitUntil(says: "the same STARLING_CLUSTER_SECRET", times: 2)
        #expect(Ports.ask("/livez", port: base + 40).hasPrefix("HTTP/1.1 200"))
        #expect(Ports.ask("/readyz", port: base + 40).hasPrefix("HTTP/1.1 503"))
        #expect((0..<3).allSatisfy { PlanSource.isEmpty("\(directory.path)/s\($0)") })
        // A request for a snapshot must not end a server that is still starting.
        servers[0].send(SIGUSR1)
        servers[2].kill()
        servers[2] = try start(2)
        for number in 0..<3 { try await ready(number) }
        let client = ["--client-file", "s1/client.json", "--servers", "127.0.0.1:\(base + 20)"]
        #expect(try await Program.run(["tuple", "write", "notes", #"["kept"]"#] + client, in: directory).code == 0)

        servers[0].kill()
        let refused = try start(0, secret: Self.secret + "x")
        #expect(try await refused.end() == 2 && refused.said.contains("give the original secret"))
        try FileManager.default.moveItem(atPath: "\(directory.path)/s0", toPath: "\(directory.path)/former")
        servers[0] = try start(0)
        try await ready(0)
        #expect(servers[0].said.contains("joins it as a new member"))
        #expect(
            try await Program.run(["tuple", "read", "notes", "[null]"] + client, in: directory).output.contains("kept"))

        // The replaced volume returns to servers that have forgotten its server.
        for server in servers { server.kill() }
        servers = [try start(1), try start(2), try serve(0, of: 0...2, base, data: "former")]
        #expect(try await servers[2].end() == 6)
    }

    @Test("A listed server announces its pages at another address, and listens at the listed one even after a recovery")
    func announcedPages() async throws {
        let base = Ports.base(for: 2)
        let announced = "localhost:\(base + 41)"
        var server = try serve(0, of: 0...0, base, flags: ["--announce-http", announced])
        defer { server.kill() }
        try await server.waitUntil(says: "http://\(announced)/setup?secret=")
        try await server.waitUntil(says: "the pages are announced at \(announced)")

        server.kill()
        let recovery = try await Program.run(
            ["operator", "recover", "--yes", "--data", "s0", "--plan", "s0/plan.json", "--out", "new"], in: directory)
        try #require(recovery.code == 0, "\(recovery)")
        server = try serve(0, of: 0...0, base, flags: ["--announce-http", announced])
        try await waitUntilOK("/readyz", at: base + 40)
    }

    @Test("Servers change their secret, also one that was down, and the former keys then open nothing")
    func newSecret() async throws {
        let (base, new) = (Ports.base(for: 3), Self.secret + " the second")
        var servers = try (0..<3).map { try serve($0, of: 0...2, base) }
        defer { for server in servers { server.kill() } }
        for number in 0..<3 { try await waitUntilOK("/readyz", at: base + 40 + number) }
        let client = ["--client-file", "s1/client.json", "--servers", "127.0.0.1:\(base + 21)"]
        #expect(try await Program.run(["tuple", "write", "notes", #"["kept"]"#] + client, in: directory).code == 0)
        try FileManager.default.copyItem(atPath: "\(directory.path)/s0/plan.json", toPath: "\(directory.path)/stolen")

        for server in servers { server.kill() }
        for group in [[0, 1], [2]] {
            for number in group {
                servers[number] = try serve(number, of: 0...2, base, secret: new, former: Self.secret)
            }
            for number in group { try await servers[number].waitUntil(says: "no longer gives", within: 90) }
        }
        for server in servers { server.kill() }
        servers = try (0..<3).map { try serve($0, of: 0...2, base, secret: new) }
        for number in 0..<3 { try await waitUntilOK("/readyz", at: base + 40 + number) }
        #expect(
            try await Program.run(["tuple", "read", "notes", "[null]"] + client, in: directory).output.contains("kept"))
        for (file, code) in [("stolen", 4), ("s0/plan.json", 0)] {
            let result = try await Program.run(
                ["admin", "token", "list", "--operator-file", file] + client, in: directory)
            #expect(result.code == code, "\(result)")
        }
    }

    @Test("A second server with the same name writes nothing, and joins once its name is corrected")
    func wrongName() async throws {
        let base = Ports.base(for: 2)
        let first = try serve(0, of: 0...0, base)
        defer { first.kill() }
        try await waitUntilOK("/readyz", at: base + 40)
        let ports = [("--peer", 1), ("--client", 21), ("--http", 41)].flatMap { [$0.0, "127.0.0.1:\(base + $0.1)"] }
        var second = try serve(0, of: 0...0, base, data: "s1", flags: ports)
        defer { second.kill() }
        try await second.waitUntil(says: "does not lead to this server: correct --name", within: 30)
        #expect(PlanSource.isEmpty("\(directory.path)/s1"))
        second.kill()
        second = try serve(1, of: 0...1, base)
        try await waitUntilOK("/readyz", at: base + 41)
    }

    @Test("Data is refused under another name or secret, and does not count as empty without its identity")
    func keptData() throws {
        let (own, data) = (try names().own, directory.path)
        let plan = ServerPlan(cluster: ClusterID(1), name: "a", keys: own.keys, servers: [own.server], operators: [])
        try plan.write(to: PlanSource.pathOfJoined(data))
        #expect(try ListedStart.storedPlan(names(), in: data) == nil)
        try FileManager.default.createDirectory(atPath: data + "/restored-accepted", withIntermediateDirectories: false)
        #expect(try ListedStart.storedPlan(names(), in: data)?.cluster == plan.cluster)
        let mistakes: [(Setting, String, String)] = [
            (.name, "b", "correct --name"), (.clusterSecret, Self.secret + "x", "give the original secret"),
        ]
        for (setting, value, part) in mistakes {
            let error = #expect(throws: CLIError.self) { try ListedStart.storedPlan(names([setting: value]), in: data) }
            #expect(error?.text.contains(part) == true, "\(value)")
        }
    }

    @Test("A server warns if a listed server belongs to another cluster")
    func twoClusters() async throws {
        let base = Ports.base(for: 2)
        var servers = [try serve(0, of: 0...0, base), try serve(1, of: 1...1, base)]
        defer { for server in servers { server.kill() } }
        for number in 0...1 { try await waitUntilOK("/readyz", at: base + 40 + number) }
        servers[0].kill()
        servers[0] = try serve(0, of: 0...1, base)
        try await servers[0].waitUntil(says: "server s1 of --cluster-servers belongs to cluster", within: 30)
    }

    @Test("A server notices a second cluster that starts later, and is unready until that one is emptied")
    func laterCluster() async throws {
        let base = Ports.base(for: 2)
        var servers = [try serve(0, of: 0...0, base)]
        defer { for server in servers { server.kill() } }
        try await waitUntilOK("/readyz", at: base + 40)
        servers[0].kill()
        servers[0] = try serve(0, of: 0...1, base)
        try await waitUntilOK("/readyz", at: base + 40)
        servers.append(try serve(1, of: 1...1, base))
        try await servers[0].waitUntil(says: "they serve different sites", within: 30)
        #expect(Ports.ask("/readyz", port: base + 40).contains("[-]one-site failed: server s1"))
        #expect(Ports.ask("/cluster", port: base + 40).contains("The servers serve two sites"))
        servers[1].kill()
        servers[1] = try serve(1, of: 0...1, base, data: "emptied")
        for number in 0...1 { try await waitUntilOK("/readyz", at: base + 40 + number) }
    }

    @Test("Of two clusters, only one with most listed servers may serve, and an empty server joins neither")
    func choosing() throws {
        let (one, other) = (ClusterStatus(id: ClusterID(1), server: "b"), ClusterStatus(id: ClusterID(2), server: "c"))
        var clusters = ListedClusters(own: one, count: 3)
        clusters.note(["b": .silent, "c": .running(other)])
        #expect(!clusters.isReady)
        clusters.note(["b": .running(one), "c": .silent])
        #expect(clusters.isReady && clusters.foreign.map(\.name) == ["c"])
        let call = RollCall(names: try names(), answers: ["b": .running(one), "c": .running(other)])
        #expect("\(call.decision)".contains("they serve different sites"))
    }

    @Test("A recovered server overrules a majority of its former cluster, and a stray one does not")
    func histories() throws {
        let server = try names().own.server
        func status(_ id: UInt64, members: [UInt64], end: UInt64) -> ClusterStatus {
            var status = ClusterStatus(id: ClusterID(id), server: "a")
            status.members = members.map { MemberStatus(server.member(id: NodeID($0))) }
            status.members[0].lastIndex = LogIndex(end)
            return status
        }
        let recovered = status(2, members: [3], end: 1 << 49)
        // The former cluster may itself come from a recovery.
        for end: UInt64 in [900, 1 << 48] {
            let old = status(1, members: [1, 2, 3], end: end)
            var clusters = ListedClusters(own: old, count: 3, byName: ["b": old, "c": recovered])
            #expect(clusters.successor == "c" && !clusters.isReady)
            clusters.note(["c": .silent])
            #expect(clusters.successor == "c")
            clusters.note(["c": .running(status(3, members: [9], end: 1 << 49))])
            #expect(clusters.isReady)
            #expect(ListedClusters(own: recovered, count: 3, byName: ["a": old, "b": old]).isReady)
        }
    }

    @Test("Old volumes that return after a recovery serve nothing, although they are a majority")
    func oldVolumes() async throws {
        let base = Ports.base(for: 3)
        var servers = try (0...2).map { try serve($0, of: 0...2, base) }
        defer { for server in servers { server.kill() } }
        for number in 0...2 { try await waitUntilOK("/readyz", at: base + 40 + number) }
        for server in servers { server.kill() }
        let recovery = try await Program.run(
            ["operator", "recover", "--yes", "--data", "s2", "--plan", "s2/plan.json", "--out", "new"], in: directory)
        try #require(recovery.code == 0, "\(recovery.errors)")
        servers[2] = try serve(2, of: 0...2, base)
        try await waitUntilOK("/readyz", at: base + 42)
        for number in 0...1 { servers[number] = try serve(number, of: 0...2, base) }
        for number in 0...1 {
            try await servers[number].waitUntil(says: "Server s2 has the newer history", within: 30)
            for path in ["/", "/api/v1/timelines/public", "/v1/spaces", "/readyz"] {
                let reply = Ports.ask(path, port: base + 40 + number)
                #expect(reply.hasPrefix("HTTP/1.1 503") && reply.contains("server s2"), "\(path)")
            }
        }
        try await servers[2].waitUntil(says: "stop the servers of the former cluster", within: 30)
        #expect(Ports.ask("/readyz", port: base + 42).hasPrefix("HTTP/1.1 200"))
    }

    @Test("The key of a listed server cannot be rotated")
    func rotation() async throws {
        let result = try await Program.run(
            ["cluster", "rotate-key", "a", "--plan", "plan.json"], in: directory,
            environment: ["STARLING_CLUSTER_SERVERS": "a=127.0.0.1:7440"])
        #expect(result.code == 2 && result.errors.contains("derive their keys"), "\(result.errors)")
    }

    @Test("A list of one server restores a backup, and then grows")
    func restoring() async throws {
        let (base, backups) = (Ports.base(for: 2), ["--backups", "safe"])
        var first = try serve(0, of: 0...0, base)
        defer { first.kill() }
        try await waitUntilOK("/readyz", at: base + 40)
        let files = ["--client-file", "s0/client.json", "--operator-file", "s0/plan.json"]
        let made = try await Program.run(
            ["admin", "user", "create", "ann", "--role", "admin"] + files, in: directory,
            input: "four candles under a piano\n")
        try #require(made.code == 0, "\(made.errors)")
        first.send(SIGTERM)
        #expect(try await first.end() == 0)
        first = try serve(0, of: 0...0, base, flags: backups)
        try await first.waitUntil(says: "is complete, with 0 new pictures")
        first.kill()
        try FileManager.default.removeItem(atPath: "\(directory.path)/s0")

        first = try serve(0, of: 0...0, base, flags: backups)
        try await waitUntilOK("/readyz", at: base + 40)
        try await first.waitUntil(says: "/setup/restore?secret=sesame")
        // The wait outlasts a restart, after which the data directory is no longer empty.
        first.kill()
        first = try serve(0, of: 0...0, base, flags: backups)
        try await waitUntilOK("/readyz", at: base + 40)
        #expect(Ports.ask("/api/v1/accounts/verify_credentials", port: base + 40).hasPrefix("HTTP/1.1 503"))
        let write = try await Program.run(
            ["tuple", "write", "notes", "[1]", "--client-file", "s0/client.json"], in: directory,
            environment: ["STARLING_REQUEST_TIMEOUT": "1"])
        #expect(write.code != 0 && write.errors.contains("until a backup is restored"), "\(write.errors)")
        let saved = try FileManager.default.contentsOfDirectory(atPath: "\(directory.path)/safe")
        let backup = try #require(saved.first { $0.hasSuffix(".snapshot") })
        let form = ["-d", "secret=sesame", "--data-urlencode", "backup=\(backup)"]
        _ = try await Program.run(
            at: "/usr/bin/curl", form + ["-s", "--noproxy", "*", "http://127.0.0.1:\(base + 40)/setup/restore"],
            in: directory)
        try await first.waitUntil(says: "the restored backup is in")
        try await waitUntilOK("/readyz", at: base + 40)
        first.kill()

        first = try serve(0, of: 0...1, base)
        let second = try serve(1, of: 0...1, base)
        defer { second.kill() }
        try await waitUntilOK("/readyz", at: base + 41)
        let users = try await Program.run(
            ["admin", "user", "list", "--servers", "127.0.0.1:\(base + 21)"] + files, in: directory)
        #expect(users.output.contains("ann"), "\(users.errors)")
    }
}
