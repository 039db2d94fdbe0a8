import BlogModel
import TupleSpace

/// Adds posts to all tables that list them, and removes them. `remove` must undo exactly what `add` did, from the
/// tables alone, because the text is gone by then. An edit is a removal and an addition that notifies nobody twice.
struct PostIndexer {
    let state: BlogIndex.State

    /// - Parameter post: nil if the tuple is not a post. An update may have turned a post's tuple into something else.
    func change(_ post: Post?, _ event: Event, isPresent: Bool) -> BlogChange? {
        let id = post?.id ?? event.tuple.id
        let key = id
        // A post that gets a warning moves from `posts` to `limited`. Its new tuple may be written before the old one is taken.
        let hasOtherTuple = state.limited.tuple(of: key).map { $0 != event.tuple.id } ?? false
        guard !hasOtherTuple || isPresent && event.space == BlogSpaces.limited else { return nil }
        let former = state.author(ofPost: key)
        let new = isPresent ? post : nil
        // A remote post that was fetched, and then delivered to this instance, counts as new like any other.
        let isDelivered =
            new?.remote != nil && new?.isBackfilled == false && state.limited[key]?.isBackfilled ?? false
        let stays = new != nil && new?.user == former && !isDelivered
        let readers = new == nil && former != nil ? state.audiences.readers(of: key) : .only([])
        let notifiedBefore = state.mentions.notifiedUsers(of: key)
        let mentionIDs = stays ? notifiedBefore.map { state.notificationFeed.mention(of: $0, in: key) } : []
        if let former, !stays { state.factIndexer.disconnect(key, of: former) }
        remove(post: key)
        guard let new else { return former.map { .removed(id, by: $0, readers: readers) } }
        add(new)
        if state.groupFeeds.isInGroup(key) { state.fanOut.schedule(.groupPost(key, isNews: !stays && new.isNew)) }
        if stays {
            // The author of the parent post stays notified, even if the new text does not name them.
            if let parent = state.parent(of: key), !new.isBackfilled, notifiedBefore.contains(parent.author) {
                state.notifier.notify(
                    parent.author, .init(id: NotificationID(key), kind: .mention, from: new.user, post: key))
            }
        } else {
            state.factIndexer.connect(key, of: new.user)
        }
        for case (let name, let id?) in zip(notifiedBefore, mentionIDs) {
            state.notifier.moveMention(of: name, in: key, to: id)
        }
        if case let added = state.mentions.notifiedUsers(of: key).filter({ !stays || !notifiedBefore.contains($0) }),
            !added.isEmpty
        {
            state.notifier.notify(
                added, namedBy: state.claims.newestEdits(of: key, upTo: stays ? 1 : Self.editsOfReturningPost), of: key)
        }
        // Nobody is notified again because a post was edited, moved or restored.
        state.newNotifications.drop { name, notification in
            notification.post == key && (notifiedBefore.contains(name) || stays && notification.kind.has(.isNewPost))
                || !stays && !new.isNew
        }
        // Imported and fetched posts are not news. A relayed post is, but not again when its own instance delivers it.
        let isRelayed = new.remote?.isRelayed == true
        if new.isBackfilled, !isRelayed { return nil }
        return stays || isDelivered && isRelayed ? .changed(new) : .posted(new)
    }

