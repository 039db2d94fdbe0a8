import ByteCoding
import Localization
import RecordCoding
import TupleSpace

/// A user's account. Its id is the tuple's, and tells when the account was made.
package struct Account: Equatable, Sendable, Identifiable {
    enum Column: Int, CaseIterable { case key, name, role, standing, profile }
    static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.accounts,
        limits: .servers(.full, .onePer("account")),
        onAccountDeletion: .keep(because: "nobody else may get the name; the profile is erased"),
        afterRestore: .fromLatestState)

    package enum Role: String, Sendable, CaseIterable, Comparable {
        case user, moderator, admin

        package static func < (a: Self, b: Self) -> Bool { a.rank < b.rank }
        private var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
    }

    package enum Standing: String, Sendable {
        case active
        /// The user cannot sign in until a moderator restores the account, and the profile and the posts are hidden.
        case suspended
        /// The name stays taken, so that nobody else can pose as this person.
        case deleted
    }

    package var id: TupleID
    package var name: AccountName
    package var role: Role
    package var standing: Standing
    package var profile: Profile
    /// See `remote`.
    @Boxed var remoteData: RemoteData?

    package init(
        id: TupleID, name: AccountName, role: Role = .user, standing: Standing = .active, profile: Profile = Profile()
    ) {
        self.id = id
        self.name = name
        self.role = role
        self.standing = standing
        self.profile = profile
    }

    /// The display name; nil if the user name is shown instead. Earlier programs accepted names without visible characters.
    package var displayName: String? {
        let name = PostRules.plain(title: shownProfile.displayName)
        return name.isEmpty ? nil : name
    }

    /// The profile as others see it: empty while the account is suspended.
    package var shownProfile: Profile { standing == .suspended ? Profile() : profile }

    /// The account of somebody who posts without having one. Its id is derived from the name.
    static func stranger(_ name: AccountName) -> Account {
        var hash = StableHash()
        Array(name.text.utf8).withUnsafeBytes { hash.mix($0) }
        return Account(id: TupleID(strangers | hash.value >> 3), name: name)
    }

    /// Whether this is somebody who posts without having an account.
    package var isStranger: Bool { id.rawValue >= Self.strangers }

    /// Ids from here on are derived from names. The ids of tuples contain a time, and stay below for some centuries.
    static let strangers: UInt64 = 1 << 62

    init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let name = row[.name].name, let role = row[.role].text.flatMap(Role.init),
            let standing = row[.standing].text.flatMap(Standing.init), let profile = row[.profile].entries
        else { return nil }
        self.init(id: stored.id, name: name, role: role, standing: standing, profile: Profile(profile))
    }

    /// Finds the account with this name.
    static func template(named name: AccountName) -> Template { layout.template([.key: .string(name.key)]) }

    /// Finds the account only while it is active.
    /// - Parameter role: the role that it must have; nil for any.
    static func template(of account: Account, as role: Role?) -> Template {
        layout.template([
            .key: .string(account.name.key), .name: .name(account.name), .role: role.map { .string($0.rawValue) },
            .standing: .string(Standing.active.rawValue),
        ])
    }

    static let activeAdmins = layout.template([
        .role: .string(Role.admin.rawValue), .standing: .string(Standing.active.rawValue),
    ])

    var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .key: .string(name.key)
            case .name: .name(name)
            case .role: .string(role.rawValue)
            case .standing: .string(standing.rawValue)
            case .profile: profile.value
            }
        }
    }
}

/// A user's description of themselves.
package struct Profile: Equatable, Sendable {
    package struct Field: Equatable, Sendable {
        package var name: String
        package var value: String

        package init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    package static let nameLength = 30
    package static let noteLength = 500
    package static let fieldLimit = 4
    package static let fieldLength = 255

    /// Empty if the user name is shown instead.
    package var displayName = ""
    package var note = ""
    /// Ids of pictures in `BlogSpaces.media`.
    package var avatar: TupleID?
    package var header: TupleID?
    package var fields: [Field] = []
    package var isBot = false
    /// The links in `fields` whose pages link back, each with the time at which a server first saw that.
    package internal(set) var verified: [String: WallTime] = [:]

    package init() {}

    init(_ entries: [Value.MapEntry]) {
        displayName = entries["name"]?.text ?? ""
        note = entries["note"]?.text ?? ""
        avatar = entries["avatar"]?.tupleID
        header = entries["header"]?.tupleID
        isBot = entries["bot"] == .bool(true)
        for entry in entries["verified"]?.entries ?? [] { verified[entry.key] = entry.value.time }
        if case .list(let list)? = entries["fields"] {
            fields = list.compactMap { item in
                guard case .list(let pair) = item, pair.count == 2, let name = pair[0].text, let value = pair[1].text
                else { return nil }
                return Field(name: name, value: value)
            }
        }
    }

    var value: Value {
        let links = verified.map { Value.MapEntry(key: $0.key, value: .time($0.value)) }.sorted {
            $0.key.utf8.lexicographicallyPrecedes($1.key.utf8)
        }
        return .map([
            "name": displayName.isEmpty ? nil : .string(displayName), "note": note.isEmpty ? nil : .string(note),
            "avatar": avatar.map { .id($0) }, "header": header.map { .id($0) },
            "bot": isBot ? .bool(true) : nil, "verified": links.isEmpty ? nil : .map(links),
            "fields": fields.isEmpty ? nil : .list(fields.map { .list([.string($0.name), .string($0.value)]) }),
        ])
    }

    /// A copy with cleaned-up texts.
    /// - Throws: `invalid`, with the limit that the profile exceeds.
    package func checked() throws(BlogError) -> Profile {
        var profile = self
        profile.note = PostRules.plain(message: note)
        profile.displayName = PostRules.plain(title: displayName)
        if let problem = profile.problem() { throw BlogError(.invalid, problem.sentence) }
        return profile
    }

    /// Applies the changes between two versions. Other parts may have changed since the user read the profile, and stay as they are.
    mutating func change(from known: Profile, to new: Profile) {
        func take<Part: Equatable>(_ part: WritableKeyPath<Profile, Part>) {
            if new[keyPath: part] != known[keyPath: part] { self[keyPath: part] = new[keyPath: part] }
        }
        take(\.displayName)
        take(\.note)
        take(\.avatar)
        take(\.header)
        take(\.fields)
        take(\.isBot)
        verified = verified.filter { verifiableLinks.contains($0.key) }
    }

    func problem() -> Phrase? {
        func check(_ text: String, _ what: Phrase, _ limit: Int, length: Int? = nil) -> Phrase? {
            let length = length ?? text.count
            if text.unicodeScalars.contains(where: { PostRules.isControl($0) && $0 != "\n" }) {
                return Phrase("\(what) has no control characters")
            }
            guard length <= limit, text.utf8.count <= limit * 20 else {
                return Phrase("\(what) has at most \(limit) characters; this one has \(length)")
            }
            return nil
        }
        if let problem = check(displayName, Phrase("a display name"), Self.nameLength)
            ?? check(note, Phrase("a bio"), Self.noteLength, length: PostRules.length(of: note))
        {
            return problem
        }
        guard fields.count <= Self.fieldLimit else {
            return Phrase("a profile has at most \(Self.fieldLimit) fields; this one has \(fields.count)")
        }
        return fields.lazy.compactMap {
            check($0.name, Phrase("a field’s name"), Self.fieldLength)
                ?? check($0.value, Phrase("a field"), Self.fieldLength)
        }.first
    }
}
