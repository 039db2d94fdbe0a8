import Federation
import TupleSpace

/// Posts that come, change and go.
extension BlogIndex.State {
    /// - Parameter post: nil if the tuple is not a post. An update may have turned a post's tuple into something else.
    mutating func change(_ post: Post?, _ event: Event, isPresent: Bool) -> BlogChange? {
        let id = post?.id ?? event.tuple.id
        let key = id
        // A post that gets a warning moves from `posts` to `limited`. Its new tuple may be written before the old one is taken.
        let hasOtherTuple = limited.tuple(of: key).map { $0 != event.tuple.id } ?? false
        guard !hasOtherTuple || isPresent && event.space == BlogSpaces.limited else { return nil }
        let former = author(ofPost: key)
        let new = isPresent ? post : nil
        // A remote post that was fetched, and then delivered to this instance, counts as new like any other.
        let isDelivered =
            new?.limited?.remote != nil && new?.isBackfilled == false && limited[key]?.isBackfilled ?? false
        let stays = new != nil && new?.user == former && !isDelivered
        let readers = new == nil && former != nil ? self.readers(of: key) : .only([])
        let notifiedBefore = mentions(of: key)
        let mentionIDs = stays ? notifiedBefore.map { mention(of: $0, in: key) } : []
        if let former, !stays { disconnect(key, of: former) }
        remove(post: key)
        guard let new else { return former.map { .removed(id, by: $0, readers: readers) } }
        add(new)
        if stays {
            // The author of the parent post stays notified, even if the new text does not name them.
            if let parent = parent(of: key), !new.isBackfilled, notifiedBefore.contains(parent.author) {
                notify(parent.author, .init(id: NotificationID(key), kind: .mention, from: new.user, post: key))
            }
        } else {
            connect(key, of: new.user)
        }
        for case (let name, let id?) in zip(notifiedBefore, mentionIDs) { moveMention(of: name, in: key, to: id) }
        if case let added = mentions(of: key).filter({ !stays || !notifiedBefore.contains($0) }), !added.isEmpty {
            notify(added, namedBy: newestEdits(of: key, upTo: stays ? 1 : Self.editsOfReturningPost), of: key)
        }
        // Nobody is notified again because a post was edited, moved or restored.
        notified?.removeAll { name, notification in
            notification.post == key && (notifiedBefore.contains(name) || stays && notification.kind == .status)
                || !stays && !new.isNew
        }
        // Imported and fetched posts are not news. A relayed post is, but not again when its own instance delivers it.
        let isRelayed = new.limited?.remote?.isRelayed == true
        if new.isBackfilled, !isRelayed { return nil }
        return stays || isDelivered && isRelayed ? .changed(new) : .posted(new)
    }

    mutating func add(_ post: Post) {
        let id = post.id
        let person = number(of: post.user)
        list(post: id, by: person, isPresent: true)
        if let limited = post.limited { add(limited, post) }
        if post.visibility.isClosed || !topicRights.isEmpty && isPrivate(topic: TopicTable.key(post.topic)) {
            countClosedPosts(1, of: person)
        }
        // Posts that are not public are on no topic's list, and neither are those from other instances.
        let isRemote = post.limited?.remote != nil
        let isPublic = post.visibility == .public && !isRemote && !post.isMembersOnly
        if isPublic { publicPosts.set(id, isPresent: true) }
        let topic = isPublic ? topics.insert(id, under: post.topic) : .notPublic
        posts[id] = PostTable.Place(author: person, topic: topic)
        noteArrivalOrRemoval(of: id)
        let references = references(in: post.message, post.limited?.details)
        if let link = previewedLink(among: references.links) { previews.set(link, of: id) }
        let words = references.hashtags.prefix(Self.wordsPerPost)
        for word in words where isPublic { topics.insert(id, underWord: word) }
        for word in words where post.visibility != .public { hashtagsOutsideTimelines.insert(id, underWord: word) }
        if post.isMembersOnly, post.visibility == .public { members.insert(id, under: [post.topic] + words) }
        if isRemote, post.visibility == .public { federation.timeline.insert(id, under: words) }
        for name in references.handles where !post.isBackfilled && !isRemote { federation.note(name, in: id) }
        for key in references.users where !post.isBackfilled {
            guard let account = accounts[key], account.name != post.user else { continue }
            notify(account.name, .init(id: NotificationID(id), kind: .mention, from: post.user, post: id))
            mention(number(of: account.name), in: id, isPresent: true)
        }
        if !post.isBackfilled { notifyWatchers(of: post.user, posted: id) }
    }

