import Federation
import RecordCoding
import TupleSpace

/// This server's index of other instances, their actors and their posts. It is a part of `BlogIndex.State`.
///
/// `people` has each remote actor under a key that never changes, so that follows and posts survive a renaming. The handle may change, and
/// may pass to another actor. The private dictionaries lead from a handle, an actor id, a key id or an account id back to that key.
/// `followers`, `followed` and `wanted` hold the follows in both directions, and `links` counts the linked actors of each host. `rules` has
/// the admins' decisions, and `suspensions` the actors whom they hide.
///
/// Until federation is turned on, anybody may write to these spaces. So nothing here counts without `setting`, and the tables are bounded.
final class FederationIndex: IndexTable {
    struct Known: Sendable {
        var tuple: TupleID
        /// The person as pages and apps show them. `remote` is never nil.
        var account: Account
    }

    /// A remote actor's follow of a local user.
    struct Follow: Sendable {
        /// The id of the tuple, which tells since when.
        var tuple: TupleID
        /// The id of the `Follow`.
        var id: String
    }

    /// The setting, and the id of its tuple. The id tells whether a removed tuple was the present setting.
    @exclusivity(unchecked) private(set) var setting: (id: TupleID, setting: FederationSetting)?
    /// The cluster's key as it is stored.
    @exclusivity(unchecked) private(set) var sealedKey = Latest<[UInt8]>()
    @exclusivity(unchecked) private(set) var people: [AccountName: Known] = [:]
    /// The keys in `people` by their handles in lower case. An account keeps a handle that has passed to another one.
    @exclusivity(unchecked) private var handles: [String: Set<AccountName>] = [:]
    /// The keys in `people` by their spelling in lower case.
    @exclusivity(unchecked) private var spellings: [String: AccountName] = [:]
    @exclusivity(unchecked) private var namesByID: [String: AccountName] = [:]
    @exclusivity(unchecked) private var namesByKey: [String: AccountName] = [:]
    @exclusivity(unchecked) private var namesByAccount: [TupleID: AccountName] = [:]
    /// All remote actors, and the followers of each local user.
    @exclusivity(unchecked) private(set) var inboxes = InboxTable()
    @exclusivity(unchecked) private(set) var followerInboxes: [AccountName: InboxTable] = [:]
    let suspensions = SuspensionTable()
    /// For each host, the number of its actors who follow a local user or are followed by one. Each incoming activity
    /// needs this.
    @exclusivity(unchecked) private var links: [String: Int] = [:]
    /// The remote followers of each local user.
    @exclusivity(unchecked) private(set) var followers: [AccountName: [AccountName: Follow]] = [:]
    /// The local users whom each remote actor follows.
    @exclusivity(unchecked) private(set) var followed: [AccountName: Set<AccountName>] = [:]
    /// The remote actors whom a local user follows, or has asked to follow.
    @exclusivity(unchecked) private var wanted: Set<AccountName> = []
    @exclusivity(unchecked) private(set) var rules = HostRules()
    let posts = RemotePostTable()
    let timeline = RemoteTimeline()
    @exclusivity(unchecked) private(set) var approvals: [Approval.Key: String] = [:]
    /// The authors of these approvals, by id.
    @exclusivity(unchecked) private(set) var approvers: [String: AccountName] = [:]
    /// By host.
    @exclusivity(unchecked) private(set) var relays: [String: Relay] = [:]
    /// The handles of remote users that local posts mention.
    let mentions = StoredValues<TupleID, [AccountName]>()
    /// By post, the remote actors who boosted it for their followers only.
    @exclusivity(unchecked) private(set) var closedBoosts: [TupleID: Set<AccountName>] = [:]

    /// Pruning keeps the tables within their limits. This factor bounds only the tuples that anybody could write before
    /// there were policies.
    private static let room = 2

    var isOn: Bool { setting?.setting.state == .on }
    var site: SiteAddress? { setting?.setting.site }

    // MARK: - Reading

    /// The account with this key, or else with this handle, in upper or lower case. Use it for stored names.
    func account(named name: AccountName) -> Account? {
        guard setting != nil, !people.isEmpty else { return nil }
        return shown((known(key: name) ?? known(handle: name))?.account)
    }

    /// The account with this handle, or else the one that had it first. Use it for names that people wrote.
    func account(handle: AccountName) -> Account? {
        guard setting != nil, !people.isEmpty else { return nil }
        return shown((known(handle: handle) ?? known(key: handle))?.account)
    }

    /// The handle of the account with this key; any other name as it is.
    func handle(of name: AccountName) -> AccountName { people[name]?.account.handle ?? name }

    /// Whether several accounts have this handle, so that a rule for it applies to all of them.
    func isShared(handle: String) -> Bool { handles[handle.lowercased()]?.count ?? 0 > 1 }

