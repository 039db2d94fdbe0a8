import Federation
import TupleSpace

extension OutboxService: Recipients {
    package func hosts(for entry: OutboxEntry) -> Set<String> {
        let audience = index.read { $0.resolvedAudience(of: entry) }
        // There may be thousands of instances, and readers must get the index's lock in between.
        let batches = Array(Set(audience.inboxes.hosts).union(audience.named.keys)).batches(of: 100)
        return Set(
            batches.flatMap { hosts in
                index.read { state in hosts.filter { !state.recipients(of: entry, audience, at: $0, limit: 1).isEmpty }
                }
            })
    }

    package func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool {
        index.read { !$0.recipients(of: entry, $0.resolvedAudience(of: entry), at: host, limit: 1).isEmpty }
    }

    package func prerequisites(of entry: OutboxEntry) -> [Matter] {
        switch entry.action {
        case .post:
            let claims = index.read { $0.claims(of: entry.object) }
            return [claims?.parent?.post, claims?.quoted].compactMap { $0.map(Matter.object) }
        case .boost, .forward: return [entry.matter, .object(entry.post)]
        case .edit, .refresh, .delete, .pin, .unpin, .profile, .move, .deleteAccount, .follow, .undoFollow, .block,
            .undoBlock, .like, .undoLike, .undoBoost:
            return [entry.matter]
        // The other instance has asked for these responses, or they have the same effect in any order.
        case .deleting, .accept, .reject, .report, .vote, .requestQuote, .acceptQuote, .rejectQuote, .revokeQuote,
            .acceptReply, .rejectReply:
            return []
        }
    }

    /// The inboxes on other hosts that get one activity for an instance. Without a limit, its actors could aim any number
    /// of requests at a victim.
    private static let foreignInboxes = 20

    /// The actors of one instance to whose inboxes an activity goes. If they share an inbox, this is only one of them.
    package func addressees(of entry: OutboxEntry, at host: String) -> [RemotePerson] {
        var (inboxes, foreign) = (Set<String>(), 0)
        return index.read { $0.recipients(of: entry, $0.resolvedAudience(of: entry), at: host) }.filter {
            let inbox = $0.sharedInbox ?? $0.inbox
            guard inboxes.insert(inbox).inserted else { return false }
            guard RemotePerson.host(of: inbox) != host else { return true }
            foreign += 1
            return foreign <= Self.foreignInboxes
        }
    }

    /// Whether a followers-only post goes to remote followers, and not only to the people whom it names.
    package func reachesRemoteFollowers(_ post: TupleID) -> Bool {
        index.read { $0.reachesRemoteFollowers(post) }
    }
}

/// The actors who may get an activity.
private struct ResolvedAudience {
    /// By instance, the actors who get the activity by name.
    var named: [String: [RemotePerson]]
    /// The author's followers, all known actors, or nobody.
    var inboxes: InboxTable
    var isEverybody: Bool
}

extension BlogIndex.State {
    /// How an activity finds its recipients, besides the names in it.
    private struct Audience {
        var hasFollowers = false
        /// Whether the activity goes to every instance that was known before it.
        var isEverybody = false
        var names: [AccountName] = []
    }

    private func audience(of entry: OutboxEntry) -> Audience {
        switch entry.action {
        case .post, .edit, .refresh:
            let post = entry.object
            // The index may get the post later. The recipients are looked up again before anything is sent.
            guard let author = author(ofPost: post) else { return Audience(hasFollowers: true) }
            // Programs may write outbox entries about the posts of other users.
            guard author.text == entry.person else { return Audience() }
            if isHeld(post), isSent(post), isForAll(post), let parent = parent(of: post) {
                return Audience(names: [parent.author])
            }
            if let limited = limited[post], limited.visibility.isClosed {
                guard isSent(post) else { return Audience() }
                let holders = entry.action == .post ? [] : sharedPosts[post] ?? []
                return Audience(hasFollowers: reachesRemoteFollowers(post), names: limited.audience + holders)
            }
            let claims = claims(of: post)
            let others = [claims?.parent?.author, claims?.quoted.flatMap(author(ofPost:))].compactMap { $0 }
            let mentioned = (federation.mentions[post] ?? []).compactMap { federation.account(handle: $0)?.name }
            let relays =
                everything.contains(post) && isPublic(post)
                ? federation.relays.values.filter { $0.state == .accepted } : []
            let relayActors = relays.compactMap { $0.actor.flatMap(federation.person(id:)) }.map {
                AccountName($0.name)
            }
            return Audience(
                // Any instance may have fetched a copy. The totals of a poll change too often to tell them all.
                hasFollowers: true, isEverybody: entry.action == .edit,
                names: mentioned + others + relayActors + (entry.action == .post ? [] : holders(of: post)))
        case .boost, .undoBoost:
            return Audience(hasFollowers: true, names: [author(ofPost: entry.post)].compactMap { $0 })
        // Programs may write these entries, too.
        case .vote
        where polls.votes[entry.post]?[AccountName(entry.person)] == nil
            || details(of: entry.post)?.poll?.options.contains(entry.subject ?? "") != true,
            .pin where author(ofPost: entry.object)?.text != entry.person:
            return Audience()
        case .like, .undoLike, .vote, .requestQuote:
            return Audience(names: [author(ofPost: entry.post)].compactMap { $0 })
        case .pin, .unpin, .forward: return Audience(hasFollowers: true)
        case .delete where entry.isForFollowers:
            return Audience(hasFollowers: true, names: entry.to.map { AccountName($0) })
        case .delete, .deleteAccount, .revokeQuote, .profile, .move: return Audience(isEverybody: true)
        case .deleting, .follow, .undoFollow, .block, .undoBlock, .accept, .reject, .report, .acceptQuote, .rejectQuote,
            .acceptReply, .rejectReply:
            return Audience()
        }
    }