    private mutating func mention(_ person: PersonID, in post: TupleID, isPresent: Bool) {
        guard (marks.id(of: .mention, by: person, on: post) != nil) != isPresent else { return }
        marks.set(.mention, post, by: person, on: post, isPresent: isPresent)
        facts.names.use(person, isPresent: isPresent)
    }

    /// When a post returns, so many of its newest edits are searched for the one that added a name. Otherwise, the mention is as old as the post.
    private static let editsOfReturningPost = 4

    /// A post is listed under at most this many of its `#words`.
    private static let wordsPerPost = 50

    private mutating func add(_ new: LimitedPost, _ post: Post) {
        let id = post.id
        if let remote = new.remote { federation.add(id, remote, bytes: Value.list(post.fields).encodedByteCount) }
        if new.isShared { sharedPosts[id] = new.addressees }
        let details = new.remote == nil ? new.details : new.details.outline
        limited[id] = .init(
            tuple: new.tuple, visibility: new.visibility, audience: Set(new.audience),
            topic: TopicTable.key(post.topic), details: details, isBackfilled: new.isBackfilled)
        // Remote pictures are not stored here.
        for image in new.details.images where new.remote == nil {
            picture(image.id, in: id, by: post.user, isPresent: true)
        }
        polls.schedule(
            end: new.isBackfilled && new.remote == nil ? nil : new.details.poll?.end, of: id, isPresent: true)
        if new.visibility == .direct { list(direct: id, for: new.localAudience + [post.user], isPresent: true) }
    }

    private mutating func remove(post id: TupleID) {
        guard let header = posts.remove(id) else { return }
        noteArrivalOrRemoval(of: id)
        previews.remove(post: id)
        let isRemote = federation.posts[id] != nil
        federation.remove(post: id)
        sharedPosts[id] = nil
        let author = people[header.author].name
        list(post: id, by: header.author, isPresent: false)
        let old = limited.removeValue(forKey: id)
        let isClosed = old?.visibility.isClosed ?? false
        if isClosed || !topicRights.isEmpty && isPrivate(topic: old?.topic ?? topics.key(of: header.topic)) {
            countClosedPosts(-1, of: header.author)
        }
        if let old {
            for image in old.details.images where !isRemote {
                picture(image.id, in: id, by: author, isPresent: false)
            }
            polls.schedule(end: old.details.poll?.end, of: id, isPresent: false)
            if old.details.isMembersOnly { members.remove(id) }
            if old.visibility != .public { hashtagsOutsideTimelines.remove(wordsOf: id) }
            if old.visibility == .direct {
                list(direct: id, for: old.audience.filter { !$0.isRemote } + [author], isPresent: false)
            }
        }
        if header.topic != .notPublic {
            publicPosts.set(id, isPresent: false)
            topics.remove(id, header.topic)
        }
        for (person, _) in marks.all(.mention, on: id) {
            mention(person, in: id, isPresent: false)
            retract(people[person].name, mentionIn: id, by: author)
        }
        retractFromWatchers(of: author, posted: id)
    }

    /// The post's author; nil if there is no such post.
    func author(ofPost id: TupleID) -> AccountName? { posts[id].map { people[$0.author].name } }

    /// This reads a single property, because copying a whole `Person` is expensive.
    func hasPosts(by name: AccountName) -> Bool { numbers[name].map { !people[$0].posts.isEmpty } ?? false }
}
