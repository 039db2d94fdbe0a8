import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import StarlingCollections
import TupleSpace

/// Posts as a reader sees them. The index finds them, and the tuplespace has their text. Policies and the index make sure that nobody sees a post
/// that they may not.
extension TimelineService {
    /// The same timeline, with the name of the topic or user as it is written here. So readers need not know its capitals.
    package func timeline(_ timeline: Timeline, for reader: AccountName?) -> Timeline {
        index.read { state in
            switch timeline {
            case .everyone: return timeline
            case .user(let given):
                let name = state.readName(ofUser: given)
                return .user(state.outsiders.hide(name, from: reader.map(Reader.member)) ? given.plain : name)
            case .topic(let given):
                let name = state.topicRules.readName(ofTopic: given)
                let key = TopicTable.key(name)
                // To readers who may not see the topic, it must look as if it did not exist.
                guard state.topicRules.isVisible(key, to: reader) else { return .topic(PostRules.plain(topic: given)) }
                return .topic(state.topicRights.name(ofKey: key) ?? name)
            }
        }
    }

    /// The posts and boosts with these ids, in the same order. Those that are gone or that the reader may not see are left out.
    ///
    /// Every list of posts comes from here, so `ResponseLimits` hold for all pages, feeds and apps.
    /// - Parameter limit: the list ends once its estimated size exceeds this many bytes. One author gets three quarters of them, so that
    ///   others keep their place.
    package func statuses(_ ids: [TupleID], for reader: Reader?, upTo limit: Int = .max) async throws -> [Status] {
        // Writes read single posts, and must not wait for lists.
        guard ids.count > 1 else { return try await batch(ids, isList: false, for: reader) }
        var list = BoundedPosts(limit: limit)
        for start in stride(from: 0, to: ids.count, by: ResponseLimits.batch) {
            var wanted = Array(ids[start...].prefix(ResponseLimits.batch))
            if !list.leftOutAuthors.isEmpty { wanted.removeAll { !(author(of: $0).map(list.hasRoom) ?? true) } }
            let part = try await turns.read {
                let found = try await batch(wanted, isList: true, for: reader)
                let sizes = found.map(\.renderedBytes)
                return (zip(found, sizes), sizes.reduce(0, +))
            }
            for (status, size) in part { list.add(status, bytes: size) }
        }
        for author in list.leftOutAuthors { log.leftOut.report("post of a long thread", of: author, from: .page) }
        return list.statuses
    }

    private func batch(_ ids: [TupleID], isList: Bool, for reader: Reader?) async throws -> [Status] {
        let boosts = index.read(each: ids) { $0.facts.boost($1) }
        let posts = try await posts(
            zip(ids, boosts).map { id, boost in boost.map { $0.post } ?? id }, for: reader)
        // Large details take long, too, and their size is unknown before they are read.
        var began = ContinuousClock.now
        let isCostly = { (place: Int) -> Bool in
            guard Self.isCostly(posts[place]) || place % 4 == 3 && .now - began > .milliseconds(1) else { return false }
            began = .now
            return true
        }
        let found = index.read(each: ids.indices, isCostly: isCostly) { state, place -> Status? in
            guard let post = posts[place], let status = shown(post, isInList: isList, for: reader, state) else {
                return nil
            }
            guard boosts[place] != nil else { return status }
            // A rebuild may have given people other numbers since the boost was read.
            guard let boost = state.facts.boost(ids[place]), state.access(for: reader).allows(ids[place]) else {
                return nil
            }
            let booster = state.people.name(of: boost.by)
            return Status(
                id: ids[place], account: state.author(booster), content: .boost(status),
                isBoostForFollowers: state.audiences.isClosedBoost(of: boost.post, by: booster))
        }.compactMap { $0 }
        return filtered(try await withQuotes(found, for: reader), for: reader.name)
    }

    /// The mentions and emoji of a post are found under the index's lock, which every new post needs many times.
    private static func isCostly(_ post: Post?) -> Bool { post?.message.utf8.count ?? 0 > 4_000 }

    /// A post without the oversized fields that a program may have stored. The reader's right was checked by the whole post.
    /// - Returns: nil if its author's name is oversized.
    private func shown(_ post: Post, isInList: Bool, for reader: Reader?, _ state: BlogIndex.State) -> Status? {
        guard post.message.utf8.count > ResponseLimits.messageBytes else {
            return shown(post, isLong: false, for: reader, state)
        }
        // This comes first, because finding the mentions of a long text would hold the index's lock.
        var post = post
        post.message.shorten(toBytes: isInList ? ResponseLimits.excerptBytes : ResponseLimits.messageBytes)
        return shown(post, isLong: true, for: reader, state)
    }

