import Foundation
import Raft
import TestPlan
import Testing

/// The recipes of docs/administration, under a load that tells whether a request failed.
@Suite(.serialized) struct UnderLoadTests {
    /// Writers that write without pause until they are told to end.
    private struct Writers {
        private let program: RunningProgram
        private let input = Pipe()

        init(_ cluster: TestCluster) throws {
            program = try RunningProgram(
                at: Program.executable("chaos-clients").path,
                ["pulse", "--writers", "4", "--client-file", cluster.directory.path + "/plan/client.json"],
                in: cluster.directory, input: input)
        }

        /// - Returns: how many writes succeeded and how many failed; and the longest pause between two, in seconds.
        func end() async throws -> (done: Int, failed: Int, pause: Double) {
            try input.fileHandleForWriting.close()
            #expect(try await program.end() == 0)
            let lines = program.said.split(separator: "\n")
            let ends = lines.filter { $0.hasSuffix(" ok") }.compactMap { UInt64($0.split(separator: " ")[1]) }.sorted()
            let pause = zip(ends, ends.dropFirst()).map { $1 - $0 }.max() ?? 0
            return (ends.count, lines.count - ends.count, Double(pause) / 1e9)
        }
    }

    private func voters(_ cluster: TestCluster, _ count: Int) async throws -> [String] {
        try await MembersTests.status(cluster) { $0.voters.count == count }.voters
    }

    private func done(_ cluster: TestCluster, _ arguments: [String]) async throws {
        let result = try await cluster.run(arguments)
        try #require(result.code == 0, "\(arguments): \(result.output)\(result.errors)")
    }

