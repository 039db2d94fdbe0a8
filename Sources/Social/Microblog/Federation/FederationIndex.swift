import Federation
import TupleSpace

/// This server's index of other instances, their actors and their posts. It is a part of `BlogIndex.State`.
///
/// Until federation is turned on, anybody may write to these spaces. So nothing here counts without `setting`, and the tables are bounded.
struct FederationIndex: Sendable {
    struct Known: Sendable {
        var tuple: UInt64
        /// The person as pages and apps show them. `remote` is never nil.
        var account: Account
    }

    /// A remote actor's follow of a local user.
    struct Follow: Sendable {
        /// The id of the tuple, which tells since when.
        var tuple: UInt64
        /// The id of the `Follow`.
        var id: String
    }

    /// The setting, and the id of its tuple. The id tells whether a removed tuple was the present setting.
    private(set) var setting: (id: UInt64, setting: FederationSetting)?
    /// The cluster's key as it is stored.
    private(set) var key: (id: UInt64, sealed: [UInt8])?
    private(set) var people: [AccountName: Known] = [:]
    /// The names in `people` by their spelling in lower case.
    private var spellings: [String: AccountName] = [:]
    private var namesByID: [String: AccountName] = [:]
    private var namesByKey: [String: AccountName] = [:]
    private var namesByAccount: [UInt64: AccountName] = [:]
    /// The remote actors of each host, with the ids of their tuples. The oldest id tells since when that instance has
    /// been known.
    private(set) var hosts: [String: [AccountName: UInt64]] = [:]
    /// For each host, the number of its actors who follow a local user or are followed by one. Each incoming activity
    /// needs this.
    private var links: [String: Int] = [:]
    /// The remote followers of each local user.
    private(set) var followers: [AccountName: [AccountName: Follow]] = [:]
    /// The local users whom each remote actor follows.
    private var followed: [AccountName: Set<AccountName>] = [:]
    /// The remote actors whom a local user follows, or has asked to follow.
    private var wanted: Set<AccountName> = []
    private(set) var rules = HostRules()
    private(set) var posts = RemotePostTable()
    /// The full names that local posts mention.
    private(set) var mentions: [UInt64: [AccountName]] = [:]
    /// People whose last follow has ended. Their tuples need a lease again.
    private var unlinked: Set<AccountName> = []
    /// Actors whose tuple expired although a follow links them to a local user, or their posts are still stored.
    /// Without the tuple, their inboxes and names are unknown.
    private var lost: [RemotePerson] = []
    /// Counts the new rules and actors that may have made a known actor blocked.
    private(set) var blocks = 0
    /// The same at the last search that found no such person.
    private var settledBlocks = 0

    /// Pruning keeps the tables within their limits. This factor bounds only the tuples that anybody could write before
    /// there were policies.
    private static let room = 2

    var isOn: Bool { setting?.setting.state == .on }
    var site: SiteAddress? { setting.flatMap { SiteAddress($0.setting.address) } }

    // MARK: - Reading

    /// The person with this full name, in upper or lower case.
    func account(named name: AccountName) -> Account? {
        guard setting != nil, !people.isEmpty else { return nil }
        return shown((people[name] ?? spellings[name.text.lowercased()].flatMap { people[$0] })?.account)
    }

    /// The person with exactly this name.
    func account(of name: AccountName) -> Account? { setting == nil ? nil : shown(people[name]?.account) }

    func account(id: UInt64) -> Account? { setting == nil ? nil : namesByAccount[id].flatMap(account(of:)) }

    func person(id: String) -> RemotePerson? { namesByID[id].flatMap { people[$0]?.account.remote } }
    func person(keyID: String) -> RemotePerson? { namesByKey[keyID].flatMap { people[$0]?.account.remote } }

    func post(uri: String) -> UInt64? { posts.post(uri: uri) }

    /// Whether a follow in either direction links a remote actor to a local user.
    func isLinked(_ name: AccountName) -> Bool { followed[name] != nil || wanted.contains(name) }

    /// Whether a follow links any actor of another instance to a local user.
    func isLinked(host: String) -> Bool { links[host] != nil }

