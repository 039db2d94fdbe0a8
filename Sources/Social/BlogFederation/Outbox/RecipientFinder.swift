import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Finds the remote actors who receive an outbox entry. Programs can write entries, too, so the index decides, and not
/// the names in an entry.
struct RecipientFinder {
    let state: BlogIndex.State

    /// How an activity finds its recipients, besides the names in it.
    private struct Audience {
        var hasFollowers = false
        /// Whether the activity goes to every instance that was known before it, at any one inbox.
        var isEverybody = false
        var names: [AccountName] = []
        /// The instances of these actors need the activity, at any one inbox.
        var holders: [AccountName] = []
        /// The same holds for the followers of these local users.
        var followedByHolders: [AccountName] = []
    }

    private func audience(of entry: OutboxEntry) -> Audience {
        switch entry.action {
        case .post, .edit, .refresh:
            let post = entry.object
            // The index may get the post later. The recipients are looked up again before anything is sent.
            guard let author = state.author(ofPost: post) else { return Audience(hasFollowers: true) }
            // Programs may write outbox entries about the posts of other users.
            guard author.text == entry.person else { return Audience() }
            if let limited = state.limited[post], limited.visibility.isClosed {
                guard state.federatedPosts.isSent(post) else { return Audience() }
                let holders = entry.action == .post ? [] : state.federatedPosts.addressees(ofShared: post)
                return Audience(
                    hasFollowers: state.federatedPosts.reachesRemoteFollowers(post), names: limited.audience + holders)
            }
            let relays = state.everything.contains(post) && state.federatedPosts.isPublic(post) ? relayActors : []
            return Audience(
                // Any instance may have fetched a copy. The totals of a poll change too often to tell them all.
                hasFollowers: true, isEverybody: entry.action == .edit,
                names: OutboxSteps(state: state).remoteActors(addressedBy: post) + relays,
                holders: entry.action == .post ? [] : holders(of: post))
        case .boost:
            let permission = state.boostRules.permission(
                toBoost: entry.post, for: AccountName(entry.person), entry.object)
            guard permission != .refused else { return Audience() }
            return Audience(
                hasFollowers: permission == .given, names: [state.author(ofPost: entry.post)].compactMap { $0 })
        case .undoBoost:
            return Audience(hasFollowers: true, names: [state.author(ofPost: entry.post)].compactMap { $0 })
        // Programs may write these entries, too.
        case .vote
        where state.polls.vote(in: entry.post, by: AccountName(entry.person)) == nil
            || state.details(of: entry.post)?.poll?.options.contains(entry.subject ?? "") != true,
            .pin where state.author(ofPost: entry.object)?.text != entry.person:
            return Audience()
        case .like, .undoLike, .vote, .requestQuote:
            return Audience(names: [state.author(ofPost: entry.post)].compactMap { $0 })
        case .pin, .unpin, .forward: return Audience(hasFollowers: true)
        case .delete where entry.isForFollowers:
            return Audience(hasFollowers: true, names: entry.to.map { AccountName($0) })
        case .delete, .deleteAccount, .profile, .move:
            return Audience(
                hasFollowers: true, isEverybody: true, names: entry.mentioned.map { AccountName($0) } + relayActors)
        case .revokeQuote:
            // As in Mastodon, this goes to the instances that got the quote or the quoted post.
            let quoter = [state.author(ofPost: entry.post)].compactMap { $0 }
            let others = [entry.post, entry.object].flatMap {
                holders(of: $0) + OutboxSteps(state: state).remoteActors(addressedBy: $0)
            }
            return Audience(
                names: quoter + relayActors, holders: others,
                followedByHolders: quoter.filter { !$0.isRemote } + [AccountName(entry.person)])
        case .deleting, .follow, .undoFollow, .block, .undoBlock, .accept, .reject, .report, .acceptQuote, .rejectQuote,
            .acceptReply, .rejectReply:
            return Audience()
        }
    }

    private var relayActors: [AccountName] {
        state.federation.relays.filter { $0.state == .accepted }
            .compactMap { $0.actor.flatMap(state.federation.actors.person(id:)) }.map { AccountName($0.name) }
    }

