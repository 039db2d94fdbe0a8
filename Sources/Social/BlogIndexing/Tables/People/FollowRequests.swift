import BlogModel
import TupleSpace

/// Follows that do not count yet, and everything that decides whether a follow counts.
///
/// A follow is one tuple, and any program may write it for its user. So posts for followers are protected only by this rule: the follow counts if the
/// other person accepts everybody, or has agreed later. Ids ascend in the order of the log, so all servers decide the same, in whatever order the
/// tuples arrive.
package final class FollowRequests: IndexTable {
    struct Pair: Hashable, Sendable {
        var follower: AccountName
        var followed: AccountName

        init(_ follower: AccountName, _ followed: AccountName) {
            self.follower = follower
            self.followed = followed
        }
    }

    /// By the person who has to accept, the people who wait, each with the id of the follow.
    @exclusivity(unchecked) private var waiting: [AccountName: [AccountName: TupleID]] = [:]
    /// By the person who waits, the people who have to accept: the inverse of `waiting`.
    @exclusivity(unchecked) private var asked: [AccountName: Set<AccountName>] = [:]
    /// By person, the records that say that follows must wait. The oldest one counts.
    @exclusivity(unchecked) private var approving: [AccountName: SortedIDs] = [:]
    /// The records that say that one follow must wait: see `PersonalRecord.Kind.heldFollower`.
    @exclusivity(unchecked) private var held: [Pair: TupleID] = [:]
    /// By limited local user, the id above which their follows must wait.
    @exclusivity(unchecked) private var limited: [AccountName: TupleID] = [:]
    /// The tuples by which the followed person agreed.
    @exclusivity(unchecked) private var agreements: [Pair: SortedIDs] = [:]
    /// The records of people who no longer approve followers, by tuple id: see `PersonalRecord.Kind.acceptingFollowers`.
    @exclusivity(unchecked) private var accepting: [TupleID: PersonalRecord] = [:]
    /// By old account, the id of the new one, as the old account's owner says. See `MovedAccounts`.
    @exclusivity(unchecked) private var successors: [AccountName: (tuple: TupleID, id: String)] = [:]
    /// Follows in tuples that are older than the follows themselves. They do not count before a server has written them anew.
    @exclusivity(unchecked) private var inOldTuples: Set<TupleID> = []
    /// Whether federation was ever turned on. Before that, a name such as `bot@machine` belongs to a local program.
    @exclusivity(unchecked) private var needsRemoteAccepts = false

    /// Whether no follow waits.
    var isEmpty: Bool { waiting.isEmpty && asked.isEmpty }

    /// The people who wait for somebody's approval, each with the id of the follow.
    package func waiting(for name: AccountName) -> [AccountName: TupleID] { waiting[name] ?? [:] }

    /// The people for whose approval somebody waits.
    package func asked(by name: AccountName) -> Set<AccountName> { asked[name] ?? [] }

    func request(to other: AccountName, by name: AccountName) -> TupleID? { waiting[other]?[name] }
    package func hasAsked(_ name: AccountName, toFollow other: AccountName) -> Bool {
        request(to: other, by: name) != nil
    }

    /// The records of people who no longer approve followers. There may be many, so go through them outside the lock.
    package var acceptingRecords: [TupleID: PersonalRecord] { accepting }

    /// Whether the person approves each new follower.
    package func approves(_ name: AccountName) -> Bool { !approving.isEmpty && approving[name] != nil }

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
    func limit(_ pair: Pair) -> TupleID {
        if needsRemoteAccepts, pair.followed.isRemote { return agreements[pair]?.newest ?? .zero }
        guard let start = start(of: pair) else { return .max }
        return max(start, agreements[pair]?.newest ?? .zero)
    }

    /// The id of the tuple since which a follow counts.
    /// - Parameter follow: the id of the follow.
    func beginning(_ pair: Pair, _ follow: TupleID) -> TupleID {
        guard let start = start(of: pair), follow > start else { return follow }
        var agreement: TupleID?
        agreements[pair]?.forEach(above: follow, newestFirst: false) { id in
            agreement = id
            return false
        }
        return agreement ?? follow
    }

    // MARK: - Moves

    var hasSuccessors: Bool { !successors.isEmpty }
    package var peopleWithSuccessors: [AccountName] { Array(successors.keys) }

    /// The actor id of the account to which somebody says they have moved.
    func claimedSuccessor(of name: AccountName) -> String? { successors[name]?.id }

    /// - Parameter account: nil if the tuple names no successor any more.
    func setSuccessor(of name: AccountName, to account: String?, _ id: TupleID) {
        if let account {
            successors[name] = (id, account)
        } else if hasSuccessors, successors[name]?.tuple == id {
            successors[name] = nil
        }
    }

    // MARK: - Old tuples

    /// The follows for which `mustRenew` was true.
    package var followsToRenew: Set<TupleID> { inOldTuples }

    /// Whether a follow must be written anew, because the id of its tuple does not tell since when there is the follow.
    ///
    /// A program can change what an old tuple of its user says, or hold one back and return it. Otherwise, its user
    /// could follow without approval.
    /// - Parameter old: what the tuple said until now; nil if it was not there.
    func mustRenew(_ fact: Fact, insteadOf old: Fact?, _ event: Event) -> Bool {
        guard case .follow = fact, event.kind != .write, fact != old else { return false }
        inOldTuples.insert(event.tuple.id)
        return true
    }

    func forget(oldTuple id: TupleID) { if !inOldTuples.isEmpty { inOldTuples.remove(id) } }

    // MARK: - Changing

    /// - Parameter id: the follow that waits; nil if none does.
    func setWaiting(_ pair: Pair, to id: TupleID?) {
        let (name, other) = (pair.follower, pair.followed)
        waiting[other, default: [:]][name] = id
        if waiting[other]?.isEmpty ?? false { waiting[other] = nil }
        if id == nil { asked[name]?.remove(other) } else { asked[name, default: []].insert(other) }
        if asked[name]?.isEmpty ?? false { asked[name] = nil }
    }

    func hold(_ pair: Pair, _ id: TupleID, isPresent: Bool) { held.set(pair, id, isPresent: isPresent) }

    /// Lets a limited user's follows above an id wait, or none.
    /// - Returns: whether this is a change.
    func holdFollows(by name: AccountName, above id: TupleID?) -> Bool {
        defer { limited[name] = id }
        return limited[name] != id
    }

    /// From now on, a follow of a remote user counts only after an `Accept`.
    /// - Returns: whether this is a change.
    func requireRemoteAccepts() -> Bool {
        defer { needsRemoteAccepts = true }
        return !needsRemoteAccepts
    }

    func change(accepting record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        accepting[id] = isPresent ? record : nil
    }

    func approve(_ name: AccountName, _ id: TupleID, isPresent: Bool) {
        Self.set(id, isPresent: isPresent, in: &approving, of: name)
    }

    func agree(_ pair: Pair, _ id: TupleID, isPresent: Bool) {
        Self.set(id, isPresent: isPresent, in: &agreements, of: pair)
    }

    private static func set<Key>(_ id: TupleID, isPresent: Bool, in lists: inout [Key: SortedIDs], of key: Key) {
        var list = lists.removeValue(forKey: key) ?? SortedIDs()
        if isPresent { list.insert(id) } else { list.remove(id) }
        if !list.isEmpty { lists[key] = list }
    }
}
