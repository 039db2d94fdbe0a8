import TupleSpace

/// Decides who may read which post, and who wants to. All lists, threads, searches, feeds, streams, notifications and counts use these functions.
extension BlogIndex.State {
    /// Returns a test whether a reader may know of a post or boost. Lists skip the others without a gap. Nobody may read a post that the index lacks.
    /// - Parameters:
    ///   - reader: nil for a visitor who is not signed in.
    ///   - despiteBlocks: whether to ignore blocks between the reader and the author.
    func canRead(_ reader: Reader?, despiteBlocks: Bool = false) -> (TupleID) -> Bool {
        let readerContext = readerContext(of: reader)
        return { canRead($0, readerContext, despiteBlocks: despiteBlocks) }
    }

    /// The same for one post or boost. Such a test has a copy of the whole state, which costs more than the check itself.
    func canRead(_ id: TupleID, _ reader: Reader?) -> Bool { canRead(id, readerContext(of: reader)) }

    /// A reader, with the data that is the same for all posts.
    struct ReaderContext {
        var reader: Reader?
        /// Whether this stands for everybody, signed in or not. Visitors see only some of the public remote posts.
        var isEverybody = false
        /// Whether the reader may read members-only posts.
        var isMember = false
        /// The reader's place in `people`.
        var person: PersonID?
        /// The numbers of topics that the reader may not read.
        var closed: Set<TopicID> = []
    }

    /// This is no initializer of `ReaderContext`, because Swift passes a copy of each argument to an initializer, and so of the whole state.
    func readerContext(of reader: Reader?) -> ReaderContext {
        var readerContext = ReaderContext(reader: reader, person: reader.name.flatMap { numbers[$0] })
        readerContext.isMember = reader.name.map { !$0.isRemote } ?? false
        for key in topicRights.keys where !isVisible(key, to: reader.name) {
            if let number = topics.number(ofKey: key) { readerContext.closed.insert(number) }
        }
        return readerContext
    }

    /// The same test as `canRead(_:despiteBlocks:)` returns. For many posts, it needs no copy of the state.
    func canRead(_ id: TupleID, _ readerContext: ReaderContext, despiteBlocks: Bool = false) -> Bool {
        if members.access == .closed, !readerContext.isMember { return false }
        let boost = facts.boosts[id]
        let post = boost?.post ?? id
        guard let place = posts[post] else { return false }
        let (author, booster) = (place.author, boost?.by)
        if let reader = readerContext.reader, !despiteBlocks {
            if isBlocked(author, reader, readerContext.person) { return false }
            if let booster, isBlocked(booster, reader, readerContext.person) { return false }
        }
        if let booster, !seesBoost(of: post, by: booster, readerContext) { return false }
        if author == readerContext.person { return true }
        if hasSuspensions, isSuspended(author, for: readerContext) { return false }
        if readerContext.closed.contains(place.topic) { return false }
        return place.topic != .notPublic || mayRead(post, by: author, readerContext)
    }

    /// Moderators still read the posts of suspended local users, to decide about them.
    private func isSuspended(_ person: PersonID, for readerContext: ReaderContext) -> Bool {
        let name = people[person].name
        guard isSuspended(name) else { return false }
        return name.isRemote || readerContext.reader?.isStaff != true
    }

    private func seesBoost(of post: TupleID, by booster: PersonID, _ readerContext: ReaderContext) -> Bool {
        if hasSuspensions, isSuspended(booster, for: readerContext) { return false }
        guard isClosedBoost(of: post, by: people[booster].name) else { return true }
        return readerContext.person.map { people[$0].following[people[booster].name] != nil } ?? false
    }

    /// Whether somebody boosted a post for their followers only.
    func isClosedBoost(of post: TupleID, by name: AccountName) -> Bool {
        federation.closedBoosts[post]?.contains(name) ?? false
    }

    /// Whether the author of a post blocks the author of a reply, or does not allow it. Then nobody sees the reply below that post.
    func isUnwelcome(_ reply: TupleID, below post: TupleID) -> Bool {
        if permission(ofReply: reply, to: post) != .given { return true }
        guard let place = posts[post]?.author,
            !people[place].blocked.isEmpty || !people[place].blockedHosts.isEmpty,
            let name = author(ofPost: reply)
        else { return false }
        return people[place].blocked[name] != nil || people[place].blockedHosts.contain(name, federation)
    }

    /// Whether the index has a post or boost with this id.
    func isPresent(_ id: TupleID) -> Bool { posts[boosts[id]?.post ?? id] != nil }

    /// The author of a post, or the person who made this boost.
    func publisher(of id: TupleID) -> AccountName? {
        boosts[id].map { people[$0.by].name } ?? author(ofPost: id)
    }

