import Glibc
import WebBasics

/// Passes the messages of a level, and of all more severe levels, to a closure.
///
/// Messages and fields are evaluated only if they are written, so a call below the level costs one comparison.
package struct Logger: Sendable {
    /// The names and values of a message's fields.
    package typealias Metadata = [String: String]

    /// The least severe level that is written.
    package var logLevel: Level
    private let write: @Sendable (LogEntry) -> Void

    /// - Parameter write: runs on the thread that logs, and so on several threads at once.
    package init(level: Level, write: @escaping @Sendable (LogEntry) -> Void) {
        logLevel = level
        self.write = write
    }

    /// A logger for programs without settings for their log. It writes level `info` and above to standard error.
    package init(label: String) {
        self.init(level: .info) { entry in
            var line = entry.line(time: Timestamp.now, label: label) + "\n"
            // A single call keeps the lines of several threads apart. A line that cannot be written is dropped.
            line.withUTF8 { bytes in
                while Glibc.write(STDERR_FILENO, bytes.baseAddress, bytes.count) < 0, errno == EINTR {}
            }
        }
    }

    /// Writes nothing.
    package static let silent = Logger(level: .critical) { _ in }

    package func log(level: Level, _ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        guard level >= logLevel else { return }
        write(LogEntry(level: level, message: message(), metadata: metadata()))
    }

    package func debug(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .debug, message(), metadata: metadata())
    }

    package func info(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .info, message(), metadata: metadata())
    }

    package func notice(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .notice, message(), metadata: metadata())
    }

    package func warning(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .warning, message(), metadata: metadata())
    }

    package func error(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .error, message(), metadata: metadata())
    }

    package func critical(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .critical, message(), metadata: metadata())
    }

}

extension Logger {
    /// The severity of a message, from the least to the most severe. The raw values appear in settings and in logs.
    package enum Level: String, CaseIterable, Comparable, Sendable {
        case trace, debug, info, notice, warning, error, critical

        package static func < (a: Level, b: Level) -> Bool { a.severity < b.severity }

        private var severity: Int {
            switch self {
            case .trace: 0
            case .debug: 1
            case .info: 2
            case .notice: 3
            case .warning: 4
            case .error: 5
            case .critical: 6
            }
        }
    }
}