    func add(_ post: Post) {
        let id = post.id
        let person = state.people.register(post.user)
        state.people.list(post: id, by: person, isPresent: true)
        if !post.isPlain { addLimits(of: post, by: person) }
        let isInPrivateTopic =
            !state.topicRights.isEmpty && state.topicRules.isPrivate(topic: post.topic.key)
        if post.visibility.isClosed || isInPrivateTopic { state.people.countClosedPosts(1, of: person) }
        // Posts that are not public are on no topic's list, and neither are those from other instances.
        let isRemote = post.remote != nil
        let isPublic = post.audience == .public() && !isRemote
        if isPublic { state.publicPosts.set(id, isPresent: true) }
        let topic = isPublic ? state.topics.insert(id, under: post.topic.text) : .notPublic
        state.posts[id] = PostHeader(author: person, topic: topic)
        state.changeTracker.noteArrivalOrRemoval(of: id)
        let references = state.mentions.references(in: post.message, post.details)
        if let link = state.previewCards.previewedLink(among: references.links) { state.previews.set(link, of: id) }
        let words = references.hashtags.prefix(Self.wordsPerPost)
        for word in words where isPublic { state.topics.insert(id, underWord: word) }
        for word in words where post.visibility != .public {
            state.hashtagsOutsideTimelines.insert(id, underWord: word)
        }
        if !post.visibility.isClosed, !isRemote, let group = state.groups.id(of: post) {
            state.groupPosts.insert(id, in: group)
        }
        if case .members(isListed: true, _) = post.audience {
            state.members.insert(id, under: [post.topic.text] + words)
        }
        if isRemote, post.visibility == .public { state.federation.timeline.insert(id, under: words) }
        for name in references.handles where !post.isBackfilled && !isRemote {
            state.federation.addMention(of: name, in: id)
        }
        if let news = post.details.news {
            // News notifies the event's listeners, whoever its title names.
            for name in news.guests where !news.isSilent {
                state.notifier.notify(
                    name, .init(id: NotificationID(id), kind: .eventChange, from: post.user, post: id))
            }
            return
        }
        for key in references.users where !post.isBackfilled {
            guard let account = state.accounts[key], account.name != post.user else { continue }
            state.notifier.notify(
                account.name, .init(id: NotificationID(id), kind: .mention, from: post.user, post: id))
            mention(state.people.register(account.name), in: id, isPresent: true)
        }
        if !post.isBackfilled { state.notifier.notifyWatchers(of: post.user, posted: id) }
    }

    private func mention(_ person: PersonID, in post: TupleID, isPresent: Bool) {
        guard (state.marks.id(of: .mention, by: person, on: post) != nil) != isPresent else { return }
        state.marks.set(.mention, post, by: person, on: post, isPresent: isPresent)
        state.facts.names.use(person, isPresent: isPresent)
    }

    /// When a post returns, so many of its newest edits are searched for the one that added a name. Otherwise, the mention is as old as the post.
    private static let editsOfReturningPost = 4

    /// A post is listed under at most this many of its `#words`.
    private static let wordsPerPost = 50

    private func addLimits(of post: Post, by person: PersonID) {
        let (id, entry) = (post.id, LimitedTable.Entry(post))
        if !entry.isForVisitors { state.people.countUnpublishedPosts(1, of: person) }
        if let remote = post.remote {
            state.federation.posts.add(id, remote, bytes: Value.list(post.fields).encodedByteCount)
        }
        if let followers = post.remoteFollowers { state.sharedPosts[id] = followers }
        state.limited[id] = entry
        // Remote pictures are not stored here.
        for image in post.details.attachments where post.remote == nil {
            state.picturedPosts.set(image.id, in: id, by: post.user, isPresent: true)
        }
        if let question = post.details.question, !post.isBackfilled || post.remote != nil {
            state.polls.schedule(question, of: id, in: entry.agenda, isPresent: true)
        }
        if case .people(let circle) = post.audience {
            // Remote people may not exist, so the index must not keep anything about them.
            list(direct: id, for: circle.people.filter { !$0.isRemote } + [post.user], isPresent: true)
        }
    }

