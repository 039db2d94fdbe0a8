import Foundation
import YAMLNodes

/// The config file: a YAML mapping whose keys are settings and whose values are scalars. `servers`, `trusted-proxies` and `outgoing-host` may also be
/// lists. An empty value means that the setting is not set.
struct ConfigFile {
    private(set) var values: [Setting: String] = [:]
    /// The lines of the values, for error messages.
    private(set) var lines: [Setting: Int] = [:]

    init() {}

    init(path: String) throws(CLIError) {
        var mistakes = Mistakes()
        self.init(try YAMLFile.read(path, noting: &mistakes), of: path, noting: &mistakes)
        try mistakes.requireNone()
    }

    /// Leaves out the entries that are wrong.
    init(_ entries: [YAMLNode.Entry], of path: String, noting mistakes: inout Mistakes) {
        let directory = UserFile.directory(of: path)
        for entry in entries { mistakes.attempt { try add(entry, path, directory) } }
    }

    private mutating func add(_ entry: YAMLNode.Entry, _ path: String, _ directory: String) throws(CLIError) {
        let name = entry.key
        guard let setting = Setting(rawValue: name) else {
            let hint = SettingName.hint(for: name, among: Setting.allCases)
            throw YAMLFile.failure(path, entry.line, "\"\(name)\" is not a setting. \(hint)")
        }
        try set(setting, from: entry, path, directory)
    }

    /// Sets a setting to the value of an entry in a YAML file.
    mutating func set(
        _ setting: Setting, from entry: YAMLNode.Entry, _ path: String, _ directory: String
    ) throws(CLIError) {
        let text: String
        if let scalar = entry.value.scalar {
            text = setting.isPath ? YAMLFile.path(scalar.text, in: directory) : scalar.text
        } else if let items = entry.value.sequence, setting.isList, items.allSatisfy({ $0.scalar != nil }) {
            text = items.compactMap { $0.scalar?.text }.joined(separator: ",")
        } else {
            let more = setting.isList ? " or a list of them" : ""
            throw YAMLFile.failure(path, entry.line, "\(setting.key) must be a plain value\(more)")
        }
        guard !text.isEmpty else { return }
        values[setting] = text
        lines[setting] = entry.line
    }

    /// Takes another file's settings that this one does not have.
    mutating func complete(by other: ConfigFile) {
        lines.merge(other.lines.filter { values[$0.key] == nil }) { own, _ in own }
        values.merge(other.values) { own, _ in own }
    }

    /// - Returns: the value, which is not set afterwards.
    mutating func remove(_ setting: Setting) -> String? { values.removeValue(forKey: setting) }
}
