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
        write: @escaping @Sendable (String) -> Void = { LogWriter.shared.add($0) }
    ) {
        logger = Logger(level: level) { write(Self.line($0, server: server, format: format)) }
    }

    init(_ settings: Settings, server: String) throws(CLIError) {
        self.init(server: server, format: try Self.format(settings), level: try Self.level(settings))
        LogWriter.shared.onLoss { [logger] in
            logger.error("lines of this log that were dropped, because nobody read it in time: \($0)")
        }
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

    private static func line(_ entry: LogEntry, server: String, format: Format) -> String {
        switch format {
        case .plain: return entry.sentence
        case .text: return entry.line(time: Timestamp.now)
        case .json:
            let own: [JSON.Member] = [
                .init("time", .string(Timestamp.now)), .init("level", .string(entry.level.rawValue)),
                .init("server", .string(server)), .init("message", .string(entry.message)),
            ]
            let taken = Set(own.map(\.name))
            let more = entry.fields.filter { !taken.contains($0.name) }.map { JSON.Member($0.name, .string($0.value)) }
            return JSON.object(own + more).text
        }
    }
}
