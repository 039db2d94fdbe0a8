import CommandArguments
import Raft
import Simulation
import TupleJSON
import WriteAheadLog

struct OperatorLogCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "log", abstract: "Inspect and verify a server's log.",
        subcommands: [LogInspectCommand.self, LogVerifyCommand.self])
}

/// Reads the whole log of a data directory.
private func inspectLog(_ directory: String) throws -> LogInspection {
    try LogInspection.inspect(dataDirectory(directory), files: PosixFileSystem())
}

struct LogInspectCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "inspect", abstract: "Show a log's last entry, term, vote, segments and records.",
        discussion: """
              starling operator log inspect data

            To compare survivors, look at the last entry: the most complete log is the one whose last entry has the highest \
            term and, among equal terms, the highest index.
            """)

    @Argument(help: ArgumentHelp("The server's data directory.", valueName: "directory"))
    var directory: String
    @Flag(help: "Show every record, with the beginning of its commands. These may contain private data.")
    var records = false
    @Flag(help: "Print JSON.")
    var json = false

    func run() throws {
        let log = try inspectLog(directory)
        if json {
            Terminal.line(log.json(records: records).text)
            return
        }
        for line in log.lines(records: records) { Terminal.line(line) }
    }
}

struct LogVerifyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify", abstract: "Verify every checksum of a log.",
        discussion: """
              starling operator log verify data

            Exits with 1 if the log is damaged. An incomplete last write is no damage: it was in progress when the machine \
            stopped.
            """)

    @Argument(help: ArgumentHelp("The server's data directory.", valueName: "directory"))
    var directory: String
    @Flag(help: "Print JSON.")
    var json = false

    func run() throws {
        let log = try inspectLog(directory)
        json ? Terminal.line(log.json(records: false).text) : log.segmentLines.forEach { Terminal.line($0) }
        if let repair = log.pendingRepair, !json { Terminal.line("repair by its peers is pending: \(repair)") }
        if log.isDamageNeedless, !json {
            Terminal.line("the server does not need the damaged records, and drops them at its next start")
        }
        guard !log.isDamaged else { throw CLIError(.failed, json ? "" : "the log in \(directory) is damaged") }
        if !json { Terminal.line("every batch of the log is intact, up to \(log.lastEntry)") }
    }
}

extension LogInspection {
    var lastEntry: String { "index \(lastIndex) of term \(lastTerm)" }

    func lines(records: Bool) -> [String] {
        var lines = [
            "server \(owner.name), node \(owner.node) of cluster \(owner.cluster)",
            "last entry: \(lastEntry)",
            "term \(hardState.term), " + (hardState.vote.map { "voted for node \($0)" } ?? "no vote"),
            snapshot.index.rawValue == 0 ? "no snapshot is marked" : "marked: \(snapshot)",
        ]
        if let pendingRepair { lines.append("repair by its peers is pending: \(pendingRepair)") }
        guard records else { return lines + segmentLines }
        for segment in segments {
            lines.append("\(segment.file): \(segment.verdict)")
            lines += segment.records.map { "  \($0)" + ($0.commandSummary.map { ": \($0)" } ?? "") }
        }
        return lines
    }

    var segmentLines: [String] {
        var table = Table(
            ("segment", .left), ("batches from", .right), ("records", .right), ("end", .right), ("verdict", .left))
        for segment in segments {
            table.add(
                segment.file, "\(segment.firstBatch)", "\(segment.records.count)", "\(segment.end)", segment.verdict)
        }
        return table.lines
    }

    func json(records: Bool) -> JSON {
        [
            "server": .string(owner.name), "node": .string(owner.node.description),
            "cluster": .string(owner.cluster.description), "last_index": .number(lastIndex.rawValue),
            "last_term": .number(lastTerm.rawValue), "term": .number(hardState.term.rawValue),
            "vote": hardState.vote.map { .string($0.description) } ?? .null,
            "snapshot_index": .number(snapshot.index.rawValue),
            "pending_repair": pendingRepair.map { .string($0) } ?? .null, "damaged": .bool(isDamaged),
            "segments": .array(segments.map { $0.json(records: records) }),
        ]
    }
}

extension LogInspection.Record {
    /// One short line, whatever the tuples contain.
    fileprivate var commandSummary: String? {
        commands.map { payload in
            let words = Entry.words(ofCommands: payload).map { $0.isNewline ? " " : $0 }
            return String(words.prefix(200)) + (words.count > 200 ? "…" : "")
        }
    }
}

extension LogInspection.Segment {
    fileprivate func json(records showsRecords: Bool) -> JSON {
        var members: [JSON.Member] = [
            .init("file", .string(file)), .init("first_batch", .number(firstBatch)),
            .init("end", .number(UInt64(end))), .init("verdict", .string(verdict)),
        ]
        guard showsRecords else {
            return .object(members + [.init("records", .number(UInt64(records.count)))])
        }
        let records = records.map { record in
            [
                "offset": .number(UInt64(record.offset)), "batch": .number(record.batch),
                "kind": .string(record.kind), "index": .number(record.index),
                "term": .number(record.term), "payload_bytes": .number(UInt64(record.payloadBytes)),
                "contents": .string(record.contents), "commands": .text(record.commandSummary),
            ] as JSON
        }
        members.append(.init("records", .array(records)))
        return .object(members)
    }
}

extension JSON {
    /// Converts a count. None of our counts exceeds JSON's integers.
    static func number(_ value: UInt64) -> JSON { .int(Int64(clamping: value)) }
}
