import Foundation
import Testing
import Waiting

/// Servers of the built program on this machine. `end` must be called.
final class TestCluster {
    let directory: TemporaryDirectory
    let names: [String]
    let base: Int
    private let host: String
    private var running: [String: RunningProgram] = [:]
    /// Whether the test has killed or signalled a server. Until then, the cluster must always have a leader.
    private(set) var hasFault = false
    /// Whether servers find ffmpeg. They then convert a trial clip, which more than doubles the cost of a start.
    var takesVideo = false

    /// - Parameter host: of IPv6 in brackets.
    init(servers count: Int, host: String = "127.0.0.1") async throws {
        self.host = host
        directory = try TemporaryDirectory()
        names = Array(["a", "b", "c", "d", "e"].prefix(count))
        base = Ports.base(for: count)
        let list = names.enumerated().map { "\($0.element)=\(host):\(base + $0.offset)" }.joined(separator: ",")
        let result = try await Program.run(["cluster", "plan", "--servers", list, "--out", "plan"], in: directory)
        try #require(result.code == 0, "\(result.errors)")
    }

    /// Reaches the servers of another test cluster from a new directory, and cannot stop them.
    init(sharing other: TestCluster) throws {
        host = other.host
        directory = try TemporaryDirectory()
        names = other.names
        base = other.base
        for file in ["plan"] + names.map({ "\($0).log" }) {
            try FileManager.default.createSymbolicLink(
                atPath: "\(directory.path)/\(file)", withDestinationPath: "\(other.directory.path)/\(file)")
        }
    }

    func clientAddress(_ name: String) -> String { "\(host):\(base + 20 + (names.firstIndex(of: name) ?? 0))" }
    func httpAddress(_ name: String) -> String { "\(host):\(base + 40 + (names.firstIndex(of: name) ?? 0))" }

