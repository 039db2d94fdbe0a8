import CommandArguments
import Cluster
import ClusterStatus
import Foundation
import Microblog
import PluralNouns
import Raft
import StarlingClient

/// The interactive demo: starts the servers, loads posts, explains what to try, and watches the servers until it is told to end.
struct Demo {
    let cluster: DemoCluster
    let isNew: Bool
    /// The posts to load, or nil to load none.
    let posts: DemoPosts?
    let restarts: Bool

    func run(until signals: StopSignals) async throws {
        try Self.checkPorts(cluster)
        let result: Result<Void, any Error> = await withTaskGroup(of: Result<Void, any Error>.self) { group in
            group.addTask {
                do {
                    try await play()
                    return .success(())
                } catch {
                    return .failure(error)
                }
            }
            group.addTask {
                for await _ in signals.requests { break }
                Terminal.line()
                return .success(())
            }
            let first = await group.next() ?? .success(())
            group.cancelAll()
            return first
        }
        SavedContext(demo: cluster).withdraw()
        Terminal.line("stopping the servers")
        let problems = await cluster.stopAll()
        for problem in problems { Terminal.line("  \(problem)") }
        try result.get()
        guard problems.isEmpty else {
            throw CLIError(.failed, "not every server stopped cleanly; the logs are in \(cluster.directory.path)")
        }
        Terminal.line("the data is in \(cluster.directory.path); `starling demo` continues with it")
    }

    static func checkPorts(_ cluster: DemoCluster) throws(CLIError) {
        for server in cluster.plan.servers {
            for text in [server.clientAddress, server.httpAddress] {
                let address = try ListenAddress(text, "the plan's address of server \(server.name)")
                guard address.isFree else {
                    throw CLIError(
                        .failed,
                        """
                        port \(address.port) is in use: does another demo run? If it is another program's, choose \
                        other ports and \
                        another directory: starling demo --port-base 17440 --data \((cluster.directory.path + "-2").shellWord)
                        """)
                }
            }
        }
    }

    private func play() async throws {
        let clock = ContinuousClock()
        let began = clock.now
        Terminal.line(
            "\(isNew ? "a new cluster" : "the cluster") of \(cluster.names.count, "server") in \(cluster.directory.path)"
        )
        for name in cluster.names { try cluster.start(name) }
        let leader = try await cluster.wait(for: "a leader is elected") { await cluster.leader() }
        Terminal.line("server \(leader) leads after \(Figures.text(clock.now - began))")
        try await cluster.waitUntilReady()
        // Without a writable home directory, `explain` says what commands need.
        _ = try? SavedContext(demo: cluster).offer()
        if let posts { try await load(posts) }
        await explain()
        await watch()
    }

    private func load(_ posts: DemoPosts) async throws {
        try await ClusterAddress(cluster).withClient { client in
            let loader = try posts.fortuneLoader(client)
            do {
                if let loader { try await load(loader) }
                // Load these last, because newcomers see the newest posts first.
                let count = try await posts.loadSamples(into: cluster)
                if count > 0 { Terminal.line("\(Figures.count(count, "post")) by invented people") }
            } catch {
                try Task.checkCancellation()
                // The servers are already open, so somebody may have killed one, or deleted a post of the sample.
                Terminal.lines("the sample is incomplete: \(error)\nThe demo goes on. Its next start tries again.")
            }
        }
    }

    private func load(_ fortunes: FortuneLoader) async throws {
        let bar = ProgressBar("posting fortunes", total: fortunes.total)
        let summary: FortuneLoader.Summary
        do {
            defer { bar.end() }
            summary = try await fortunes.load { bar.show($0) }
        }
        for line in summary.lines { Terminal.line(line) }
    }