    /// Who gets an activity that contains a reply without its approval: at most the parent's author. Nil for other activities.
    private func approver(of entry: OutboxEntry) -> [AccountName]? {
        let (post, posts) = (entry.object, state.federatedPosts)
        guard [.post, .edit, .refresh, .requestQuote].contains(entry.action), posts.isHeld(post),
            let author = state.parent(of: post)?.author
        else { return nil }
        guard state.author(ofPost: post)?.text == entry.person, posts.isSent(post),
            posts.isPublic(post) || posts.remoteUserMayRead(post, author), named(by: entry)?.contains(author) ?? true,
            entry.action != .requestQuote || state.author(ofPost: entry.post) == author
        else { return [] }
        return [author]
    }

    /// The actors whose instances have a copy of a post, whether or not they follow its author: they reacted to it, or an earlier version mentioned
    /// them.
    private func holders(of post: TupleID) -> [AccountName] {
        var names = Set(state.reactions.reactors(to: post))
        // Each edit asks for these, so it must not parse all edits before it.
        for edit in state.claims.newestEdits(of: post, upTo: 100) {
            guard case .edit(_, _, let message, let details)? = state.facts[edit],
                message.utf8.contains(UInt8(ascii: "@"))
            else { continue }
            names.formUnion(state.mentions.references(in: message, details).handles)
        }
        return names.sorted()
    }

    /// The only people who get an activity; nil if its audience decides. Users can write any names into their outbox
    /// entries, so these count only where they must: for the person who is blocked.
    private func named(by entry: OutboxEntry) -> [AccountName]? {
        guard !entry.to.isEmpty, !entry.isForFollowers, entry.isByServer || [.block, .undoBlock].contains(entry.action)
        else {
            return nil
        }
        let names = entry.to.map { AccountName($0) }
        guard [.post, .edit].contains(entry.action), state.limited.visibility(of: entry.object)?.isClosed ?? false
        else {
            return names
        }
        // These people were unknown when the post was written. An edit may have removed their names since.
        return state.federatedPosts.isSent(entry.object)
            ? names.filter { state.federatedPosts.isAddressed(by: entry.object, $0) } : []
    }

    /// Whether a remote actor followed the activity's author before the activity. Pending follow requests do not count.
    private func isFollower(_ name: AccountName, before entry: OutboxEntry) -> Bool {
        // The edit of a followers-only post goes to those who got the post.
        let time =
            [.edit, .refresh].contains(entry.action) && state.federatedPosts.reachesRemoteFollowers(entry.object)
            ? entry.object : entry.id
        return state.follows.beginning(ofFollowOf: AccountName(entry.person), by: name).map { $0 < time } ?? false
    }

    func resolvedAudience(of entry: OutboxEntry) -> ResolvedAudience {
        let audience = (approver(of: entry) ?? named(by: entry)).map { Audience(names: $0) } ?? audience(of: entry)
        func byHost(_ names: [AccountName]) -> [String: [RemotePerson]] {
            Dictionary(grouping: names.compactMap { state.federation.account(named: $0)?.remote }, by: \.host)
        }
        let followers =
            audience.hasFollowers ? state.federation.follows.inboxes(ofFollowersOf: AccountName(entry.person)) : nil
        let others = audience.followedByHolders.compactMap { state.federation.follows.inboxes(ofFollowersOf: $0) }
        return ResolvedAudience(
            named: byHost(audience.names), followers: followers ?? InboxTable(), holders: byHost(audience.holders),
            others: audience.isEverybody ? [state.federation.actors.inboxes] : others)
    }

    func isRecipient(_ host: String, of entry: OutboxEntry, _ audience: ResolvedAudience) -> Bool {
        !required(for: entry, audience, at: host, limit: 1).isEmpty
            || !substitutes(for: entry, audience, at: host, limit: 1).isEmpty
    }

    /// The actors of one instance whose inboxes need an activity: those whom it names, and a follower for each inbox.
    func required(for entry: OutboxEntry, _ audience: ResolvedAudience, at host: String, limit: Int = .max)
        -> [RemotePerson]
    {
        guard !state.federation.isBlocked(host) else { return [] }
        if entry.action == .forward,
            entry.to.contains(where: { state.federation.actors[AccountName($0)]?.host == host })
        {
            return []
        }
        let named = (audience.named[host] ?? []).filter { isReached($0, by: entry) }
        return named
            + actors(in: audience.followers, at: host, for: entry, limit: limit - named.count) {
                isFollower($0, before: entry)
            }
    }

