import TupleSpace

/// The timelines, as ids of posts and boosts.
extension BlogIndex.State {
    /// The home timeline: posts and boosts by the user and by followed users, and posts in followed topics.
    /// - Parameter withRepeats: whether to include boosts of posts that came not long before.
    func home(of name: AccountName, withRepeats: Bool, _ page: StatusPage) -> PageIDs {
        guard let person = person(name) else { return page.merge([]) }
        let tests = HomeTests(
            readerContext: readerContext(of: .member(name)), passesOptions: passesFollowOptions(of: name, atHome: true))
        func isShown(_ id: TupleID) -> Bool {
            isMeant(id, for: person, tests) && (withRepeats || !isRepeated(id, for: person, tests))
        }
        if let found = newestAtHome(of: person, page, where: isShown) { return found }
        let followed = person.topics.keys.flatMap(spellings(of:))
        var lists = [person.posts, person.boosts] + followed.compactMap { topics[$0]?.posts }
        lists += followed.compactMap(remotePosts(under:)) + followed.compactMap(membersPosts(under:))
        let hidden = Set([person.muted, person.blocked].flatMap(\.keys).compactMap { numbers[$0] })
        for followed in person.followed where !hidden.contains(followed) {
            // This reads single properties, because copying a whole `Person` is expensive, and there may be thousands.
            lists.append(people[followed].posts)
            lists.append(people[followed].boosts)
        }
        return page.merge(lists, where: isShown)
    }

    /// Looks for the page among the newest posts and boosts of all people. For somebody who follows many of those who post, this is faster than to
    /// begin with every followed user.
    /// - Returns: nil if it does not fill the page.
    private func newestAtHome(
        of person: BlogIndex.Person, _ page: StatusPage, where isShown: (TupleID) -> Bool
    ) -> PageIDs? {
        // The two ways take about the same time if there are as many posts to look at as followed users.
        let limit = min(person.followed.count, 400)
        guard limit >= 2 * page.limit, page.minID == nil, person.topics.isEmpty else { return nil }
        let written = posts.places.newest(limit, above: page.sinceID, below: page.maxID)
        let boosted = facts.boosts.newest(limit, above: page.sinceID, below: page.maxID)
        var found = PageIDs(isUpwards: false)
        var post = 0
        var boost = 0
        while post < written.count || boost < boosted.count {
            // Below the end of a full list there may be more of its kind.
            if post == limit || boost == limit { return nil }
            let isPost = boost == boosted.count || post < written.count && written[post].id > boosted[boost].id
            let (id, publisher) =
                isPost ? (written[post].id, written[post].value.author) : (boosted[boost].id, boosted[boost].value.by)
            if isPost { post += 1 } else { boost += 1 }
            let name = people[publisher].name
            guard name == person.name || person.following[name] != nil, isShown(id) else { continue }
            if found.ids.last != id { found.ids.append(id) }
            if found.ids.count == page.limit { return found }
        }
        return nil
    }

    /// Whether a post or boost by a followed user, or a post in a followed topic, belongs on the person's home timeline.
    func isWanted(_ id: TupleID, atHomeOf person: BlogIndex.Person) -> Bool {
        guard isWhole(id), isMeantForHome(id, of: person) else { return false }
        // The people named in a direct post are notified of it.
        if limited.visibility(of: id) == .direct, author(ofPost: id) != person.name { return false }
        // A reply to somebody whom the person does not follow is half a conversation.
        if let parent = addressee(of: id), let author = author(ofPost: id), author != person.name {
            guard [person.name, author].contains(parent.author) || person.following[parent.author] != nil else {
                return false
            }
        } else if lacksParent(id) {
            // This instance does not know the parent's author yet.
            return false
        }
        return !isHidden(id, from: person) && !mentionsHidden(id, by: person)
    }

    /// Whether somebody else's post mentions a user whom the reader mutes or blocks.
    private func mentionsHidden(_ id: TupleID, by reader: BlogIndex.Person) -> Bool {
        guard !reader.blocked.isEmpty || !reader.muted.isEmpty, publisher(of: id) != reader.name else { return false }
        let post = boosts[id]?.post ?? id
        let remote = (federation.mentions[post] ?? []).map { federation.account(handle: $0)?.name ?? $0 }
        return (mentions(of: post) + remote + Array(limited.audiences[post] ?? [])).contains {
            reader.blocked[$0] != nil || reader.muted[$0] != nil
        }
    }

    /// The tests that are the same for all posts on a user's home timeline.
    private struct HomeTests {
        var readerContext: ReaderContext
        /// Nil if the reader has no such options.
        var passesOptions: ((TupleID) -> Bool)?
    }

    private func isMeant(_ id: TupleID, for person: BlogIndex.Person, _ tests: HomeTests) -> Bool {
        canRead(id, tests.readerContext) && isWanted(id, atHomeOf: person) && tests.passesOptions?(id) ?? true
    }

    /// For so long, nobody needs to see a post again because somebody boosted it.
    private static let rememberedPost = TimeSpan.hours(12)

