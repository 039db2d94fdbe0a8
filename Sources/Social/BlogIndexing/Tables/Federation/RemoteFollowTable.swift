import BlogModel
import Federation
import TupleSpace

/// The follows between remote actors and local users. A follow in either direction *links* the actor to this site.
///
/// `followers` and `followed` hold the same follows, and have no empty entries. A follow may arrive before its actor,
/// or outlast it. `inboxes` and `links` count only the actors who are in the `RemoteActorTable`.
package final class RemoteFollowTable: IndexTable {
    /// A remote actor's follow of a local user.
    package struct Follow: Sendable {
        /// The id of the tuple, which tells when the follow began.
        package internal(set) var tuple: TupleID
        /// The id of the `Follow` activity.
        package internal(set) var id: String
    }

    package typealias Incoming = (followed: AccountName, follower: AccountName, follow: Follow)

    /// The remote followers of each local user, and their inboxes.
    @exclusivity(unchecked) private var followers: [AccountName: [AccountName: Follow]] = [:]
    @exclusivity(unchecked) private var inboxes: [AccountName: InboxTable] = [:]
    /// The local users whom each remote actor follows.
    @exclusivity(unchecked) private var followed: [AccountName: Set<AccountName>] = [:]
    /// The remote actors whom a local user follows, or has asked to follow.
    @exclusivity(unchecked) private var wanted: Set<AccountName> = []
    /// The number of linked actors, by host. Each incoming activity needs this.
    @exclusivity(unchecked) private var links: [String: Int] = [:]

    var followerCount: Int { followed.count }
    package var followedUsers: [AccountName: [AccountName: Follow]].Keys { followers.keys }

    package func follow(of user: AccountName, by actor: AccountName) -> Follow? { followers[user]?[actor] }
    func followers(of user: AccountName) -> [AccountName: Follow].Keys { (followers[user] ?? [:]).keys }
    package func inboxes(ofFollowersOf user: AccountName) -> InboxTable? { inboxes[user] }
    package func users(followedBy actor: AccountName) -> Set<AccountName> { followed[actor] ?? [] }
    package func isLinked(_ actor: AccountName) -> Bool { followed[actor] != nil || wanted.contains(actor) }
    package func isLinked(host: String) -> Bool { links[host] != nil }

    /// The follows of local users, in any order.
    package func incoming(upTo limit: Int = .max) -> [Incoming] {
        var found: [Incoming] = []
        for (user, follows) in followers where found.count < limit {
            for (actor, follow) in follows.prefix(limit - found.count) { found.append((user, actor, follow)) }
        }
        return found
    }

    /// - Parameter follow: nil if it has ended.
    func set(_ follow: Follow?, of user: AccountName, by actor: AccountName, _ person: RemotePerson?) {
        let wasLinked = isLinked(actor)
        followers[user, default: [:]][actor] = follow
        if followers[user]?.isEmpty == true { followers[user] = nil }
        followed.set(user, in: actor, isPresent: follow != nil)
        guard let person else { return }
        setInbox(of: person, following: user, isPresent: follow != nil)
        if isLinked(actor) != wasLinked { countLink(of: person, isPresent: !wasLinked) }
    }

    /// Notes whether a local user follows a remote actor, or has asked to.
    /// - Returns: whether that is a change.
    func setWanted(_ actor: AccountName, _ isWanted: Bool, _ person: @autoclosure () -> RemotePerson?) -> Bool {
        guard isWanted != wanted.contains(actor) else { return false }
        if isWanted { wanted.insert(actor) } else { wanted.remove(actor) }
        if followed[actor] == nil, let person = person() { countLink(of: person, isPresent: isWanted) }
        return true
    }

    /// Notes that an actor has entered or left the `RemoteActorTable`.
    func set(_ person: RemotePerson, isPresent: Bool) {
        let actor = AccountName(person.name)
        for user in users(followedBy: actor) { setInbox(of: person, following: user, isPresent: isPresent) }
        if isLinked(actor) { countLink(of: person, isPresent: isPresent) }
    }

    private func setInbox(of person: RemotePerson, following user: AccountName, isPresent: Bool) {
        inboxes[user, default: InboxTable()].set(person, isPresent: isPresent)
        if inboxes[user]?.isEmpty == true { inboxes[user] = nil }
    }

    private func countLink(of person: RemotePerson, isPresent: Bool) { links.add(isPresent ? 1 : -1, to: person.host) }
}