    /// The preferences of a remote actor. Local users cannot put remote actors into collections or suggestions.
    func preferences(of name: AccountName) -> Preferences {
        var preferences = Preferences()
        guard !people.isEmpty, setting != nil, let person = people[name]?.account.remote else { return preferences }
        (preferences.isDiscoverable, preferences.isIndexable) = (false, person.isIndexable)
        return preferences
    }

    // MARK: - Rules

    /// Whether nothing may pass between this instance and another one, or one of its actors.
    /// - Parameter host: a host, which may have a port, or a full name.
    func isBlocked(_ host: some StringProtocol) -> Bool {
        guard let setting = setting?.setting, setting.isOnlyForAllowed || !rules.isEmpty else { return false }
        let name = host.lowercased()
        if rules.blocks(name) { return true }
        guard setting.isOnlyForAllowed, !rules.allows(name) else { return false }
        let domain = HostRules.domain(of: name)
        return domain.contains(".") && domain != site?.host ?? ""
    }

    func isBlocked(_ person: RemotePerson) -> Bool { isBlocked(person.host) || isBlocked(person.name) }

    /// Returns a function that finds a given number of actors who are blocked by a rule but still stored. It looks at
    /// all actors, which takes long on a large site. So call it without holding the index's lock.
    var blockedPeople: @Sendable (Int) -> [RemotePerson] {
        guard !rules.isEmpty, setting != nil else { return { _ in [] } }
        return { [people, rules] limit in
            Array(people.values.lazy.compactMap(\.account.remote).filter(rules.blocks).prefix(limit))
        }
    }

    /// Whether a rule may block actors who are still stored.
    var mayHaveBlockedActors: Bool { blocks != settledBlocks }

    /// Notes that a search found nobody.
    /// - Parameter blocks: the number of `blocks` when the search began.
    mutating func noteNobodyBlocked(at blocks: Int) { settledBlocks = max(settledBlocks, blocks) }

    // MARK: - Changing

    /// - Returns: whether this is a tuple about federation in the settings.
    mutating func change(setting fields: [Value], _ id: UInt64, isPresent: Bool) -> Bool {
        if let new = FederationSetting(fields) {
            if isPresent {
                if setting?.id ?? 0 <= id { setting = (id, new) }
            } else if setting?.id == id {
                setting = nil
            }
            return true
        }
        guard let sealed = Self.sealedKey(fields) else { return false }
        if isPresent { key = (id, sealed) } else if key?.id == id { key = nil }
        return true
    }

    /// The key in `("federation key", bytes)`.
    static func sealedKey(_ fields: [Value]) -> [UInt8]? {
        fields.count == 2 && fields[0].text == "federation key" ? fields[1].bytes : nil
    }

    /// - Parameter secret: signs the addresses of pictures.
    mutating func change(_ space: String, _ stored: StoredTuple, isPresent: Bool, _ secret: [UInt8]?) {
        let (id, fields) = (stored.id.rawValue, stored.tuple.fields)
        if space == FederationSpaces.rules {
            if let id = RuleImport.id(ofConfirmed: fields) { rules.change(import: id, isPresent: isPresent) }
            guard let rule = HostRule(fields) else { return }
            rules.change(rule, id, isPresent: isPresent, upTo: Self.room * FederationLimits.rules)
            if isPresent, rule.kind == .block { blocks += 1 }
        } else if let follow = RemoteFollow(fields) {
            change(follow, id, isPresent: isPresent)
        } else if let person = RemotePerson(fields) {
            if isPresent { add(person, id, secret) } else { remove(person, id) }
        }
    }

    private mutating func change(_ follow: RemoteFollow, _ id: UInt64, isPresent: Bool) {
        let (name, other) = (AccountName(follow.follower), AccountName(follow.followed))
        // `FollowRequests` has the follows in which the followed person is remote.
        guard !other.isRemote else { return }
        if isPresent {
            guard followed.count < Self.room * FederationLimits.people || followed[name] != nil else { return }
            let wasLinked = isLinked(name)
            followers[other, default: [:]][name] = Follow(tuple: id, id: follow.id)
            followed[name, default: []].insert(other)
            noteLink(of: name, wasLinked)
        } else if followers[other]?[name]?.tuple == id {
            followers[other]?[name] = nil
            if followers[other]?.isEmpty ?? false { followers[other] = nil }
            followed[name]?.remove(other)
            guard followed[name]?.isEmpty ?? false else { return }
            followed[name] = nil
            noteLink(of: name, true)
        }
    }

