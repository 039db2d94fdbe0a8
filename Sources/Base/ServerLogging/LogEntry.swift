/// A message that a `Logger` writes.
package struct LogEntry: Sendable {
    package let level: Logger.Level
    package let message: String
    /// Sorted by name.
    package let fields: [(name: String, value: String)]

    init(level: Logger.Level, message: String, metadata: Logger.Metadata) {
        self.level = level
        self.message = message
        fields = metadata.map { (name: $0.key, value: $0.value) }.sorted { $0.name < $1.name }
    }

    /// The message and its fields in one line: `a request failed (request_id 7, route /x)`.
    package var sentence: String {
        let list = fields.map { "\($0.name) \($0.value)" }.joined(separator: ", ")
        return Self.oneLine(fields.isEmpty ? message : "\(message) (\(list))")
    }

    /// The whole entry in one line: `2026-02-28T23:59:07Z error LABEL: a request failed request_id=7 route=/x`.
    package func line(time: String, label: String? = nil) -> String {
        let list = fields.map { " \($0.name)=\($0.value)" }.joined()
        return Self.oneLine("\(time) \(level.rawValue) \(label.map { "\($0): " } ?? "")\(message)\(list)")
    }

    /// Removes line ends and control characters: text from clients must not create another line, or control the terminal.
    private static func oneLine(_ text: String) -> String {
        guard text.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) else { return text }
        let safe = text.unicodeScalars.map { scalar -> Character in
            if scalar == "\n" { return "|" }
            return scalar.value < 0x20 || scalar.value == 0x7F ? " " : Character(scalar)
        }
        return String(safe)
    }
}