    private func known(key: AccountName) -> Known? {
        people[key] ?? spellings[key.text.lowercased()].flatMap { people[$0] }
    }

    /// The account that got the handle last.
    private func known(handle: AccountName) -> Known? {
        func rank(_ known: Known) -> (UInt64, TupleID) { (known.account.remote?.renamed ?? 0, known.tuple) }
        return handles[handle.text.lowercased()]?.lazy.compactMap { self.people[$0] }.max { rank($0) < rank($1) }
    }

    /// The account with exactly this key.
    func account(of name: AccountName) -> Account? { setting == nil ? nil : shown(people[name]?.account) }

    func account(id: TupleID) -> Account? { setting == nil ? nil : namesByAccount[id].flatMap(account(of:)) }

    func person(id: String) -> RemotePerson? { namesByID[id].flatMap { people[$0]?.account.remote } }
    func person(keyID: String) -> RemotePerson? { namesByKey[keyID].flatMap { people[$0]?.account.remote } }

    func post(uri: String) -> TupleID? { posts.post(uri: uri) }

    /// Whether a follow in either direction links a remote actor to a local user.
    func isLinked(_ name: AccountName) -> Bool { followed[name] != nil || wanted.contains(name) }

    /// Whether a follow links any actor of another instance to a local user.
    func isLinked(host: String) -> Bool { links[host] != nil }

    /// The preferences of a remote actor. Local users cannot put remote actors into collections or suggestions.
    func preferences(of name: AccountName) -> Preferences {
        var preferences = Preferences()
        guard !people.isEmpty, setting != nil, let person = people[name]?.account.remote else { return preferences }
        preferences.isDiscoverable = false
        preferences.isIndexable = person.isIndexable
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
        return domain.contains(".") && site?.owns(domain) != true
    }

    func isBlocked(_ person: RemotePerson) -> Bool { isBlocked(person.host) || isBlocked(person.handle) }

    /// Whether the actor is blocked, held, or suspended by its own instance. Then all that it did is hidden.
    func isSuspended(_ name: AccountName) -> Bool { suspensions.hidden.contains(name) && setting != nil }

    /// The same without held actors, whom local users can still follow and write to.
    func isCutOff(_ name: AccountName) -> Bool { isSuspended(name) && !suspensions.waiting.contains(name) }

    // MARK: - Changing

    /// - Returns: whether this is a tuple about federation in the settings.
    func change(setting fields: [Value], _ id: TupleID, isPresent: Bool) -> Bool {
        if let new = FederationSetting(fields) {
            if isPresent {
                if setting?.id ?? .zero <= id { setting = (id, new) }
            } else if setting?.id == id {
                setting = nil
            }
            return true
        }
        if let relay = Relay(fields) { relays[relay.inbox] = isPresent ? relay : nil }
        guard let sealed = Self.sealedKey(in: fields) else { return false }
        sealedKey.apply(sealed, id, isPresent: isPresent)
        return true
    }

    static func sealedKey(in fields: [Value]) -> [UInt8]? { FederationKey.layout.row(fields)?[.sealed].bytes }

    /// - Parameter secret: signs the addresses of pictures.
    func change(_ space: String, _ stored: StoredTuple, isPresent: Bool, _ secret: [UInt8]?) {
        let (id, fields) = (stored.id, stored.tuple.fields)
        if space == FederationSpaces.rules {
            if let id = RuleImport.id(ofConfirmed: fields) { rules.change(import: id, isPresent: isPresent) }
            if let (review, name) = AccountReview.read(fields),
                setting != nil
            {
                if isPresent || suspensions.reviews[name] == review {
                    suspensions.reviews[name] = isPresent ? review : nil
                }
                if let person = people[name]?.account.remote { suspensions.evaluate(person, rules) }
            }
            guard let rule = HostRule(fields) else { return }
            rules.change(rule, id, isPresent: isPresent, upTo: Self.room * FederationLimits.rules)
            let target = rule.host.lowercased()
            for name in suspensions.byDomain[target] ?? handles[target] ?? [] {
                if let person = people[name]?.account.remote { suspensions.evaluate(person, rules) }
            }
        } else if let follow = RemoteFollow(fields) {
            change(follow, id, isPresent: isPresent)
        } else if let person = RemotePerson(fields) {
            if isPresent { add(person, id, secret) } else { remove(person, id) }
        }
    }

    func change(_ approval: Approval, isPresent: Bool) {
        approvals[approval.key] = isPresent ? approval.id : nil
        approvers[approval.id] = isPresent ? approval.key.author : nil
    }

    func change(closedBoost record: PersonalRecord, isPresent: Bool) {
        guard record.by.isRemote, let post = record[.post].tupleID else { return }
        closedBoosts.set(record.by, in: post, isPresent: isPresent)
    }

