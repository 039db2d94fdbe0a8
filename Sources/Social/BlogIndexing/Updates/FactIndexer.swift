import BlogModel
import TupleSpace

/// Applies facts about what users did with posts and with each other.
///
/// Anybody may write such tuples about anything, so they count only as far as the posts confirm them. A fact may be
/// written before its post, or outlast it. So a reply or quote is connected when the later of the two arrives, and
/// disconnected when either goes.
struct FactIndexer {
    let state: BlogIndex.State

    /// Applies a fact that was written or removed.
    func change(_ fact: Fact, _ id: TupleID, isPresent: Bool) {
        let person = state.people.register(fact.by)
        if isPresent { state.facts.add(fact, id, by: person) { state.people.number(of: $0) } }
        if !state.isReopening { state.changeTracker.noteChange(by: fact, id, isPresent: isPresent) }
        switch fact {
        case .boost(let name, let post, let author):
            state.people.list(boost: id, by: person, isPresent: isPresent)
            mark(post, .boost, id, by: name, of: author, isPresent: isPresent)
        case .favourite(let name, let post, let author):
            state.people.list(favourite: id, by: person, isPresent: isPresent)
            mark(post, .favourite, id, by: name, of: author, isPresent: isPresent)
        case .follow(let name, let other): state.followIndexer.follow(other, id, by: name, isPresent: isPresent)
        case .reply(let name, let post, _, _):
            if let limited = state.limited[post], limited.visibility == .direct {
                state.knownConversations.forget(limited.audience.union([name]))
            }
            let change = state.marks.set(.parent, id, by: person, on: post, isPresent: isPresent)
            guard change.former != change.now, state.author(ofPost: post) == name else { break }
            if let parent = change.former.flatMap(state.facts.parent) { disconnect(reply: post, from: parent) }
            if let parent = change.now.flatMap(state.facts.parent) { connect(reply: post, by: name, to: parent) }
        case .details(let name, let post, _):
            let change = state.marks.set(.details, id, by: person, on: post, isPresent: isPresent)
            guard change.former != change.now else { break }
            if let old = change.former.flatMap(state.facts.details) {
                applyDetails(old, in: post, by: name, isPresent: false)
            }
            if let new = change.now.flatMap(state.facts.details) {
                applyDetails(new, in: post, by: name, isPresent: true)
            }
        case .edit(let name, let post, _, _):
            state.marks.set(.edit, id, by: person, on: post, isPresent: isPresent)
            change(edit: id, of: post, by: name, isPresent: isPresent)
        case .quote(let name, let post, _):
            let change = state.marks.set(.quoted, id, by: person, on: post, isPresent: isPresent)
            guard change.former != change.now, state.author(ofPost: post) == name else { break }
            if let quoted = change.former.flatMap(state.facts.quoted) { disconnect(quote: post, from: quoted) }
            if let quoted = change.now.flatMap(state.facts.quoted) { connect(quote: post, by: name, to: quoted) }
        case .quotePolicy(_, let post, _):
            state.marks.set(.quotePolicy, id, by: person, on: post, isPresent: isPresent)
        case .withdrawnQuote(_, let post, _):
            state.marks.set(.withdrawal, id, by: person, on: post, isPresent: isPresent)
        case .bookmark(_, let post):
            state.bookmarks.set(post, by: person, isPresent: isPresent)
            state.people.list(bookmark: id, by: person, isPresent: isPresent)
        case .mute(let name, let other):
            MuteIndexer(state: state).change(mute: other, id, by: name, isPresent: isPresent)
        case .block(let name, let other):
            state.people.change(block: other, id, by: person, isPresent: isPresent)
            state.knownConversations.forget([name, other])
        case .followedTopic(_, let topic):
            state.people.change(followedTopic: TopicTable.key(topic), id, by: person, isPresent: isPresent)
        case .cleared(_, let upTo): if isPresent { state.people.clearNotifications(of: person, upTo: upTo) }
        case .dismissed(_, let notification):
            state.people.change(dismissed: notification, by: person, isPresent: isPresent)
        case .record(let record): state.recordIndexer.change(record, id, isPresent: isPresent)
        }
        if !isPresent { state.facts.remove(fact, id, by: person) }
    }

    /// - Parameter author: the post's author as the tuple claims.
    private func mark(
        _ post: TupleID, _ reaction: Reaction, _ id: TupleID, by name: AccountName, of author: AccountName,
        isPresent: Bool
    ) {
        let change = state.marks.set(reaction.kind, id, by: state.people.register(name), on: post, isPresent: isPresent)
        guard change.former != change.now else { return }
        // Equal tuples share one notification, and only the first one is news.
        let known = state.author(ofPost: post)
        if let former = change.former { state.notifier.retract(known ?? author, former) }
        guard let known, let now = change.now else { return }
        state.notifier.notify(
            known, .init(id: NotificationID(now), kind: reaction.notification, from: name, post: post))
        if change.former != nil { state.newNotifications.drop { $0.notification.id.tuple == now } }
    }

