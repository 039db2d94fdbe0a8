import TupleSpace

/// Facts about what users did with posts and with each other. Anybody may write such tuples about anything, so they count only as far as the
/// posts confirm them. A fact may be written before its post, or outlast it.
extension BlogIndex.State {
    /// Applies a fact that was written or removed.
    mutating func change(_ fact: Fact, _ id: TupleID, isPresent: Bool) {
        let person = number(of: fact.by)
        if isPresent { keep(fact, id, by: person) }
        if !isReopening { noteChange(by: fact, id, isPresent: isPresent) }
        switch fact {
        case .boost(let name, let post, let author):
            people[person].boosts.set(id, isPresent: isPresent)
            mark(post, .boost, id, by: name, of: author, isPresent: isPresent)
        case .favourite(let name, let post, let author):
            people[person].favourites.set(id, isPresent: isPresent)
            mark(post, .favourite, id, by: name, of: author, isPresent: isPresent)
        case .follow(let name, let other): follow(other, id, by: name, isPresent: isPresent)
        case .reply(let name, let post, _, _):
            if let limited = limited[post], limited.visibility == .direct {
                knownConversations.forget(limited.audience.union([name]))
            }
            let change = marks.set(.parent, id, by: person, on: post, isPresent: isPresent)
            guard change.former != change.now, self.author(ofPost: post) == name else { break }
            if let parent = change.former.flatMap(facts.parent) { disconnect(answer: post, from: parent) }
            if let parent = change.now.flatMap(facts.parent) { connect(answer: post, by: name, to: parent) }
        case .details(let name, let post, _):
            let change = marks.set(.details, id, by: person, on: post, isPresent: isPresent)
            guard change.former != change.now else { break }
            if let old = change.former.flatMap(facts.details) { show(old, in: post, by: name, isPresent: false) }
            if let new = change.now.flatMap(facts.details) { show(new, in: post, by: name, isPresent: true) }
        case .edit(let name, let post, _, _):
            marks.set(.edit, id, by: person, on: post, isPresent: isPresent)
            change(edit: id, of: post, by: name, isPresent: isPresent)
        case .quote(let name, let post, _):
            let change = marks.set(.quoted, id, by: person, on: post, isPresent: isPresent)
            guard change.former != change.now, self.author(ofPost: post) == name else { break }
            if let quoted = change.former.flatMap(facts.quoted) { disconnect(quote: post, from: quoted) }
            if let quoted = change.now.flatMap(facts.quoted) { connect(quote: post, by: name, to: quoted) }
        case .quotePolicy(_, let post, _):
            marks.set(.quotePolicy, id, by: person, on: post, isPresent: isPresent)
        case .withdrawnQuote(_, let post, _):
            marks.set(.withdrawal, id, by: person, on: post, isPresent: isPresent)
        case .bookmark(_, let post):
            bookmarks.set(post, by: person, isPresent: isPresent)
            people[person].bookmarks.set(id, isPresent: isPresent)
        case .mute(let name, let other):
            people[person].muted[other] = repeated.change(
                .init(.mute, by: name, other.text), id, isPresent: isPresent, former: people[person].muted[other])
            knownConversations.forget([name])
        case .block(let name, let other):
            people[person].blocked[other] = repeated.change(
                .init(.block, by: name, other.text), id, isPresent: isPresent, former: people[person].blocked[other])
            knownConversations.forget([name, other])
        case .followedTopic(let name, let topic):
            let (key, former) = (TopicTable.key(topic), people[person].topics[TopicTable.key(topic)])
            guard !isPresent || people[person].topics.count < BlogLimits.followedTopics || former != nil else { break }
            people[person].topics[key] = repeated.change(
                .init(.topic, by: name, key), id, isPresent: isPresent, former: former)
        case .cleared(_, let upTo):
            if isPresent { people[person].clearedUpTo = upTo }
        case .dismissed(_, let notification):
            if isPresent {
                people[person].dismissed.insert(notification)
            } else {
                people[person].dismissed.remove(notification)
            }
        case .record(let record): change(record, id, isPresent: isPresent)
        }
        if !isPresent { facts.remove(fact, id, by: person) }
    }

    private mutating func keep(_ fact: Fact, _ id: TupleID, by person: PersonID) {
        let numbers = numbers
        facts.add(fact, id, by: person) { numbers[$0] }
    }

