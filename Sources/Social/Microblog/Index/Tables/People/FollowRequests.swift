import Federation
import RecordCoding
import TupleSpace

/// Follows that do not count yet, and everything that decides whether a follow counts.
///
/// A follow is one tuple, and any program may write it for its user. So posts for followers are protected only by this rule: the follow counts if the
/// other person accepts everybody, or has agreed later. Ids ascend in the order of the log, so all servers decide the same, in whatever order the
/// tuples arrive.
struct FollowRequests: Sendable {
    struct Pair: Hashable, Sendable {
        var follower: AccountName
        var followed: AccountName

        init(_ follower: AccountName, _ followed: AccountName) {
            self.follower = follower
            self.followed = followed
        }
    }

    /// By the person who has to accept, the people who wait, each with the id of the follow.
    fileprivate(set) var waiting: [AccountName: [AccountName: TupleID]] = [:]
    /// By the person who waits, the people who have to accept.
    fileprivate(set) var asked: [AccountName: Set<AccountName>] = [:]
    /// By person, the records that say that follows must wait. The oldest one counts.
    private var approving: [AccountName: SortedIDs] = [:]
    /// The records that say that one follow must wait: see `PersonalRecord.Kind.heldFollower`.
    fileprivate var held: [Pair: TupleID] = [:]
    /// By limited local user, the id above which their follows must wait.
    fileprivate var limited: [AccountName: TupleID] = [:]
    /// The tuples by which the followed person agreed.
    private var agreements: [Pair: SortedIDs] = [:]
    /// The records of people who no longer approve followers, by tuple id: see `PersonalRecord.Kind.acceptingFollowers`.
    private(set) var accepting: [TupleID: PersonalRecord] = [:]
    /// By old account, the id of the new one, as the old account's owner says. See `BlogIndex.State.successor`.
    fileprivate(set) var successors: [AccountName: (tuple: TupleID, id: String)] = [:]
    /// Follows in tuples that are older than the follows themselves. They do not count before a server has written them anew.
    private(set) var inOldTuples: Set<TupleID> = []
    /// Whether federation was ever turned on. Before that, a name such as `bot@machine` belongs to a local program.
    fileprivate var knowsOthers = false

    /// Whether the person approves each new follower.
    func approves(_ name: AccountName) -> Bool { !approving.isEmpty && approving[name] != nil }

    /// The people for whose follows, or follows of whom, `limit` may be below its maximum. Remote people who are followed are not listed.
    var peopleWithRules: Set<AccountName> { Set(approving.keys).union(limited.keys).union(held.keys.map(\.followed)) }

    /// The id above which follows must wait for approval; nil if none must.
    private func start(of pair: Pair) -> TupleID? {
        var oldest = held[pair]
        if let since = limited[pair.follower] { oldest = min(since, oldest ?? since) }
        approving[pair.followed]?.forEach(newestFirst: false) { id in
            oldest = min(id, oldest ?? id)
            return false
        }
        return oldest
    }

    /// A follow counts if its id is below this one.
    fileprivate func limit(_ pair: Pair) -> TupleID {
        if knowsOthers, pair.followed.isRemote { return agreements[pair]?.newest ?? .zero }
        guard let start = start(of: pair) else { return .max }
        return max(start, agreements[pair]?.newest ?? .zero)
    }

    /// The id of the tuple since which a follow counts.
    /// - Parameter follow: the id of the follow.
    fileprivate func beginning(_ pair: Pair, _ follow: TupleID) -> TupleID {
        guard let start = start(of: pair), follow > start else { return follow }
        var agreement: TupleID?
        agreements[pair]?.forEach(above: follow, newestFirst: false) { id in
            agreement = id
            return false
        }
        return agreement ?? follow
    }

    // MARK: - Old tuples

    /// Whether a follow must be written anew, because the id of its tuple does not tell since when there is the follow.
    ///
    /// A program can change what an old tuple of its user says, or hold one back and return it. Otherwise, its user
    /// could follow without approval.
    /// - Parameter old: what the tuple said until now; nil if it was not there.
    mutating func mustRenew(_ fact: Fact, insteadOf old: Fact?, _ event: Event) -> Bool {
        guard case .follow = fact, event.kind != .write, fact != old else { return false }
        inOldTuples.insert(event.tuple.id)
        return true
    }

    mutating func forget(oldTuple id: TupleID) { if !inOldTuples.isEmpty { inOldTuples.remove(id) } }

    // MARK: - Changing

    mutating func change(accepting record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        accepting[id] = isPresent ? record : nil
    }

    fileprivate mutating func approve(_ name: AccountName, _ id: TupleID, isPresent: Bool) {
        Self.set(id, isPresent: isPresent, in: &approving, of: name)
    }

