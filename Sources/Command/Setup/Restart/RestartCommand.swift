import CommandArguments
import Foundation
import Glibc

/// A service of the package that runs one or more servers.
protocol ServerService {
    var unit: SystemdUnit { get }
    func servers() async throws -> [RunningServer]
    /// Returns when the server runs again.
    func restart(_ server: RunningServer) async throws
}

struct RestartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart",
        abstract: "Restart the servers of this machine, each when the cluster can do without it.",
        discussion: """
              sudo starling operator restart

            Restarts the running servers of the units starling@NAME and starling-up, one after another, with the program \
            that is installed. The package does this in an upgrade. A server goes on unchanged, and the exit code is 1, if \
            `starling cluster may-stop` does not agree in time. A server of release 0.3.0 is killed, because its clean \
            stop can delete old posts.
            """)

    @Option(help: ArgumentHelp("How long to wait until a server may stop.", valueName: "seconds"))
    var wait = 60
    @Flag(help: "Restart even if that interrupts the site.")
    var force = false

    func validate() throws { try checkRange("--wait", wait, in: 0...86_400) }

    func run() async throws {
        guard FileManager.default.fileExists(atPath: "/run/systemd/system") else {
            throw CLIError(
                .failed, "this machine does not run systemd: ask `starling cluster may-stop`, and restart by hand")
        }
        guard geteuid() == 0 else { throw CLIError(.notPermitted, "only root can restart a service: use sudo") }
        var services: [any ServerService] = try Service.running()
        if try !SystemdUnit.running(UpService().unit.name).isEmpty { services.append(UpService()) }
        guard !services.isEmpty else { return Terminal.line("No server runs on this machine.") }
        // Do this first: a server may have to go on, or this command may be interrupted.
        for service in services { try await protect(service) }
        var objections: [String] = []
        for service in services {
            for server in try await service.servers() {
                if !force, let objection = await server.objectionToStop(waiting: .seconds(wait)) {
                    objections.append(objection)
                    continue
                }
                Terminal.line("Restarting server \(server.name)")
                try await service.restart(server)
            }
            try await protect(service)
        }
        guard objections.isEmpty else {
            let advice = "Repair that, and run `sudo starling operator restart`. With --force, it interrupts the site."
            throw CLIError(.failed, (objections + [advice]).joined(separator: "\n"))
        }
    }

    private func protect(_ service: any ServerService) async throws {
        try service.unit.killAtStop(try await service.servers().filter(\.mustBeKilled).map(\.pid))
    }
}