    /// - Parameter author: the post's author as the tuple claims.
    private mutating func mark(
        _ post: TupleID, _ kind: MarkTable.Kind, _ id: TupleID, by name: AccountName, of author: AccountName,
        isPresent: Bool
    ) {
        let change = marks.set(kind, id, by: number(of: name), on: post, isPresent: isPresent)
        guard change.former != change.now else { return }
        // Equal tuples share one notification, and only the first one is news.
        let known = self.author(ofPost: post)
        if let former = change.former { retract(known ?? author, former) }
        guard let known, let now = change.now else { return }
        notify(known, .init(id: NotificationID(now), kind: kind == .boost ? .boost : .favourite, from: name, post: post))
        if change.former != nil { notified?.removeAll { $0.notification.id.tuple == now } }
    }

    /// Notes the poll and the images that a user claims for a post, or no longer does.
    private mutating func show(_ details: PostDetails, in post: TupleID, by name: AccountName, isPresent: Bool) {
        // The post may still have this poll: in another tuple with details, or in its own tuple if it got a warning.
        if isPresent || self.details(of: post)?.poll?.end != details.poll?.end {
            polls.schedule(end: details.poll?.end, of: post, isPresent: isPresent)
        }
        for image in details.images {
            // The tuple of a limited post states which images it shows now.
            if let now = limited[post], isPresent || now.details.images.contains(where: { $0.id == image.id }) {
                continue
            }
            picture(image.id, in: post, by: name, isPresent: isPresent)
        }
    }

    private mutating func change(edit id: TupleID, of post: TupleID, by name: AccountName, isPresent: Bool) {
        guard author(ofPost: post) == name else { return }
        if isPresent {
            notify(mentions(of: post), namedBy: [id], of: post)
        } else {
            for other in mentions(of: post) { retract(other, id) }
        }
        // The notifications of other edits stay in the lists, where readers skip them.
        schedule(.edit(of: post, isNews: isPresent))
    }

    // MARK: - Posts that come and go

    /// Applies the facts that arrived before their post.
    mutating func connect(_ post: TupleID, of author: AccountName) {
        guard marks.contains(post) || quotes[post] != nil else { return }
        if let parent = parent(of: post) { connect(answer: post, by: author, to: parent) }
        if let quoted = quoted(by: post) { connect(quote: post, by: author, to: quoted) }
        schedule(.reactions(to: post))
        schedule(.edit(of: post, isNews: false))
    }

    /// Notifies a post's author of the likes, boosts and quotes that arrived before the post.
    mutating func notifyOfReactions(to post: TupleID) {
        guard let author = author(ofPost: post) else { return }
        for (kind, notification) in [(.favourite, .favourite), (.boost, .boost)] as [(MarkTable.Kind, Notice)] {
            for (person, id) in marks.all(kind, on: post) {
                notify(author, .init(id: NotificationID(id), kind: notification, from: people[person].name, post: post))
            }
        }
        for quote in newestQuotes(of: post).reversed() { connect(quote: quote.id, by: quote.author, to: post) }
    }

    private typealias Notice = NotificationKind

    /// Withdraws a removed post from the replies to its parent, and from the quotes of the post that it quotes.
    mutating func disconnect(_ post: TupleID, of author: AccountName) {
        if let parent = parent(of: post) { disconnect(answer: post, from: parent) }
        if let quoted = quoted(by: post) { disconnect(quote: post, from: quoted) }
    }

    private mutating func connect(
        answer post: TupleID, by name: AccountName, to parent: (post: TupleID, author: AccountName)
    ) {
        marks.set(answer: post, to: parent.post, isPresent: true)
        noteChange(of: parent.post)
        replies.set(post, isPresent: true)
        if limited[post]?.isBackfilled ?? false { return }
        // The parent's author is notified even if the parent is deleted by now.
        notify(author(ofPost: parent.post) ?? parent.author, .init(id: NotificationID(post), kind: .mention, from: name, post: post))
    }

    private mutating func disconnect(answer post: TupleID, from parent: (post: TupleID, author: AccountName)) {
        marks.set(answer: post, to: parent.post, isPresent: false)
        noteChange(of: parent.post)
        replies.set(post, isPresent: false)
        retract(author(ofPost: parent.post) ?? parent.author, post, only: .mention)
    }
}

extension Dictionary where Value == TupleID {
    /// Keeps the entry if a later tuple states the same.
    mutating func set(_ key: Key, _ id: TupleID, isPresent: Bool) {
        if isPresent { self[key] = id } else if self[key] == id { self[key] = nil }
    }
}