    /// Notes the poll and the images that a user claims for a post, or no longer does.
    private func applyDetails(_ details: PostDetails, in post: TupleID, by name: AccountName, isPresent: Bool) {
        // The post may still have this poll: in another tuple with details, or in its own tuple if it got a warning.
        if let end = details.question?.end,
            isPresent || state.details(of: post)?.question?.dueTimes.contains(end) != true
        {
            state.polls.schedule(end: end, of: post, isPresent: isPresent)
        }
        for image in details.attachments {
            // The tuple of a limited post states which images it shows now.
            if let now = state.limited[post],
                isPresent || now.details.attachments.contains(where: { $0.id == image.id })
            {
                continue
            }
            state.picturedPosts.set(image.id, in: post, by: name, isPresent: isPresent)
        }
    }

    private func change(edit id: TupleID, of post: TupleID, by name: AccountName, isPresent: Bool) {
        guard state.author(ofPost: post) == name else { return }
        if isPresent {
            state.notifier.notify(state.mentions.notifiedUsers(of: post), namedBy: [id], of: post)
        } else {
            for other in state.mentions.notifiedUsers(of: post) { state.notifier.retract(other, id) }
        }
        // The notifications of other edits stay in the lists, where readers skip them.
        state.fanOut.schedule(.edit(of: post, isNews: isPresent))
    }

    /// Applies the facts that arrived before their post.
    func connect(_ post: TupleID, of author: AccountName) {
        guard state.marks.contains(post) || state.quotes[post] != nil else { return }
        if let parent = state.parent(of: post) { connect(reply: post, by: author, to: parent) }
        if let quoted = state.quoted(by: post) { connect(quote: post, by: author, to: quoted) }
        state.fanOut.schedule(.reactions(to: post))
        state.fanOut.schedule(.edit(of: post, isNews: false))
    }

    /// Withdraws a removed post from the replies to its parent, and from the quotes of the post that it quotes.
    func disconnect(_ post: TupleID, of author: AccountName) {
        if let parent = state.parent(of: post) { disconnect(reply: post, from: parent) }
        if let quoted = state.quoted(by: post) { disconnect(quote: post, from: quoted) }
    }

    private func connect(
        reply post: TupleID, by name: AccountName, to parent: (post: TupleID, author: AccountName)
    ) {
        state.marks.set(reply: post, to: parent.post, isPresent: true)
        state.changeTracker.noteChange(of: parent.post)
        state.replies.set(post, isPresent: true)
        if state.limited[post]?.isBackfilled ?? false { return }
        // The parent's author is notified even if the parent is deleted by now.
        state.notifier.notify(
            state.author(ofPost: parent.post) ?? parent.author,
            .init(id: NotificationID(post), kind: .mention, from: name, post: post))
    }

    private func disconnect(reply post: TupleID, from parent: (post: TupleID, author: AccountName)) {
        state.marks.set(reply: post, to: parent.post, isPresent: false)
        state.changeTracker.noteChange(of: parent.post)
        state.replies.set(post, isPresent: false)
        state.notifier.retract(state.author(ofPost: parent.post) ?? parent.author, post, only: .mention)
    }

    func connect(quote post: TupleID, by name: AccountName, to quoted: TupleID) {
        state.quotes.set(post, in: quoted, isPresent: true)
        state.changeTracker.noteChange(of: quoted)
        if let author = state.author(ofPost: quoted), !(state.limited[post]?.isBackfilled ?? false) {
            state.notifier.notify(author, .init(id: NotificationID(post), kind: .quote, from: name, post: post))
        }
    }

    private func disconnect(quote post: TupleID, from quoted: TupleID) {
        state.quotes.set(post, in: quoted, isPresent: false)
        state.changeTracker.noteChange(of: quoted)
        if let author = state.author(ofPost: quoted) { state.notifier.retract(author, post, only: .quote) }
    }

    /// The fact that the index keeps of a tuple; nil if it keeps none.
    func usableFact(in stored: StoredTuple, of space: String) -> Fact? {
        let fields = stored.tuple.fields
        guard let fact = Fact(fields), fact.space == space else { return nil }
        guard !fact.restricts, Records.isOversized(fields, in: space) else { return fact }
        state.leftOut?.report(fields, in: space, id: stored.id, from: .index)
        guard case .details(let name, let post, let details) = fact else { return nil }
        return .details(by: name, post: post, details.restrictingPart)
    }
}

extension Dictionary where Value == TupleID {
    /// Keeps the entry if a later tuple states the same.
    mutating func set(_ key: Key, _ id: TupleID, isPresent: Bool) {
        if isPresent { self[key] = id } else if self[key] == id { self[key] = nil }
    }
}
