import BlogModel
import Federation
import RecordCoding
import TupleSpace

/// This server's index of other instances, their actors and their posts. It is a part of `BlogIndex.State`.
///
/// It passes tuples to its tables, and answers the questions that need several of them. `follows` and `suspensions`
/// hear of each actor who enters or leaves `actors`. An account leaves this type only with the `rules` applied.
///
/// Until federation is turned on, anybody may write to these spaces. So nothing here counts without `setting`, and the
/// tables are bounded.
package final class FederationIndex: IndexTable {
    /// Nil until federation is first turned on.
    @exclusivity(unchecked) package private(set) var setting: FederationSetting?
    /// The id of the setting's tuple, which tells since when it holds.
    @exclusivity(unchecked) package private(set) var settingID: TupleID?
    /// The cluster's key as it is stored.
    @exclusivity(unchecked) package private(set) var sealedKey = Latest<[UInt8]>()
    package let actors = RemoteActorTable()
    package let follows = RemoteFollowTable()
    package let suspensions = SuspensionTable()
    @exclusivity(unchecked) package private(set) var rules = HostRules()
    package let posts = RemotePostTable()
    package let timeline = RemoteTimeline()
    @exclusivity(unchecked) private var approvals: [Approval.Key: String] = [:]
    /// The authors of these approvals, by id.
    @exclusivity(unchecked) private var approvers: [String: AccountName] = [:]
    @exclusivity(unchecked) private var relaysByInbox: [String: Relay] = [:]
    /// The handles of remote users that local posts mention.
    private let mentions = StoredValues<TupleID, [AccountName]>()
    /// By post, the remote actors who boosted it for their followers only.
    @exclusivity(unchecked) private var closedBoosts: [TupleID: Set<AccountName>] = [:]
    @exclusivity(unchecked) private var sentIDs: [TupleID: TupleID] = [:]

    /// Pruning keeps the tables within their limits. This factor bounds only the tuples that anybody could write before
    /// there were policies.
    private static let room = 2

    package var isOn: Bool { setting?.state == .on }
    package var site: SiteAddress? { setting?.site }
    package var relays: [String: Relay].Values { relaysByInbox.values }
    /// The id by which other instances know a follow or block: see `SentID`.
    package func sentID(of tuple: TupleID) -> TupleID { sentIDs[tuple] ?? tuple }

    // MARK: - Accounts

    /// The account with this key, or else with this handle, in upper or lower case. Use it for stored names.
    package func account(named name: AccountName) -> Account? {
        guard setting != nil, !actors.isEmpty else { return nil }
        return shown((actors.entry(key: name) ?? actors.entry(handle: name))?.account)
    }

    /// The account with this handle, or else the one that had it first. Use it for names that people wrote.
    package func account(handle: AccountName) -> Account? {
        guard setting != nil, !actors.isEmpty else { return nil }
        let handle = handle.plain
        return shown((actors.entry(handle: handle) ?? actors.entry(key: handle))?.account)
    }

    /// The account with exactly this key.
    package func account(of name: AccountName) -> Account? { setting == nil ? nil : shown(actors.account(of: name)) }

    package func account(id: TupleID) -> Account? {
        setting == nil ? nil : actors.name(ofAccount: id).flatMap(account(of:))
    }

    /// The preferences of a remote actor. Local users cannot put remote actors into collections or suggestions.
    func preferences(of name: AccountName) -> Preferences {
        var preferences = Preferences()
        guard !actors.isEmpty, setting != nil, let person = actors[name] else { return preferences }
        preferences.isDiscoverable = false
        preferences.isIndexable = person.isIndexable
        return preferences
    }

    // MARK: - Rules

    package var rulesInForce: HostRules { setting == nil ? HostRules() : rules }

    /// Whether nothing may pass between this instance and another one, or one of its actors.
    /// - Parameter host: a host, which may have a port, or a full name.
    package func isBlocked(_ host: String) -> Bool {
        guard let setting, setting.isOnlyForAllowed || !rules.isEmpty else { return false }
        let name = host.lowercased()
        if rules.blocks(name) { return true }
        guard setting.isOnlyForAllowed, !rules.allows(name) else { return false }
        let domain = HostRules.domain(of: name)
        return domain.contains(".") && site?.owns(domain) != true
    }

    package func isBlocked(_ person: RemotePerson) -> Bool { isBlocked(person.host) || isBlocked(person.handle) }

    /// Whether the actor is blocked, held, or suspended by its own instance. Then all that it did is hidden.
    package func isSuspended(_ name: AccountName) -> Bool { suspensions.isHidden(name) && setting != nil }

    /// The same without held actors, whom local users can still follow and write to.
    package func isCutOff(_ name: AccountName) -> Bool { isSuspended(name) && !suspensions.isHeld(name) }

    /// Whether any rule limits somebody.
    var hasLimits: Bool { rules.limitsAnybody && setting != nil }

    /// Whether only followers see the posts of this remote user.
    func isLimited(_ name: AccountName) -> Bool { hasLimits && rules(for: name).contains { $0.kind == .limit } }

    package func refusesPictures(of name: AccountName) -> Bool {
        rules.refusesAnyPictures && setting != nil && rules(for: name).contains(where: \.refusesPictures)
    }

    /// Whether no picture may be fetched from a host. It may only store the pictures of other instances, so it need not
    /// be on the allowlist.
    package func refusesPictures(from host: String) -> Bool {
        guard setting != nil, let rule = rules.rule(for: host.lowercased()) else { return false }
        return rule.kind == .block || rule.refusesPictures
    }

    /// The rules for a remote user: their own, and those for the hosts in their name and in their id.
    private func rules(for name: AccountName) -> [HostRule] {
        guard name.isRemote else { return [] }
        let text = actors.handle(of: name).text.lowercased()
        return [
            rules[text]?.rule, rules.rule(for: HostRules.domain(of: text)),
            actors[name].flatMap { rules.rule(for: $0.host) },
        ].compactMap { $0 }
    }

    /// The account as people see it: suspended, or without pictures if a rule refuses them.
    private func shown(_ account: Account?) -> Account? {
        guard var account else { return nil }
        if isCutOff(account.name) { account.standing = .suspended }
        if account.standing == .suspended || refusesPictures(of: account.name) { account.hideRemotePictures() }
        return account
    }

    // MARK: - Changing

    /// - Returns: whether this is a tuple about federation in the settings.
    func change(setting fields: [Value], _ id: TupleID, isPresent: Bool) -> Bool {
        if let new = FederationSetting(fields) {
            if isPresent {
                if settingID ?? .zero <= id { (setting, settingID) = (new, id) }
            } else if settingID == id {
                (setting, settingID) = (nil, nil)
            }
            return true
        }
        if let relay = Relay(fields) { relaysByInbox[relay.inbox] = isPresent ? relay : nil }
        guard let sealed = Self.sealedKey(in: fields) else { return false }
        sealedKey.apply(sealed, id, isPresent: isPresent)
        return true
    }

    package static func sealedKey(in fields: [Value]) -> [UInt8]? { FederationKey.layout.row(fields)?[.sealed].bytes }

    /// - Parameter secret: signs the addresses of pictures.
    func change(_ space: String, _ stored: StoredTuple, isPresent: Bool, _ secret: [UInt8]?) {
        let (id, fields) = (stored.id, stored.tuple.fields)
        if space == FederationSpaces.rules {
            if let id = RuleImport.id(ofConfirmed: fields) { rules.change(import: id, isPresent: isPresent) }
            if let (review, name) = AccountReview.read(fields), setting != nil {
                suspensions.set(review, of: name, isPresent: isPresent)
                if let person = actors[name] { suspensions.evaluate(person, rules) }
            }
            guard let rule = HostRule(fields) else { return }
            rules.change(rule, id, isPresent: isPresent, upTo: Self.room * FederationLimits.rules)
            let inDomain = suspensions.actors(inDomain: rule.host.lowercased())
            for name in inDomain.isEmpty ? actors.names(withHandle: rule.host) : inDomain {
                if let person = actors[name] { suspensions.evaluate(person, rules) }
            }
        } else if let follow = RemoteFollow(fields) {
            change(follow, id, isPresent: isPresent)
        } else if let sent = SentID(fields), setting != nil {
            sentIDs[sent.tuple] = isPresent ? sent.id : nil
        } else if let person = RemotePerson(fields) {
            let name = AccountName(person.name)
            if isPresent { add(person, id, secret) } else if actors.tuple(of: name) == id { remove(actor: name) }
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
            guard setting != nil || follows.followerCount < Self.room * FederationLimits.people else { return }
            follows.set(.init(tuple: id, id: follow.id), of: other, by: name, actors[name])
        } else if follows.follow(of: other, by: name)?.tuple == id {
            follows.set(nil, of: other, by: name, actors[name])
        }
    }

    /// See `RemoteFollowTable.setWanted`.
    func setWanted(_ name: AccountName, _ isWanted: Bool) -> Bool { follows.setWanted(name, isWanted, actors[name]) }

    private func add(_ person: RemotePerson, _ id: TupleID, _ secret: [UInt8]?) {
        let name = AccountName(person.name)
        // A server of an earlier release changes the key when the handle changes.
        if let former = actors.name(ofActor: person.id), former != name { remove(actor: former) }
        remove(actor: name)
        guard name.isRemote, setting != nil || actors.count < Self.room * FederationLimits.people else { return }
        actors.add(person, as: Account(person, here: site, secret), id)
        follows.set(person, isPresent: true)
        suspensions.set(person, isPresent: true, rules)
    }

    private func remove(actor name: AccountName) {
        guard let person = actors.remove(name) else { return }
        follows.set(person, isPresent: false)
        suspensions.set(person, isPresent: false, rules)
    }

    // MARK: - Posts

    /// The id by which a post's author has approved an interaction.
    package func approval(for key: Approval.Key) -> String? { approvals[key] }
    package func author(ofApproval id: String) -> AccountName? { approvers[id] }

    func isClosedBoost(of post: TupleID, by name: AccountName) -> Bool { closedBoosts[post]?.contains(name) ?? false }
    func closedBoostCount(of post: TupleID) -> Int { closedBoosts[post]?.count ?? 0 }

    package func handles(mentionedIn post: TupleID) -> [AccountName] { mentions[post] ?? [] }

    /// Notes a full name such as `@bea@b.example` in a local post.
    func addMention(of name: AccountName, in post: TupleID) {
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