    /// The remote actors who reacted to a post. A few of each instance are enough.
    func reactors(to post: TupleID) -> [AccountName] {
        var names = (marks.all(.boost, on: post) + marks.all(.favourite, on: post)).map { people[$0.person].name }
        names += (polls.votes[post] ?? [:]).keys.sorted()
        quotes[post]?.forEach(newestFirst: false) { quote in
            if let name = author(ofPost: quote) { names.append(name) }
            return true
        }
        marks.forEachAnswer(to: post, newestFirst: false) { reply in
            if let name = author(ofPost: reply) { names.append(name) }
            return true
        }
        var counts: [Substring: Int] = [:]
        return names.filter { name in
            guard let host = name.host else { return false }
            counts[host, default: 0] += 1
            return counts[host, default: 0] <= 3
        }
    }

    /// The actors whose instances have a copy of a post, whether or not they follow its author: they reacted to it, or an earlier version mentioned
    /// them.
    private func holders(of post: TupleID) -> [AccountName] {
        var names = Set(reactors(to: post))
        // Each edit asks for these, so it must not parse all edits before it.
        for edit in newestEdits(of: post, upTo: 100) {
            guard case .edit(_, _, let message, let details)? = facts[edit], message.utf8.contains(UInt8(ascii: "@"))
            else { continue }
            names.formUnion(references(in: message, details).handles)
        }
        return names.sorted()
    }

    /// One follower for each inbox that gets a new followers-only post of this user.
    func remoteAddressees(ofPostBy author: AccountName) -> [AccountName] {
        guard let inboxes = federation.followerInboxes[author] else { return [] }
        let groups = inboxes.hosts.lazy.filter { !federation.isBlocked($0) }.flatMap { inboxes.groups(at: $0) }
        let names = groups.compactMap { group in group.first { followers[author]?[$0] != nil } }
        return names.prefix(FederationLimits.rememberedInboxes).sorted()
    }

    /// The only people who get an activity; nil if its audience decides. Users can write any names into their outbox
    /// entries, so these count only where they must: for the person who is blocked.
    private func named(by entry: OutboxEntry) -> [AccountName]? {
        guard !entry.to.isEmpty, !entry.isForFollowers, entry.isByServer || [.block, .undoBlock].contains(entry.action)
        else {
            return nil
        }
        let names = entry.to.map { AccountName($0) }
        guard [.post, .edit].contains(entry.action), limited.visibility(of: entry.object)?.isClosed ?? false else {
            return names
        }
        // These people were unknown when the post was written. An edit may have removed their names since.
        return isSent(entry.object) ? names.filter { isAddressed(by: entry.object, $0) } : []
    }

    /// Whether a post that is not for everybody names this remote user.
    private func isAddressed(by post: TupleID, _ name: AccountName) -> Bool {
        guard let audience = limited[post]?.audience else { return false }
        return audience.contains(name)
            || audience.contains { other in
                guard other.isRemote else { return false }
                // Somebody may have written another name of the same person, such as `bea@www.b.example`.
                return federation.account(named: other).map { $0.name == name } ?? other.isVariant(of: name)
            }
    }

    /// The remote users whom a post that is not for everybody names, in alphabetical order.
    func remoteUsers(whoHave post: TupleID) -> [AccountName] {
        let audience = (limited[post]?.audience ?? []).filter(\.isRemote)
        var people = Set(audience.compactMap { federation.account(named: $0)?.name })
        // Somebody may have written another name of the same person, such as `bea@www.b.example`.
        let others = audience.filter { federation.account(named: $0) == nil }
        if !others.isEmpty {
            people.formUnion(federation.people.keys.filter { name in others.contains { $0.isVariant(of: name) } })
        }
        return people.sorted()
    }

