import RecordCoding
import RichText
import Sodium
import TupleSpace

/// A remote actor: `(actor id, full name, map)` in `FederationSpaces.people`.
package struct RemotePerson: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case id, name, map }
    package static let format = RecordFormat<Column>(nil)

    /// A row of the profile, such as a link to the person's site.
    package struct Property: Hashable, Sendable {
        package var name: String
        package var value: String
        package var spans: [FormattedText.Span] = []

        package init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    /// The results of further fetches, which are made when a local user looks at the profile.
    package struct Survey: Hashable, Sendable {
        /// The sizes of the collections of followers, followed accounts and posts; 0 if unknown.
        package var totals: [Int]
        /// The links in the properties whose pages link back to the profile.
        package var verified: [String]
        /// Milliseconds since 1970.
        package var time: UInt64

        package init(totals: [Int], verified: [String], time: UInt64) {
            self.totals = totals
            self.verified = verified
            self.time = time
        }
    }

    /// The URL of the person's document.
    package var id: String
    /// The account's key, by which all other tuples refer to it. It never changes. Usually it is the handle that the
    /// actor had when it was first stored, such as `bea@b.example`. Its host may differ from the one in `id`.
    package var name: String
    /// The current handle, if it differs from the key.
    package var newHandle: String?
    /// When the actor got its current handle, in milliseconds since 1970; 0 if it has never had another one than its key.
    package var renamed: UInt64 = 0
    /// Whether the actor's own instance has suspended it.
    package var isSuspended = false
    /// Since when a local rule blocks the actor, in milliseconds since 1970. Servers set this shortly after the rule.
    package var blockedSince: UInt64?
    package var inbox: String
    /// The inbox that all actors of that instance share; nil if there is none.
    package var sharedInbox: String?
    package var deliveryInbox: String { sharedInbox ?? inbox }
    package var keyID = ""
    /// The public key in PEM.
    package var key = ""
    /// The address of the profile's page.
    package var url = ""
    package var displayName = ""
    /// The description as plain text.
    package var note = ""
    /// Nil if an earlier release stored the actor. Then the properties have none, either.
    package var noteSpans: [FormattedText.Span]?
    package var emoji: [CustomEmoji] = []
    package var survey: Survey?
    /// The addresses of the actor's collections. `featured` has the pinned posts.
    package var followers: String?
    package var following: String?
    package var featured: String?
    package var properties: [Property] = []
    /// The address of the avatar, or nil if there is none. Users see it through our servers: see `ProxiedPicture`.
    package var avatar: String?
    package var header: String?
    package var avatarDescription = ""
    package var headerDescription = ""
    /// Whether the person agrees to be listed in directories.
    package var isDiscoverable = false
    package var isBot = false
    /// Whether this is a group. It boosts what its members write to it.
    package var isGroup = false
    /// When the account was made, in milliseconds since 1970; nil if the person's instance does not say.
    package var created: UInt64?
    /// Whether searches may find the person's posts.
    package var isIndexable = false
    /// Whether a follow waits until the person accepts it.
    package var approvesFollowers = false
    /// The list of the person's posts; nil if there is none.
    package var outbox: String?
    /// The ids of the person's other accounts, which may move here.
    package var aliases: [String] = []
    /// The id of the account to which the person has moved.
    package var successor: String?
    /// When the document was fetched, in milliseconds since 1970.
    package var fetched: UInt64 = 0

    package init(id: String, name: String, inbox: String) {
        self.id = id
        self.name = name
        self.inbox = inbox
    }

    /// The name that people see and type.
    package var handle: String { newHandle ?? name }

    /// A hash of what people see of the actor. Actors' documents do not say when they were changed.
    var version: UInt64 {
        let texts =
            [
                displayName, note, avatar ?? "", header ?? "", successor ?? "", key, avatarDescription,
                headerDescription,
                "\([isSuspended, approvesFollowers, isDiscoverable, isIndexable, isBot])",
            ] + aliases
        let hash = SHA256.hash((texts + properties.flatMap { [$0.name, $0.value] }).joined(separator: "\0"))
        return hash.prefix(7).reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// The host in the person's id. Rules, limits and deliveries go by this host.
    package var host: String { Self.host(of: id) }

    /// The host of a URL in lower case, with its port if it names one; empty if the text is no https URL.
    package static func host(of url: some StringProtocol) -> String {
        guard url.hasPrefix("https://") else { return "" }
        return url.dropFirst(8).prefix { !"/?#".contains($0) }.lowercased()
    }

    // MARK: - As a tuple

    /// - Parameter id, name: nil for any.
    package static func template(id: String? = nil, name: String? = nil) -> Template {
        format.template([.id: id.map { .string($0) }, .name: name.map { .string($0) }])
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let id = row[.id].text, let name = row[.name].text,
            case .map(let entries) = row[.map],
            let inbox = entries["inbox"]?.text
        else { return nil }
        self.init(id: id, name: name, inbox: inbox)
        sharedInbox = entries["shared"]?.text
        keyID = entries["key id"]?.text ?? ""
        key = entries["key"]?.text ?? ""
        url = entries["url"]?.text ?? ""
        displayName = entries["name"]?.text ?? ""
        note = entries["note"]?.text ?? ""
        properties = (entries["properties"]?.elements ?? []).compactMap { row in
            let pair = row.elements.compactMap(\.text)
            return pair.count == 2 ? Property(name: pair[0], value: pair[1]) : nil
        }
        let spans = entries["spans"]?.elements.map(\.spans) ?? []
        noteSpans = spans.first
        for (index, spans) in zip(properties.indices, spans.dropFirst()) { properties[index].spans = spans }
        emoji = entries["emoji"]?.pairs.map { CustomEmoji($0, url: $1) } ?? []
        (followers, following, featured) = (
            entries["followers"]?.text, entries["following"]?.text, entries["featured"]?.text
        )
        survey = entries["surveyed"]?.id.map { time in
            Survey(
                totals: entries["totals"]?.elements.map { Int($0.id ?? 0) } ?? [],
                verified: entries["verified"]?.elements.compactMap(\.text) ?? [], time: time)
        }
        (avatar, header) = (entries["avatar"]?.text, entries["header"]?.text)
        avatarDescription = entries["avatar text"]?.text ?? ""
        headerDescription = entries["header text"]?.text ?? ""
        isDiscoverable = entries["discoverable"] == .bool(true)
        (isBot, isIndexable) = (entries["bot"] == .bool(true), entries["indexable"] == .bool(true))
        (isGroup, created) = (entries["group"] == .bool(true), entries["created"]?.id)
        approvesFollowers = entries["approves"] == .bool(true)
        (outbox, successor) = (entries["outbox"]?.text, entries["successor"]?.text)
        aliases = entries["aliases"]?.elements.compactMap(\.text) ?? []
        fetched = entries["fetched"]?.id ?? 0
        (newHandle, renamed) = (entries["handle"]?.text, entries["renamed"]?.id ?? 0)
        (isSuspended, blockedSince) = (entries["suspended"] == .bool(true), entries["blocked"]?.id)
    }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .id: .string(id)
            case .name: .string(name)
            case .map:
                .map([
                    "inbox": .string(inbox), "shared": sharedInbox.map { .string($0) }, "key id": .written(keyID),
                    "key": .written(key), "url": .written(url), "name": .written(displayName), "note": .written(note),
                    "properties": properties.isEmpty
                        ? nil : .list(properties.map { .list([.string($0.name), .string($0.value)]) }),
                    "avatar": avatar.map { .string($0) }, "header": header.map { .string($0) },
                    "avatar text": .written(avatarDescription), "header text": .written(headerDescription),
                    "discoverable": isDiscoverable ? .bool(true) : nil,
                    "bot": isBot ? .bool(true) : nil, "indexable": isIndexable ? .bool(true) : nil,
                    "group": isGroup ? .bool(true) : nil, "created": created.map { .id($0) },
                    "approves": approvesFollowers ? .bool(true) : nil, "outbox": outbox.map { .string($0) },
                    "successor": successor.map { .string($0) },
                    "aliases": aliases.isEmpty ? nil : .list(aliases.map { .string($0) }),
                    "fetched": .id(fetched), "handle": newHandle.map { .string($0) },
                    "renamed": renamed == 0 ? nil : .id(renamed), "suspended": isSuspended ? .bool(true) : nil,
                    "blocked": blockedSince.map { .id($0) },
                    "spans": noteSpans.map { .list(([$0] + properties.map(\.spans)).map(Value.spans)) },
                    "emoji": .pairs(emoji.map { ($0.code, $0.url) }), "followers": followers.map(Value.string),
                    "following": following.map(Value.string), "featured": featured.map(Value.string),
                    "surveyed": survey.map { .id($0.time) },
                    "totals": survey.map { .list($0.totals.map { .int(Int64($0)) }) },
                    "verified": survey.map { .list($0.verified.map(Value.string)) },
                ])
            }
        }
    }
}

/// A follow between two instances, with the id of its `Follow`: `(follower, followed, id, "follow")` in
/// `FederationSpaces.people`. The follow itself is the same kind of tuple as between local users.
///
/// If the follower is remote, this is written with the follow: some instances recognize a `Reject` only by its id. If
/// the follower is local, it is written when the remote actor has accepted. Until then, the follow does not count.
package struct RemoteFollow: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case follower, followed, id }
    package static let format = RecordFormat<Column>("follow", at: 3)

    package var follower: String
    package var followed: String
    package var id: String

    package init(of followed: String, by follower: String, id: String) {
        self.followed = followed
        self.follower = follower
        self.id = id
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let follower = row[.follower].text,
            let followed = row[.followed].text, let id = row[.id].text
        else { return nil }
        self.init(of: followed, by: follower, id: id)
    }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .follower: .string(follower)
            case .followed: .string(followed)
            case .id: .string(id)
            }
        }
    }

    /// Finds the record, whatever its id.
    package static func template(of followed: String, by follower: String) -> Template {
        Self.format.template([.follower: .string(follower), .followed: .string(followed)])
    }
}