    @Test(
        "A rolling upgrade under load fails no request, and new features are refused until the last server is upgraded",
        .thorough)
    func upgrade() async throws {
        let old = ["--feature-level", "5"]
        try await withCluster(servers: 3, old) { cluster in
            let writers = try Writers(cluster)
            try await done(cluster, ["tuple", "write", "kept", #"["before"]"#])
            let condition = #"{"absent":{"space":"closed","tuple":[{"folded":0}]}}"#
            let policy = ["admin", "policy", "set", "kept", #"{"write":[[\#(condition)]],"take":"signed-in"}"#]
            for name in cluster.names {
                let refused = try await cluster.run(policy)
                let sentence = "this needs feature level 6, and the cluster is at 5"
                #expect(refused.code == 1 && refused.errors.contains(sentence), "\(refused)")
                #expect(try await cluster.stop(name) == 0)
                try cluster.start(name)
                try await cluster.waitUntilReady(name)
            }
            let taken = try await cluster.run(policy) { $0.code == 0 }
            #expect(taken.code == 0, "\(taken)")
            let forbidden = try await cluster.run(["tuple", "take", "kept", "[null]"])
            #expect(
                forbidden.code != 0 && forbidden.errors.contains("may not take from the space kept"), "\(forbidden)")
            #expect(try await cluster.run(["tuple", "count", "kept", #"[{"regex":"."}]"#]).output == "1\n")
            let (written, failed, _) = try await writers.end()
            #expect(failed == 0 && written > 100)
            // The way back is closed: an older program says so, and does not start.
            #expect(try await cluster.stop("a") == 0)
            try cluster.start("a", old)
            #expect(try await cluster.waitForEnd("a") == 1)
            #expect(cluster.log("a").contains("feature level"))
        }
    }

    @Test("From one server to three, to five, and back to one, under load without a failed request")
    func growsUnderLoad() async throws {
        try await withCluster(servers: 1) { cluster in
            let writers = try Writers(cluster)
            for name in ["d", "e", "f", "g"] {
                try cluster.startJoining(name)
                try await done(cluster, ["cluster", "add", name, "--yes"])
            }
            #expect(try await voters(cluster, 5) == ["a", "d", "e", "f", "g"])
            try await done(cluster, ["cluster", "remove", "f", "g"])
            try await done(cluster, ["cluster", "remove", "e"])
            try await done(cluster, ["cluster", "remove", "d"])
            for name in ["d", "e", "f", "g"] { #expect(try await cluster.waitForEnd(name) == 6) }
            #expect(try await voters(cluster, 1) == ["a"])
            let (written, failed, _) = try await writers.end()
            #expect(failed == 0 && written > 100)
            // Each of them is there, once.
            let count = try await cluster.run(["tuple", "count", "pulse", "[null, null, null]"])
            #expect(count.output.contains("\(written)"), "\(written) were acknowledged, and there are \(count.output)")
        }
    }

    @Test("A dead machine is replaced under load, and cannot return as the same member with a wiped disk")
    func replacesADeadMachine() async throws {
        try await withCluster(servers: 3) { cluster in
            let writers = try Writers(cluster)
            cluster.kill("c")
            try FileManager.default.removeItem(atPath: "\(cluster.directory.path)/data-c")
            try cluster.start("c")
            #expect(try await cluster.waitForEnd("c") == 1)
            #expect(
                cluster.log("c").contains(
                    "belongs to a running cluster that does not know this server's data directory"))
            try await done(cluster, ["cluster", "remove", "c"])
            // Its name is free now.
            try FileManager.default.removeItem(atPath: "\(cluster.directory.path)/data-c")
            try cluster.startJoining("c")
            try await done(cluster, ["cluster", "add", "c", "--yes"])
            #expect(try await voters(cluster, 3) == ["a", "b", "c"])
            // Two of three are enough again, whichever.
            cluster.kill("b")
            try await done(cluster, ["tuple", "write", "after", "[1]"])
            #expect(try await writers.end().failed == 0)
        }
    }

    @Test("Servers are restarted one after another without a failed request") func rollingRestart() async throws {
        try await withCluster(servers: 3) { cluster in
            let writers = try Writers(cluster)
            for name in cluster.names {
                #expect(try await cluster.stop(name) == 0)
                try cluster.start(name)
                try await cluster.waitUntilReady(name)
            }
            let (written, failed, pause) = try await writers.end()
            #expect(failed == 0 && written > 100)
            // The figure is measured apart, on an idle machine.
            #expect(pause < 30, "the longest pause was \(pause) s")
        }
    }

    @Test("A ready server answers searches, although its search file was lost or is another release's")
    func searches() async throws {
        try await withCluster(servers: 3) { cluster in
            let posts = (1...3_000).map {
                #"{"name":"ada","event":"write","message":["ada","birds","wren number \#($0)"]}"# + "\n"
            }.joined()
            let written = try await cluster.run(["import", "-"], input: posts)
            try #require(written.code == 0, "\(written)")
            for (name, isUpgrade) in [("a", true), ("b", false)] {
                #expect(try await cluster.stop(name) == 0)
                if isUpgrade {
                    _ = try cluster.directory.write("", to: "data-\(name)/search.sqlite.boot")
                } else {
                    let data = "\(cluster.directory.path)/data-\(name)"
                    for file in try FileManager.default.contentsOfDirectory(atPath: data)
                    where file.hasPrefix("search.") {
                        try FileManager.default.removeItem(atPath: "\(data)/\(file)")
                    }
                }
                try cluster.start(name)
                try await cluster.waitUntilReady(name)
                let page = Ports.ask("/search?q=wren", port: try cluster.httpPort(name))
                #expect(page.hasPrefix("HTTP/1.1 200") && page.contains("number 3000"), "\(page.prefix(300))")
            }
        }
    }

    @Test("Data directories that were swapped are noticed, and left as they are") func swappedDirectories() async throws
    {
        try await withCluster(servers: 3) { cluster in
            for name in ["b", "c"] { #expect(try await cluster.stop(name) == 0) }
            let path = cluster.directory.path
            let files = FileManager.default
            try files.moveItem(atPath: "\(path)/data-b", toPath: "\(path)/data-x")
            try files.moveItem(atPath: "\(path)/data-c", toPath: "\(path)/data-b")
            try cluster.start("b")
            #expect(try await cluster.waitForEnd("b") == 1)
            #expect(cluster.log("b").contains("was initialised already, as"), "\(cluster.log("b"))")
            try files.moveItem(atPath: "\(path)/data-b", toPath: "\(path)/data-c")
            try files.moveItem(atPath: "\(path)/data-x", toPath: "\(path)/data-b")
            for name in ["b", "c"] { try cluster.start(name) }
            for name in ["b", "c"] { try await cluster.waitUntilReady(name) }
        }
    }
}
