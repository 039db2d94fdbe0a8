import ServerLogging
import Synchronization

/// A server's log, one line for each entry: the level, the message and its fields.
final class LogLines: Sendable {
    private let lines = Mutex<[String]>([])
    var all: [String] { lines.withLock { $0 } }

    var logger: Logger {
        Logger(level: .notice) { entry in
            let fields = entry.fields.map { " \($0.name)=\($0.value)" }.joined()
            self.lines.withLock { $0.append("\(entry.level.rawValue) \(entry.message)\(fields)") }
        }
    }
}
