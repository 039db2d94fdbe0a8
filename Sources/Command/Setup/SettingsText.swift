/// The settings file of a server, with comments. It lists all settings with their meanings; those with their default value are behind a `#`.
enum SettingsText {
    /// The settings in the file. The unit `starling@NAME` sets the name and the data directory itself.
    static let settings = Setting.allCases.filter { $0.isOfServer && $0 != .name && $0 != .data }

    static func make(for server: String, _ values: [Setting: String]) -> String {
        var lines = [
            "# Settings of the Starling server \(server). They take effect with: systemctl restart starling@\(server)",
            "# `starling config validate FILE` checks them. An empty value, or none, is the default.",
        ]
        for setting in settings {
            lines.append("")
            lines += wrapped(setting.meaning + (setting.standard.map { " Default: \($0)." } ?? "")).map { "# " + $0 }
            lines.append(values[setting].map { "\(setting.key): \(quoted($0))" } ?? "#\(setting.key):")
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// Breaks text into lines of at most 100 characters.
    private static func wrapped(_ text: String) -> [String] {
        var lines = [""]
        for word in text.split(separator: " ") {
            if lines[lines.count - 1].count + word.count + 1 > 100 { lines.append("") }
            lines[lines.count - 1] += lines[lines.count - 1].isEmpty ? String(word) : " " + word
        }
        return lines
    }

    /// Quotes a value for YAML if necessary. In double quotes, only double quotes and backslashes need escapes.
    private static func quoted(_ text: String) -> String {
        let isPlain =
            text.first.map { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "/") } ?? false
            && text.utf8.allSatisfy { byte in
                let scalar = Character(Unicode.Scalar(byte))
                return byte < 0x80 && (scalar.isLetter || scalar.isNumber || "/.:-_@=,+".contains(scalar))
            } && !text.hasSuffix(":")
        guard !isPlain else { return text }
        return "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }
}