    /// The actors of one instance of whom any one can take a change for the whole instance, the most promising first.
    func substitutes(for entry: OutboxEntry, _ audience: ResolvedAudience, at host: String, limit: Int = .max)
        -> [RemotePerson]
    {
        guard !state.federation.isBlocked(host) else { return [] }
        var found = (audience.holders[host] ?? []).filter { isReached($0, by: entry) }
        for table in audience.others {
            found += actors(in: table, at: host, for: entry, limit: limit - found.count) {
                (state.federation.actors.tuple(of: $0) ?? .max) < entry.id
            }
        }
        guard found.count > 1 else { return found }
        // GoToSocial refuses everything at the inbox of somebody who blocks the sender. An actor who was fetched lately
        // probably still exists.
        let ranks = found.map { person -> UInt64 in
            let isApart = state.blocks.areApartOrHostBlocked(AccountName(entry.person), AccountName(person.name))
            let isForeign = RemotePerson.host(of: person.deliveryInbox) != host
            return isApart || isForeign || person.isSuspended ? 0 : max(1, person.fetched)
        }
        return found.indices.sorted { ranks[$0] > ranks[$1] }.map { found[$0] }
    }

    /// One suitable actor for each inbox.
    private func actors(
        in table: InboxTable, at host: String, for entry: OutboxEntry, limit: Int, where isWanted: (AccountName) -> Bool
    ) -> [RemotePerson] {
        var found: [RemotePerson] = []
        for group in table.groups(at: host) {
            guard found.count < limit else { break }
            for name in group where isWanted(name) {
                guard let person = state.federation.actors[name], isReached(person, by: entry) else { continue }
                found.append(person)
                break
            }
        }
        return found
    }

    /// Whether an activity may go to an actor whose instance is not blocked.
    private func isReached(_ other: RemotePerson, by entry: OutboxEntry) -> Bool {
        // The instance of a suspended actor must learn that a follow has ended.
        if [.reject, .undoFollow].contains(entry.action) { return true }
        guard !state.federation.isBlocked(other) else { return false }
        let (user, name) = (AccountName(entry.person), AccountName(other.name))
        guard state.blocks.areApartOrHostBlocked(user, name) else { return true }
        // The instance may have a copy of a post from before the block.
        let start = [state.person(user)?.blocked[name], state.person(name)?.blocked[user]].compactMap { $0 }.min()
        let isBeforeBlock = entry.object < start ?? .zero
        // Despite a block, the other instance must learn of the block itself, and of everything that is taken back.
        switch entry.action {
        case .block, .undoBlock, .undoLike, .deleteAccount, .rejectQuote, .revokeQuote, .rejectReply: return true
        // Those who were spammed have often blocked the spammer before the suspension, and its end must follow it.
        case .profile, .move: return true
        case .delete: return !entry.isForFollowers || isBeforeBlock && entry.to.contains(other.name)
        case .edit: return isBeforeBlock && state.federatedPosts.isPublic(entry.object)
        case .post, .deleting, .boost, .like, .follow, .undoBoost, .undoFollow, .accept, .reject, .report, .refresh,
            .pin, .unpin, .vote, .requestQuote, .acceptQuote, .acceptReply, .forward:
            return false
        }
    }
}

/// The actors who may get an activity.
struct ResolvedAudience {
    /// By instance, the actors who get the activity by name.
    var named: [String: [RemotePerson]]
    var followers: InboxTable
    /// The instances of `holders` and `others` need the activity at only one inbox.
    var holders: [String: [RemotePerson]]
    var others: [InboxTable]

    var hosts: Set<String> {
        others.reduce(Set(followers.hosts).union(named.keys).union(holders.keys)) { $0.union($1.hosts) }
    }
}

/// The actors of one instance to whose inboxes an activity goes. Of those who share an inbox, this has only one.
package struct Addressees: Sendable {
    package var required: [RemotePerson]
    /// These are tried one after another, until any inbox of the instance has accepted the activity.
    package var substitutes: [RemotePerson]
}