    /// Notes whether a local user follows a remote user, or wants to.
    mutating func want(_ name: AccountName, _ isWanted: Bool) {
        guard isWanted != wanted.contains(name) else { return }
        let wasLinked = isLinked(name)
        if isWanted { wanted.insert(name) } else { wanted.remove(name) }
        noteLink(of: name, wasLinked)
    }

    /// Notes that a follow between a remote user and a local user has begun or ended.
    private mutating func noteLink(of name: AccountName, _ wasLinked: Bool) {
        let isLinked = isLinked(name)
        if isLinked { unlinked.remove(name) } else { unlinked.insert(name) }
        guard isLinked != wasLinked, let host = people[name]?.account.remote?.host else { return }
        countLink(at: host, isLinked ? 1 : -1)
    }

    private mutating func countLink(at host: String, _ step: Int) {
        let count = links[host, default: 0] + step
        links[host] = count > 0 ? count : nil
    }

    private mutating func add(_ person: RemotePerson, _ id: UInt64, _ secret: [UInt8]?) {
        let name = AccountName(person.name)
        // The person may have another name than before.
        if let former = namesByID[person.id], former != name, let known = people[former] { forget(former, known) }
        if let known = people[name] { forget(name, known) }
        guard name.isRemote, people.count < Self.room * FederationLimits.people else { return }
        let account = Account(person, here: site?.host, secret)
        people[name] = Known(tuple: id, account: account)
        spellings[name.text.lowercased()] = name
        (namesByID[person.id], namesByAccount[account.id.rawValue]) = (name, name)
        if !person.keyID.isEmpty { namesByKey[person.keyID] = name }
        hosts[person.host, default: [:]][name] = id
        if isLinked(name) { countLink(at: person.host, 1) }
        if rules.blocks(person) { blocks += 1 }
    }

    private mutating func remove(_ person: RemotePerson, _ id: UInt64) {
        let name = AccountName(person.name)
        guard let known = people[name], known.tuple == id else { return }
        forget(name, known)
        if isLinked(name) { lost.append(person) }
    }

    private mutating func forget(_ name: AccountName, _ known: Known) {
        people[name] = nil
        spellings[name.text.lowercased()] = nil
        namesByAccount[known.account.id.rawValue] = nil
        guard let person = known.account.remote else { return }
        if namesByID[person.id] == name { namesByID[person.id] = nil }
        if namesByKey[person.keyID] == name { namesByKey[person.keyID] = nil }
        hosts[person.host]?[name] = nil
        if hosts[person.host]?.isEmpty ?? false { hosts[person.host] = nil }
        if isLinked(name) { countLink(at: person.host, -1) }
    }

    // MARK: - Posts

    mutating func add(_ post: UInt64, _ origin: RemoteOrigin, bytes: Int) { posts.add(post, origin, bytes: bytes) }

    /// Notes a full name such as `@bea@b.example` in a local post.
    mutating func note(_ name: AccountName, in post: UInt64) {
        let names = mentions[post] ?? []
        if names.count < Self.mentionsPerPost, !names.contains(name) { mentions[post] = names + [name] }
    }

    /// A post reaches at most this many of the remote actors whom it mentions.
    private static let mentionsPerPost = 20

    mutating func remove(post: UInt64) {
        mentions[post] = nil
        posts.remove(post)
    }

    // MARK: - Maintenance

    /// Notes that somebody's tuple expired before their posts.
    mutating func miss(_ person: RemotePerson) {
        if !isLinked(AccountName(person.name)) { lost.append(person) }
    }

    var hasMaintenance: Bool { !unlinked.isEmpty || !lost.isEmpty }

    /// The people whose tuples need a lease, and those whose tuples must be written again.
    mutating func takeMaintenance() -> (unlinked: [Known], lost: [RemotePerson]) {
        defer { (unlinked, lost) = ([], []) }
        return (unlinked.sorted().compactMap { people[$0] }, lost)
    }

    /// Puts back maintenance that could not be done, for a later attempt.
    mutating func putBack(_ maintenance: (unlinked: [Known], lost: [RemotePerson])) {
        unlinked.formUnion(maintenance.unlinked.map(\.account.name).filter { !isLinked($0) })
        lost += maintenance.lost
    }
}
