import Foundation
import Glibc
import HTTPServer

/// The systemd unit `starling-up`. Its supervisor starts a server that has ended with the program that is installed.
struct UpService: ServerService {
    let unit = SystemdUnit(name: "starling-up.service")

    func servers() async throws -> [RunningServer] {
        var servers: [RunningServer] = []
        for (pid, settings) in try processes() {
            guard let name = settings[.name] else { continue }
            servers.append(await RunningServer(name: name, pid: pid, settings: settings))
        }
        return servers.sorted { $0.name < $1.name }
    }

    func restart(_ server: RunningServer) async throws {
        if server.mustBeKilled { try await server.killIfNeeded() } else { kill(server.pid, SIGTERM) }
        let deadline = ContinuousClock.now + .seconds(GatewayLimits.stopTransferSeconds + 300)
        while ContinuousClock.now < deadline {
            // The supervisor notifies nobody.
            try await Task.sleep(for: .milliseconds(200))
            if kill(server.pid, 0) != 0, await server.answers() { return }
        }
        throw CLIError(
            .failed, "server \(server.name) does not serve after five minutes: see `sudo journalctl -u starling-up`")
    }

    /// The supervisor's children. It passes their settings in the environment.
    private func processes() throws -> [(pid: pid_t, settings: [Setting: String])] {
        guard let supervisor = try unit.mainProcess() else { return [] }
        let all = try FileManager.default.contentsOfDirectory(atPath: "/proc").compactMap { pid_t($0) }
        return all.filter { SystemFile.text("/proc/\($0)/status").contains("\nPPid:\t\(supervisor)\n") }.map { pid in
            let variables = SystemFile.text("/proc/\(pid)/environ").split(separator: "\0")
            var settings: [Setting: String] = [:]
            for setting in Setting.allCases {
                let prefix = setting.environmentName + "="
                settings[setting] = variables.first { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
            }
            return (pid, settings)
        }
    }
}