    private func remove(post id: TupleID) {
        if state.groupFeeds.isInGroup(id), let author = state.author(ofPost: id) {
            state.groupNotifier.retract(id, by: author)
            state.groupPosts.remove(id)
        }
        guard let header = state.posts.remove(id) else { return }
        state.changeTracker.noteArrivalOrRemoval(of: id)
        state.previews.remove(post: id)
        let isRemote = state.federation.posts[id] != nil
        state.federation.remove(post: id)
        state.sharedPosts[id] = nil
        let author = state.people.name(of: header.author)
        state.people.list(post: id, by: header.author, isPresent: false)
        let old = state.limited.remove(id)
        let isClosed = old?.visibility.isClosed ?? false
        if isClosed
            || !state.topicRights.isEmpty
                && state.topicRules.isPrivate(topic: old?.topic ?? state.topics.key(of: header.topic))
        {
            state.people.countClosedPosts(-1, of: header.author)
        }
        if let old {
            if !old.isForVisitors { state.people.countUnpublishedPosts(-1, of: header.author) }
            for image in old.details.attachments where !isRemote {
                state.picturedPosts.set(image.id, in: id, by: author, isPresent: false)
            }
            if let question = old.details.question {
                state.polls.schedule(question, of: id, in: old.agenda, isPresent: false)
            }
            if old.reach != .anywhere { state.members.remove(id) }
            if old.visibility != .public { state.hashtagsOutsideTimelines.remove(wordsOf: id) }
            if old.visibility == .direct {
                list(direct: id, for: old.audience.filter { !$0.isRemote } + [author], isPresent: false)
            }
        }
        if header.topic != .notPublic {
            state.publicPosts.set(id, isPresent: false)
            state.topics.remove(id, header.topic)
        }
        for (person, _) in state.marks.all(.mention, on: id) {
            mention(person, in: id, isPresent: false)
            state.notifier.retract(state.people.name(of: person), mentionIn: id, by: author)
        }
        state.notifier.retractFromWatchers(of: author, posted: id)
    }

    private func list(direct post: TupleID, for names: [AccountName], isPresent: Bool) {
        for name in Set(names) {
            state.people.list(direct: post, for: state.people.register(name), isPresent: isPresent)
        }
        state.knownConversations.forget(names)
    }

    /// - Parameter id: the id of the tuple that states the right.
    func changeRights(by id: TupleID, _ fields: [Value], isPresent: Bool) {
        guard let (key, wasPrivate, row) = state.topicRights.change(fields, id, isPresent: isPresent) else { return }
        if state.topicRules.isPrivate(topic: key) != wasPrivate, !state.isReopening {
            reclassify(postsUnder: key, asClosed: !wasPrivate)
        }
        state.knownMemberships.forget(changedBy: row)
        state.knownConversations.forgetAll()
    }

    /// Updates each author's number of closed posts, and the group's list, after a topic has become private, or public again.
    private func reclassify(postsUnder key: String, asClosed isClosed: Bool) {
        let group = GroupID(topic: key)
        let number = state.topics.number(ofKey: key)
        // A group has a list of its posts, which spares a search of all limited ones.
        var found = group.isHashtag ? state.limited.open(inTopic: key) : []
        if !group.isHashtag {
            state.groups.posts(in: group).forEach(newestFirst: true) { post in
                found.append(post)
                return true
            }
        }
        state.topics[key]?.posts.forEach(newestFirst: true) { post in
            if state.posts[post]?.topic == number, state.limited.tuple(of: post) == nil { found.append(post) }
            return true
        }
        for post in found {
            if let header = state.posts[post] { state.people.countClosedPosts(isClosed ? 1 : -1, of: header.author) }
            guard group.isHashtag, state.federation.posts[post] == nil else { continue }
            state.groupPosts.remove(post)
            if let id = state.groups.id(ofPost: post) { state.groupPosts.insert(post, in: id) }
        }
    }

    /// Adds a public post that has only text, and is on the list of its topic already.
    ///
    /// While the index is being built, no topic is private yet, and nobody waits for posts: the tuples that say so come later.
    func add(plainPost id: TupleID, by person: PersonID, at topic: TopicID) {
        state.people.list(post: id, by: person, isPresent: true)
        state.publicPosts.set(id, isPresent: true)
        state.localPosts.set(id, isPresent: true)
        state.posts[id] = PostHeader(author: person, topic: topic)
    }
}

extension LimitedTable.Entry {
    fileprivate var isForVisitors: Bool { reach == .anywhere && !visibility.isClosed }
}
