import BlogText
import ByteCoding
import RecordCoding
import TupleSpace

/// A user's account. Its id is the tuple's, and tells when the account was made.
@usableFromInline package struct Account: Equatable, Sendable, Identifiable {
    package enum Column: Int, CaseIterable { case key, name, role, standing, profile }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.accounts,
        limits: .servers(.full, .onePer("account")),
        onAccountDeletion: .keep(because: "nobody else may get the name; the profile is erased"),
        afterRestore: .fromLatestState)

    @usableFromInline package enum Role: String, Sendable, CaseIterable, Comparable {
        case user, moderator, admin

        @inlinable package static func < (a: Self, b: Self) -> Bool { a.rank < b.rank }
        @usableFromInline var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
    }

    @usableFromInline package enum Standing: String, Sendable {
        case active
        /// The user cannot sign in until a moderator restores the account, and the profile and the posts are hidden.
        case suspended
        /// The user has no access, gets no mail and is in no group, until an admin undoes that. The profile and the posts stay.
        case left
        /// The name stays taken, so that nobody else can pose as this person.
        case deleted

        /// Whether others see the profile and the posts.
        package var isShown: Bool { self == .active || self == .left }
    }

    @usableFromInline package var id: TupleID
    package var name: AccountName
    package var role: Role
    package var standing: Standing { didSet { if standing != .suspended { hasAlsoLeft = false } } }
    /// Whether a suspended person has left, too. The end of the suspension then gives them no access.
    package var hasAlsoLeft = false
    package var profile: Profile {
        get { sharedProfile.value }
        set { sharedProfile = Shared(newValue) }
    }
    private var sharedProfile: Shared<Profile>
    /// See `remote`.
    @Boxed var remoteData: RemoteData?

    package init(
        id: TupleID, name: AccountName, role: Role = .user, standing: Standing = .active, profile: Profile = Profile()
    ) {
        self.id = id
        self.name = name
        self.role = role
        self.standing = standing
        sharedProfile = Shared(profile)
    }

    /// The display name; nil if the user name is shown instead. Earlier programs accepted names without visible characters.
    package var displayName: String? {
        let name = PostRules.plain(title: shownProfile.displayName)
        return name.isEmpty ? nil : name
    }

    /// The profile as others see it: empty while the account is suspended.
    package var shownProfile: Profile { standing == .suspended ? Profile() : profile }

    /// The account of somebody who posts without having one. Its id is derived from the name.
    package static func stranger(_ name: AccountName) -> Account {
        var hash = StableHash()
        Array(name.text.utf8).withUnsafeBytes { hash.mix($0) }
        return Account(id: TupleID(strangers | hash.value >> 3), name: name)
    }

    /// Whether this is somebody who posts without having an account.
    package var isStranger: Bool { id.rawValue >= Self.strangers }

    /// Ids from here on are derived from names. The ids of tuples contain a time, and stay below for some centuries.
    package static let strangers: UInt64 = 1 << 62

    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let name = row[.name].name,
            let role = row[.role].text.flatMap(Role.init),
            let (standing, hasAlsoLeft) = row[.standing].text.flatMap(Standing.read),
            let profile = row[.profile].entries
        else { return nil }
        self.init(id: stored.id, name: name, role: role, standing: standing, profile: Profile(profile))
        self.hasAlsoLeft = hasAlsoLeft
    }

    /// Finds the account with this name.
    package static func template(named name: AccountName) -> Template { layout.template([.key: .string(name.key)]) }

    /// Finds the account only while it is active.
    /// - Parameter role: the role that it must have; nil for any.
    package static func template(of account: Account, as role: Role?) -> Template {
        layout.template([
            .key: .string(account.name.key), .name: .name(account.name), .role: role.map { .string($0.rawValue) },
            .standing: .string(Standing.active.rawValue),
        ])
    }

    package static let activeAdmins = layout.template([
        .role: .string(Role.admin.rawValue), .standing: .string(Standing.active.rawValue),
    ])

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .key: .string(name.key)
            case .name: .name(name)
            case .role: .string(role.rawValue)
            case .standing: .string(standing.text(hasAlsoLeft: hasAlsoLeft))
            case .profile: profile.value
            }
        }
    }
}

extension Account {
    /// Whether this user is notified of reports.
    package var isModerating: Bool { role >= .moderator && standing == .active }
}
