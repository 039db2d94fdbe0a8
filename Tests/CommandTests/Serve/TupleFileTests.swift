import Foundation
import OutgoingHTTP
import Testing
import Waiting

@testable import starling

/// Servers with 8 MiB for tuples get twice as much of what may move to disk.
@Suite("Servers that keep old tuples on disk") struct TupleFileTests {
    private static let small = ["--memory-mebibytes", "16", "--trailing-entries", "10", "--segment-mebibytes", "1"]
    private static let count = 160

    private static let filler = String(repeating: "z", count: 100_000)

    private static func text(_ number: Int) -> String { "number \(number) " + filler }

    private func send(_ route: String, _ body: String, to address: String) async throws -> (status: Int, text: String) {
        let reply = try await PageServer("http://" + address).send("/v1/spaces/relations/" + route, body: body)
        return (reply.status, String(decoding: reply.body, as: UTF8.self))
    }

    private func fill(_ cluster: TestCluster) async throws {
        for number in 0..<Self.count {
            try await eventually("tuple \(number) is written") {
                let tuple = #"{"tuple": ["details", "ann", \#(number), "\#(Self.text(number))"]}"#
                let reply = try await send("tuples", tuple, to: cluster.httpAddress("a"))
                // The server asks for patience if the writes are faster than its moves.
                try #require(reply.status == 201 || reply.text.contains("have moved to its disk"), "\(reply)")
                return reply.status == 201
            }
        }
        for name in cluster.names {
            try await eventually("\(name) has moved most tuples") {
                try metric("starling_file_tuples", name, cluster) > 100
            }
        }
    }

    private func metric(_ metric: String, _ name: String, _ cluster: TestCluster) throws -> Double {
        let line = Ports.ask("/metrics", port: try cluster.httpPort(name)).split(separator: "\n").first {
            $0.hasPrefix(metric + " ")
        }
        return line.flatMap { Double($0.dropFirst(metric.count + 1)) } ?? 0
    }