    /// Whether this remote user may read a post, as far as this site decides that.
    func remoteUserMayRead(_ post: TupleID, _ name: AccountName) -> Bool {
        guard let author = author(ofPost: post) else { return false }
        // The author's instance may have sent the post to several others.
        if federation.posts[post] != nil { return true }
        guard !blocks(author, name), !federation.isCutOff(name) else { return false }
        if isPublic(post) { return true }
        guard limited.visibility(of: post)?.isClosed ?? false, mayBeFederated(post) else { return false }
        return isAddressed(by: post, name)
            || reachesRemoteFollowers(post) && followers[author]?[name] != nil
    }

    /// Whether a remote actor followed the activity's author before the activity. Pending follow requests do not count.
    private func isFollower(_ name: AccountName, before entry: OutboxEntry) -> Bool {
        // The edit of a followers-only post goes to those who got the post.
        let time =
            [.edit, .refresh].contains(entry.action) && reachesRemoteFollowers(entry.object) ? entry.object : entry.id
        return beginning(ofFollowOf: AccountName(entry.person), by: name).map { $0 < time } ?? false
    }

    fileprivate func resolvedAudience(of entry: OutboxEntry) -> ResolvedAudience {
        let audience = named(by: entry).map { Audience(names: $0) } ?? audience(of: entry)
        let followers = audience.hasFollowers ? federation.followerInboxes[AccountName(entry.person)] : nil
        return ResolvedAudience(
            named: Dictionary(
                grouping: audience.names.compactMap { federation.account(named: $0)?.remote }, by: \.host),
            inboxes: audience.isEverybody ? federation.inboxes : followers ?? InboxTable(),
            isEverybody: audience.isEverybody)
    }

    /// The actors of one instance who receive an activity: those whom it names, and one more for each inbox.
    fileprivate func recipients(of entry: OutboxEntry, _ audience: ResolvedAudience, at host: String, limit: Int = .max)
        -> [RemotePerson]
    {
        guard !federation.isBlocked(host) else { return [] }
        if entry.action == .forward,
            entry.to.contains(where: { federation.people[AccountName($0)]?.account.remote?.host == host })
        {
            return []
        }
        var found = (audience.named[host] ?? []).filter { isReached($0, by: entry) }
        for group in audience.inboxes.groups(at: host) {
            guard found.count < limit else { break }
            for name in group {
                guard
                    audience.isEverybody
                        ? (federation.people[name]?.tuple ?? .max) < entry.id : isFollower(name, before: entry),
                    let person = federation.people[name]?.account.remote, isReached(person, by: entry)
                else { continue }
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
        guard !federation.isBlocked(other) else { return false }
        let (user, name) = (AccountName(entry.person), AccountName(other.name))
        guard blocks(user, name) else { return true }
        // The instance may have a copy of a post from before the block.
        let start = [person(user)?.blocked[name], person(name)?.blocked[user]].compactMap { $0 }.min()
        let isBeforeBlock = entry.object < start ?? .zero
        // Despite a block, the other instance must learn of the block itself, and of everything that is taken back.
        switch entry.action {
        case .block, .undoBlock, .undoLike, .deleteAccount, .rejectQuote, .revokeQuote, .rejectReply: return true
        // Those who were spammed have often blocked the spammer before the suspension, and its end must follow it.
        case .profile, .move: return true
        case .delete: return !entry.isForFollowers || isBeforeBlock && entry.to.contains(other.name)
        case .edit: return isBeforeBlock && isPublic(entry.object)
        default: return false
        }
    }

    /// Whether one of two people blocks the other. This has no exception for moderators.
    func blocks(_ name: AccountName, _ other: AccountName) -> Bool {
        func isBlocked(_ other: AccountName, by name: AccountName) -> Bool {
            guard let number = numbers[name] else { return false }
            return people[number].blocked[other] != nil || people[number].blockedHosts.contain(other, federation)
        }
        return isBlocked(other, by: name) || isBlocked(name, by: other)
    }
}

extension AccountName {
    /// Whether two full names differ only in capitals, or one host is a subdomain of the other.
    func isVariant(of other: AccountName) -> Bool {
        guard let host = host?.lowercased(), let otherHost = other.host?.lowercased() else { return false }
        let (user, otherUser) = (text.dropLast(host.count), other.text.dropLast(otherHost.count))
        return user.lowercased() == otherUser.lowercased()
            && (host == otherHost || host.hasSuffix(".\(otherHost)") || otherHost.hasSuffix(".\(host)"))
    }
}
