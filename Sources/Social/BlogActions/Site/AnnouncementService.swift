import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import RichText
import TupleSpace

/// Admins publish announcements, and members dismiss them and react to them.
package struct AnnouncementService: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    private static let gone = BlogError(.notFound, "This announcement has ended, or was deleted.")

    // MARK: - Members

    /// The number of current announcements, and of those that the member has not dismissed. Every page asks for them.
    package func counts(for reader: AccountName) -> (all: Int, unread: Int) {
        index.read { state in
            let current = state.announcements.current(at: clock.now)
            return (current.count, current.count { !state.announcements.isRead($0.id, by: reader) })
        }
    }

    /// The current announcements, oldest first.
    /// - Parameter reader: nil for the view that all members share.
    package func current(for reader: Reader?) -> [ShownAnnouncement] {
        index.read { state in
            state.announcements.current(at: clock.now).sorted { $0.id < $1.id }
                .map { state.emoji.shown($0, to: reader) }
        }
    }

    package func find(_ id: TupleID) -> ShownAnnouncement? { current(for: nil).first { $0.announcement.id == id } }

    package func emoji(in announcement: Announcement) -> [CustomEmoji] {
        index.read { $0.emoji.local(in: [announcement.text]) }
    }

    /// The reaction that a record adds or removes, with its present count; nil if members do not see it.
    package func reaction(changedBy record: PersonalRecord) -> (announcement: TupleID, name: String, count: Int)? {
        guard let (id, name) = record.announcementReaction, let shown = find(id),
            index.read({ $0.emoji.isEmoji(name) })
        else { return nil }
        return (id, name, shown.reactions.first { $0.name == name }?.count ?? 0)
    }

    package func dismiss(_ id: TupleID, as user: SignedInUser) async throws {
        let record = PersonalRecord.announcementRead(by: user.name, announcement: .id(id))
        try await set(record, true, about: try await existing(id).announcement, as: user)
    }

    package func react(to id: TupleID, with name: String, _ isSet: Bool, as user: SignedInUser) async throws {
        let shown = try await existing(id)
        guard index.read({ $0.emoji.isEmoji(name) }) else {
            throw BlogError(.invalid, "A reaction is one emoji, or the code of one of this site’s emoji.")
        }
        guard !isSet || shown.reactions.count(where: { $0.name != name }) < BlogLimits.announcementReactions else {
            throw BlogError(
                .invalid,
                "An announcement has at most \(BlogLimits.announcementReactions) different reactions. Choose one of them."
            )
        }
        let record = PersonalRecord.announcementReaction(by: user.name, announcement: .id(id), emoji: .string(name))
        try await set(record, isSet, about: shown.announcement, as: user)
    }

    private func existing(_ id: TupleID) async throws -> ShownAnnouncement {
        // The member may have seen the announcement at another server.
        if find(id) == nil { try await database.catchUp(.linearizable) }
        guard let shown = find(id) else { throw Self.gone }
        return shown
    }

    /// The record expires a day after its announcement.
    private func set(
        _ record: PersonalRecord, _ isSet: Bool, about announcement: Announcement, as user: SignedInUser
    ) async throws {
        let lease = announcement.end.map { end in
            Timeout.lasting(min(end.since(clock.now) + .days(1), .longestLease))
        }
        try await database.set(Fact.record(record), isSet, as: user, lease: lease ?? .forever)
    }

    // MARK: - Admins

    /// Reads the current announcements from the cluster, oldest first. Commands have no index.
    package func read() async throws -> [Announcement] {
        var stored: [StoredTuple] = []
        for template in Announcement.templates {
            stored += try await server.readAllPages(template, from: BlogSpaces.settings, consistency: .linearizable)
        }
        return stored.compactMap { Announcement($0) }.filter { $0.isCurrent(at: clock.now) }.sorted { $0.id < $1.id }
    }

    /// - Parameter days: the time after which the announcement ends; nil if it stays.
    package func publish(_ text: String, days: Int? = nil, by admin: Administrator) async throws {
        let (text, others) = (try Self.checked(text), try await read())
        guard (1...BlogLimits.announcementDays).contains(days ?? 1) else {
            throw BlogError(.invalid, "An announcement ends after 1 to \(BlogLimits.announcementDays) days, or never.")
        }
        guard !others.contains(where: { $0.text == text }) else {
            throw BlogError(.conflict, "This announcement is published already.")
        }
        guard others.count < BlogLimits.announcements else {
            throw BlogError(.invalid, "A site has at most \(BlogLimits.announcements) announcements. Delete one first.")
        }
        let (now, duration) = (clock.now, days.map { TimeSpan.days($0) })
        var new = Announcement(text: text, updated: now, end: duration.map { now + $0 })
        var transaction = try BlogTransaction(
            by: admin, atLeast: .admin, [.auditEntry("announce", admin.name, "", text.clipped(to: 100))])
        let (author, isOwner) = try await author(for: admin)
        (new.author, new.notifies) = (author.name, !isOwner)
        if !isOwner, case .user = admin { new.publisher = author.id }
        var details = PostDetails()
        details.isMarkdown = true
        try await database.openLimited()
        let post = PostWriter.add(Post(by: author.name, to: .announcement, saying: text, details), to: &transaction)
        let lease = duration.map { Timeout.lasting($0) } ?? .forever
        transaction.add(.write(space: BlogSpaces.settings, new.tuple(ofPost: post.id), lease: lease))
        transaction.federate(.nothing)
        try await database.commit(transaction)
    }

    /// Operators have no account, so their posts have the name of the longest-standing admin, and of one who is in *All members* if possible.
    private func author(for admin: Administrator) async throws -> (account: Account, isOwner: Bool) {
        let group = try await database.topicState(.everybody)
        if case .user(let user) = admin { return (user.account, group.isOwner(user.account)) }
        let admins = try await database.readAll(Account.activeAdmins, from: BlogSpaces.accounts)
            .compactMap(Account.init).sorted { $0.id < $1.id }
        guard let author = admins.first(where: group.isOwner) ?? admins.first else {
            throw BlogError(.invalid, "An announcement is a post by an admin. Create an admin’s account first.")
        }
        return (author, group.isOwner(author))
    }

    /// Changes the text. Reactions stay, and so does the announcement's end.
    package func edit(_ id: TupleID, text: String, by admin: Administrator) async throws {
        let text = try Self.checked(text)
        try await change(id, "edit announcement", by: admin) { former, post, transaction in
            transaction.reword(former, to: text, at: clock.now)
            guard let post else { return _ = try await database.commit(transaction) }
            var new = post
            new.message = post.details.message(text)
            transaction.add(post.stepToKeepVersion)
            try await writer.replace(post, by: new, in: transaction, chargedTo: post.user) { _ in .nothing }
        }
    }

    /// Deletes its post, too.
    package func delete(_ id: TupleID, by admin: Administrator) async throws {
        try await change(id, "delete announcement", by: admin) { former, post, transaction in
            transaction.add(.take(space: BlogSpaces.settings, .init(exactly: former.fields)))
            guard let post else { return _ = try await database.commit(transaction) }
            transaction.add(PostRemains(of: post).written)
            try await writer.take(post, in: transaction)
        }
        for kind in [PersonalRecord.Kind.announcementRead, .announcementReaction] {
            try await database.takeAll(kind.template(about: .id(id)), kind.space)
        }
    }

    private var writer: PostWriter { PostWriter(database: database) }

    /// - Parameter commit: gets no post for an announcement that an earlier release stored without one.
    private func change(
        _ id: TupleID, _ action: String, by admin: Administrator,
        _ commit: (Announcement, Post?, inout BlogTransaction) async throws -> Void
    ) async throws {
        var transaction = try BlogTransaction(by: admin, atLeast: .admin)
        guard let former = try await read().first(where: { $0.id == id }) else { throw Self.gone }
        let post = former.author == nil ? nil : try await database.storedPost(in: id, isPlain: false)
        transaction.add(.auditEntry(action, admin.name, "", former.text.clipped(to: 100)))
        transaction.federate(.nothing)
        do {
            try await commit(former, post, &transaction)
        } catch let error where error is PostWriter.PostHasChanged || (error as? Failure)?.code == .statementFailed {
            throw BlogError.justChanged
        }
    }

    private static func checked(_ typed: String) throws(BlogError) -> String {
        let (text, limit) = (PostRules.plain(message: typed), BlogLimits.announcementLength)
        guard !text.trimmed.isEmpty, text.count <= limit, text.utf8.count <= limit * 20 else {
            throw BlogError(
                .invalid, "An announcement has 1 to \(limit) characters; this one has \(text.trimmed.count).")
        }
        return text
    }
}

extension BlogTransaction {
    mutating func reword(_ announcement: Announcement, to text: String, at now: WallTime) {
        var new = announcement
        (new.text, new.updated) = (text, now)
        replace(Template(exactly: announcement.fields), in: BlogSpaces.settings, with: new.fields)
    }
}
