import Federation
import TupleSpace

extension OutboxService: Recipients {
    package func hosts(for entry: OutboxEntry) -> Set<String> { index.read { $0.hosts(for: entry) } }

    package func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool {
        index.read { !$0.recipients(of: entry, at: host, limit: 1).isEmpty }
    }

    /// The actors of one instance to whose inboxes an activity goes. If they share an inbox, this is only one of them.
    package func addressees(of entry: OutboxEntry, at host: String) -> [RemotePerson] {
        var inboxes: Set<String> = []
        return index.read { $0.recipients(of: entry, at: host) }.filter {
            inboxes.insert($0.sharedInbox ?? $0.inbox).inserted
        }
    }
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
        case .post, .edit:
            let post = entry.object
            // The index may get the post later. The recipients are looked up again before anything is sent.
            guard let author = author(ofPost: post) else { return Audience(hasFollowers: true) }
            // Programs may write outbox entries about the posts of other users.
            guard author.text == entry.person else { return Audience() }
            if let limited = limited[post], limited.visibility.isClosed {
                guard isSent(post) else { return Audience() }
                return Audience(hasFollowers: limited.visibility == .private, names: Array(limited.audience))
            }
            let claims = claims(of: post)
            let others = [claims?.parent?.author, claims?.quoted.flatMap(author(ofPost:))].compactMap { $0 }
            return Audience(hasFollowers: true, names: (federation.mentions[post] ?? []) + others)
        case .boost, .undoBoost:
            return Audience(hasFollowers: true, names: [author(ofPost: entry.post)].compactMap { $0 })
        case .like, .undoLike: return Audience(names: [author(ofPost: entry.post)].compactMap { $0 })
        case .profile, .move: return Audience(hasFollowers: true)
        case .delete where entry.isForFollowers:
            return Audience(hasFollowers: true, names: entry.to.map { AccountName($0) })
        case .delete, .deleteAccount: return Audience(isEverybody: true)
        case .deleting, .follow, .undoFollow, .block, .undoBlock, .accept, .reject, .report: return Audience()
        }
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
    private func isAddressed(by post: UInt64, _ name: AccountName) -> Bool {
        guard let audience = limited[post]?.audience else { return false }
        return audience.contains(name)
            || audience.contains { other in
                guard other.isRemote else { return false }
                // Somebody may have written another name of the same person, such as `bea@www.b.example`.
                return federation.account(named: other).map { $0.name == name } ?? other.isVariant(of: name)
            }
    }

    /// The remote users whom a post that is not for everybody names, in alphabetical order.
    func remoteUsers(whoHave post: UInt64) -> [AccountName] {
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
    func remoteUserMayRead(_ post: UInt64, _ name: AccountName) -> Bool {
        guard let author = author(ofPost: post) else { return false }
        // The author's instance may have sent the post to several others.
        if federation.posts[post] != nil { return true }
        guard !blocks(author, name) else { return false }
        if isPublic(post) { return true }
        guard limited.visibility(of: post)?.isClosed ?? false, mayBeFederated(post) else { return false }
        return isAddressed(by: post, name)
            || limited.visibility(of: post) == .private && followers[author]?[name] != nil
    }

    /// Whether a remote actor followed the activity's author before the activity. Pending follow requests do not count.
    private func isFollower(_ name: AccountName, before entry: OutboxEntry) -> Bool {
        beginning(ofFollowOf: AccountName(entry.person), by: name).map { $0 < entry.id } ?? false
    }

    func hosts(for entry: OutboxEntry) -> Set<String> {
        let isReached = isReached(by: entry)
        func hosts(_ names: some Sequence<AccountName>) -> Set<String> {
            names.reduce(into: []) { hosts, name in
                guard let person = federation.account(named: name)?.remote, !hosts.contains(person.host) else { return }
                if isReached(person) { hosts.insert(person.host) }
            }
        }
        if let named = named(by: entry) { return hosts(named) }
        let audience = audience(of: entry)
        if audience.isEverybody {
            return Set(
                federation.hosts.lazy.filter { host, people in
                    people.values.contains { $0 < entry.id } && !federation.isBlocked(host)
                }.map(\.key))
        }
        guard audience.hasFollowers else { return hosts(audience.names) }
        let followers = (federation.followers[AccountName(entry.person)] ?? [:]).keys.lazy.filter {
            isFollower($0, before: entry)
        }
        return hosts(audience.names).union(hosts(followers))
    }

    /// The actors of one instance who receive an activity.
    func recipients(of entry: OutboxEntry, at host: String, limit: Int = .max) -> [RemotePerson] {
        guard let people = federation.hosts[host], !people.isEmpty else { return [] }
        let (named, audience, isReached) = (named(by: entry), audience(of: entry), isReached(by: entry))
        let names = Set((named ?? audience.names).compactMap { federation.account(named: $0)?.name })
        let hasFollowers = named == nil && audience.hasFollowers
        guard hasFollowers || named == nil && audience.isEverybody else {
            // A large instance has thousands of actors, and this is asked for each activity that may wait for it.
            let known = names.lazy.filter { people[$0] != nil }.compactMap { federation.account(of: $0)?.remote }
            return Array(known.filter(isReached).prefix(limit))
        }
        func isMeant(_ name: AccountName, since tuple: UInt64) -> Bool {
            if names.contains(name) { return true }
            if named == nil, audience.isEverybody { return tuple < entry.id }
            return hasFollowers && isFollower(name, before: entry)
        }
        return Array(
            people.lazy.filter { isMeant($0.key, since: $0.value) }.compactMap {
                federation.account(of: $0.key)?.remote
            }
            .filter(isReached).prefix(limit))
    }

    /// Returns a test whether anything may pass between the activity's author and a remote actor.
    private func isReached(by entry: OutboxEntry) -> (RemotePerson) -> Bool {
        let person = AccountName(entry.person)
        // The other instance must learn of the block itself.
        let isDespiteBlock =
            [.block, .undoBlock, .undoFollow, .reject, .deleteAccount].contains(entry.action)
            || entry.action == .delete && !entry.isForFollowers
        return { other in
            !federation.isBlocked(other) && (isDespiteBlock || !blocks(person, AccountName(other.name)))
        }
    }

    /// Whether one of two people blocks the other. This has no exception for moderators.
    func blocks(_ name: AccountName, _ other: AccountName) -> Bool {
        func isBlocked(_ other: AccountName, by name: AccountName) -> Bool {
            guard let place = numbers[name].map(Int.init) else { return false }
            return people[place].blocked[other] != nil || people[place].blockedHosts.contain(other)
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
