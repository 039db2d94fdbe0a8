import CommandArguments
import Cluster
import Foundation
import Glibc
import PluralNouns
import WebBasics

struct UpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "up", abstract: "Start the servers of this machine, and restart them when they fail.",
        discussion: """
              starling up -c cluster.yaml

            Starts the servers that the file lists. A server that exits is restarted after half a second; the delay doubles \
            each time, up to 30 s. A server that hangs is stopped and restarted: it hangs if its main thread has not \
            answered for 10 s, or, while it starts, if it has logged nothing for ten minutes. Ctrl-C or SIGTERM stops all \
            servers cleanly; if this program dies, they stop by themselves. Each log has at most 64 MiB, and as much again \
            in NAME.log.1. Under systemd, SIGHUP restarts one server after another. A cluster.yaml:

              defaults:
                open: yes
              servers:
                - name: a
                  plan: a.plan.json

            A server can have every setting of `starling serve`. Paths are relative to the file. The directories `data` and \
            `logs` are beside it, unless it names others. Check it with `starling config validate cluster.yaml`.
            """)

    @Option(name: [.customShort("c"), .customLong("config")], help: ArgumentHelp("The file.", valueName: "file"))
    var file: String

    func run() async throws {
        let manager = ServiceManager(ProcessInfo.processInfo.environment)
        // A service manager uses SIGHUP for a reload. Without one, SIGHUP says that the terminal is gone.
        let signals = StopSignals(hangsUp: manager == nil)
        let (reloads, reload) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let reloading = manager.map { _ in signalSource(SIGHUP) { reload.yield() } }
        defer { reloading?.cancel() }
        let file = try UpFile(path: DemoCommand.absolute(self.file))
        // Other problems may pass, such as a disk that is not mounted yet. The servers are restarted until then.
        let mistakes = await file.problems().filter { $0.exitCode == .wrongUsage }
        guard mistakes.count < file.servers.count else {
            throw CLIError(.wrongUsage, mistakes.map(\.text).joined(separator: "\n"))
        }
        // The other servers have to run even so.
        for mistake in mistakes { say(mistake.text) }
        let watchdogs = try Self.watchdogs(file)
        say("starts \(watchdogs.map(\.name).joined(separator: ", ")), as \(file.path) says")
        await withTaskGroup(of: Void.self) { group in
            group.addTask {
                for await _ in signals.requests { break }
                guard !Task.isCancelled else { return }
                manager?.tell("STOPPING=1")
                say("stopping all servers (a second signal stops them at once)")
                for watchdog in watchdogs { watchdog.stop() }
            }
            group.addTask { await tell(manager, of: watchdogs) }
            group.addTask {
                for await _ in reloads {
                    say("restarting all servers, one after another")
                    // One at a time, so that the others serve meanwhile. After an upgrade, each server starts with the new program.
                    for watchdog in watchdogs { await watchdog.restart() }
                }
            }
            group.addTask {
                let logs = watchdogs.map { LogRotation(path: $0.log) }
                while !Task.isCancelled {
                    for log in logs { log.perform() }
                    try? await Task.sleep(for: .seconds(60))
                }
            }
            await withTaskGroup(of: Void.self) { servers in
                for watchdog in watchdogs { servers.addTask { await watchdog.run() } }
            }
            group.cancelAll()
        }
        say("all servers have ended")
        for watchdog in watchdogs where watchdog.finalExit == .code(ExitCode.wrongUsage.rawValue) {
            throw CLIError(
                .wrongUsage, "server \(watchdog.name) cannot be started with its settings; see \(watchdog.log)")
        }
        if watchdogs.allSatisfy({ $0.finalExit == .code(ExitCode.removed.rawValue) }) {
            throw CLIError(.removed, "all servers of this machine were removed from their cluster")
        }
    }

    /// Reports ready when all servers serve. Afterwards it reports only that this program runs, because it watches
    /// the servers itself.
    private func tell(_ manager: ServiceManager?, of watchdogs: [Watchdog]) async {
        guard let manager else { return }
        while !Task.isCancelled, !watchdogs.allSatisfy({ $0.isServing || $0.finalExit != nil }) {
            // Polling is precise enough: a start takes seconds.
            try? await Task.sleep(for: .milliseconds(100))
        }
        guard !Task.isCancelled else { return }
        manager.tell("READY=1", "STATUS=\(watchdogs.count, "server serves", "servers serve")")
        await manager.keepTelling { true }
    }

    private static func watchdogs(_ file: UpFile) throws -> [Watchdog] {
        let executable = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        do {
            try FileManager.default.createDirectory(atPath: file.logs, withIntermediateDirectories: true)
        } catch {
            throw CLIError(
                .failed, "\(file.logLocation): \(file.logs) cannot be made: \(error.localizedDescription)")
        }
        return file.servers.map { Watchdog($0, of: file, executable: executable, say: say) }
    }
}

/// Prints a line with the time.
@Sendable private func say(_ sentence: String) {
    Terminal.line("\(Timestamp.now)  \(sentence)")
}
