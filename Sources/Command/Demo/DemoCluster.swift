import Cluster
import ClusterStatus
import Foundation
import HTTPServer
import Microblog
import OutgoingHTTP
import Synchronization

/// The servers of a demo. Each one is a process of this very program.
final class DemoCluster: Sendable {
    struct Departure: Sendable {
        var name: String
        var pid: pid_t
        var exit: ChildExit
    }

    let directory: DemoDirectory
    let plan: ClientPlan
    private let transport: TransportName
    /// Servers that have ended unexpectedly.
    let departures: AsyncStream<Departure>
    private let departed: AsyncStream<Departure>.Continuation
    private let executable: String
    private let environment: [String: String]
    /// The secret with which people make the first account.
    let setupSecret = Secret(prefix: "").text
    private let children = Mutex<[String: ChildProcess]>([:])
    private let expected = Mutex<Set<pid_t>>([])

    /// The processes that are cut off, and those that are paused. A new process is neither.
    private let harmed = Mutex<[Harm: Set<pid_t>]>([:])

    enum Harm { case cut, pause }

    init(_ directory: DemoDirectory, _ plan: ClientPlan, _ transport: TransportName) throws {
        self.directory = directory
        self.plan = plan
        self.transport = transport
        if transport == .http { try directory.makeCertificates(plan) }
        (departures, departed) = AsyncStream.makeStream()
        executable = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        // The user's own settings are for other servers.
        var environment = ProcessInfo.processInfo.environment.filter { !$0.key.hasPrefix("STARLING_") }
        environment["XDG_CONFIG_HOME"] = directory.path
        environment[Setting.setupSecret.environmentName] = setupSecret
        environment[Setting.memoryMebibytes.environmentName] = ServerMemory.share(of: plan.servers.count)
        self.environment = environment
    }

    var names: [String] { plan.servers.map(\.name) }

    func server(_ name: String) -> PlannedServer? { plan.servers.first { $0.name == name } }

    func pid(_ name: String) -> pid_t? {
        children.withLock { $0[name] }.flatMap { $0.isRunning ? $0.pid : nil }
    }

    var running: [String] { names.filter { pid($0) != nil } }

    // MARK: Starting and ending

    private func arguments(_ name: String) -> [String] {
        ["serve", "--data", directory.data(name), "--name", name, "--plan", directory.planFile(name), "--demo"]
            + (transport == .http ? ["--transport", "http"] : [])
    }

    /// The command with which a person can start the server again.
    func command(_ name: String) -> String {
        ([executable] + arguments(name)).map { $0.contains(" ") ? "'\($0)'" : $0 }.joined(separator: " ")
    }

    func start(_ name: String) throws(CLIError) {
        let child = try ChildProcess(
            executable, arguments(name) + ["--ends-with-input"], environment: environment, log: directory.log(name))
        children.withLock { $0[name] = child }
        Task {
            let exit = await child.exit()
            guard !expected.withLock({ $0.contains(child.pid) }) else { return }
            departed.yield(Departure(name: name, pid: child.pid, exit: exit))
        }
    }

    /// - Returns: how the server ended, or nil if it was not running.
    @discardableResult
    func kill(_ name: String) async -> ChildExit? {
        guard let child = children.withLock({ $0[name] }), child.isRunning else { return nil }
        _ = expected.withLock { $0.insert(child.pid) }
        child.send(SIGKILL)
        return await child.exit()
    }

    /// - Returns: how the server ended, or nil if it was not running.
    @discardableResult
    func stop(_ name: String) async -> ChildExit? {
        guard let child = children.withLock({ $0[name] }), child.isRunning else { return nil }
        _ = expected.withLock { $0.insert(child.pid) }
        child.send(SIGCONT)
        return await child.stop(within: .seconds(GatewayLimits.stopTransferSeconds + 10))
    }

    /// - Returns: false if the server is not running.
    func harm(_ name: String, by harm: Harm) -> Bool {
        guard let child = children.withLock({ $0[name] }), child.isRunning else { return false }
        if harmed.withLock({ $0[harm, default: []].insert(child.pid).inserted }) {
            child.send(harm == .cut ? SIGUSR2 : SIGSTOP)
        }
        return true
    }

