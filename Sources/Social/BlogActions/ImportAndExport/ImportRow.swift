import BlogModel
import Localization
import RecordCoding
import TupleSpace

/// An entry of an imported file that waits for another instance, or that has failed.
package struct ImportRow: Equatable, Sendable {
    /// The rows about one person are applied in this order.
    package enum Kind: String, CaseIterable, Sendable {
        case block, mute, follow, list, note, recommendation, bookmark
        /// Any other entry that was left out. It never waits.
        case other
    }

    package enum State: String, Sendable { case waiting, failed }

    package let kind: Kind
    /// A handle, a profile's address, or a post's address or id. For `other`, the entry's name or the number of entries without a name.
    package let address: String
    /// A list's title, or a note's text.
    package let detail: String
    package var options = FollowOptions()
    /// The list's id, because its owner may rename it.
    package var list: TupleID?
    /// The time of the import.
    package var added = WallTime.epoch
    /// The time of the site's last restore before the import.
    package var restored = WallTime.epoch
    /// Nil while the row waits.
    package var failure: Phrase?

    package init(_ kind: Kind, _ address: String, detail: String = "") {
        (self.kind, self.address, self.detail) = (kind, address, detail)
    }

    package func failing(_ reason: Phrase) -> ImportRow {
        var row = self
        row.failure = reason
        return row
    }

    /// The entry's name in reports.
    package var label: String { kind == .list ? "\(detail): \(address)" : address }

    /// Handles ignore case.
    package var subject: String { kind == .bookmark || kind == .other ? address : address.lowercased() }

    /// Equal for the same entry in two imports.
    package var identity: [String] { [kind.rawValue, subject, kind == .other ? failure?.description ?? "" : detail] }

    // MARK: - The tuple

    private var state: State { failure == nil ? .waiting : .failed }

    package func fields(of user: AccountName) -> [Value] {
        let settings = options == FollowOptions() ? nil : options.record(of: user, by: user, notifiesSince: nil)[.map]
        let map = Value.map([
            "added": .time(added), "address": address == subject ? nil : .string(address),
            "failure": failure.map(Self.value), "list": list.map { .id($0) }, "options": settings,
            "restored": restored == .epoch ? nil : .time(restored),
        ])
        return ImportRecords.row.fields {
            switch $0 {
            case .user: .name(user)
            case .state: .string(state.rawValue)
            case .kind: .string(kind.rawValue)
            case .subject: .string(subject)
            case .detail: .string(detail)
            case .map: map
            }
        }
    }

    package init?(_ stored: StoredTuple) {
        guard let row = ImportRecords.row.row(stored), let kind = row[.kind].text.flatMap(Kind.init),
            let user = row[.user].name, let subject = row[.subject].text, let map = row[.map].entries
        else { return nil }
        self.init(kind, map["address"]?.text ?? subject, detail: row[.detail].text ?? "")
        if let settings = map["options"] {
            options =
                FollowOptions(PersonalRecord(.followOptions, by: user, [.user: .name(user), .map: settings])) ?? options
        }
        list = map["list"]?.tupleID
        added = map["added"]?.time ?? .epoch
        restored = map["restored"]?.time ?? .epoch
        failure = map["failure"].flatMap(Self.phrase)
    }

    /// Finds this row as long as it has its present state.
    package func template(of user: AccountName) -> Template {
        ImportRecords.row.template([
            .user: .name(user), .state: .string(state.rawValue), .kind: .string(kind.rawValue),
            .subject: .string(subject), .detail: .string(detail),
        ])
    }

    package static func template(
        of user: AccountName, _ state: State?, kind: Kind? = nil, subject: String? = nil
    ) -> Template {
        ImportRecords.row.template([
            .user: .name(user), .state: state.map { .string($0.rawValue) }, .kind: kind.map { .string($0.rawValue) },
            .subject: subject.map { .string($0) },
        ])
    }

    /// A reason is stored as its key and arguments, so that pages can translate it.
    private static func value(_ phrase: Phrase) -> Value {
        let arguments = phrase.arguments.map { argument -> Value in
            switch argument {
            case .text(let text): .string(String(text.unicodeScalars.prefix(200)))
            case .number(let number): .int(Int64(number))
            case .phrase(let inner): value(inner)
            }
        }
        return .list([.string(phrase.key)] + arguments)
    }

    private static func phrase(_ value: Value) -> Phrase? {
        guard case .list(let parts) = value, let key = parts.first?.text else { return nil }
        let arguments = parts.dropFirst().map { part -> Phrase.Argument in
            if let inner = phrase(part) { return .phrase(inner) }
            return part.int.map { .number($0) } ?? .text(part.text ?? "")
        }
        return Phrase(key: key, arguments: arguments)
    }
}