    private func explain() async {
        Terminal.line()
        for server in cluster.plan.servers {
            Terminal.line("    http://\(server.httpAddress)/")
        }
        Terminal.line()
        if let address = await setupAddress() {
            FileReaders.takeFromOthers()
            Terminal.lines(
                """
                Open one of these pages: you are signed in as guest, without a password.
                For real accounts and phone apps, create the admin account. That deletes the guest and the sample:

                """)
            Terminal.line("    \(address)")
            Terminal.line()
        }
        await printServers()
        let victim = cluster.plan.servers.first?.name ?? "a"
        let (target, outcome) =
            cluster.plan.servers.count >= 3
            ? ("any server, the leader too", "keep posting and reading")
            : ("a server", "with fewer than three servers, nobody can post meanwhile")
        let program = CommandLine.arguments.first ?? "starling"
        if let problem = problemOfCommands() {
            let files = cluster.directory
            Terminal.lines(
                """

                Commands without flags \(problem). For this one, say first:
                  export STARLING_CLIENT_FILE=\(files.clientFile) \
                STARLING_OPERATOR_FILE=\(files.operatorFile ?? "")
                """)
        }
        Terminal.lines(
            """

            What to try:
              post, like, reply and follow at one page, and see it at another; look at /cluster
              \(program) post --user ada "Good morning"
              \(program) timeline --limit 3
              \(program) cluster status
              kill \(target): kill -9 PID, or type here: kill \(victim)
              \(outcome); then restart it and watch it catch up: start \(victim)
            Type here: status, kill NAME, stop NAME, start NAME, cut NAME, pause NAME, heal, quit. Ctrl-C stops everything.

            """)
    }

    /// Describes why commands without flags miss this cluster; nil if they connect to it.
    private func problemOfCommands() -> String? {
        guard let settings = try? Settings(flags: [:], config: nil) else { return nil }
        if let found = try? ClusterAddress(settings, as: .nobody), found.cluster == cluster.plan.cluster.rawValue {
            return nil
        }
        let leading = settings.rank(of: .clientFile) <= settings.rank(of: .servers) ? Setting.clientFile : .servers
        guard let source = settings.values[leading]?.source else { return "do not find this cluster" }
        return "speak with another cluster (\(source.text))"
    }

    /// The address at which people make the first account, or nil if there is one.
    private func setupAddress() async -> String? {
        let files = cluster.directory
        guard let operatorFile = files.operatorFile, let server = cluster.plan.servers.first,
            let options = try? ConnectionOptions.parse([
                "--client-file", files.clientFile, "--operator-file", operatorFile,
            ])
        else { return nil }
        let isNew = try? await OperatorStore.use(options) { try await $0.accounts.confirmNoAccounts() }
        guard isNew == true else { return nil }
        return "http://\(server.httpAddress)/setup?secret=\(cluster.setupSecret)"
    }

    /// Prints a line for each server, with its role, process id and progress.
    private func printServers() async {
        var table = Table(
            ("", .left), ("SERVER", .left), ("ROLE", .left), ("PID", .right), ("APPLIED", .right), ("PAGE", .left))
        for server in cluster.plan.servers {
            let own = await cluster.status(at: server.name)?.own
            let applied = own?.appliedIndex.map { Figures.grouped(Int(clamping: $0.rawValue)) }
            let pid = cluster.pid(server.name)
            table.add(
                own.map(ClusterStatus.mark) ?? "✗", server.name,
                own?.role.rawValue ?? (pid == nil ? "not running" : "not answering"),
                pid.map { String($0) } ?? "-", applied ?? "-",
                "http://\(server.httpAddress)/")
        }
        for line in table.lines { Terminal.line(line) }
    }

    // MARK: Watching

