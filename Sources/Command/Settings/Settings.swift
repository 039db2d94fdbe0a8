import CommandArguments
import Foundation
import InputFiles

/// All settings with their values and sources.
struct Settings {
    private(set) var values: [Setting: SettingValue] = [:]
    /// The path of the config file, and whether the file exists.
    let configPath: String
    let hasConfigFile: Bool
    /// Environment variables that begin with STARLING_ but are no settings. They are probably typing errors.
    private(set) var unknownVariables: [String] = []

    /// The help text of the flag `--config`.
    static let configHelp = ArgumentHelp("The config file. (STARLING_CONFIG)", valueName: "file")

    /// - Parameters:
    ///   - flags: the values on the command line.
    ///   - config: the value of `--config`.
    ///   - machine: the files of this machine's own server.
    ///   - read: reads the config file at a path.
    init(
        flags: [Setting: String?], config: String?,
        environment: [String: String] = ProcessInfo.processInfo.environment,
        machine: ServicePaths = ServicePaths(),
        read: (String) throws(CLIError) -> ConfigFile = ConfigFile.init(path:)
    ) throws(CLIError) {
        let named = config ?? environment["STARLING_CONFIG"].flatMap { $0.isEmpty ? nil : $0 }
        let path = named.map(UserDirectories.expanded) ?? UserDirectories(environment).config + "/config.yaml"
        configPath = path
        hasConfigFile = FileManager.default.fileExists(atPath: path)
        guard hasConfigFile || named == nil else {
            throw CLIError(
                .wrongUsage,
                "the config file \(path) is not there (named by \(config == nil ? "STARLING_CONFIG" : "--config"))")
        }
        let file = hasConfigFile ? try read(path) : ConfigFile()
        let context = try SavedContext.read(UserDirectories(environment), machine: machine)
        for setting in Setting.allCases {
            values[setting] =
                flags[setting]?.map { SettingValue(text: $0, source: .flag) }
                ?? Self.fromEnvironment(setting, environment)
                ?? file.values[setting].map {
                    SettingValue(text: $0, source: .file(path), line: file.lines[setting])
                }
                ?? context?.value(of: setting)
                ?? setting.standard.map { SettingValue(text: $0, source: .standard) }
        }
        // A client file that the user named contains its own servers. The saved servers may belong to another cluster.
        if case .context = values[.servers]?.source, rank(of: .clientFile) < rank(of: .servers) {
            values[.servers] = nil
        }
        // A token is valid in one cluster only.
        if values[.token] == nil, values[.tokenFile] == nil, let login = SavedLogin.read(UserDirectories(environment)),
            login.servers == values[.servers]?.text
        {
            values[.token] = SettingValue(text: login.token, source: .context(login.path))
            values[.user] = values[.user] ?? SettingValue(text: login.name, source: .context(login.path))
            values[.web] = values[.web] ?? login.web.map { SettingValue(text: $0, source: .context(login.path)) }
        }
        let known = Set(Setting.allCases.map(\.environmentName) + ["STARLING_CONFIG"])
        unknownVariables = environment.keys.filter { $0.hasPrefix("STARLING_") && !known.contains($0) }.sorted()
    }

    /// Settings that the caller has read from a file of another format.
    init(_ values: [Setting: SettingValue], from path: String) {
        self.values = values
        configPath = path
        hasConfigFile = true
    }

    private static func fromEnvironment(_ setting: Setting, _ environment: [String: String]) -> SettingValue? {
        guard let text = environment[setting.environmentName], !text.isEmpty else { return nil }
        return SettingValue(text: text, source: .environment(setting.environmentName))
    }

    subscript(_ setting: Setting) -> String? { values[setting]?.text }

    /// Whether the config file has settings that only a server reads.
    var isOfServer: Bool {
        values.contains { setting, value in
            guard case .file = value.source else { return false }
            return setting.isOfServer && setting != .clientFile && setting != .curve
        }
    }

    /// A lower rank has a higher precedence. A setting without a value has the highest rank.
    func rank(of setting: Setting) -> Int { values[setting]?.source.rank ?? .max }

    /// Adds a value with the lowest precedence.
    func with(_ setting: Setting, _ text: String) -> Settings {
        var others = self
        others.values[setting] = SettingValue(text: text, source: .standard)
        return others
    }

    func without(_ setting: Setting) -> Settings {
        var others = self
        others.values[setting] = nil
        return others
    }

    /// The setting at the beginning of an error message, such as `--http`, or `/etc/starling/a.yaml, line 3: http`.
    func origin(of setting: Setting) -> String {
        guard let (name, place) = nameAndLocation(of: setting) else { return "--\(setting.key)" }
        return place.map { "\($0): \(name)" } ?? name
    }

    /// The setting within a sentence, such as `--http`, or `http in /etc/starling/a.yaml, line 3`.
    func sourceName(of setting: Setting) -> String {
        guard let (name, place) = nameAndLocation(of: setting) else { return "--\(setting.key)" }
        return place.map { "\(name) in \($0)" } ?? name
    }