    fileprivate mutating func agree(_ pair: Pair, _ id: TupleID, isPresent: Bool) {
        Self.set(id, isPresent: isPresent, in: &agreements, of: pair)
    }

    private static func set<Key>(_ id: TupleID, isPresent: Bool, in lists: inout [Key: SortedIDs], of key: Key) {
        var list = lists.removeValue(forKey: key) ?? SortedIDs()
        if isPresent { list.insert(id) } else { list.remove(id) }
        if !list.isEmpty { lists[key] = list }
    }
}

extension BlogIndex.State {
    /// Applies a follow that was written or removed.
    mutating func follow(_ other: AccountName, _ id: TupleID, by name: AccountName, isPresent: Bool) {
        let (pair, former) = (FollowRequests.Pair(name, other), follow(other, by: name))
        if former == nil {
            // Each page of the home timeline reads the posts of every followed user, so their number is limited.
            let person = number(of: name)
            let count = people[person].following.count + (requests.asked[name]?.count ?? 0)
            guard isPresent, count < BlogLimits.follows else { return }
        }
        let latest = repeated.change(.init(.follow, by: name, other.text), id, isPresent: isPresent, former: former)
        settle(pair, latest, isNews: isPresent)
    }

    /// The tuple of a follow, whether it counts or waits.
    private func follow(_ other: AccountName, by name: AccountName) -> TupleID? {
        followers[other]?[name] ?? requests.waiting[other]?[name]
    }

    /// Puts a follow among those that count, or among those that wait.
    /// - Parameter latest: the latest tuple that states the follow; nil if there is none.
    private mutating func settle(_ pair: FollowRequests.Pair, _ latest: TupleID?, isNews: Bool = false) {
        let limit = requests.limit(pair)
        var counting = latest.flatMap { $0 < limit ? $0 : nil }
        if latest != nil, counting == nil {
            // A program may have written the follow again after the other person had agreed.
            counting = repeated.newest(.init(.follow, by: pair.follower, pair.followed.text), below: limit)
        }
        setFollow(pair, counting, isNews: isNews)
        setRequest(pair, counting == nil ? latest : nil, isNews: isNews)
        if pair.followed.isRemote, federation.want(pair.followed, isWanted(pair.followed)), !isReopening {
            schedule(.retentionOfPosts(by: pair.followed))
        }
    }

    /// Decides again about a follow, because somebody has agreed to it or no longer does.
    private mutating func settle(_ pair: FollowRequests.Pair) {
        guard let known = follow(pair.followed, by: pair.follower) else { return }
        settle(pair, repeated.newest(.init(.follow, by: pair.follower, pair.followed.text)) ?? known)
    }

    mutating func settle(allFollowsOf name: AccountName) {
        for known in [followers[name], requests.waiting[name]] {
            for follower in (known ?? [:]).keys { settle(.init(follower, name)) }
        }
    }

    private mutating func setFollow(_ pair: FollowRequests.Pair, _ now: TupleID?, isNews: Bool) {
        let (name, other) = (pair.follower, pair.followed)
        let former = followers[other]?[name]
        guard former != now else { return }
        let person = number(of: name)
        people[person].following[other] = now
        followers.set(follower: name, of: other, to: now)
        if let place = numbers[other] {
            if former == nil { people[person].followed.append(place) }
            if now == nil { people[person].followed.removeAll { $0 == place } }
        }
        if let former { retract(other, former, only: .follow) }
        if let now {
            notify(other, .init(id: NotificationID(now), kind: .follow, from: name, post: nil), isNews: isNews && former == nil)
        }
    }

    private mutating func setRequest(_ pair: FollowRequests.Pair, _ now: TupleID?, isNews: Bool) {
        let (name, other) = (pair.follower, pair.followed)
        let former = requests.waiting[other]?[name]
        guard former != now else { return }
        requests.waiting[other, default: [:]][name] = now
        if requests.waiting[other]?.isEmpty ?? false { requests.waiting[other] = nil }
        if now == nil { requests.asked[name]?.remove(other) } else { requests.asked[name, default: []].insert(other) }
        if requests.asked[name]?.isEmpty ?? false { requests.asked[name] = nil }
        if let former { retract(other, former, only: .followRequest) }
        guard let now else { return }
        notify(other, .init(id: NotificationID(now), kind: .followRequest, from: name, post: nil), isNews: isNews && former == nil)
    }

    private mutating func notify(_ name: AccountName, _ notification: BlogNotification, isNews: Bool) {
        notify(name, notification)
        if !isNews { notified?.removeAll { $0.name == name && $0.notification == notification } }
    }

    // MARK: - Approvals and moves

    mutating func change(approvesFollowers record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, record[.isSet] == .bool(true) else { return }
        requests.approve(record.by, id, isPresent: isPresent)
        schedule(.follows(of: record.by))
    }

