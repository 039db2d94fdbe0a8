import Base64Coding
import BlogText
import Localization
import RecordCoding
import Sodium
import TupleSpace

/// An invitation for sites where not everybody may sign up: a link for a number of people, until a date. `(digest, role, host, map)`. Earlier
/// releases wrote no map: their invitations are for one person within a week.
package struct Invitation: Equatable, Sendable, Identifiable {
    enum Column: Int, CaseIterable { case digest, role, host, map }
    static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.invitations, limits: .servers(.large, .atMost(Invitation.limit, per: "host")),
        onAccountDeletion: .remove(whereNamedIn: [.host]), afterRestore: .dropped)
    enum FormerColumn: Int, CaseIterable { case digest, role, host }
    static let formerLayout = RecordLayout<FormerColumn>(
        nil, in: BlogSpaces.invitations, limits: .servers(.tiny, .atMost(Invitation.limit, per: "host")),
        onAccountDeletion: .remove(whereNamedIn: [.host]), afterRestore: .dropped)

    package static let placeLimit = 1_000
    package static let dayLimit = 365
    package static let noteLength = 100
    /// The number of invitations that one user may have at a time.
    package static let limit = 100
    package static let defaultDays = 7
    package static let groupLimit = 20

    package var id = TupleID.zero
    package var role = Account.Role.user
    /// The user who made the invitation.
    package var host: AccountName = ""
    /// The code for sign-up. Only its digest is stored, so this is nil unless the invitation is new, or from release 0.2.0.
    package var code: String?
    package var digest = ""
    /// The number of people who may use the invitation.
    package var places = 1
    /// The number of people who have used it.
    package var used = 0
    /// The host's own note, for example for whom the invitation is.
    package var note = ""
    package var end: WallTime = .epoch
    /// The groups that its users join.
    package var groups: [GroupID] = []
    /// Operators may name any group. Only an invitation with groups stores this.
    package var isByOperator = false
    /// Only a group's link has this. Its code follows from the seed and the site's secret, so owners can see it again.
    package var seed: String?
    /// Whether it creates no accounts, because its host could not invite newcomers when making it.
    package var isForMembers = false

    package var isUsedUp: Bool { used >= places }
    /// Whether it is for several people, so that any of them may have passed it on.
    package var isShared: Bool { places > 1 }

    package var usedUpError: BlogError {
        places == 1
            ? BlogError(.notAllowed, "This invitation has been used. Ask for a new one.")
            : BlogError(.notAllowed, "This invitation has been used up. Ask for a new one.")
    }

    package init(as role: Account.Role = .user, places: Int = 1, note: String = "", groups: [GroupID] = []) {
        self.groups = Set(groups).subtracting([.everybody]).sorted()
        self.role = role
        self.places = places
        self.note = PostRules.plain(title: note)
    }

    /// A group's own link, without its host and its end.
    /// - Parameter secret: the site's current one.
    package init(linkTo group: GroupID, secret: [UInt8]) {
        self.init(places: Self.placeLimit, groups: [group])
        let seed = Secret(prefix: "").text
        (self.seed, digest) = (seed, Secret.digest(Self.code(of: seed, secret)).text)
    }

    package static func code(of seed: String, _ secret: [UInt8]) -> String {
        Base64URL.encode(SHA256.authenticationCode(of: Array("group link:\(seed)".utf8), key: secret))
    }

    package init?(_ stored: StoredTuple, _ clock: BlogClock) {
        let (row, former) = (Self.layout.row(stored), Self.formerLayout.row(stored))
        guard let role = (row?[.role] ?? former?[.role])?.text.flatMap(Account.Role.init),
            let host = (row?[.host] ?? former?[.host])?.name
        else { return nil }
        id = stored.id
        self.role = role
        self.host = host
        digest = (row?[.digest] ?? former?[.digest])?.text ?? ""
        guard let row else {
            end = clock.time(of: stored.id) + .days(Self.defaultDays)
            return
        }
        guard let entries = row[.map].entries else { return nil }
        code = entries["code"]?.text
        note = entries["note"]?.text ?? ""
        places = entries["places"]?.int ?? 1
        used = entries["used"]?.int ?? 0
        end = entries["end"]?.time ?? .epoch
        if case .list(let topics)? = entries["groups"] { groups = topics.compactMap(\.text).map(GroupID.init(topic:)) }
        isByOperator = entries["operator"] == .bool(true)
        seed = entries["seed"]?.text
        isForMembers = entries["members"] == .bool(true)
    }

    /// Finds invitations with this number of fields: 4, or 3 for those of earlier releases.
    package static func template(_ arity: Int, digest: String? = nil, host: AccountName? = nil) -> Template {
        let (digest, host) = (digest.map(Value.string), host.map { Value.name($0) })
        guard arity == 4 else { return formerLayout.template([.digest: digest, .host: host]) }
        return layout.template([.digest: digest, .host: host], last: .map)
    }

    /// The fields of the invitation's tuple.
    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .digest: .string(digest)
            case .role: .string(role.rawValue)
            case .host: .name(host)
            case .map:
                .map([
                    "places": .int(Int64(places)), "used": .int(Int64(used)),
                    "note": note.isEmpty ? nil : .string(note), "end": .time(end),
                    "groups": groups.isEmpty ? nil : .list(groups.map { .string($0.topic) }),
                    "operator": isByOperator && !groups.isEmpty ? .bool(true) : nil,
                    "seed": seed.map(Value.string), "members": isForMembers ? .bool(true) : nil,
                ])
            }
        }
    }

    package func check(days: Int) throws(BlogError) {
        guard (1...Self.placeLimit).contains(places) else {
            throw BlogError(.invalid, "An invitation is for 1 to \(Self.placeLimit) people.")
        }
        guard role == .user || places == 1 else {
            throw BlogError(.invalid, "An invitation for a moderator or an admin is for one person. Make one for each.")
        }
        guard (1...Self.dayLimit).contains(days) else {
            throw BlogError(.invalid, "An invitation is valid for 1 to \(Self.dayLimit) days.")
        }
        guard groups.count <= Self.groupLimit else {
            throw BlogError(.invalid, "An invitation can name at most \(Self.groupLimit) groups.")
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

    package func mayHost(_ invitation: Invitation) -> Bool {
        invitation.isForMembers ? standing == .active : mayInvite(as: invitation.role)
    }
}