    /// Whether a user may report a post or boost: they can read it, or could until its author blocked them. Moderators will see it.
    func mayReport(_ id: TupleID, _ reader: AccountName) -> Bool {
        guard isPresent(id) else { return false }
        if let host = reader.reportingServer { return isKnown(id, at: host) }
        if canRead(.member(reader), despiteBlocks: true)(id) { return true }
        let post = boosts[id]?.post ?? id
        // A block also removes the follower, who could read this post until then.
        guard let limited = limited[post], limited.visibility == .private, isVisible(limited.topic, to: reader),
            let author = posts[post]?.author
        else { return false }
        return (people[author].records[.formerFollower] ?? [:]).contains { removed, record in
            record[.user].name == reader && post < removed
        }
    }

    /// Those of these posts that a user may report as posts of this person. Earlier releases wrote reports with any ids.
    func reportable(_ ids: [TupleID], of name: AccountName, by reporter: AccountName) -> [TupleID] {
        ids.filter { mayReport($0, reporter) && publisher(of: $0) == name }
    }

    /// The same test for posts from the tuplespace. If the index no longer has a limited post, it was just deleted, and nobody may read it.
    func isPresent(for reader: Reader?) -> (Post) -> Bool {
        let canRead = canRead(reader)
        return { post in
            canRead(post.id) && (post.limited == nil || limited.tuple(of: post.id) != nil)
        }
    }

    /// Whether a reader may read a post that is not public.
    private func mayRead(_ post: TupleID, by author: PersonID, _ readerContext: ReaderContext) -> Bool {
        // Most posts on a home timeline may be remote, so look at the rest only if it matters.
        if readerContext.isMember, topicRights.isEmpty, limited.visibility(of: post)?.isClosed == false {
            return true
        }
        guard let limited = limited[post], isVisible(limited.topic, to: readerContext.reader.name) else { return false }
        guard readerContext.isMember || !limited.details.isMembersOnly else { return false }
        guard limited.visibility.isClosed else {
            return readerContext.reader != nil || readerContext.isEverybody || federation.posts[post] == nil
                || isInLocalThread(post)
        }
        guard let reader = readerContext.reader else { return false }
        if limited.audience.contains(reader.name) { return true }
        return limited.visibility == .private
            && readerContext.person.map { people[$0].following[people[author].name] != nil } ?? false
    }

    /// The maximum number of remote ancestors that are searched for a local post.
    private static let longestRemoteWalk = 50

    /// Whether a remote post is below a local one. Visitors who are not signed in see no other remote posts: this site
    /// does not publish what remote users say to each other.
    func isInLocalThread(_ post: TupleID) -> Bool {
        var place = post
        for _ in 0..<Self.longestRemoteWalk {
            guard let parent = parent(of: place), !isUnwelcome(place, below: parent.post) else { return false }
            if !parent.author.isRemote { return true }
            guard parent.post < place else { return false }
            place = parent.post
        }
        return false
    }

    /// Whether one of two users blocks the other. Any program may write that its user follows somebody who blocks them.
    func isBlocked(_ name: AccountName, _ reader: Reader) -> Bool {
        // People have no number until they do something.
        numbers[name].map { isBlocked($0, reader, numbers[reader.name]) }
            ?? (person(reader.name)?.blocked[name] != nil)
    }

    /// Whether one of the two users blocks the other. Moderators and admins still see the posts of users who block them.
    private func isBlocked(_ other: PersonID, _ reader: Reader, _ person: PersonID?) -> Bool {
        guard other != person else { return false }
        if let person, people[person].blocked[people[other].name] != nil { return true }
        if let person, !people[person].blockedHosts.isEmpty,
            people[person].blockedHosts.contain(people[other].name, federation)
        {
            return true
        }
        return people[other].blocked[reader.name] != nil && !reader.isStaff
    }

    /// Whether one of two users blocks the other, whatever their roles.
    func areApart(_ one: AccountName, _ other: AccountName) -> Bool {
        [(one, other), (other, one)].contains { name, blocked in
            numbers[name].map { people[$0].blocked[blocked] != nil } ?? false
        }
    }

    /// The test of `canRead` for lists that contain more than the reader asked for by name. They also leave out users
    /// whom the reader mutes, and remote users whom an admin limits.
    func isListed(for reader: Reader?) -> (TupleID) -> Bool {
        let canRead = canRead(reader)
        let person = reader.name.flatMap(person)
        return { id in
            guard canRead(id), !isLimited(id, for: person) else { return false }
            return person.map { !isHidden(id, from: $0) } ?? true
        }
    }

    /// Returns a test whether a search shows a post. Unlisted posts, and those of users who opted out of searches, are found by their author alone.
    func isFound(by reader: Reader?) -> (TupleID) -> Bool {
        let isListed = isListed(for: reader)
        return { id in
            guard isListed(id) else { return false }
            let author = author(ofPost: id)
            if author == reader.name { return true }
            return limited.visibility(of: id) != .unlisted && author.map { preferences(of: $0).isIndexable } ?? true
        }
    }

    /// Whether the reader mutes or blocks the author or the booster.
    func isHidden(_ id: TupleID, from reader: BlogIndex.Person) -> Bool {
        if reader.muted.isEmpty, reader.blocked.isEmpty { return false }
        let boost = boosts[id]
        let authors = [boost.map { people[$0.by].name }, author(ofPost: boost?.post ?? id)]
        return authors.contains { $0.map { reader.muted[$0] != nil || reader.blocked[$0] != nil } ?? false }
    }