    /// The name by which the user has set the setting, and the file if there is one; nil if the user has not set it, or by a flag.
    private func nameAndLocation(of setting: Setting) -> (name: String, place: String?)? {
        switch values[setting]?.source {
        case .flag, .standard, nil: nil
        case .environment(let name): (name, nil)
        case .file(let path), .context(let path):
            (setting.key, path.inOneLine + (values[setting]?.line.map { ", line \($0)" } ?? ""))
        }
    }

    func required(_ setting: Setting) throws(CLIError) -> String {
        guard let value = self[setting] else {
            throw CLIError(
                .wrongUsage,
                """
                \(setting.key) is missing. \(setting.meaning)
                Give --\(setting.key), set \(setting.environmentName), or write it into \(configPath).
                """
            )
        }
        return value
    }

    func flag(_ setting: Setting) throws(CLIError) -> Bool {
        switch self[setting]?.lowercased() {
        case "yes", "true", "on", "1": return true
        case "no", "false", "off", "0": return false
        case let other: throw CLIError(.wrongUsage, "\(origin(of: setting)) must be yes or no, not \"\(other ?? "")\"")
        }
    }

    /// Reads a whole number from 1.
    func count(_ setting: Setting, atMost maximum: Int = 1_000_000_000) throws(CLIError) -> Int {
        let text = self[setting] ?? ""
        guard let count = Int(text), (1...maximum).contains(count) else {
            throw CLIError(
                .wrongUsage, "\(origin(of: setting)) must be a whole number from 1 to \(maximum), not \"\(text)\"")
        }
        return count
    }

    /// Reads a number of seconds, and returns milliseconds.
    func milliseconds(_ setting: Setting) throws(CLIError) -> UInt64 {
        let text = self[setting] ?? ""
        guard let seconds = Double(text), seconds > 0, seconds <= 86_400 else {
            throw CLIError(
                .wrongUsage,
                "\(origin(of: setting)) must be a number of seconds above 0 and up to 86400, not \"\(text)\"")
        }
        return UInt64((seconds * 1_000).rounded(.up))
    }
}

/// The directories of this user's settings and data, according to the XDG Base Directory specification.
struct UserDirectories {
    let config: String
    let data: String
    let state: String

    init(_ environment: [String: String] = ProcessInfo.processInfo.environment) {
        let home = Self.home(environment)
        func directory(_ name: String, _ standard: String) -> String {
            // The specification says that relative paths are invalid and must be ignored.
            let base = environment[name].flatMap { $0.hasPrefix("/") ? $0 : nil } ?? home + standard
            return base + "/starling"
        }
        config = directory("XDG_CONFIG_HOME", "/.config")
        data = directory("XDG_DATA_HOME", "/.local/share")
        state = directory("XDG_STATE_HOME", "/.local/state")
    }

    /// The home directory as shells see it. The user database may have a different one in containers and with sudo.
    private static func home(_ environment: [String: String]) -> String {
        environment["HOME"].flatMap { $0.isEmpty ? nil : $0 } ?? NSHomeDirectory()
    }

    /// Replaces `~` by the home directory. Shells do not do that after `=` and in files.
    static func expanded(_ path: String) -> String {
        guard path == "~" || path.hasPrefix("~/") else { return NSString(string: path).expandingTildeInPath }
        return home(ProcessInfo.processInfo.environment) + path.dropFirst()
    }

    /// The path without symbolic links. Unlike Foundation's methods, this also follows links to something that is missing, such as an unmounted disk.
    /// - Parameter links: how many such links it follows at most, as they could lead in a circle.
    static func real(_ path: String, links: Int = 8) -> String {
        if let found = realpath(path, nil) {
            defer { free(found) }
            return String(cString: found)
        }
        guard path != parent(path) else { return path }
        let directory = real(parent(path), links: links)
        let place = (directory == "/" ? "" : directory) + "/" + name(path)
        guard links > 0, let target = try? FileManager.default.destinationOfSymbolicLink(atPath: place) else {
            return place
        }
        return real(target.hasPrefix("/") ? target : "\(directory)/\(target)", links: links - 1)
    }

    static func name(_ path: String) -> String { NSString(string: path).lastPathComponent }

    /// The directory that contains the file. Foundation's method crashes for relative paths of one character.
    static func parent(_ path: String) -> String {
        let trimmed = trimmingSlashes(path[...])
        guard let slash = trimmed.utf8.lastIndex(of: UInt8(ascii: "/")) else { return path.hasPrefix("/") ? "/" : "." }
        let parent = trimmingSlashes(trimmed[..<slash])
        return parent.isEmpty ? "/" : String(parent)
    }

    private static func trimmingSlashes(_ path: Substring) -> Substring {
        var path = path
        while path.utf8.last == UInt8(ascii: "/") { path = path[..<path.utf8.index(before: path.endIndex)] }
        return path
    }
}
