import BlogText
import Localization
import TupleSpace

/// A list of people whom a user follows, with a timeline of its own. Kept as `("list", owner, title, map)`. Its id is that of the tuple.
package struct UserList: Equatable, Sendable, Identifiable {
    /// The replies by members that the list shows, by the author of their parent. It always shows their replies to
    /// themselves and to the list's owner.
    package enum Replies: String, Sendable, CaseIterable {
        /// Replies to anybody whom the owner follows.
        case followed
        /// Replies to members of the list.
        case list
        case nobody = "none"
    }

    package var id = TupleID.zero
    package var title: String
    package var replies = Replies.list
    /// Whether the members' posts are kept off the home timeline.
    package var isExclusive = false
    /// A random number that makes the tuple unique: transactions find tuples by their content, and two lists may have the same.
    private var mark = UInt64.random(in: 0...UInt64(Int64.max))

    package static let titleLength = 256

    package init(title: String) { self.title = title }

    package func check() throws(BlogError) {
        guard !title.unicodeScalars.allSatisfy(\.isBlank) else {
            throw BlogError(.invalid, "Validation failed: Title can't be blank")
        }
        guard title.count <= Self.titleLength, title.utf8.count <= Self.titleLength * 4 else {
            throw BlogError(
                .invalid, "A list’s title has at most \(Self.titleLength) characters; this one has \(title.count).")
        }
    }
}

extension UserList {
    package init?(_ record: PersonalRecord, id: TupleID) {
        guard record.kind == .list, record.isWellFormed, let title = record[.title].text,
            let entries = record[.map].entries
        else { return nil }
        self.id = id
        self.title = title
        replies = entries["replies"]?.text.flatMap(Replies.init) ?? .list
        isExclusive = entries["exclusive"] == .bool(true)
        mark = entries["mark"]?.unsigned ?? 0
    }

    package func record(by name: AccountName) -> PersonalRecord {
        let map = Value.map([
            "replies": .string(replies.rawValue), "exclusive": isExclusive ? .bool(true) : nil, "mark": .unsigned(mark),
        ])
        return PersonalRecord.list(by: name, title: .string(title), map: map)
    }
}

extension PersonalRecord {
    /// The record that a user is on a list.
    package static func member(_ name: AccountName, of list: TupleID, by owner: AccountName) -> PersonalRecord {
        PersonalRecord.listMember(by: owner, list: .id(list), user: .name(name))
    }
}