    func httpPort(_ name: String) throws -> Int { base + 40 + (try #require(names.firstIndex(of: name))) }

    /// At their usual cost, passwords would take much of a test's time.
    func serveArguments(_ name: String) -> [String] {
        [
            "serve", "--data", "data-\(name)", "--name", name, "--plan", "plan/\(name).plan.json", "--password-rounds",
            "10",
        ]
    }

    func log(_ name: String) -> String {
        (try? String(contentsOfFile: "\(directory.path)/\(name).log", encoding: .utf8)) ?? ""
    }

    func start(_ name: String, _ more: [String] = []) throws {
        try launch(name, serveArguments(name) + more)
    }

    /// A server that no plan knows asks the cluster to be added.
    /// - Returns: the first of its three ports.
    @discardableResult
    func startJoining(_ name: String, base: Int? = nil, _ more: [String] = []) throws -> Int {
        let base = base ?? Ports.base()
        try launch(
            name,
            [
                "serve", "--data", "data-\(name)", "--name", name, "--join", clientAddress("a"), "--client-file",
                "plan/client.json", "--peer", "127.0.0.1:\(base)", "--client", "127.0.0.1:\(base + 20)", "--http",
                "127.0.0.1:\(base + 40)",
            ] + more)
        return base
    }

    /// Waits until a server has said something so many times.
    func waitUntil(_ name: String, says text: String, times: Int = 1, within seconds: Double = 90) async throws {
        try await #require(running[name]).waitUntil(says: text, times: times, within: seconds)
    }

    /// Waits for a server to end by itself.
    /// - Returns: how.
    func waitForEnd(_ name: String) async throws -> Int32? { try await running[name]?.end() }

    /// - Parameter limits: what the shell's `ulimit` is told first.
    /// - Parameter program: the path of another program than the built one.
    func launch(
        _ name: String, _ arguments: [String], environment: [String: String] = [:], limits: String? = nil,
        program: String? = nil, input: Pipe? = nil
    ) throws {
        let program = try program ?? Program.executable().path
        let shell = limits.map { ["-c", "ulimit \($0) && exec \"$0\" \"$@\"", program] } ?? []
        let environment = environment.merging(takesVideo ? [:] : ["PATH": "/nonexistent"]) { own, _ in own }
        running[name] = try RunningProgram(
            at: limits == nil ? program : "/bin/sh", shell + arguments, in: directory, environment: environment,
            input: input, log: name)
    }

    /// All servers, until each is ready.
    func startAll(_ more: [String] = []) async throws {
        for name in names { try start(name, more) }
        for name in names { try await waitUntilReady(name) }
    }

    func waitUntilReady(_ name: String, within seconds: Double = 90) async throws {
        let port = base + 40 + (names.firstIndex(of: name) ?? 0)
        func notReady() -> RunningProgram.NotSaid {
            RunningProgram.NotSaid(description: "server \(name) is not ready; it said:\n\(log(name))")
        }
        do {
            try await eventually("\(name) is ready", within: .seconds(seconds)) {
                // Unlike `/writez`, this route exists in all releases.
                if Ports.ask("/health", port: port).hasPrefix("HTTP/1.1 200") { return true }
                guard running[name]?.isRunning == true else { throw notReady() }
                return false
            }
        } catch is NeverCameTrue {
            throw notReady()
        }
    }

    func send(_ signal: Int32, to name: String) {
        hasFault = true
        running[name]?.send(signal)
    }

    func kill(_ name: String) {
        hasFault = true
        running[name]?.kill()
    }

    func pid(_ name: String) -> Int32? { running[name]?.pid }

    /// - Returns: how it ended.
    func stop(_ name: String) async throws -> Int32? {
        send(SIGTERM, to: name)
        return try await waitForEnd(name)
    }

    func end() {
        for program in running.values { program.send(SIGKILL) }
        running = [:]
    }

    /// The environment that a command needs to reach this cluster.
    func environment(at servers: [String]? = nil) -> [String: String] {
        [
            "STARLING_SERVERS": (servers ?? names).map(clientAddress).joined(separator: ","),
            "STARLING_CLIENT_FILE": "\(directory.path)/plan/client.json",
            "STARLING_OPERATOR_FILE": "\(directory.path)/plan/operator.json",
            // An election on a busy machine may take longer than people would wait.
            "STARLING_REQUEST_TIMEOUT": "30",
        ]
    }

    /// Runs a command that speaks with this cluster.
    func run(
        _ arguments: [String], at servers: [String]? = nil, environment more: [String: String] = [:],
        input: String = ""
    ) async throws -> Program.Result {
        try await Program.run(
            arguments, in: directory, environment: environment(at: servers).merging(more) { _, own in own },
            input: input)
    }

    /// Runs a command until its result fulfils a condition, because a server or its index learns some things later.
    ///
    /// A run that finds nothing yet is only a wait. Other failed runs are reported as retries, and an unavailable cluster
    /// fails the test unless it has a fault.
    func run(
        _ arguments: [String], at servers: [String]? = nil, environment: [String: String] = [:],
        file: String = #fileID, line: Int = #line, until holds: (Program.Result) -> Bool
    ) async throws -> Program.Result {
        let notFound: Int32 = 3
        let unavailable: Int32 = 5
        var failures: [Program.Result] = []
        defer {
            if let first = failures.first {
                let reason = first.errors.prefix { $0 != "\n" }
                Retries.note("\(failures.count) failures, such as: \(reason)", file: file, line: line)
            }
        }
        return try await eventually("`\(arguments.joined(separator: " "))` has the expected result") {
            let result = try await run(arguments, at: servers, environment: environment)
            if holds(result) { return result }
            try #require(hasFault || result.code != unavailable, "\(result)")
            if ![0, notFound].contains(result.code) { failures.append(result) }
            return nil
        }
    }
}

/// Gives the body a cluster that runs, and ends it.
func withCluster(
    servers: Int, takesVideo: Bool = false, _ more: [String] = [], _ body: (TestCluster) async throws -> Void
) async throws {
    let cluster = try await TestCluster(servers: servers)
    defer { cluster.end() }
    cluster.takesVideo = takesVideo
    try await cluster.startAll(more)
    try await body(cluster)
}
