import Foundation
import Testing
import Waiting

/// The demo as a newcomer runs it.
@Suite(.serialized) struct DemoTests {
    /// A demo that runs until it is told otherwise.
    private struct RunningDemo {
        let program: RunningProgram
        let directory: TemporaryDirectory
        private let input = Pipe()

        init(in directory: TemporaryDirectory, base: Int, until text: String = "What to try") async throws {
            self.directory = directory
            program = try RunningProgram(
                ["demo", "--data", "\(directory.path)/demo", "--port-base", String(base)], in: directory, input: input)
            try await program.waitUntil(says: text)
        }

        func type(_ line: String) throws { try input.fileHandleForWriting.write(contentsOf: Data("\(line)\n".utf8)) }

        /// Process ids of the servers, as their logs say.
        var servers: [Int32] {
            ["a", "b", "c"].compactMap { name in
                let log = (try? String(contentsOfFile: "\(directory.path)/demo/\(name).log", encoding: .utf8)) ?? ""
                let line = log.split(separator: "\n").last { $0.contains("pid ") }
                return line?.split(separator: "pid ").last?.split(separator: ",").first.flatMap { Int32($0) }
            }
        }
    }

    private func waitUntilGone(_ pids: [Int32]) async throws {
        try await eventually("the demo's servers are gone") { pids.allSatisfy { kill($0, 0) != 0 } }
    }

    @Test("A demo stops cleanly and keeps its data") func aDemoEndsCleanlyAndFindsAllAsItWas() async throws {
        let directory = try TemporaryDirectory()
        let base = Ports.base(for: 3)
        for round in 1...2 {
            let demo = try await RunningDemo(in: directory, base: base)
            for port in 0..<3 { #expect(demo.program.said.contains("http://127.0.0.1:\(base + 40 + port)/")) }
            let servers = demo.servers
            #expect(servers.count == 3)
            // The first start fills the pages, and the second adds nothing.
            #expect(demo.program.said.contains("posts by invented people") == (round == 1))
            #expect(try await Program.run(["topic", "welcome"], in: directory).output.contains("Welcome!"))
            // No flags: the demo has saved how to reach it.
            if round == 1 {
                let post = try await Program.run(["post", "--user", "me", "--topic", "t", "stays"], in: directory)
                #expect(post.code == 0, "\(post.errors)")
            } else {
                #expect(try await Program.run(["topic", "t"], in: directory).output.contains("stays"))
            }
            kill(servers[1], SIGKILL)
            try await demo.program.waitUntil(says: "server b (pid \(servers[1])) was killed (signal 9)")
            try await demo.program.waitUntil(says: "serve --data \(directory.path)/demo/b --name b --plan")
            #expect(try await Program.run(["timeline"], in: directory).code == 0)
            demo.program.send(SIGINT)
            #expect(try await demo.program.end() == 0, "\(demo.program.said)")
            try await waitUntilGone(servers)
        }
    }

    @Test(
        "A demo goes on if its first admin is created, or a server is killed, while it loads its sample",
        arguments: [false, true])
    func aDemoThatIsUsedAtOnceGoesOn(killsServer: Bool) async throws {
        let directory = try TemporaryDirectory()
        let base = Ports.base(for: 3)
        let demo = try await RunningDemo(in: directory, base: base, until: "leads after")
        try await eventually("the sample has begun") {
            Ports.ask("/api/v1/timelines/public?limit=1", port: base + 40).contains("created_at")
        }
        if killsServer {
            kill(demo.servers[0], SIGKILL)
        } else {
            let arguments = ["admin", "user", "create", "ada", "--role", "admin"]
            let made = try await Program.run(arguments, in: directory, input: AppUser.password)
            #expect(made.code == 0, "\(made.errors)")
        }
        try await demo.program.waitUntil(says: "What to try")
        if killsServer { try await demo.program.waitUntil(says: "was killed (signal 9)") }
        #expect(killsServer || !demo.program.said.contains("incomplete"), "\(demo.program.said)")
        try demo.type("quit")
        #expect(try await demo.program.end() == 0, "\(demo.program.said)")
    }

    @Test("Servers never outlive a demo that is killed") func serversNeverOutliveADemoThatIsKilled() async throws {
        let demo = try await RunningDemo(in: try TemporaryDirectory(), base: Ports.base(for: 3))
        let servers = demo.servers
        #expect(servers.count == 3 && servers.allSatisfy { kill($0, 0) == 0 })
        demo.program.kill()
        try await waitUntilGone(servers)
    }

    @Test("A port in use is named before anything starts") func aPortInUseIsNamedBeforeAnythingStarts() async throws {
        let directory = try TemporaryDirectory()
        let base = Ports.base(for: 3)
        let listener = try Ports.Listener(port: base + 41)
        let result = try await Program.run(
            ["demo", "--data", "demo", "--no-load", "--port-base", String(base)], in: directory)
        withExtendedLifetime(listener) {}
        #expect(result.code == 1)
        #expect(result.errors.contains("port \(base + 41) is in use") && result.errors.contains("--port-base"))
    }

    @Test("The directory of another demo keeps its number of servers")
    func theDirectoryOfAnotherDemoKeepsItsNumberOfServers() async throws {
        let directory = try TemporaryDirectory()
        let base = Ports.base(for: 3)
        let list = "a=127.0.0.1:\(base)"
        #expect(
            try await Program.run(["cluster", "plan", "--servers", list, "--out", "demo/plan"], in: directory).code == 0
        )
        let result = try await Program.run(["demo", "--data", "demo", "--servers", "3"], in: directory)
        #expect(result.code == 1)
        #expect(result.errors.contains("holds a demo of 1 server, and not of 3"), "\(result.errors)")
    }

