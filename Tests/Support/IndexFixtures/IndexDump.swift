@testable import BlogIndexing
import BlogModel
import TestIDs
import TupleSpace

extension BlogIndex.State {
    /// The tables that records and settings fill, as text that depends neither on the order of dictionaries nor on empty entries.
    func dump(for name: AccountName) -> [String: String] {
        var person = person(name) ?? BlogIndex.Person(name: name)
        // A rebuilt index has seen no withdrawal, so all dumps get the same last one.
        person.attention.noteWithdrawal(of: .max)
        let ids = posts.oldest(.max, above: 0)
        let reactions = Self.field("reactions", of: announcements, as: [TupleID: AnnouncementTable.Reactions].self)
        let tables: [String: Any] = [
            "records": person.records, "attention": person.attention, "following": person.following,
            "muted": person.muted, "blocked": person.blocked, "hosts": person.blockedHosts, "topics": person.topics,
            "bookmarked": ids.filter { self.reactions.hasBookmarked($0, name) }, "dismissed": person.dismissed,
            "closed posts": person.closedPosts,
            "personal": personal[name] as Any, "auto-deletion": autoDeletions[name] as Any,
            "waiting": Self.field("waiting", of: requests), "accepting": Self.field("accepting", of: requests),
            "successors": Self.field("successors", of: requests),
            "votes": Self.field("votes", of: polls),
            "scheduled": Set(scheduledPosts.due(at: .distantFuture - 1).map { "\($0)" }),
            "announcements": Self.field("all", of: announcements),
            "read": Self.field("readers", of: announcements),
            "reactions": reactions.mapValues { $0.mapValues(\.members) },
            "approvals": Self.field("approvals", of: federation), "settings": settings, "access": members.access,
            "topic rights": topicRights, "accounts": accounts, "moderation": moderation,
            "reports": moderation.openReports.sorted { $0.id < $1.id },
            "quotes": ids.map { quotes[$0]?.count ?? 0 }, "shared posts": ids.map { sharedPosts[$0] ?? [] },
        ]
        return tables.mapValues(Self.text)
    }

    /// A private field of a table. It may hold left-over entries that no method shows.
    private static func field<Field>(_ name: String, of table: Any, as type: Field.Type = Any.self) -> Field {
        guard let child = Mirror(reflecting: table).descendant(name), let field = child as? Field else {
            preconditionFailure("the table has no field \(name) of type \(type)")
        }
        return field
    }

    private static func text(of value: Any) -> String {
        let mirror = Mirror(reflecting: value)
        let parts = mirror.children.map { ($0.label, text(of: $0.value)) }
        switch mirror.displayStyle {
        case .optional: return parts.first?.1 ?? ""
        case .set: return parts.map(\.1).sorted().joined(separator: ",")
        case .collection: return parts.map(\.1).joined(separator: ",")
        case .dictionary:
            let entries = mirror.children.map { Mirror(reflecting: $0.value).children.map { text(of: $0.value) } }
            return entries.filter { !$0[1].isEmpty }.map { "\($0[0])=\($0[1])" }.sorted().joined(separator: ",")
        default:
            return parts.isEmpty ? "\(value)" : "(" + parts.map { "\($0.0 ?? ""):\($0.1)" }.joined(separator: " ") + ")"
        }
    }
}