    /// - Parameter isLong: whether its message was shortened.
    private func shown(_ post: Post, isLong: Bool, for reader: Reader?, _ state: BlogIndex.State) -> Status? {
        let status =
            post.user.text.utf8.count > ResponseLimits.nameBytes ? nil : state.statuses.status(post, for: reader)
        if status?.hasOversizedField == false, !isLong, post.topic.text.utf8.count <= ResponseLimits.nameBytes {
            return status
        }
        log.leftOut.report("part of a post", of: post.user, id: post.id, from: .page)
        return status?.changed { content in
            content.isShortened = isLong
            if case .hashtag(var name) = content.topic {
                name.shorten(toBytes: ResponseLimits.nameBytes)
                content.topic = .hashtag(name)
            }
            if content.details.hasOversizedField { content.shortenDetails() }
        }
    }

    /// Adds the quoted posts that the reader may see. Their own quotes are not followed, so a chain or circle of quotes costs nothing.
    package func withQuotes(_ statuses: [Status], for reader: Reader?) async throws -> [Status] {
        let quotes = statuses.compactMap(\.quote)
        guard !quotes.isEmpty else { return statuses }
        let readable = Set(quotes.filter(\.isReadable).map(\.post))
        let found = readable.isEmpty ? [] : try await posts(Array(readable), for: reader)
        let shown = index.read(each: found, isCostly: Self.isCostly) { state, post in
            post.flatMap { self.shown($0, isInList: true, for: reader, state) }
        }
        var quoted: [TupleID: Status] = [:]
        for case let status? in shown { quoted[status.id] = status }
        return index.read { state in
            statuses.map { status in
                status.changed { post in
                    guard var quote = post.quote else { return }
                    quote.status = quoted[quote.post]
                    // The post was deleted at this moment.
                    if quote.isReadable, quote.status == nil { quote.state = .deleted }
                    if quote.state == .blockedAccount {
                        // Apps want a post here, to name its author. A block also hides the text.
                        let blank = PostContent(topic: "", message: "")
                        quote.status = Status(
                            id: quote.post, account: state.author(quote.author), content: .post(blank))
                    }
                    post.quote = quote
                }
            }
        }
    }

    /// - Throws: `notFound` if the post is gone or the reader may not see it.
    package func status(_ id: TupleID, for reader: Reader?) async throws -> Status {
        guard let status = try await statuses([id], for: reader).first else { throw BlogError.noPost }
        return status
    }

    /// The people who boosted or liked a post, newest first.
    package func accounts(
        who mark: Mark, _ id: TupleID, _ page: StatusPage, for reader: Reader?
    ) -> AccountList {
        // Bookmarks are private.
        guard let kind = Reaction(mark)?.kind else { return AccountList(accounts: []) }
        return accounts(
            page, where: { $0.listings.isSeen(by: reader) },
            in: { state -> [(key: AccountName, value: TupleID)]? in
                state.marks.all(kind, on: id).map { (key: state.people.name(of: $0.person), value: $0.id) }
                    .filter {
                        !state.isSuspended($0.key) && !state.groups.isOutsider($0.key, toPost: id)
                            && (kind != .boost || !state.audiences.isClosedBoost(of: id, by: $0.key))
                    }
                    .filter {
                        kind != .boost || state.boostRules.permission(toBoost: id, for: $0.key, $0.value) == .given
                    }
            })
    }

    /// The people whom a user follows, newest first. Pages use the ids of the tuples of `Fact.follow`.
    package func accounts(
        followedBy name: AccountName, _ page: StatusPage, for reader: Reader?
    ) -> AccountList {
        accounts(page, where: { $0.listings.isSeen(by: reader) }) { state in
            state.listings.seesFollows(of: name, reader) ? state.people.followed(by: name) : nil
        }
    }

    package func accounts(
        following name: AccountName, _ page: StatusPage, for reader: Reader?
    ) -> AccountList {
        accounts(page, where: { $0.listings.isSeen(by: reader) }) { state in
            state.listings.seesFollows(of: name, reader) ? state.followers[name] : nil
        }
    }

    package func accounts(
        mutedBy name: AccountName, _ page: StatusPage
    ) -> AccountList {
        accounts(page) { $0.person(name)?.muted }
    }

    package func accounts(
        blockedBy name: AccountName, _ page: StatusPage
    ) -> AccountList {
        accounts(page) { $0.person(name)?.blocked }
    }