    @Test("Commands may come by a pipe") func commandsMayComeByAPipe() async throws {
        let directory = try TemporaryDirectory()
        let arguments = ["demo", "--data", "demo", "--no-load", "--port-base", String(Ports.base(for: 3))]
        let input = "kill b\nkill c\ncut a\nstart b\ncut b\nheal\nstart c\nkill b\nquit\n"
        let result = try await Program.run(arguments, in: directory, input: input, within: 120)
        #expect(result.code == 0 && result.output.contains("server b was killed (signal 9). Keep"), "\(result)")
        #expect(result.output.contains("server b waits for a majority"), "\(result)")
        // The cut comes right after the start, and must not end the server.
        #expect(result.output.components(separatedBy: "server b was killed (signal 9)").count == 3, "\(result)")
    }

    @Test("A server that is cut off or paused is left out until `heal`, and the others take posts")
    func cutPauseAndHeal() async throws {
        let directory = try TemporaryDirectory()
        let base = Ports.base(for: 3)
        let demo = try await RunningDemo(in: directory, base: base)
        let pid = demo.servers[1]
        func isReady() -> Bool { Ports.ask("/health", port: base + 41).hasPrefix("HTTP/1.1 200") }
        func isPaused() -> Bool {
            (try? String(contentsOfFile: "/proc/\(pid)/stat", encoding: .utf8))?.contains(") T ") == true
        }
        for command in ["cut", "pause"] {
            // The second command must not undo the first.
            for _ in 1...2 { try demo.type("\(command) b") }
            try await eventually("b is left out") { command == "cut" ? !isReady() : isPaused() }
            let post = try await Program.run(["post", "--user", "me", "--topic", "t", command], in: directory)
            #expect(post.code == 0, "\(post.errors)")
            try demo.type("heal")
            try await eventually("b has caught up") {
                !isPaused() && isReady() && Ports.ask("/topics/t", port: base + 41).contains(command)
            }
        }
        // A paused server must not hold up the end.
        try demo.type("pause b")
        try demo.type("quit")
        #expect(try await demo.program.end() == 0, "\(demo.program.said)")
    }

    @Test("`demo --check` passes all its checks") func theWholeStoryHolds() async throws {
        let directory = try TemporaryDirectory()
        let fortunes = try directory.write(
            "Short.\n%\n" + String(repeating: "Long. ", count: 200) + "\n", to: "fortunes/wise")
        let result = try await Program.run(
            ["demo", "--check", "--fortunes", (fortunes as NSString).deletingLastPathComponent], in: directory,
            within: 300)
        #expect(result.code == 0, "\(result.output)\(result.errors)")
        #expect(result.output.contains("1 quotation too long for one post, so in 3 numbered posts"))
        #expect(result.output.hasSuffix("everything held\n"))
    }
}