    /// Whether a boost shows a post that came to somebody's home timeline not long before: by itself, or by an earlier boost. Pages name all who boosted
    /// a post, but apps would show it once for each of them.
    private func isRepeated(_ id: TupleID, for person: BlogIndex.Person, _ tests: HomeTests) -> Bool {
        guard let boost = boosts[id], let reader = numbers[person.name] else { return false }
        let post = boost.post
        func cameBefore(_ other: TupleID, by publisher: PersonID) -> Bool {
            other < id && clock.time(of: id) < clock.time(of: other) + Self.rememberedPost
                && (publisher == reader || person.following[people[publisher].name] != nil)
                && isMeant(other, for: person, tests)
        }
        if let author = posts[post]?.author, cameBefore(post, by: author) { return true }
        // Thousands may have boosted the post, or the reader may follow thousands.
        if marks.count(.boost, on: post) <= person.followed.count {
            return marks.all(.boost, on: post).contains { cameBefore($0.id, by: $0.person) }
        }
        return ([reader] + person.followed).contains { publisher in
            marks.id(of: .boost, by: publisher, on: post).map { cameBefore($0, by: publisher) } ?? false
        }
    }

    /// Whether a new post belongs on the user's home timeline in an app. The cost does not depend on how many users they follow.
    func isAtHome(_ id: TupleID, by author: AccountName, of name: AccountName) -> Bool {
        if author == name { return true }
        guard let person = person(name) else { return false }
        guard person.following[author] != nil || isInFollowedTopic(id, of: person)
        else { return false }
        let tests = HomeTests(
            readerContext: readerContext(of: .member(name)), passesOptions: passesFollowOptions(of: name, atHome: true))
        return isMeant(id, for: person, tests) && !isRepeated(id, for: person, tests)
    }

    /// False if the only reason to show the post is a `#word` whose topic its author may not post to, or if an admin limits that author.
    private func isMeantForHome(_ id: TupleID, of person: BlogIndex.Person) -> Bool {
        if !person.topics.isEmpty, boosts[id] == nil, isLimited(id, for: person) { return false }
        guard person.topics.keys.contains(where: { topicRights[$0]?.isRestricted ?? false }),
            let author = author(ofPost: id), author != person.name, person.following[author] == nil
        else { return true }
        return isInFollowedTopic(id, of: person)
    }

    private func isInFollowedTopic(_ id: TupleID, of person: BlogIndex.Person) -> Bool {
        person.topics.keys.contains { spellings(of: $0).contains { isUnder($0, id) } }
    }

    func everything(for reader: Reader?, _ page: StatusPage) -> PageIDs {
        page.merge(localLists(for: reader.name), where: isListed(for: reader))
    }

    func topic(_ topic: String, for reader: Reader?, _ page: StatusPage) -> PageIDs {
        var conditions = PostConditions(from: .any)
        conditions.includesInherited = true
        return posts(under: topic, with: conditions, for: reader, page)
    }

    /// - Parameter topic: nil for all topics.
    func posts(
        under topic: String?, with conditions: PostConditions, for reader: Reader?, _ page: StatusPage
    ) -> PageIDs {
        // `#tea` means the topic tea. Posts whose topic is literally `#tea`, as in raw tuples, are included.
        func keys(_ topic: String) -> Set<String> {
            Set([topic, PostRules.plain(topic: topic)].map(TopicTable.key).flatMap(spellings(of:)))
        }
        func isUnder(_ id: TupleID, _ keys: Set<String>) -> Bool {
            keys.contains { self.isUnder($0, id) && (conditions.includesInherited || !onlyInherits($0, id)) }
        }
        let places = topic.map { conditions.anyTopics.reduce(keys($0)) { $0.union(keys($1)) } }
        let (all, none) = (conditions.allTopics.map(keys), conditions.noTopics.map(keys))
        let (isListed, name) = (isListed(for: reader), reader.name)
        var lists =
            conditions.origin == .remote
            ? [] : places?.flatMap { localLists(under: $0, for: name) } ?? localLists(for: name)
        if conditions.origin != .local, name != nil {
            lists += places?.compactMap(remotePosts(under:)) ?? [federation.timeline.posts]
        }
        return page.merge(lists) { id in
            if places == nil, conditions.links == nil, isReplyToOther(id) { return false }
            if let links = conditions.links, !(previews.links[id].map(links.contains) ?? false) { return false }
            return isListed(id) && places.map { isUnder(id, $0) } ?? true && all.allSatisfy { isUnder(id, $0) }
                && !none.contains { isUnder(id, $0) } && (!conditions.hasImages || hasImages(id))
        }
    }

    private func hasImages(_ id: TupleID) -> Bool { !(details(of: id)?.images.isEmpty ?? true) }

    /// - Parameter topic: returns posts in this topic; nil: in all topics.
    func posts(
        by author: AccountName, without: Set<Kind> = [], under topic: String? = nil, for reader: Reader?,
        _ page: StatusPage
    ) -> PageIDs {
        guard let person = person(author), seesProfile(of: author, reader) else { return page.merge([]) }
        let canRead = canRead(reader)
        let keys = topic.map { spellings(of: TopicTable.key(PostRules.plain(topic: $0))) }
        return page.merge(without.contains(.boosts) ? [person.posts] : [person.posts, person.boosts]) { id in
            guard canRead(id), isWhole(id) else { return false }
            if without.contains(.replies), isReplyToOther(id) { return false }
            if without.contains(.direct), limited.visibility(of: id) == .direct { return false }
            if without.contains(.plain), !hasImages(id) { return false }
            if without.contains(.sensitive), let details = details(of: boosts[id]?.post ?? id) {
                guard !details.isSensitive, details.warning.isEmpty else { return false }
            }
            return keys?.contains { hasHashtag(id, $0) } ?? true
        }
    }

    enum Kind: Sendable {
        case replies, boosts, direct
        /// Posts without images.
        case plain
        /// Posts that open on request.
        case sensitive
    }

    /// False for a boost of a deleted post.
    private func isWhole(_ id: TupleID) -> Bool { boosts[id].map { posts[$0.post] != nil } ?? true }
}
