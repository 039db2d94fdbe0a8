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
            lines.append(values[setting].map { line(setting, $0) } ?? "#\(setting.key):")
        }
        return lines.joined(separator: "\n") + "\n"
    }

    static func line(_ setting: Setting, _ value: String) -> String { "\(setting.key): \(quoted(value))" }

    /// Breaks text into lines of at most 100 characters.
    private static func wrapped(_ text: String) -> [String] {
        var lines = [""]
        for word in text.split(separator: " ") {
            if lines[lines.count - 1].count + word.count + 1 > 100 { lines.append("") }
            lines[lines.count - 1] += lines[lines.count - 1].isEmpty ? String(word) : " " + word
        }
        return lines
    }

    /// Quotes a value for YAML if necessary.
    private static func quoted(_ text: String) -> String {
        let isPlain =
            text.first.map { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "/") } ?? false
            && text.utf8.allSatisfy { byte in
                let scalar = Character(Unicode.Scalar(byte))
                return byte < 0x80 && (scalar.isLetter || scalar.isNumber || "/.:-_@=,+".contains(scalar))
            } && !text.hasSuffix(":")
        guard !isPlain else { return text }
        return "\"" + text.unicodeScalars.map(escaped).joined() + "\""
    }

    /// Between double quotes, YAML turns a line break into a space, and it forbids most control characters.
    private static func escaped(_ scalar: Unicode.Scalar) -> String {
        switch scalar {
        case "\"", "\\": return "\\\(scalar)"
        case "\n": return "\\n"
        case "\0"..."\u{1F}", "\u{7F}"..."\u{9F}", "\u{2028}", "\u{2029}", "\u{FEFF}", "\u{FFFE}", "\u{FFFF}":
            let digits = String(scalar.value, radix: 16, uppercase: true)
            return "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
        default: return String(scalar)
        }
    }
}