    private func change(_ follow: RemoteFollow, _ id: TupleID, isPresent: Bool) {
        let (name, other) = (AccountName(follow.follower), AccountName(follow.followed))
        // `FollowRequests` has the follows in which the followed person is remote.
        guard !other.isRemote else { return }
        if isPresent {
            guard setting != nil || followed.count < Self.room * FederationLimits.people else { return }
            if let person = people[name]?.account.remote { setInbox(of: person, following: other, isPresent: true) }
            let wasLinked = isLinked(name)
            followers[other, default: [:]][name] = Follow(tuple: id, id: follow.id)
            followed[name, default: []].insert(other)
            noteLink(of: name, wasLinked)
        } else if followers[other]?[name]?.tuple == id {
            followers[other]?[name] = nil
            if followers[other]?.isEmpty ?? false { followers[other] = nil }
            followed[name]?.remove(other)
            if let person = people[name]?.account.remote { setInbox(of: person, following: other, isPresent: false) }
            guard followed[name]?.isEmpty ?? false else { return }
            followed[name] = nil
            noteLink(of: name, true)
        }
    }

    private func setInbox(of person: RemotePerson, following name: AccountName, isPresent: Bool) {
        followerInboxes[name, default: InboxTable()].set(person, isPresent: isPresent)
        if followerInboxes[name]?.isEmpty == true { followerInboxes[name] = nil }
    }

    /// Notes whether a local user follows a remote user, or wants to.
    /// - Returns: whether that is a change.
    func want(_ name: AccountName, _ isWanted: Bool) -> Bool {
        guard isWanted != wanted.contains(name) else { return false }
        let wasLinked = isLinked(name)
        if isWanted { wanted.insert(name) } else { wanted.remove(name) }
        noteLink(of: name, wasLinked)
        return true
    }

    /// Notes that a follow between a remote user and a local user has begun or ended.
    private func noteLink(of name: AccountName, _ wasLinked: Bool) {
        let isLinked = isLinked(name)
        guard isLinked != wasLinked, let host = people[name]?.account.remote?.host else { return }
        countLink(at: host, isLinked ? 1 : -1)
    }

    private func countLink(at host: String, _ step: Int) {
        let count = links[host, default: 0] + step
        links[host] = count > 0 ? count : nil
    }

    private func add(_ person: RemotePerson, _ id: TupleID, _ secret: [UInt8]?) {
        let name = AccountName(person.name)
        // A server of an earlier release changes the key when the handle changes.
        if let former = namesByID[person.id], former != name, let known = people[former] { forget(former, known) }
        if let known = people[name] { forget(name, known) }
        guard name.isRemote, setting != nil || people.count < Self.room * FederationLimits.people else { return }
        let account = Account(person, here: site, secret)
        people[name] = Known(tuple: id, account: account)
        spellings[name.text.lowercased()] = name
        (namesByID[person.id], namesByAccount[account.id]) = (name, name)
        if !person.keyID.isEmpty { namesByKey[person.keyID] = name }
        list(person, isPresent: true)
    }

    private func list(_ person: RemotePerson, isPresent: Bool) {
        let name = AccountName(person.name)
        handles.set(name, in: person.handle.lowercased(), isPresent: isPresent)
        inboxes.set(person, isPresent: isPresent)
        for other in followed[name] ?? [] { setInbox(of: person, following: other, isPresent: isPresent) }
        suspensions.set(person, isPresent: isPresent, rules)
        if isLinked(name) { countLink(at: person.host, isPresent ? 1 : -1) }
    }

    private func remove(_ person: RemotePerson, _ id: TupleID) {
        let name = AccountName(person.name)
        guard let known = people[name], known.tuple == id else { return }
        forget(name, known)
    }

    private func forget(_ name: AccountName, _ known: Known) {
        people[name] = nil
        spellings[name.text.lowercased()] = nil
        namesByAccount[known.account.id] = nil
        guard let person = known.account.remote else { return }
        if namesByID[person.id] == name { namesByID[person.id] = nil }
        if namesByKey[person.keyID] == name { namesByKey[person.keyID] = nil }
        list(person, isPresent: false)
    }

    // MARK: - Posts

    func add(_ post: TupleID, _ origin: RemoteOrigin, bytes: Int) { posts.add(post, origin, bytes: bytes) }

    /// Notes a full name such as `@bea@b.example` in a local post.
    func note(_ name: AccountName, in post: TupleID) {
        let names = mentions[post] ?? []
        if names.count < Self.mentionsPerPost, !names.contains(name) { mentions[post] = names + [name] }
    }

    /// A post reaches at most this many of the remote actors whom it mentions.
    private static let mentionsPerPost = 20

    func remove(post: TupleID) {
        mentions[post] = nil
        if posts[post] != nil { timeline.remove(post) }
        posts.remove(post)
    }

}
