import Foundation
import HTTPServer

/// The systemd unit `starling@NAME`.
struct Service: ServerService {
    let name: String
    private let systemctl = SystemTool("/usr/bin/systemctl")
    var unit: SystemdUnit { SystemdUnit(name: "starling@\(name).service") }

    init(_ name: String) { self.name = name }

    static func running() throws(CLIError) -> [Service] {
        try SystemdUnit.running("starling@*.service").map {
            Service(String($0.dropFirst("starling@".count).dropLast(".service".count)))
        }
    }

    /// The service's server, if it has a process.
    func servers() async throws -> [RunningServer] {
        guard let pid = try unit.mainProcess() else { return [] }
        let paths = ServicePaths()
        var settings = (try? ConfigFile(path: paths.settings(of: name)).values) ?? [:]
        settings[.data] = paths.data(of: name)
        return [await RunningServer(name: name, pid: pid, settings: settings)]
    }

    /// Whether systemd runs the service, or is about to start it again. Then it may also hold the ports of the pages open.
    var isUp: Bool { !["inactive", "failed", nil].contains((try? state())?["ActiveState"]) }

    private func state() throws(CLIError) -> [String: String] {
        let shown = try systemctl.run(["show", unit.name, "-p", "ActiveState,SubState,StatusText,NRestarts,Result"])
        var state: [String: String] = [:]
        for line in shown.output.split(separator: "\n") {
            let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            if parts.count == 2 { state[parts[0]] = parts[1] }
        }
        return state
    }

    /// Starts the service now and at every start of the machine. Shows its progress until it serves.
    func start(restart: Bool) async throws {
        let enabled = try systemctl.run(["enable", "--quiet", unit.name])
        guard enabled.code == 0 else {
            throw CLIError(
                .failed, "the service cannot be enabled: \(enabled.output.trimmingCharacters(in: .newlines))")
        }
        if restart, let server = try await servers().first { return try await self.restart(server) }
        try await run(restart ? "restart" : "start")
    }

    func restart(_ server: RunningServer) async throws {
        try await server.killIfNeeded()
        try await run("restart")
    }

    private func run(_ verb: String) async throws {
        let began = Int(Date().timeIntervalSince1970)
        // `NRestarts` may still count failures from before the settings were corrected.
        _ = try systemctl.run(["reset-failed", unit.name])
        _ = try systemctl.run([verb, "--no-block", unit.name])
        var said = ""
        let deadline = ContinuousClock.now + .seconds(GatewayLimits.stopTransferSeconds + 300)
        // `--no-block` returns before systemd has begun.
        try await Task.sleep(for: .milliseconds(200))
        while true {
            let state = try state()
            if state["ActiveState"] == "active" { return }
            if state["ActiveState"] == "failed" || (state["NRestarts"].flatMap { Int($0) } ?? 0) > 1 {
                throw CLIError(.failed, "server \(name) does not start:\n\(reason(since: began))")
            }
            guard ContinuousClock.now < deadline else {
                throw CLIError(
                    .failed,
                    "server \(name) does not serve after five minutes: see `sudo journalctl -u starling@\(name)`")
            }
            // Until the stop is over, the status text says that the server runs.
            let isStopping = state["ActiveState"] == "deactivating"
            let status = isStopping ? "server \(name) is stopping" : state["StatusText"] ?? ""
            if !status.isEmpty, status != said { Terminal.progress("  \(status)\n") }
            said = status
            // `systemctl` cannot wait for a change of the unit's status text.
            try await Task.sleep(for: .milliseconds(200))
        }
    }

    /// Stops the service, also for later starts of the machine.
    func disable() async throws {
        for server in try await servers() { try await server.killIfNeeded() }
        try disableUnit()
    }

    /// Swift 6.3.1 has crashed in release builds with this code inside the async function.
    @inline(never)
    private func disableUnit() throws {
        let result = try systemctl.run(["disable", "--quiet", "--now", unit.name])
        guard result.code == 0 else {
            throw CLIError(
                .failed, "the service cannot be stopped: \(result.output.trimmingCharacters(in: .newlines))")
        }
        _ = try systemctl.run(["reset-failed", unit.name])
    }

    /// The error with which the server ended.
    /// - Parameter began: seconds since 1970.
    private func reason(since began: Int) -> String {
        let journal = SystemTool("/usr/bin/journalctl")
        // The server's last lines may still be on their way.
        _ = try? journal.run(["--sync"])
        // `_SYSTEMD_UNIT` finds what the server wrote. `-u` would add what systemd says about it.
        let log = try? journal.run([
            "_SYSTEMD_UNIT=\(unit.name)", "--since", "@\(began)", "-n", "100", "-o", "json",
            "--output-fields=_PID,MESSAGE", "--quiet", "--no-pager",
        ])
        return Self.error(in: log?.output ?? "") ?? "see `sudo journalctl -u starling@\(name)`"
    }

    private struct JournalEntry: Decodable {
        var process: String
        var message: String

        enum CodingKeys: String, CodingKey {
            case process = "_PID"
            case message = "MESSAGE"
        }
    }

    /// Finds the last error of a server that systemd may have started several times.
    /// - Parameter journal: a JSON object in each line.
    static func error(in journal: String) -> String? {
        let entries = journal.split(separator: "\n").compactMap {
            try? JSONDecoder().decode(JournalEntry.self, from: Data($0.utf8))
        }.filter {
            // libdispatch says this at each start, because the service may not change priorities.
            !$0.message.hasPrefix("Failed to set thread priority")
        }
        let mark = "starling: "
        guard let first = entries.lastIndex(where: { $0.message.hasPrefix(mark) }) else {
            return entries.isEmpty ? nil : entries.suffix(5).map(\.message).joined(separator: "\n")
        }
        // An error may have several lines. Others may be of the next start.
        let lines = entries[first...].filter { $0.process == entries[first].process }.map(\.message)
        return String(lines.joined(separator: "\n").dropFirst(mark.count))
    }
}
