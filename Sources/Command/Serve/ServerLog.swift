import Cluster
import ServerLogging
import PeerTransport
import TupleJSON
import WebBasics

/// The log of a running server: one line for each message, on standard output. The reason why a server does
/// not start, or ends, goes to standard error.
struct ServerLog: Sendable {
    enum Format: String, CaseIterable, Sendable {
        /// The sentence alone. For terminals, and for service managers that add the time and the level themselves.
        case plain
        /// The time, the level, the sentence and the fields.
        case text
        /// A JSON object in one line: `time`, `level`, `server`, `message`, and the fields.
        case json
    }

    let logger: Logger

    init(
        server: String, format: Format, level: Logger.Level,
        write: @escaping @Sendable (String) -> Void = { Terminal.line($0) }
    ) {
        var logger = Logger(label: "starling") { _ in LineLogHandler(server: server, format: format, write: write) }
        logger.logLevel = level
        self.logger = logger
    }

    init(_ settings: Settings, server: String) throws(CLIError) {
        self.init(server: server, format: try Self.format(settings), level: try Self.level(settings))
    }

    static func format(_ settings: Settings) throws(CLIError) -> Format {
        guard let format = Format(rawValue: settings[.logFormat] ?? "") else {
            throw Self.failure(.logFormat, settings, Format.allCases.map(\.rawValue))
        }
        return format
    }

    static func level(_ settings: Settings) throws(CLIError) -> Logger.Level {
        guard let level = Logger.Level(rawValue: settings[.logLevel] ?? "") else {
            throw Self.failure(.logLevel, settings, Logger.Level.allCases.map(\.rawValue))
        }
        return level
    }

    private static func failure(_ setting: Setting, _ settings: Settings, _ allowed: [String]) -> CLIError {
        CLIError(
            .wrongUsage,
            "\(settings.origin(of: setting)) must be one of \(allowed.joined(separator: ", ")), not \"\(settings[setting] ?? "")\""
        )
    }

    func say(_ text: String) { logger.info("\(text)") }
    func warn(_ text: String) { logger.warning("\(text)") }

    func say(_ level: LogLevel, _ text: String) {
        switch level {
        case .info: say(text)
        case .warning: warn(text)
        }
    }
}

private struct LineLogHandler: LogHandler {
    let server: String
    let format: ServerLog.Format
    let write: @Sendable (String) -> Void
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.info

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        let fields = metadata.merging(event.metadata ?? [:]) { _, new in new }.sorted { $0.key < $1.key }
        let time = Timestamp.now
        let message = event.message.description
        switch format {
        case .plain:
            let more = fields.isEmpty ? "" : " (\(fields.map { "\($0.key) \($0.value)" }.joined(separator: ", ")))"
            write(Self.oneLine(message + more))
        case .text:
            let more = fields.map { " \($0.key)=\($0.value)" }.joined()
            write(Self.oneLine("\(time) \(event.level.rawValue) \(message)\(more)"))
        case .json:
            let own: [JSON.Member] = [
                .init("time", .string(time)), .init("level", .string(event.level.rawValue)),
                .init("server", .string(server)),
                .init("message", .string(message)),
            ]
            let taken = Set(own.map(\.name))
            let more = fields.filter { !taken.contains($0.key) }.map {
                JSON.Member($0.key, .string($0.value.description))
            }
            write(JSON.object(own + more).text)
        }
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
