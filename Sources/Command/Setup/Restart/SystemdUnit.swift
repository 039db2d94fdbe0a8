import Foundation
import Glibc

/// A systemd unit that runs servers.
struct SystemdUnit {
    let name: String
    private static let systemctl = SystemTool("/usr/bin/systemctl")

    /// The names of the matching units that run, or are starting.
    static func running(_ pattern: String) throws(CLIError) -> [String] {
        try control(["list-units", "--plain", "--no-legend", "--state=active,activating,reloading", pattern])
            .split(separator: "\n").map { line in String(line.prefix { $0 != " " }) }
    }

    /// Nil if the unit has no process.
    func mainProcess() throws(CLIError) -> pid_t? { pid_t(try property("MainPID")).flatMap { $0 > 0 ? $0 : nil } }

    /// Makes systemd kill these processes if anybody stops the unit, as a shutdown does, and refuse to reload it. That holds
    /// until the unit's next start, or until a call without processes.
    func killAtStop(_ processes: [pid_t]) throws {
        let folder = "/run/systemd/system/\(name).d"
        let file = folder + "/leave-0.3.0.conf"
        if processes.isEmpty {
            guard unlink(file) == 0 else { return }
        } else {
            let hasRestarted = "[ $$INVOCATION_ID != \(try property("InvocationID")) ]"
            let list = processes.map { String($0) }.joined(separator: " ")
            var text = "[Service]\nExecStop=-/bin/sh -c '\(hasRestarted) || kill -KILL \(list)'\n"
            if try property("CanReload") == "yes" {
                text += "ExecReload=\nExecReload=/bin/sh -c '\(hasRestarted) && kill -HUP $$MAINPID'\n"
            }
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            try text.write(toFile: file, atomically: true, encoding: .utf8)
        }
        _ = try Self.control(["daemon-reload"])
    }

    private func property(_ property: String) throws(CLIError) -> String {
        try Self.control(["show", name, "--value", "-p", property])
    }

    private static func control(_ arguments: [String]) throws(CLIError) -> String {
        let result = try systemctl.run(arguments)
        let output = result.output.trimmingCharacters(in: .newlines)
        guard result.code == 0 else {
            throw CLIError(.failed, "`systemctl \(arguments.joined(separator: " "))` failed: \(output)")
        }
        return output
    }
}
