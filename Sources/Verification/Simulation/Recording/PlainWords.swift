import ByteCoding
import PluralNouns
import Raft
import TupleSpace

extension Entry {
    /// The entry with a description, and a label that fits into a cell of a log.
    var recorded: RunRecording.Entry {
        let (words, label) = wordsAndLabel
        return .init(index: index.rawValue, term: term.rawValue, words: words, label: label)
    }

    private var wordsAndLabel: (String, String) {
        switch kind {
        case .noop: return ("the leader’s empty entry", "empty")
        case .configuration:
            guard let members = Configuration(self).map(RunRecording.Members.init) else { return ("unreadable", "") }
            return (members.words, members.oldVoters.isEmpty ? "config" : "joint")
        case .command:
            let operations = Self.operations(in: payload, withHousekeeping: false)
            let label = operations.compactMap { $0?.label }.first ?? ""
            return (String(Self.words(of: operations).prefix(120)), String(label.prefix(12)))
        }
    }

    /// The commands in an entry's payload. docs/formats/tuples.md describes it.
    package static func words(ofCommands payload: [UInt8]) -> String {
        words(of: operations(in: payload, withHousekeeping: true))
    }

    private static func words(of operations: [TupleSpace.Operation?]) -> String {
        let all = operations.map { $0?.words ?? "an unreadable command" }
        return all.isEmpty ? "the leader’s housekeeping" : all.joined(separator: "; ")
    }

    /// Ends with nil if a command is unreadable.
    /// - Parameter withHousekeeping: whether to include the commands that the leader adds by itself.
    private static func operations(in payload: [UInt8], withHousekeeping: Bool) -> [TupleSpace.Operation?] {
        payload.withUnsafeBytes { raw in
            var (reader, all) = (ByteReader(raw), [TupleSpace.Operation?]())
            do {
                _ = (try reader.readByte(), try reader.readUInt64(), try reader.readUInt64())
                while !reader.isAtEnd {
                    let length = try reader.readUInt32()
                    var command = ByteReader(try reader.readRaw(Int(length)))
                    guard try CommandHeader(from: &command).session.rawValue != 0 || withHousekeeping else { continue }
                    all.append(try TupleSpace.Operation(from: &command))
                }
            } catch { all.append(nil) }
            return all
        }
    }
}

extension TupleSpace.Operation {
    fileprivate var label: String? {
        switch self {
        case .write(_, let tuple), .writeLeased(_, let tuple, _): String(tuple.words.dropFirst().dropLast())
        case .take, .takeByID, .takeAll: "take"
        case .openSession: "session"
        default: nil
        }
    }
}

extension ClientOperation.Kind {
    var plainWords: String {
        switch self {
        case .command(.take(let space, let template, .forever, false)):
            "wait for \(template.words) in \(space), and take it"
        case .query(let query, .linearizable, .none): query.words
        default: words
        }
    }
}

extension Reply {
    var plainWords: String {
        switch self {
        case .written(_, let position): "written by entry \(position.index)"
        case .tuples(let found, _): "found " + (found.isEmpty ? "nothing" : found.map(\.tuple.words).inWords)
        default: words
        }
    }
}

extension RunRecording.Members {
    init(_ configuration: Configuration) {
        func names(_ ids: [NodeID]) -> [String] { ids.compactMap { configuration[$0]?.name }.sorted() }
        self.init(
            voters: names(configuration.voters), oldVoters: names(configuration.outgoingVoters),
            learners: names(configuration.members.filter { $0.role == .learner }.map(\.id)))
    }

    package var words: String {
        let sets = [
            ("old voter", oldVoters), (oldVoters.isEmpty ? "voter" : "new voter", voters), ("learner", learners),
        ]
        let parts = sets.filter { !$0.1.isEmpty }.map { "\(Plural.form(for: $0.1.count, $0.0)) \($0.1.inWords)" }
        guard !parts.isEmpty else { return "no configuration yet" }
        return (oldVoters.isEmpty ? "configuration: " : "joint configuration: ") + parts.joined(separator: "; ")
    }
}

extension SimulatedFileSystem.CrashLoss {
    /// The end of a sentence that begins with "a crashes".
    var words: String {
        switch self {
        case .everything: "and loses only what it has not synced to its disk"
        case .some: "and may lose what it has not synced to its disk"
        case .nothing: "and keeps all that it has written to its disk"
        }
    }
}

extension [String] {
    /// "a", "a and b" or "a, b and c".
    var inWords: String { count < 2 ? joined() : dropLast().joined(separator: ", ") + " and " + self[count - 1] }
}