    private func expectAll(at address: String, count: Int = count) async throws {
        let counted = try await send("count", #"{"template": ["details", "ann", null, null]}"#, to: address)
        #expect(counted.text.contains(":\(count)"), "\(counted)")
        let read = try await send("read", #"{"template": ["details", null, 3, null]}"#, to: address)
        #expect(read.text.contains(Self.text(3)), "\(read.text.prefix(200))")
    }

    /// Inverts a byte of tuple 3 in the tuple file of a server that does not run.
    private func damage(_ name: String, _ cluster: TestCluster) throws {
        let folder = "\(cluster.directory.path)/data-\(name)"
        let names = try FileManager.default.contentsOfDirectory(atPath: folder)
        let file = URL(
            fileURLWithPath: folder + "/"
                + (try #require(names.first { $0.hasPrefix("tuples-") && $0.hasSuffix(".sqlite") })))
        var bytes = try Data(contentsOf: file)
        bytes[try #require(bytes.range(of: Data("number 3 z".utf8))).lowerBound] ^= 0xFF
        try bytes.write(to: file)
    }

    /// A server may meet the damage by itself, while it builds an index.
    private func expectEnd(of name: String, _ cluster: TestCluster, _ flags: [String] = []) async throws {
        try cluster.start(name, Self.small + flags)
        try await eventually("\(name) meets the damage") {
            let read = try? await send(
                "read", #"{"template": ["details", null, 3, null]}"#, to: cluster.httpAddress(name))
            #expect(read == nil || read?.status == 503, "\(String(describing: read))")
            return cluster.log(name).contains("is damaged: its checksum is wrong")
        }
        #expect(try await cluster.waitForEnd(name) == 1)
    }

    @Test("A cluster holds more than its memory, and repairs a majority whose tuple files are damaged")
    func cluster() async throws {
        try await withCluster(servers: 3, Self.small) { cluster in
            try await fill(cluster)
            for name in ["b", "c"] {
                #expect(try await cluster.stop(name) == 0)
                try damage(name, cluster)
                try await expectEnd(of: name, cluster)
            }
            for name in ["b", "c"] { try cluster.start(name, Self.small) }
            for name in ["b", "c"] {
                try await cluster.waitUntilReady(name)
                try await expectAll(at: cluster.httpAddress(name))
                #expect(cluster.log(name).contains("keeps its log and its vote"))
            }
            try await eventually("c has its tuples on disk again") {
                try metric("starling_file_tuples", "c", cluster) > 100
            }

            for name in cluster.names { cluster.kill(name) }
            try await cluster.startAll(Self.small)
            for name in cluster.names { try await expectAll(at: cluster.httpAddress(name)) }

            // After the loss of a majority, only a survivor with an intact file can become a cluster.
            for name in cluster.names { cluster.kill(name) }
            try damage("b", cluster)
            func recover(_ name: String) async throws -> Program.Result {
                try await Program.run(
                    ["operator", "recover", "--yes", "--data", "data-\(name)", "--out", "new-\(name)"],
                    in: cluster.directory)
            }
            let refused = try await recover("b")
            #expect(refused.code == 1 && refused.errors.contains("choose another survivor"), "\(refused)")
            try #require(try await recover("a").code == 0)
            // Its snapshots still list three servers.
            try damage("a", cluster)
            try await expectEnd(of: "a", cluster, ["--plan", "new-a/a.plan.json"])
            let alone = try await Program.run(
                cluster.serveArguments("a") + ["--plan", "new-a/a.plan.json"], in: cluster.directory)
            #expect(alone.code == 1 && alone.errors.contains("no peers that could repair it"), "\(alone)")
        }
    }

    @Test(
        "A salvage saves the other tuples, the log and the accounts, and changes no damaged file",
        arguments: [false, true])
    func salvage(hasAccount: Bool) async throws {
        try await withCluster(servers: 1, Self.small) { cluster in
            try await fill(cluster)
            let salvage = ["operator", "salvage", "--data", "data-a", "--to", "saved", "--out", "new"]
            let early = try await Program.run(salvage, in: cluster.directory)
            #expect(early.code == 1 && early.errors.contains("stop its server first"), "\(early)")
            let create = ["admin", "user", "create", "ann", "--role", "admin"]
            if hasAccount {
                try #require(try await cluster.run(create, input: "wet paper boats 77\n").code == 0)
                try #require(try await cluster.run(["admin", "access", "open"]).code == 0)
            }
            cluster.kill("a")
            try damage("a", cluster)
            func contents() throws -> [Data?] {
                let folder = "\(cluster.directory.path)/data-a"
                return try FileManager.default.contentsOfDirectory(atPath: folder).sorted().map {
                    FileManager.default.contents(atPath: "\(folder)/\($0)")
                }
            }
            let before = try contents()
            let result = try await Program.run(salvage, in: cluster.directory)
            try #require(result.code == 0 && result.output.contains("has 1 unreadable page"), "\(result)")
            #expect(try contents() == before)
            let report = try String(
                contentsOfFile: "\(cluster.directory.path)/saved/salvage-report.txt", encoding: .utf8)
            let lost = report.ranges(of: " in relations, written ").count
            #expect((1...8).contains(lost), "\(report)")

            try cluster.start("a", Self.small + ["--data", "saved", "--plan", "new/a.plan.json"])
            try await cluster.waitUntilReady("a")
            // The first account clears the space of these tuples, because anybody could have written them.
            guard hasAccount else {
                #expect(cluster.log("a").contains("\(Self.count - lost) of the tuples are in the tuple file"))
                return
            }
            // A restore would keep the site closed.
            try await eventually("the site is open") {
                Ports.ask("/api/v1/accounts/lookup?acct=ann", port: try cluster.httpPort("a")).contains(
                    #""username":"ann""#)
            }
        }
    }

    @Test("Backups have the tuples of the file, and a single server with a damaged file asks for one")
    func backups() async throws {
        try await withCluster(servers: 1, Self.small) { cluster in
            try await fill(cluster)
            let early = try await cluster.run(["operator", "snapshot", "save", "data-a", "--out", "early"])
            #expect(
                early.code == 1 && early.errors.contains("name an operator file instead of the directory"), "\(early)")
            try #require(try await cluster.run(["operator", "snapshot", "save", "--out", "online"]).code == 0)
            #expect(try await cluster.stop("a") == 0)
            let folder = "\(cluster.directory.path)/data-a"
            for name in try FileManager.default.contentsOfDirectory(atPath: folder) where name.hasPrefix("full-") {
                try FileManager.default.removeItem(atPath: "\(folder)/\(name)")
            }
            let offline = try await cluster.run(["operator", "snapshot", "save", "data-a", "--out", "offline"])
            try #require(offline.code == 0, "\(offline)")
            for name in ["online", "offline"] {
                #expect(
                    try Data(contentsOf: URL(fileURLWithPath: "\(cluster.directory.path)/\(name)")).count > 16_000_000)
            }

            try damage("a", cluster)
            try await expectEnd(of: "a", cluster)
            let refused = try await Program.run(cluster.serveArguments("a"), in: cluster.directory)
            #expect(refused.code == 1 && refused.errors.contains("no peers that could repair it"), "\(refused)")
            #expect(refused.errors.contains("starling operator snapshot restore"))

            let plan = ["cluster", "plan", "--servers", "a=127.0.0.1:\(cluster.base)", "--out", "new"]
            let restore = [
                "operator", "snapshot", "restore", "offline", "--data", "new-a", "--plan", "new/a.plan.json",
            ]
            for command in [plan, restore] {
                try #require(try await Program.run(command, in: cluster.directory).code == 0)
            }
            try cluster.start("a", Self.small + ["--data", "new-a", "--plan", "new/a.plan.json"])
            try await cluster.waitUntilReady("a")
            try await expectAll(at: cluster.httpAddress("a"))
            #expect(cluster.log("a").contains("\(Self.count) of the tuples are in the tuple file"))
        }
    }
}
