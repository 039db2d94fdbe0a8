import BlogModel
import Sodium
import TupleSpace

/// The look-ups that nearly every query needs. Each joins a few tables, and decides nothing about a reader.
extension BlogIndex.State {
    package var lastRestore: WallTime { settings.origin.value?.restored ?? .epoch }

    /// Whether a local account has exactly this name.
    package func isLocal(_ name: AccountName) -> Bool { accounts[name.key]?.name == name }

    /// Whether this account is also active. Other instances get no documents of suspended people.
    package func isActiveLocal(_ name: AccountName) -> Bool { isLocal(name) && accounts.isActive(name) }

    /// Whether the person counts as local. If there are no remote posts, everybody does.
    package func isLocalUser(_ person: BlogIndex.Person) -> Bool { federation.posts.isEmpty || !person.name.isRemote }

    /// Whether any local or remote account is suspended. Usually none is, and checks end here.
    var hasSuspensions: Bool { accounts.suspendedCount > 0 || federation.suspensions.hiddenCount > 0 }

    package func isSuspended(_ name: AccountName) -> Bool { accounts.isSuspended(name) || federation.isSuspended(name) }

    package func person(_ name: AccountName) -> BlogIndex.Person? { people.number(of: name).map { people[$0] } }

    package func preferences(of name: AccountName) -> Preferences {
        var preferences = personal.preferences(of: name) ?? federation.preferences(of: name)
        if requests.approves(name) { preferences.approvesFollowers = true }
        return preferences
    }

    /// The keys in the order of their tuples, newest first.
    @inlinable package func newestFirst<Key>(_ tuples: [Key: TupleID]?) -> [Key] {
        (tuples ?? [:]).sorted { $0.value > $1.value }.map(\.key)
    }

    /// The parent of a post, and its author as the reply states it.
    package func parent(of id: TupleID) -> (post: TupleID, author: AccountName)? {
        posts[id].flatMap { marks.value(of: .parent, by: $0.author, on: id) }.flatMap(facts.parent)
    }

    /// The post that a post quotes.
    package func quoted(by id: TupleID) -> TupleID? {
        posts[id].flatMap { marks.value(of: .quoted, by: $0.author, on: id) }.flatMap(facts.quoted)
    }

    /// The details of a post as its author states them, such as its warning, images and poll.
    package func details(of id: TupleID) -> PostDetails? {
        limited[id]?.details ?? claimedDetails(of: id)
    }

    fileprivate func claimedDetails(of id: TupleID) -> PostDetails? {
        posts[id].flatMap { marks.value(of: .details, by: $0.author, on: id) }.flatMap(facts.details)
    }

    /// The post's author; nil if there is no such post.
    package func author(ofPost id: TupleID) -> AccountName? { posts[id].map { people.name(of: $0.author) } }

    /// Whether the index has a post or boost with this id.
    package func isPresent(_ id: TupleID) -> Bool { posts[facts.original(of: id)] != nil }

    /// The author of a post, or the person who made this boost.
    package func publisher(of id: TupleID) -> AccountName? {
        facts.boost(id).map { people.name(of: $0.by) } ?? author(ofPost: id)
    }

    /// A number that only servers can compute.
    package func seal(_ text: String) -> UInt64? {
        settings.secret.map {
            SHA256.authenticationCode(of: Array(text.utf8), key: $0).prefix(7).reduce(UInt64(0)) {
                $0 << 8 | UInt64($1)
            }
        }
    }

    /// The account with this name, ignoring case. A name that has posts but no account belongs to a stranger.
    package func account(_ name: AccountName) -> Account? {
        let key = name.key
        if let account = accounts[key] ?? federation.account(named: name) { return account }
        return accounts.isDeleted(key: key) || !people.hasPosts(by: name) ? nil : .stranger(name)
    }

    /// Whether `account` finds one. For a local account, this copies nothing.
    func hasAccount(_ name: AccountName) -> Bool { accounts.contains(key: name.key) || account(name) != nil }

    /// The author whom a reader means: `ANN` and `@ann` mean ann, unless there are posts by exactly that name.
    package func readName(ofUser name: AccountName) -> AccountName {
        if let person = person(name), !person.posts.isEmpty { return name }
        return (accounts[name.key] ?? federation.account(named: name))?.name ?? name.plain
    }

    /// The account for the name on a tuple, or a stranger if there is none.
    package func author(_ name: AccountName) -> Account {
        if let account = accounts[name.key], account.name == name { return account }
        return federation.account(of: name) ?? .stranger(name)
    }

    var hasLimits: Bool { moderation.hasLimits || federation.hasLimits }

    /// Whether a moderator or a rule for an instance limits the account.
    package func isLimited(_ name: AccountName) -> Bool { moderation.isLimited(name) || federation.isLimited(name) }
}

extension Post {
    /// Adds what a decoded post's tuple does not say: the details of a plain one, and whether its topic is private now.
    package mutating func complete(in state: BlogIndex.State) {
        if isPlain, let claimed = state.claimedDetails(of: id) { details = claimed }
        let hashtags = state.topicRights.privateHashtags
        if !hashtags.isEmpty, hashtags.contains(topic.key) { limitToTopic() }
    }
}
