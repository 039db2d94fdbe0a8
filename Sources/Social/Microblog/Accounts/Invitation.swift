import Localization
import TupleSpace

/// An invitation for sites where not everybody may sign up: a link for a number of people, until a date. `(digest, role, host, map)`. Earlier
/// releases wrote no map: their invitations are for one person within a week, and only the digests of their codes are known.
package struct Invitation: Equatable, Sendable, Identifiable {
    package static let placeLimit = 1_000
    package static let dayLimit = 365
    package static let noteLength = 100
    /// The number of invitations that one user may have at a time.
    package static let limit = 100
    package static let usualDays = 7

    package var id = TupleID(0)
    package var role = Account.Role.user
    /// The user who made the invitation.
    package var host: AccountName = ""
    /// The code for sign-up; nil if only its digest is known.
    package var code: String?
    /// The number of people who may use the invitation.
    package var places = 1
    /// The number of people who have used it.
    package var used = 0
    /// The host's own note, for example for whom the invitation is.
    package var note = ""
    /// Milliseconds since 1970.
    package var end: UInt64 = 0

    package var isUsedUp: Bool { used >= places }

    package init(as role: Account.Role = .user, places: Int = 1, note: String = "") {
        (self.role, self.places, self.note) = (role, places, PostRules.plain(title: note))
    }

    init?(_ stored: StoredTuple, _ clock: ClusterClock) {
        let fields = stored.tuple.fields
        guard (3...4).contains(fields.count), let role = fields[1].text.flatMap(Account.Role.init),
            let host = fields[2].name
        else { return nil }
        (id, self.role, self.host) = (stored.id, role, host)
        guard fields.count == 4 else {
            end = clock.time(of: stored.id) + UInt64(Self.usualDays) * Self.day
            return
        }
        guard let entries = fields[3].entries else { return nil }
        (code, note) = (entries["code"]?.text, entries["note"]?.text ?? "")
        (places, used) = (entries["places"]?.int ?? 1, entries["used"]?.int ?? 0)
        end = entries["end"]?.id ?? 0
    }

    static let day: UInt64 = 86_400_000

    /// Finds invitations with this number of fields: 4, or 3 for those of earlier releases.
    static func template(_ arity: Int, digest: String? = nil, host: AccountName? = nil) -> Template {
        let fields = [digest, nil, host?.text].map { $0.map { TemplateField.literal(.string($0)) } ?? .any }
        return Template(fields + (arity == 4 ? [.type(.map)] : []))
    }

    /// The fields of the invitation's tuple. The code must be known.
    var fields: [Value] {
        let code = code ?? ""
        return [
            .string(Secret.digest(code).text), .string(role.rawValue), .name(host),
            .map([
                "code": .string(code), "places": .int(Int64(places)), "used": .int(Int64(used)),
                "note": note.isEmpty ? nil : .string(note), "end": .id(end),
            ]),
        ]
    }

    func check(days: Int) throws(BlogError) {
        guard (1...Self.placeLimit).contains(places) else {
            throw BlogError(.invalid, "An invitation is for 1 to \(Self.placeLimit) people.")
        }
        guard role == .user || places == 1 else {
            throw BlogError(.invalid, "An invitation for a moderator or an admin is for one person. Make one for each.")
        }
        guard (1...Self.dayLimit).contains(days) else {
            throw BlogError(.invalid, "An invitation is valid for 1 to \(Self.dayLimit) days.")
        }
        guard note.count <= Self.noteLength, note.utf8.count <= Self.noteLength * 20 else {
            throw BlogError(.invalid, "A note has at most \(Self.noteLength) characters; this one has \(note.count).")
        }
    }
}

extension Account {
    /// Whether this account may invite people to a role. Its invitations stop working when it no longer may.
    package func mayInvite(as role: Role) -> Bool {
        standing == .active && self.role >= (role == .user ? .moderator : .admin)
    }
}
