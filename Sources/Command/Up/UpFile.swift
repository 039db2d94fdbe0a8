import Foundation
import InputFiles
import YAMLNodes

/// The servers that `starling up` starts on this machine: a YAML file, `cluster.yaml`.
///
///     defaults: {open: yes}         # settings of every server
///     servers:
///       - name: a
///         plan: plan/a.plan.json    # relative to this file, as all paths
struct UpFile {
    struct Server {
        var name: String
        /// All settings except the name.
        var settings: [Setting: String]
        /// The lines of the settings, for error messages.
        var lines: [Setting: Int]
    }

    /// The default directories.
    struct Paths: Equatable {
        /// Has the data directory of each server.
        var data: String
        var logs: String

        init(data: String, logs: String) {
            self.data = data
            self.logs = logs
        }

        /// - Parameter directory: the one that contains the file. The packaged service may not write to the directory of its settings.
        init(of directory: String) {
            let service = ServicePaths()
            let isOfService = directory == service.settings
            data = isOfService ? service.data : directory + "/data"
            logs = isOfService ? "/var/log/starling" : directory + "/logs"
        }
    }

    let path: String
    private(set) var logs: String
    /// The place of `logs` in the file, for error messages.
    private(set) var logLocation: String
    private let paths: Paths
    /// All have different names and data directories.
    private(set) var servers: [Server] = []

    init(path: String) throws(CLIError) {
        var mistakes = Mistakes()
        self.init(try YAMLFile.read(path, noting: &mistakes), of: path, noting: &mistakes)
        try mistakes.requireNone()
    }

    /// Leaves out the entries and servers that are wrong.
    init(_ root: [YAMLNode.Entry], of path: String, noting mistakes: inout Mistakes) {
        self.path = path
        let directory = UserFile.directory(of: path)
        paths = Paths(of: directory)
        // systemd sets this variable for `LogsDirectory`.
        logs = ProcessInfo.processInfo.environment["LOGS_DIRECTORY"] ?? paths.logs
        logLocation = "\(path.inOneLine): logs"
        var defaults = ConfigFile()
        var list: [YAMLNode] = []
        for entry in root {
            let value = entry.value
            switch entry.key {
            case "logs":
                guard let text = value.scalar?.text else {
                    mistakes.add(YAMLFile.failure(path, value.line, "logs is the name of a directory"))
                    continue
                }
                if !text.isEmpty { logs = YAMLFile.path(text, in: directory) }
                logLocation = "\(YAMLFile.location(path, entry.line)): logs"
            case "defaults": defaults = Self.settings(value, path, isServer: false, &mistakes) ?? defaults
            case "servers":
                guard let items = value.sequence, !items.isEmpty else {
                    mistakes.add(
                        YAMLFile.failure(
                            path, value.line, "servers is a list of at least one server, as in `- name: a`"))
                    continue
                }
                list = items
            default:
                mistakes.add(
                    YAMLFile.failure(
                        path, entry.line, "\"\(entry.key)\" is not known here; the keys are logs, defaults and servers")
                )
            }
        }
        if !root.contains(where: { $0.key == "servers" }) {
            mistakes.add(CLIError(.wrongUsage, "\(path): servers is missing: a list of the servers to start"))
        }
        for item in list {
            guard let own = Self.settings(item, path, isServer: true, &mistakes) else { continue }
            mistakes.attempt { try add(item, own, defaults) }
        }
    }

    private mutating func add(_ item: YAMLNode, _ own: ConfigFile, _ defaults: ConfigFile) throws(CLIError) {
        var own = own
        guard let name = own.remove(.name) else { throw YAMLFile.failure(path, item.line, "each server needs a name") }
        own.complete(by: defaults)
        let data = own.values[.data] ?? "\(paths.data)/\(name)"
        if servers.contains(where: { $0.name == name }) {
            throw YAMLFile.failure(path, item.line, "server \(name) appears twice")
        }
        if let other = servers.first(where: { $0.settings[.data] == data }) {
            throw YAMLFile.failure(
                path, item.line, "servers \(other.name) and \(name) have the same data directory, \(data)")
        }
        let settings = own.values.merging([.data: data]) { own, _ in own }
        servers.append(Server(name: name, settings: settings, lines: own.lines))
    }

    /// The environment of a server: the settings in the file, without those that the user has set for other servers.
    func environment(of server: Server) -> [String: String] {
        var environment = ProcessInfo.processInfo.environment.filter { variable in
            !variable.key.hasPrefix("STARLING_")
                && !["NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"].contains(variable.key)
        }
        environment["XDG_CONFIG_HOME"] = logs
        environment[Setting.name.environmentName] = server.name
        environment[Setting.memoryMebibytes.environmentName] = ServerMemory.share(of: servers.count)
        for (setting, text) in server.settings { environment[setting.environmentName] = text }
        return environment
    }

    private static func settings(
        _ node: YAMLNode, _ path: String, isServer: Bool, _ mistakes: inout Mistakes
    ) -> ConfigFile? {
        guard let mapping = node.mapping else {
            mistakes.add(YAMLFile.failure(path, node.line, "expected settings, as in `data: data/a`"))
            return nil
        }
        var settings = ConfigFile()
        for entry in mapping {
            let allowed = Setting.allCases.filter { $0.isOfServer && (isServer || $0 != .name) }
            let name = entry.key
            guard let setting = Setting(rawValue: name), allowed.contains(setting) else {
                mistakes.add(
                    YAMLFile.failure(
                        path, entry.line,
                        "\"\(name)\" is not a setting of \(isServer ? "a server" : "all servers"). "
                            + SettingName.hint(for: name, among: allowed)))
                continue
            }
            mistakes.attempt { try settings.set(setting, from: entry, path, UserFile.directory(of: path)) }
        }
        return settings
    }
}

extension Settings {
    /// The settings of a server that `starling up` starts, with their places in the file. The server itself gets them as environment variables.
    init(of server: UpFile.Server, in file: UpFile) {
        var values: [Setting: SettingValue] = [:]
        for setting in Setting.allCases {
            values[setting] =
                server.settings[setting].map {
                    SettingValue(text: $0, source: .file(file.path), line: server.lines[setting])
                } ?? setting.standard.map { SettingValue(text: $0, source: .standard) }
        }
        values[.name] = SettingValue(text: server.name, source: .file(file.path), line: server.lines[.name])
        self.init(values, from: file.path)
    }
}