    /// Returns a test whether a reader sees a user in a list of people: the account exists, and neither blocks the other.
    /// - Parameter withBlocked: whether the reader sees also people whom they block themselves.
    func isSeen(by reader: Reader?, withBlocked: Bool = false) -> (AccountName) -> Bool {
        let person = reader.name.flatMap { numbers[$0] }
        return { name in
            guard account(name) != nil, !federation.isSuspended(name) else { return false }
            guard let reader else { return true }
            guard let other = numbers[name] else {
                return withBlocked
                    || person.map {
                        people[$0].blocked[name] == nil && !people[$0].blockedHosts.contain(name, federation)
                    } ?? true
            }
            return !isBlocked(other, reader, withBlocked ? nil : person)
        }
    }

    /// Whether a reader sees the contents of a user's profile. The profile of a suspended user is visible only to that user, moderators and admins.
    func seesProfile(of name: AccountName, _ reader: Reader?) -> Bool {
        name == reader.name || author(name).standing != .suspended || reader?.isStaff == true
    }

    /// Whether a reader sees whom a user follows, and who follows the user. The numbers are visible to everybody.
    func seesFollows(of name: AccountName, _ reader: Reader?) -> Bool {
        name == reader.name
            || !preferences(of: name).hidesFollows && seesProfile(of: name, reader) && isSeen(by: reader)(name)
    }

    /// The person's newest post that all members may read.
    func newestForAll(by person: PersonID) -> TupleID? {
        // This reads single properties, because copying a whole `Person` is expensive.
        let (posts, closed) = (people[person].posts, people[person].closedPosts)
        if closed == 0 { return posts.newest }
        let everybody = everybody(amongMembers: true)
        var newest: TupleID?
        // The search is limited, because a user may have imported thousands of posts that not everybody may read.
        var rest = closed == posts.count ? 0 : 1_000
        posts.forEach(newestFirst: true) { id in
            if rest > 0, canRead(id, everybody) { newest = id }
            rest -= 1
            return newest == nil && rest > 0
        }
        return newest
    }

    /// The maximum number of replies that are checked in order to count them.
    private static let countedAnswers = 10_000

    /// The number of replies that everybody may read. For a signed-in reader, members-only replies count, too.
    func answerCount(of post: TupleID, for reader: AccountName?) -> Int {
        let all = marks.count(.answer, on: post)
        guard all > 0 else { return 0 }
        let hasBlocks = posts[post].map { !people[$0.author].blocked.isEmpty } ?? false
        guard
            !limited.isEmpty || !topicRights.isEmpty || hasSuspensions || hasBlocks
                || details(of: post)?.replyRule != nil
        else { return all }
        let everybody = everybody(amongMembers: reader != nil)
        var (count, rest) = (0, Self.countedAnswers)
        marks.forEachAnswer(to: post, newestFirst: true) { reply in
            if canRead(reply, everybody), !isUnwelcome(reply, below: post) { count += 1 }
            rest -= 1
            return rest > 0
        }
        return count
    }

    /// Whether a reader who sees a reply may know of its parent, too.
    ///
    /// Visitors read some public posts only on their own instances. They still learn which post is the parent, and so
    /// do the instances that get the reply.
    func isKnown(parent: TupleID, to reader: Reader?) -> Bool {
        posts[parent] != nil && (canRead(parent, reader) || reader == nil && isForAll(parent))
    }

    /// Whether everybody may read a post. Visitors who are not signed in may still not see it here, if it is remote.
    func isForAll(_ post: TupleID) -> Bool { canRead(post, everybody(amongMembers: false)) }

    /// Whether every signed-in user may read a post.
    func isForAllMembers(_ post: TupleID) -> Bool { canRead(post, everybody(amongMembers: true)) }

    func everybody(amongMembers: Bool) -> ReaderContext {
        var readerContext = readerContext(of: nil)
        readerContext.isEverybody = true
        readerContext.isMember = amongMembers
        return readerContext
    }

    /// The users who may read a post. Some of them may block the author, or be blocked: see `isBlocked`.
    func readers(of post: TupleID) -> PostReaders {
        guard let place = posts[post] else { return .only([]) }
        if isForAll(post) { return .everybody }
        if isForAllMembers(post) { return .members }
        let author = people[place.author].name
        if isSuspended(author) { return .only([author]) }
        var readers: Set<AccountName>?
        if let limited = limited[post], limited.visibility.isClosed {
            readers = limited.audience
            if limited.visibility == .private { readers?.formUnion((followers[author] ?? [:]).keys) }
        }
        let topic = limited[post]?.topic ?? topics.key(of: place.topic)
        if let rights = topicRights[topic], rights.isPrivate {
            readers = readers?.intersection(rights.readers) ?? Set(rights.readers)
        }
        return .only((readers ?? []).union([author]))
    }
}
