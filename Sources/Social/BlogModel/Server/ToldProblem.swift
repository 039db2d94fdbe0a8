import Localization
import RecordCoding
import TupleSpace

/// A problem of the site of which the admins have been told, and that is not solved yet. Kept as `("told problem", key, map)` in the settings,
/// so that only one server tells them.
package struct ToldProblem: Equatable, Sendable {
    package var key: String
    package var title: Phrase
    /// While one of these servers is silent, nobody knows whether the problem is solved.
    package var servers: [String]
    package var isWarning: Bool
    /// When the admins were last told.
    package var time: WallTime

    enum Column: Int, CaseIterable { case key, map }
    static let layout = RecordLayout<Column>(
        "told problem", in: BlogSpaces.settings, limits: .servers(.small, .onePer("problem")),
        onAccountDeletion: .unaffected, afterRestore: .dropped)

    package static let all = layout.template(last: .map)

    package static func template(key: String) -> Template { layout.template([.key: .string(key)], last: .map) }

    /// Release 0.6.0 would take a problem that it does not know for solved, but it skips a record without `title`.
    private static func titleEntry(of key: String) -> String {
        ["admin-unreachable", "backup-kept", "backup-refused"].contains(key) ? "words" : "title"
    }

    package init(key: String, title: Phrase, servers: [String], isWarning: Bool, time: WallTime) {
        (self.key, self.title, self.servers, self.isWarning, self.time) = (key, title, servers, isWarning, time)
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let key = row[.key].text, let entries = row[.map].entries,
            let title = entries[Self.titleEntry(of: key)].flatMap(Phrase.init(stored:)),
            let time = entries["time"]?.time,
            case .list(let servers)? = entries["servers"]
        else { return nil }
        self.init(
            key: key, title: title, servers: servers.compactMap(\.text), isWarning: entries["warning"] == .bool(true),
            time: time)
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .key: .string(key)
            case .map:
                .map([
                    "servers": .list(servers.map { .string($0) }), "time": .time(time),
                    Self.titleEntry(of: key): title.stored,
                    "warning": isWarning ? .bool(true) : nil,
                ])
            }
        }
    }
}
