import ServerLogging

extension QueueWorker {
    /// A message that a worker passes to the closure `log`.
    public struct LogMessage: Sendable, CustomStringConvertible {
        /// Whether this is an error, such as a job that has failed for good. All other messages are warnings.
        public let isError: Bool
        /// A sentence that names the queue. It may contain the text of a job's error, with its line breaks.
        public let text: String
        /// The details of a failed attempt: `error`, `type`, and `header.NAME` for each of the job's headers.
        public let fields: [String: String]
        /// The text and the fields in one line.
        public let description: String
    }

    static func logger(for hook: LogHook?) -> Logger {
        guard let hook else { return Logger(label: "starling") }
        return Logger(level: .warning) { entry in
            let fields = Dictionary(uniqueKeysWithValues: entry.fields.map { ($0.name, $0.value) })
            hook(
                LogMessage(
                    isError: entry.level >= .error, text: entry.message, fields: fields, description: entry.sentence))
        }
    }
}