    /// - Parameters:
    ///   - page: nil for all.
    ///   - isShown: whether to show somebody. It is called only until the page is full and one more is found, because a user may have very
    ///     many followers.
    ///   - names: the people, each with the id by which pages are sorted.
    package func accounts(
        _ page: StatusPage?,
        where isShown: (BlogIndex.State) -> (AccountName) -> Bool = { _ in { _ in true } },
        _ names: (BlogIndex.State) -> [AccountName: TupleID]?
    ) -> AccountList { accounts(page, where: isShown, in: names) }

    private func accounts<Names: Collection>(
        _ page: StatusPage?, where isShown: (BlogIndex.State) -> (AccountName) -> Bool,
        in names: (BlogIndex.State) -> Names?
    ) -> AccountList where Names.Element == (key: AccountName, value: TupleID) {
        index.read { state in
            guard let names = names(state) else { return AccountList(accounts: []) }
            let (isUpwards, isShown) = (page?.minID != nil, isShown(state))
            var waiting = Heap(
                names.lazy.filter { page?.contains($0.value) ?? true }.map { name, id in
                    Listed(rank: isUpwards ? ~id.rawValue : id.rawValue, id: id, name: name)
                })
            var shown: [Listed] = []
            while shown.count < page?.limit ?? .max, let next = waiting.popMax() {
                if isShown(next.name) { shown.append(next) }
            }
            if isUpwards { shown.reverse() }
            let (oldest, least) = (shown.last?.id, isUpwards ? .zero : page?.sinceID ?? .zero)
            let hasOlder = oldest.map { oldest in
                page != nil && names.contains { $0.value < oldest && $0.value > least && isShown($0.key) }
            }
            return AccountList(
                accounts: shown.map { state.author($0.name) }, oldest: oldest, newest: shown.first?.id,
                hasOlder: hasOlder ?? false)
        }
    }

    /// A person on a page of people.
    private struct Listed: Comparable {
        /// The first person on the page has the highest rank.
        var rank: UInt64
        var id: TupleID
        var name: AccountName

        static func < (one: Listed, other: Listed) -> Bool { one.rank < other.rank }
    }

    /// Topics whose names begin with the text, those with the most posts first.
    package func topics(
        like text: String, limit: Int, offset: Int = 0, for reader: Reader?, now: WallTime
    ) -> [TopicSummary] {
        let wanted = TopicTable.key(PostRules.plain(topic: text))
        return index.read { state in
            let isKnown = state.topicLists.isKnown(to: reader)
            let found = state.topicLists.topicsBeginning(with: wanted, for: reader.name)
            // The test reads a topic's posts, perhaps from the disk. So it runs only until the page is full.
            var known: [TopicTable.Topic] = []
            for topic in found.sorted(by: { ($1.posts.count, $0.name) < ($0.posts.count, $1.name) })
            where known.count - limit < offset && isKnown(topic) {
                known.append(topic)
            }
            return known.dropFirst(offset).map { state.topicLists.summary(of: $0, for: reader, now: now) }
        }
    }

    package func topic(_ name: String, for reader: Reader?, now: WallTime) -> (
        summary: TopicSummary, isFollowed: Bool
    ) {
        index.read { state in
            let name = state.topicRules.readName(ofTopic: name)
            let topic = state.topicLists.topic(named: name, for: reader).flatMap {
                state.topicLists.isKnown(to: reader)($0) ? $0 : nil
            }
            return (
                topic.map { state.topicLists.summary(of: $0, for: reader, now: now) } ?? TopicSummary(name: name),
                reader.name.flatMap { state.people.topics(followedBy: $0)[TopicTable.key(name)] } != nil
            )
        }
    }

    /// The use of a hashtag on each of the last seven days, today first.
    package func history(ofHashtag name: String, for reader: Reader?) -> [(uses: Int, people: Int)] {
        index.read { $0.hashtags.history(of: TopicTable.key(name), for: reader, now: clock.now) }
    }

    package func topics(followedBy name: AccountName, now: WallTime) -> [TopicSummary] {
        let keys = index.read { state in state.people.topics(followedBy: name).sorted { $0.value > $1.value }.map(\.key)
        }
        return keys.map { topic($0, for: .member(name), now: now).summary }
    }

    // MARK: - Messages