    mutating func change(approvedFollower record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let follower = record[.user].name else { return }
        requests.agree(.init(follower, record.by), id, isPresent: isPresent)
        settle(.init(follower, record.by))
    }

    mutating func change(heldFollower record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard let follower = record[.user].name else { return }
        requests.held.set(.init(follower, record.by), id, isPresent: isPresent)
        settle(.init(follower, record.by))
    }

    mutating func change(successor record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let account = record[.actor].text else { return }
        changeSuccessor(of: record.by, to: isPresent ? account : nil, id)
    }

    /// Lets a limited user's new follows wait for approval.
    /// - Parameter id: nil when the limit has ended. Then the follows that wait only because of it count.
    mutating func holdFollows(by name: AccountName, above id: TupleID?) {
        guard requests.limited[name] != id else { return }
        requests.limited[name] = id
        for other in (requests.asked[name] ?? []).union((person(name)?.following ?? [:]).keys) {
            settle(.init(name, other))
        }
    }

    /// Applies a tuple about remote users: they have accepted a follow, or have moved.
    mutating func decide(byRemoteTuple fields: [Value], _ id: TupleID, isPresent: Bool) {
        if let follow = RemoteFollow(fields) {
            let pair = FollowRequests.Pair(AccountName(follow.follower), AccountName(follow.followed))
            guard pair.followed.isRemote else { return }
            requests.agree(pair, id, isPresent: isPresent)
            settle(pair)
        } else if let row = RemotePerson.layout.row(fields), let name = row[.name].name, let entries = row[.map].entries
        {
            changeSuccessor(of: name, to: isPresent ? entries["successor"]?.text : nil, id)
        }
    }

    private mutating func changeSuccessor(of name: AccountName, to account: String?, _ id: TupleID) {
        if let account {
            requests.successors[name] = (id, account)
        } else if !requests.successors.isEmpty, requests.successors[name]?.tuple == id {
            requests.successors[name] = nil
        }
    }

    /// Follows of remote users need an `Accept` as soon as federation is on for the first time.
    mutating func noteFederation() {
        guard !requests.knowsOthers, federation.setting != nil else { return }
        requests.knowsOthers = true
        for name in followers.followed where name.isRemote { settle(allFollowsOf: name) }
    }

    // MARK: - Reading

    /// Whether a local user follows a person, or wants to.
    func isWanted(_ name: AccountName) -> Bool { followers[name] != nil || requests.waiting[name] != nil }

    /// Whether somebody asked to follow another person, who has not accepted or rejected the follow yet.
    func hasAsked(_ name: AccountName, toFollow other: AccountName) -> Bool { requests.waiting[other]?[name] != nil }

    /// The follow about which another instance was told; nil if there is none, or if a program has written more of
    /// them.
    func askedFollow(of other: AccountName, by name: AccountName) -> TupleID? {
        guard repeated.newest(.init(.follow, by: name, other.text)) == nil else { return nil }
        return follow(other, by: name)
    }

    /// The id of the tuple since which a follow counts; nil if it does not. Followers get no posts from before that.
    func beginning(ofFollowOf other: AccountName, by name: AccountName) -> TupleID? {
        followers[other]?[name].map { requests.beginning(.init(name, other), $0) }
    }

    /// The new account of somebody who has moved, if that account confirms it; nil for everybody else.
    func successor(of name: AccountName) -> AccountName? {
        guard !requests.successors.isEmpty else { return nil }
        var (place, seen) = (name, Set([name]))
        while let next = nextAccount(of: place) {
            // Two accounts may name each other.
            guard seen.insert(next).inserted, seen.count < 10 else { return nil }
            place = next
        }
        return place == name ? nil : place
    }

    private func nextAccount(of name: AccountName) -> AccountName? {
        guard let id = requests.successors[name]?.id, let site = federation.site else { return nil }
        let old = name.isRemote ? federation.account(of: name)?.remote?.id : site.person(name.text)
        guard let old else { return nil }
        if case .person(let here)? = site.target(of: id) {
            return isActiveLocal(AccountName(here)) && aliases(of: AccountName(here)).contains { $0.account == old }
                ? AccountName(here) : nil
        }
        guard let person = federation.person(id: id), person.aliases.contains(old) else { return nil }
        return AccountName(person.name)
    }

    /// The remote accounts that may move to a local user, the oldest alias first.
    func aliases(of name: AccountName) -> [(tuple: TupleID, name: AccountName, account: String)] {
        // Do not copy the person out of the array: the record is large.
        guard let place = numbers[name], let records = people[place].records[.alias] else { return [] }
        return records.sorted { $0.key < $1.key }.compactMap { id, record in
            guard record.isWellFormed, let name = record[.handle].name, let account = record[.actor].text else {
                return nil
            }
            return (id, name, account)
        }
    }
}