    /// Whether most servers run, and are neither cut off nor paused.
    var hasMajority: Bool {
        let unwell = harmed.withLock { Set($0.values.joined()) }
        return names.compactMap(pid).count { !unwell.contains($0) } * 2 > names.count
    }

    /// Ends all cuts and pauses.
    func heal() {
        let former = harmed.withLock { all in
            defer { all = [:] }
            return all
        }
        for child in children.withLock({ Array($0.values) }) where child.isRunning {
            if former[.pause]?.contains(child.pid) == true { child.send(SIGCONT) }
            if former[.cut]?.contains(child.pid) == true { child.send(SIGUSR2) }
        }
    }

    /// Stops all servers at the same time.
    /// - Returns: a sentence for each server that did not end normally.
    func stopAll() async -> [String] {
        await withTaskGroup(of: String?.self) { group in
            for name in names {
                group.addTask { [self] in
                    // A server that is still starting does not handle the signal yet, and has nothing to finish.
                    guard let exit = await stop(name), exit != .code(0), exit != .signal(SIGTERM) else { return nil }
                    return "server \(name) \(exit.text)"
                }
            }
            return await group.reduce(into: []) { if let text = $1 { $0.append(text) } }
        }
    }

    // MARK: Asking

    /// Sends a request to one server, and does not try others.
    /// - Parameters:
    ///   - address: the server's HTTP address, such as `127.0.0.1:7480`.
    ///   - body: JSON for a POST request, or nil for a GET request.
    static func ask(
        _ address: String, _ path: String, body: String? = nil, within time: Duration = .seconds(5)
    ) async throws -> OutgoingReply {
        try await PageServer("http://\(address)").send(path, body: body, within: time)
    }

    /// The cluster's status as one server sees it, or nil if that server does not answer.
    func status(at name: String) async -> ClusterStatus? {
        guard let server = server(name),
            let response = try? await Self.ask(server.httpAddress, "/v1/cluster", within: .seconds(2)),
            response.status == 200
        else { return nil }
        return try? ClusterStatus.read(String(decoding: response.body, as: UTF8.self))
    }

    func isReady(_ name: String) async -> Bool { await passes("/writez", name) }

    /// Whether the server has started. Until then, the signal for a cut would end it.
    func isAlive(_ name: String) async -> Bool { await passes("/livez", name) }

    private func passes(_ path: String, _ name: String) async -> Bool {
        guard let server = server(name) else { return false }
        return (try? await Self.ask(server.httpAddress, path, within: .seconds(2)))?.status == 200
    }

    /// The server that considers itself the leader.
    func leader() async -> String? {
        for name in running {
            if let status = await status(at: name), status.leader == name { return name }
        }
        return nil
    }

    /// Repeats a question until the answer is not nil.
    /// - Throws: if the time is up, or a server has ended unexpectedly.
    func wait<Answer>(
        for what: String, within time: Duration = .seconds(30), _ ask: () async throws -> Answer?
    ) async throws -> Answer {
        let clock = ContinuousClock()
        let deadline = clock.now + time
        while true {
            if let answer = try await ask() { return answer }
            try Task.checkCancellation()
            try checkChildren()
            guard clock.now < deadline else {
                throw CLIError(
                    .failed, "\(what): not so after \(Figures.text(time)). The logs are in \(directory.path).")
            }
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    private func checkChildren() throws(CLIError) {
        let expected = expected.withLock { $0 }
        for (name, child) in children.withLock({ $0 }).sorted(by: { $0.key < $1.key })
        where !child.isRunning && !expected.contains(child.pid) {
            throw CLIError(
                .failed, "server \(name) (pid \(child.pid)) has ended; it said:\n\(directory.logTail(name))")
        }
    }

    /// Waits until every running server knows the leader and has caught up.
    func waitUntilReady(within time: Duration = .seconds(60)) async throws {
        for name in running {
            _ = try await wait(for: "server \(name) is ready", within: time) { await isReady(name) ? true : nil }
        }
    }
}
