import ServerLogging
import Synchronization
import Testing

@Suite("Logger") struct LoggerTests {
    private func entries(at level: Logger.Level, _ body: (Logger) -> Void) -> [LogEntry] {
        let entries = Mutex<[LogEntry]>([])
        body(Logger(level: level) { entry in entries.withLock { $0.append(entry) } })
        return entries.withLock { $0 }
    }

    @Test("A logger writes its own level and all more severe ones", arguments: Logger.Level.allCases)
    func levels(level: Logger.Level) {
        let written = entries(at: level) { logger in
            logger.log(level: .trace, "trace")
            logger.debug("debug")
            logger.info("info")
            logger.notice("notice")
            logger.warning("warning")
            logger.error("error")
            logger.critical("critical")
        }
        #expect(written.map(\.level) == Array(Logger.Level.allCases.drop { $0 != level }))
        #expect(written.allSatisfy { $0.message == $0.level.rawValue })
    }

    @Test("A message below the level is not evaluated") func laziness() {
        var evaluations = 0
        func costly() -> String {
            evaluations += 1
            return "text"
        }
        _ = entries(at: .info) { $0.debug(costly(), metadata: ["field": costly()]) }
        #expect(evaluations == 0)
    }

    @Test("Fields follow the message, sorted by name") func fields() throws {
        let entry = try #require(
            entries(at: .info) { $0.error("it failed", metadata: ["b": "2", "c": "3", "a": "1"]) }.first)
        #expect(entry.sentence == "it failed (a 1, b 2, c 3)")
        #expect(entry.line(time: "TIME") == "TIME error it failed a=1 b=2 c=3")
        #expect(entry.line(time: "TIME", label: "adaptor") == "TIME error adaptor: it failed a=1 b=2 c=3")
    }

    @Test("Neither a message nor a field can begin a new line, or control the terminal") func oneLine() throws {
        let entry = try #require(entries(at: .info) { $0.info("a\r\nb", metadata: ["f": "\u{1b}[31m\n\u{7f}ü"]) }.first)
        #expect(entry.sentence == "a |b (f  [31m| ü)")
        #expect(entry.line(time: "TIME") == "TIME info a |b f= [31m| ü")
    }
}