    /// Runs until the command `quit`, or Ctrl-D at a terminal, or until the task is cancelled.
    private func watch() async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask {
                for await departure in cluster.departures { await tell(departure) }
            }
            group.addTask {
                // Another demo may be saved, and end before this one.
                while (try? await Task.sleep(for: .seconds(1))) != nil { _ = try? SavedContext(demo: cluster).offer() }
            }
            group.addTask {
                let hasPerson = Terminal.isInForeground
                if DemoConsole.isOpen {
                    for await line in DemoConsole.lines() {
                        guard await obey(line) else { return }
                    }
                }
                // The end of a pipe or file ends only the commands. So the demo also runs without any input.
                if !hasPerson { for await _ in AsyncStream<Void>.makeStream().stream {} }
            }
            // The other two tasks never end by themselves, so this waits for the end of the input.
            await group.next()
            group.cancelAll()
        }
    }

    private func tell(_ departure: DemoCluster.Departure) async {
        let name = departure.name
        Terminal.line("server \(name) (pid \(departure.pid)) \(departure.exit.text)")
        if case .code = departure.exit { Terminal.lines("it said:\n\(cluster.directory.logTail(name))") }
        if restarts {
            try? await Task.sleep(for: .seconds(1))
            if !Task.isCancelled { start(name) }
        } else {
            Terminal.lines("restart it here with: start \(name)\nor in another terminal: \(cluster.command(name))")
        }
    }

    private func start(_ name: String) {
        do throws(CLIError) {
            try cluster.start(name)
            Terminal.line("server \(name) starts: pid \(cluster.pid(name).map { String($0) } ?? "-")")
        } catch {
            Terminal.lines(error.text)
        }
    }

    /// - Returns: false if the demo should end.
    private func obey(_ line: String) async -> Bool {
        let words = line.split(separator: " ").map(String.init)
        switch (words.first, words.dropFirst().first) {
        case (nil, _): break
        case ("quit", _), ("exit", _): return false
        case ("status", _): await printServers()
        case ("start", let name?) where cluster.names.contains(name):
            if cluster.pid(name) == nil {
                start(name)
                await tellWhenReady(name)
            } else {
                Terminal.line("server \(name) runs already")
            }
        case ("kill", let name?) where cluster.names.contains(name):
            let exit = await cluster.kill(name)
            Terminal.line("server \(name) \(exit?.text ?? "does not run"). Keep posting; then: start \(name)")
        case ("stop", let name?) where cluster.names.contains(name):
            let exit = await cluster.stop(name)
            Terminal.line("server \(name) \(exit?.text ?? "does not run"). Keep posting; then: start \(name)")
        case ("cut", let name?) where cluster.names.contains(name):
            let state =
                cluster.harm(name, by: .cut) ? "is cut off from the others, but serves its pages" : "does not run"
            Terminal.line("server \(name) \(state). Compare /cluster at each server; then: heal")
        case ("pause", let name?) where cluster.names.contains(name):
            let state = cluster.harm(name, by: .pause) ? "stands still, and its connections stay open" : "does not run"
            Terminal.line("server \(name) \(state). Keep posting; then: heal")
        case ("heal", nil):
            cluster.heal()
            Terminal.line("no server is cut off or paused")
        default:
            Terminal.line(
                "type status, kill NAME, stop NAME, start NAME, cut NAME, pause NAME, heal, quit; names are "
                    + "\(cluster.names.joined(separator: ", "))"
            )
        }
        return true
    }

    private func tellWhenReady(_ name: String) async {
        let clock = ContinuousClock()
        let began = clock.now
        while cluster.pid(name) != nil, !Task.isCancelled, clock.now - began < .seconds(30) {
            // The next command waits for this one, and may be what brings the majority back.
            if !cluster.hasMajority, await cluster.isAlive(name) {
                return Terminal.line("server \(name) waits for a majority: start another server, or heal")
            }
            if await cluster.isReady(name) {
                return Terminal.line("server \(name) has caught up after \(Figures.text(clock.now - began))")
            }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }
}

extension ClusterAddress {
    /// Connects to a demo's own cluster.
    init(_ cluster: DemoCluster, startingAt name: String? = nil) throws(CLIError) {
        timeout = 10_000
        startsAnywhere = name == nil
        self.cluster = cluster.plan.cluster.rawValue
        let servers = cluster.plan.servers
        let first = servers.firstIndex { $0.name == name } ?? 0
        endpoints = []
        for server in servers[first...] + servers[..<first] {
            guard let endpoint = ServerEndpoint(server.clientAddress, publicKey: server.publicKey) else {
                throw CLIError(.failed, "the plan's client address \(server.clientAddress) is not HOST:PORT")
            }
            endpoints.append(endpoint)
        }
    }
}