    /// The complete posts with these ids; nil for those that are gone or that the reader may not see.
    package func posts(_ ids: [TupleID], for reader: Reader?, attempts: Int = 3) async throws -> [Post?] {
        // Without the index, this server does not know who may read a post.
        if let refusal = await index.awaitView().refusal { throw refusal }
        guard !ids.isEmpty else { return [] }
        // The tuplespace would refuse the whole request of a visitor to a closed site.
        if reader == nil, index.read({ $0.members.access == .closed }) { return ids.map { _ in nil } }
        let limited = index.read(each: ids) { $0.limited.tuple(of: $1) }
        let open = zip(ids, limited).compactMap { id, tuple in tuple == nil ? id : nil }
        // Ask once for each space, however many posts there are.
        var openOnes = try await database.store.find(
            open, matching: Timeline.everyone.template, in: BlogSpaces.posts,
            as: reader.name.map { .user($0.text) } ?? .anonymous
        ).makeIterator()
        var limitedOnes = try await database.store.find(
            limited.compactMap { $0 }, matching: PostTuple.template, in: BlogSpaces.limited,
            as: .user(BlogSpaces.server)
        ).makeIterator()
        var posts = limited.map { tuple -> Post? in
            let space = tuple == nil ? BlogSpaces.posts : BlogSpaces.limited
            let found = tuple == nil ? openOnes.next() : limitedOnes.next()
            return found?.flatMap { Post($0, in: space) }
        }
        // A text may be newer than the index, and from after a block or the end of the reader's session.
        try await database.catchUpWithFoundTuples()
        let session = RequestScope.current.flatMap { $0.hasWritten ? nil : $0.session }
        let (hasMoved, isSignedOut) = index.read { state -> (Bool, Bool) in
            let access = state.access(for: reader)
            let hasMoved = ids.indices.contains {
                posts[$0] == nil && state.limited.tuple(of: ids[$0]) != limited[$0]
            }
            let isSignedOut = session.map { state.accounts.session(for: $0) == nil } ?? false
            for place in posts.indices {
                // This changes the posts in place, because a copy is costly.
                if let id = posts[place]?.id, !access.allows(fetched: id, isPlain: posts[place]?.isPlain == true) {
                    posts[place] = nil
                }
                posts[place]?.complete(in: state)
            }
            return (hasMoved, isSignedOut)
        }
        if isSignedOut { throw BlogError.signedOut }
        // An edit can give a post another tuple, and the post must not seem deleted meanwhile.
        return hasMoved && attempts > 1 ? try await self.posts(ids, for: reader, attempts: attempts - 1) : posts
    }
}

/// A page of people, newest first.
package struct AccountList: Sendable {
    package var accounts: [Account]
    /// The ids at which the pages after and before this one begin.
    package var oldest: TupleID?
    package var newest: TupleID?
    /// Whether the list has older entries, which are on the next page.
    package var hasOlder = false
}

// MARK: - For streams

extension TimelineService {
    /// The author of a post, whoever may read it.
    package func author(of id: TupleID) -> AccountName? { index.read { $0.author(ofPost: id) } }

    package func hasHashtag(_ hashtag: String, _ id: TupleID) -> Bool {
        index.read { state in
            state.hashtags.spellings(of: TopicTable.key(state.topicRules.readName(ofTopic: hashtag))).contains {
                state.topicLists.isUnder($0, id) && !state.hashtags.onlyInherits($0, id)
            }
        }
    }

    package func isReplyToOther(_ id: TupleID) -> Bool { index.read { $0.threads.isReplyToOther(id) } }

    /// Whether a post mentions a user who wants to see it.
    package func mentions(_ name: AccountName, in id: TupleID) -> Bool {
        index.read { $0.mentions.notifiedUsers(of: id).contains(name) && $0.listings.isListed(for: .member(name))(id) }
    }

    /// Whether a post may be on public timelines, as the reader sees it.
    package func isListed(_ id: TupleID, from origin: PostConditions.Origin = .local, for reader: Reader?) -> Bool {
        index.read { state in
            let isRemote =
                origin != .local && reader != nil && state.federation.timeline.posts.contains(id)
            let isLocal = origin != .remote && (state.everything.contains(id) || state.members.posts.contains(id))
            return (isRemote || isLocal) && state.listings.isListed(for: reader)(id)
        }
    }

    /// The people to whom a post or boost may come: see `PostCandidates`.
    /// - Returns: nil if it may be anybody, or if there are more than `limit`.
    package func candidates(for id: TupleID, by publisher: AccountName, upTo limit: Int) -> [AccountName]? {
        index.read { $0.postCandidates.names(for: id, by: publisher, upTo: limit) }
    }

    /// Whether a post would be on a user's home timeline.
    package func isAtHome(_ id: TupleID, by author: AccountName, for name: AccountName) -> Bool {
        index.read { $0.homeTimeline.contains(id, by: author, of: name) }
    }
}
