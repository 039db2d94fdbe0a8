import CommandArguments
import Foundation
import TupleJSON
import YAMLNodes

struct ConfigCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config", abstract: "Show and check settings.",
        subcommands: [ConfigShowCommand.self, ConfigValidateCommand.self])
}

struct ConfigValidateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "validate", abstract: "Check a config file or a cluster.yaml without starting anything.",
        discussion: """
              starling config validate                    the config file that all commands read
              starling config validate cluster.yaml       what `starling up` starts

            It also reads the plan files and certificates that the file names, and checks whether the package's services \
            can use them. It names all mistakes with their lines, and then exits with 2.
            """)

    @Argument(help: ArgumentHelp("The file; without one, the config file in use.", valueName: "file"))
    var file: String?

    func run() async throws {
        let path = file.map(DemoCommand.absolute)
        var mistakes = Mistakes()
        if let path {
            let entries = try YAMLFile.read(path, noting: &mistakes)
            // In a config file, `servers` is a list of plain addresses. In a file for `starling up`, it is a list of mappings.
            if entries.contains(where: { $0.key == "servers" && Self.hasMappings($0.value) }) {
                return try await Self.check(UpFile(entries, of: path, noting: &mistakes), &mistakes)
            }
        }
        var settings = try Self.settings(flags: [:], path, &mistakes)
        mistakes.add(SettingsCheck(settings).mistakes.all)
        ClusterAddress.checkFiles(settings, noting: &mistakes)
        let name = String(UserDirectories.name(settings.configPath).dropLast(".yaml".count))
        if settings.isOfServer, settings.configPath == Self.service(name) {
            // The unit starts the server with these flags.
            settings = try Self.settings(flags: [.name: name, .data: ServicePaths().data(of: name)], path, &mistakes)
            let problems = ServiceSandbox(of: "starling@\(name).service")?.problems(settings) ?? []
            mistakes.add(problems.map { CLIError(.failed, $0) })
        }
        // Only the file of a server says that this machine has a data directory.
        mistakes.add(await ServerCheck(settings.isOfServer ? settings : settings.without(.data)).mistakes.all)
        try mistakes.requireNone()
        Terminal.line("\(settings.configPath): \(settings.hasConfigFile ? "good" : "there is none, which is fine")")
    }

    private static func settings(flags: [Setting: String?], _ path: String?, _ mistakes: inout Mistakes)
        throws(CLIError) -> Settings
    {
        try Settings(flags: flags, config: path) { path throws(CLIError) in
            ConfigFile(try YAMLFile.read(path, noting: &mistakes), of: path, noting: &mistakes)
        }
    }

    private static func check(_ file: UpFile, _ mistakes: inout Mistakes) async throws(CLIError) {
        mistakes.add(await file.problems())
        if file.path == service("cluster"), let sandbox = ServiceSandbox(of: "starling-up.service") {
            var problems = sandbox.problem(writingTo: file.logs).map { ["\(file.logLocation): \($0)"] } ?? []
            problems += file.servers.flatMap { sandbox.problems(Settings(of: $0, in: file)) }
            mistakes.add(problems.map { CLIError(.failed, $0) })
        }
        try mistakes.requireNone()
        Terminal.line("\(file.path): good; it starts \(file.servers.map(\.name).joined(separator: ", "))")
    }

    private static func hasMappings(_ node: YAMLNode) -> Bool { node.sequence?.contains { $0.mapping != nil } ?? false }

    /// The settings file of a unit of the package.
    private static func service(_ name: String) -> String { ServicePaths().settings(of: name) }
}

struct ConfigShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show every setting, its value, and where the value comes from.",
        discussion: """
              starling config show

            The first of these that has a value wins: flags, STARLING_… environment variables, the config file \
            (~/.config/starling/config.yaml, or the one that --config or STARLING_CONFIG names), the context that \
            `starling demo` and `starling setup` save for their user, the files of this machine's own server \
            (/etc/starling/client.json and operator.json, which only root can read), and the defaults. With connection \
            flags this shows what a command with these flags would use. A config file:

              servers: [127.0.0.1:7460, 127.0.0.1:7461, 127.0.0.1:7462]
              client-file: ~/cluster/client.json
              user: alice
            """)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() throws {
        let settings = try connection.settings()
        json ? printJSON(settings) : printTable(settings)
    }

    private func printTable(_ settings: Settings) {
        var table = Table(("SETTING", .left), ("VALUE", .left), ("FROM", .left), ("MEANING", .left))
        for setting in Setting.allCases {
            let value = settings.values[setting]
            table.add(
                setting.key, value.map { Self.shown($0, of: setting) } ?? "-", value?.source.text ?? "not set",
                (setting.isOfServer && setting != .clientFile && setting != .curve ? "serve: " : "") + setting.meaning)
        }
        for line in table.lines { Terminal.line(line) }
        Terminal.line()
        Terminal.line("config file: \(settings.configPath)\(settings.hasConfigFile ? "" : " (not there)")")
        for name in settings.unknownVariables {
            Terminal.line("note: the environment variable \(name) is not a setting")
        }
    }

    private static func shown(_ value: SettingValue, of setting: Setting) -> String {
        setting.isSecret ? "(secret)" : value.text
    }

    private func printJSON(_ settings: Settings) {
        let items = Setting.allCases.map { setting in
            let value = settings.values[setting]
            return [
                "setting": .string(setting.key),
                "value": value.map { .string(Self.shown($0, of: setting)) } ?? .null,
                "from": .string(value?.source.text ?? "not set"),
            ] as JSON
        }
        Terminal.json([
            "config_file": .string(settings.configPath),
            "config_file_exists": .bool(settings.hasConfigFile), "settings": .array(items),
            "unknown_variables": .array(settings.unknownVariables.map { .string($0) }),
        ])
    }
}
