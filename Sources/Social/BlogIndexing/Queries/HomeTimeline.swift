import BlogModel
import TupleSpace

/// A user's home timeline. It is merged from the lists of followed people, topics and groups when it is read, so a
/// new post costs the same however many readers it has.
///
/// `page` serves requests, and `contains` serves streams. Both must apply the same tests.
package struct HomeTimeline {
    let state: BlogIndex.State

    /// The home timeline: posts and boosts by the user and by followed users, and posts in followed topics and the user's groups.
    /// - Parameters:
    ///   - withRepeats: whether to include boosts of posts that came not long before.
    ///   - withChat: whether to include the user's replies in conversations.
    package func page(of name: AccountName, withRepeats: Bool, withChat: Bool, _ page: StatusPage) -> PageIDs {
        let person = state.person(name) ?? BlogIndex.Person(name: name)
        let tests = homeTests(of: name)
        func isShown(_ id: TupleID) -> Bool {
            passes(id, for: person, tests) && (withRepeats || !isRepeated(id, for: person, tests))
                && (withChat || !isChat(id))
        }
        if let found = newestAtHome(of: person, page, where: isShown) { return found }
        let followed = person.topics.keys.flatMap(state.hashtags.spellings(of:))
        var lists = [person.posts, person.boosts] + followed.compactMap { state.topics[$0]?.posts }
        lists +=
            followed.compactMap(state.topicLists.remotePosts(under:))
            + followed.compactMap(state.topicLists.membersPosts(under:))
        for group in tests.groups.keys { if let posts = state.groupPosts[group] { lists.append(posts) } }
        let hidden = Set([person.muted, person.blocked].flatMap(\.keys).compactMap { state.people.number(of: $0) })
        for followed in person.followed where !hidden.contains(followed) {
            // This reads single properties, because copying a whole `Person` is expensive, and there may be thousands.
            lists.append(state.people[followed].posts)
            lists.append(state.people[followed].boosts)
        }
        return page.merge(lists, where: isShown)
    }

    /// The first message of a conversation may have been written on Home, so its author expects it there.
    private func isChat(_ id: TupleID) -> Bool {
        state.limited.visibility(of: id) == .direct && state.parent(of: id) != nil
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
        let written = state.posts.newest(limit, above: page.sinceID, below: page.maxID)
        let boosted = state.facts.newestBoosts(limit, above: page.sinceID, below: page.maxID)
        let hasPrivateTopics = !state.topicRights.privateHashtags.isEmpty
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
            let name = state.people.name(of: publisher)
            // Only posts outside the public timeline can be in a group, unless it is a private topic.
            let mayBeInGroup = isPost && (hasPrivateTopics || written[post - 1].value.topic == .notPublic)
            guard
                name == person.name || person.follows(name)
                    || mayBeInGroup && state.groupFeeds.membership(of: person.name, for: id) != nil,
                isShown(id)
            else { continue }
            if found.ids.last != id { found.ids.append(id) }
            if found.ids.count == page.limit { return found }
        }
        return nil
    }

    /// Whether a post or boost by a followed user, or a post in a followed topic, belongs on the person's home timeline.
    func isWanted(_ id: TupleID, atHomeOf person: BlogIndex.Person) -> Bool {
        guard state.timelines.hasOriginal(id), isMeantForHome(id, of: person) else { return false }
        // The people named in a direct post are notified of it.
        if state.limited.visibility(of: id) == .direct, state.author(ofPost: id) != person.name { return false }
        // A reply to somebody whom the person does not follow is half a conversation.
        if let parent = state.threads.addressee(of: id), let author = state.author(ofPost: id), author != person.name {
            guard parent.author == person.name || parent.author == author || person.follows(parent.author) else {
                return false
            }
        } else if state.threads.lacksParent(id) {
            // This instance does not know the parent's author yet.
            return false
        }
        return !state.listings.isHidden(id, from: person) && !mentionsHidden(id, by: person)
    }

    /// Whether somebody else's post mentions a user whom the reader mutes or blocks.
    private func mentionsHidden(_ id: TupleID, by reader: BlogIndex.Person) -> Bool {
        guard !reader.blocked.isEmpty || !reader.muted.isEmpty, state.publisher(of: id) != reader.name else {
            return false
        }
        let post = state.facts.original(of: id)
        let remote = state.federation.handles(mentionedIn: post).map {
            state.federation.account(handle: $0)?.name ?? $0
        }
        return (state.mentions.notifiedUsers(of: post) + remote + Array(state.limited.audience(of: post))).contains {
            reader.blocks($0) || reader.mutes($0)
        }
    }

    /// The tests that are the same for all posts on a user's home timeline.
    private struct HomeTests {
        var access: ReadAccess
        /// Nil if the reader has no such options.
        var passesOptions: ((TupleID) -> Bool)?
        var groups: KnownMemberships.Memberships
    }

    private func homeTests(of name: AccountName) -> HomeTests {
        HomeTests(
            access: state.access(for: .member(name)), passesOptions: passesFollowOptions(of: name, atHome: true),
            groups: state.groupPosts.isEmpty ? [:] : state.groupFeeds.memberships(of: name))
    }

    private func passes(_ id: TupleID, for person: BlogIndex.Person, _ tests: HomeTests) -> Bool {
        let group = state.groupPosts.number(ofPost: id)
        guard let group, tests.groups[group] != nil else {
            // Leaving an open group also ends its posts by followed people. Those for all members still go to followers.
            if group != nil, state.limited.reach(of: id) != .allHomes {
                return state.author(ofPost: id) == person.name && tests.access.allows(id)
            }
            return tests.access.allows(id) && isWanted(id, atHomeOf: person) && tests.passesOptions?(id) ?? true
        }
        return tests.access.allows(id) && !state.listings.isLimited(id, for: person)
            && !state.listings.isHidden(id, from: person) && !mentionsHidden(id, by: person)
    }

    /// For so long, nobody needs to see a post again because somebody boosted it.
    private static let repeatInterval = TimeSpan.hours(12)

    /// Whether a boost shows a post that came to somebody's home timeline not long before: by itself, or by an earlier boost. Pages name all who boosted
    /// a post, but apps would show it once for each of them.
    private func isRepeated(_ id: TupleID, for person: BlogIndex.Person, _ tests: HomeTests) -> Bool {
        guard let boost = state.facts.boost(id), let reader = state.people.number(of: person.name) else { return false }
        let post = boost.post
        func cameBefore(_ other: TupleID, by publisher: PersonID) -> Bool {
            other < id && state.clock.time(of: id) < state.clock.time(of: other) + Self.repeatInterval
                && (publisher == reader || person.follows(state.people.name(of: publisher))
                    || state.groupFeeds.membership(of: person.name, for: other) != nil)
                && passes(other, for: person, tests)
        }
        if let author = state.posts[post]?.author, cameBefore(post, by: author) { return true }
        // Thousands may have boosted the post, or the reader may follow thousands.
        if state.marks.count(.boost, on: post) <= person.followed.count {
            return state.marks.all(.boost, on: post).contains { cameBefore($0.id, by: $0.person) }
        }
        return ([reader] + person.followed).contains { publisher in
            state.marks.id(of: .boost, by: publisher, on: post).map { cameBefore($0, by: publisher) } ?? false
        }
    }

    /// Whether a new post belongs on the user's home timeline in an app. The cost does not depend on how many users they follow.
    package func contains(_ id: TupleID, by author: AccountName, of name: AccountName) -> Bool {
        if author == name { return true }
        // `PostCandidates` must name everybody who passes this guard. A post may ask this for every open stream, so a
        // refusal must not copy the person.
        let number = state.people.number(of: name)
        guard
            number.map({ state.people.follows($0, author) || isIn(state.people[$0].topics, id) }) == true
                || state.groupFeeds.membership(of: name, for: id) != nil
        else { return false }
        let person = state.person(name) ?? BlogIndex.Person(name: name)
        let tests = homeTests(of: name)
        return passes(id, for: person, tests) && !isRepeated(id, for: person, tests)
    }

    /// False if the only reason to show the post is a `#word` whose topic its author may not post to, or if an admin limits that author.
    private func isMeantForHome(_ id: TupleID, of person: BlogIndex.Person) -> Bool {
        if !person.topics.isEmpty, state.facts.boost(id) == nil, state.listings.isLimited(id, for: person) {
            return false
        }
        guard person.topics.keys.contains(where: { state.topicRights[$0]?.isRestricted ?? false }),
            let author = state.author(ofPost: id), author != person.name, !person.follows(author)
        else { return true }
        return isIn(person.topics, id)
    }

    private func isIn(_ followedTopics: [String: TupleID], _ id: TupleID) -> Bool {
        followedTopics.keys.contains { state.hashtags.spellings(of: $0).contains { state.topicLists.isUnder($0, id) } }
    }

    /// Returns a test whether the user wants a post or boost from the user who wrote or boosted it; nil if the user wants all.
    /// - Parameter atHome: whether exclusive lists count. They do not for the timeline of a list.
    func passesFollowOptions(of name: AccountName, atHome: Bool) -> ((TupleID) -> Bool)? {
        guard let personal = state.personal[name] else { return nil }
        let (followOptions, listedAlone) = (personal.followOptions, atHome ? personal.listedAlone : [])
        guard !followOptions.isEmpty || !listedAlone.isEmpty else { return nil }
        return { id in
            let boost = state.facts.boost(id)
            guard let publisher = state.publisher(of: id), publisher != name else { return true }
            if listedAlone.contains(publisher) { return false }
            guard let followOptions = followOptions[publisher]?.followOptions else { return true }
            if boost != nil, followOptions.hidesBoosts { return false }
            return followOptions.languages.isEmpty
                || followOptions.wants(language: state.details(of: boost?.post ?? id)?.language)
        }
    }
}
