import TupleSpace

/// Topics with limited access, and which posts they show. All spellings of a topic (`Spelling`) are one topic, for writers and readers. Readers
/// also find posts there that only contain the topic as a `#word`.
extension BlogIndex.State {
    /// - Parameter id: the id of the tuple that states the right.
    mutating func changeRights(by id: TupleID, _ fields: [String], isPresent: Bool) {
        guard let (key, wasPrivate) = topicRights.change(fields, id, isPresent: isPresent) else { return }
        if isPrivate(topic: key) != wasPrivate, !isReopening { count(postsUnder: key, asClosed: !wasPrivate) }
        knownConversations.forgetAll()
    }

    func isPrivate(topic key: String) -> Bool { topicRights[key]?.isPrivate ?? false }

    /// Updates the number of closed posts of each author after a topic has become private, or public again.
    private mutating func count(postsUnder key: String, asClosed isClosed: Bool) {
        let number = topics.number(ofKey: key)
        var found = limited.open(inTopic: key)
        topics[key]?.posts.forEach(newestFirst: true) { post in
            if posts[post]?.topic == number, limited.tuple(of: post) == nil { found.append(post) }
            return true
        }
        for post in found {
            if let header = posts[post] { countClosedPosts(isClosed ? 1 : -1, of: header.author) }
        }
    }

    /// The name of a topic to post to, as the tuples with its rights spell it. For a topic that is open to everybody, this is the plain name.
    func ownName(ofTopic name: String) -> String {
        let plain = PostRules.plain(topic: name)
        // A topic that an admin closed as `#board` keeps this name.
        return topicRights.names[TopicTable.key(name)] ?? topicRights.names[TopicTable.key(plain)] ?? plain
    }

    /// The name of a topic to read: `#tea` means tea, unless there are posts whose topic is literally `#tea`.
    func readName(ofTopic name: String) -> String {
        let plain = PostRules.plain(topic: name)
        return TopicTable.key(plain) == TopicTable.key(name) || topics[name] != nil ? name : plain
    }

    /// Whether a post shows in its own topic, or in one that it names as a `#word`. The author must be allowed to post there.
    func shows(_ id: TupleID, under key: String) -> Bool {
        guard let rights = topicRights[key], rights.isRestricted, let author = author(ofPost: id) else { return true }
        return rights.posters.contains(author) || self.author(author).role == .admin
    }

    /// The steps by which a transaction checks that the user may post there. Policies do not check posts that the server writes for a user.
    /// - Throws: `notAllowed` if this server already knows that the user may not post there.
    func stepsToAsk(
        whether user: SignedInUser, mayPostTo topic: String
    ) throws(Failure) -> [Transaction.Step] {
        // Policies look up the folded name, too, so every program that gives rights writes them under this name.
        let key = CaseFolding.fold(topic)
        guard topicRights[TopicTable.key(topic)]?.isRestricted ?? false else {
            return [.absent(space: BlogSpaces.topics, .init(TopicRight.limits(TopicRight.restricted, of: key)))]
        }
        guard user.role != .admin else { return [] }
        guard topicRights[TopicTable.key(topic)]?.posters.contains(user.name) ?? false else {
            throw Failure(.notAllowed, "only some may post in \(topic)")
        }
        return [.read(space: BlogSpaces.topics, .init(TopicRight.grants(TopicRight.poster, in: key, to: user.name)))]
    }

    /// Whether the user may post there only as an admin, and not as one of the topic's posters.
    func isOnlyForStaff(_ topic: String, _ user: SignedInUser) -> Bool {
        guard let rights = topicRights[TopicTable.key(topic)], rights.isRestricted else { return false }
        return user.role == .admin && !rights.posters.contains(user.name)
    }

    /// Whether the reader may know that the topic exists.
    func isVisible(_ key: String, to reader: AccountName?) -> Bool {
        guard let rights = topicRights[key], rights.isPrivate else { return true }
        return reader.map(rights.readers.contains) ?? false
    }

    /// Returns a test whether a reader sees any post in a topic. The name of a topic can reveal what unreadable posts are about.
    func isKnown(to reader: Reader?) -> (TopicTable.Topic) -> Bool {
        let canRead = canRead(reader)
        return { topic in
            guard isVisible(topic.key, to: reader.name) else { return false }
            var (isKnown, rest) = (false, StatusPage.lookedAt)
            for list in lists(of: topic, for: reader.name) where !isKnown {
                list.forEach(newestFirst: true) { id in
                    isKnown = canRead(id)
                    rest = rest - 1
                    return !isKnown && rest > 0
                }
            }
            return isKnown
        }
    }

    /// Avoids looking the topic up again on a site without members-only posts.
    private func lists(of topic: TopicTable.Topic, for reader: AccountName?) -> [StoredList] {
        members.posts.isEmpty ? [topic.posts] : localLists(under: topic.key, for: reader)
    }

    func summary(of topic: TopicTable.Topic, for reader: Reader?, now: WallTime) -> TopicSummary {
        var summary = TopicSummary(name: topic.name)
        let midnight = WallTime(dayNumber: now.dayNumber)
        var people: Set<AccountName> = []
        let canRead = canRead(reader)
        for list in lists(of: topic, for: reader.name) {
            summary.posts += list.count
            list.forEach(above: clock.firstID(at: midnight), newestFirst: true) { id in
                guard canRead(id) else { return true }
                summary.postsToday += 1
                if let author = author(ofPost: id) { people.insert(author) }
                return true
            }
        }
        summary.peopleToday = people.count
        // Posts in private topics may name this one, too.
        var rest = StatusPage.lookedAt
        for number in topicRights.keys.filter({ !isVisible($0, to: reader.name) }).compactMap(topics.number(ofKey:)) {
            topics.topic(numbered: number).posts.forEach(newestFirst: true) { id in
                if posts[id]?.topic == number, topic.posts.contains(id) { summary.posts -= 1 }
                rest -= 1
                return rest > 0
            }
        }
        guard reader != nil, let listed = membersPosts(under: topic.key) else { return summary }
        for key in topicRights.keys where !isVisible(key, to: reader.name) {
            membersPosts(under: key)?.forEach(newestFirst: true) { id in
                if listed.contains(id), limited[id]?.topic == key { summary.posts -= 1 }
                rest -= 1
                return rest > 0
            }
        }
        return summary
    }

}
