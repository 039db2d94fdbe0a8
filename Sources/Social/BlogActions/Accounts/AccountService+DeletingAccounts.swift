import BlogIndexing
import BlogJobs
import BlogModel
import BlogSignIn
import BlogStore
import BlogTimelines
import Federation
import Localization
import RecordCoding
import TupleSpace

/// The deletion of an account. Its tuple stays, so that nobody else gets the name, but to everybody it looks as if there were none.
extension AccountService {
    /// Deletes everything that the user wrote and did here, and their profile.
    package func deleteAccount(of user: SignedInUser, _ proof: IdentityProof) async throws {
        let (name, isAdmin) = (proof.account.name, proof.account.role == .admin)
        let isLast = index.read { state in
            isAdmin
                && !state.accounts.hasActiveAdmin(besides: name)
        }
        guard !isLast else {
            throw BlogError(.notAllowed, "You are the only admin. Make somebody else an admin first.")
        }
        // A transaction cannot find the same tuple twice. It has already found the user's own account, so this one is another admin's.
        let steps = [proof.step] + (isAdmin ? [.read(space: BlogSpaces.accounts, .init(Account.activeAdmins))] : [])
        _ = try await change(name, as: user, atLeast: .user, asking: steps, federating: { .deleteAccount(name, $0) }) {
            account in
            account.move(towards: .deleted)
            return .auditEntry("account", name, name, "\(account.role.rawValue), \(account.standing.rawValue)")
        }
        try await forget(name)
    }

    /// Deletes an account that its owner had deleted, and that a restore brought back.
    package func deleteAgain(_ name: AccountName, by user: SignedInUser) async throws {
        try user.checkIsNot(name)
        let account = try await change(name, as: user, atLeast: .admin, federating: { .deleteAccount(name, $0) }) {
            account in
            account.move(towards: .deleted)
            return .auditEntry("delete account", user.name, account.name)
        }.account
        try await forget(account.name)
    }

    /// Deletes accounts of other people for an admin: of spammers, of the dead, and of people who cannot sign in.
    /// - Parameter duration: the time after which it returns. The servers then delete the rest within minutes, but nobody can sign in any more.
    package func deleteAccounts(
        _ names: [AccountName], by admin: SignedInUser, _ proof: IdentityProof, within duration: Duration = .seconds(15)
    ) async throws {
        for name in names { try admin.checkIsNot(name) }
        let end = ContinuousClock.now + duration

        var deleted: [AccountName] = []
        for name in names {
            let account = try await change(
                name, as: admin, atLeast: .admin, asking: [proof.step], federating: { .deleteAccount(name, $0) }
            ) { account in
                account.move(towards: .deleted)
                return .auditEntry("delete account", admin.name, account.name)
            }.account
            try await shutOut(account.name)
            deleted.append(account.name)
        }
        for name in deleted where ContinuousClock.now < end { try await forget(name) }
    }

    /// Deletes an account for an operator. The servers delete everything that belongs to it within a minute.
    package func deleteAccount(_ name: AccountName, byOperator who: AccountName) async throws -> Account {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        try await checkIsNotLastAdmin(account)
        return try await delete(account, with: [.auditEntry("delete account", who, account.name)])
    }

    /// Deletes the account of somebody who has left, and so has no session.
    package func deleteAccount(ofFormerMember proof: IdentityProof) async throws {
        let (account, name) = (proof.account, proof.account.name)
        guard account.standing == .left else {
            throw BlogError(.conflict, "This page is only for people who have left. Sign in again.")
        }
        let entry = Transaction.Step.auditEntry("account", name, name, "\(account.role.rawValue), deleted")
        _ = try await delete(account, with: [proof.step, entry])
        try await forget(name)
    }

    func checkIsNotLastAdmin(_ account: Account) async throws {
        guard account.role == .admin else { return }
        let found = try await server.readAll(Account.activeAdmins, from: BlogSpaces.accounts, page: Page(limit: 2))
        guard found.tuples.contains(where: { $0.id != account.id }) else {
            throw BlogError(.notAllowed, "\(account.name) is the only admin. Make somebody else an admin first.")
        }
    }

    /// Marks the account as deleted and shuts it out, unless it has changed since it was read.
    private func delete(_ account: Account, with further: [Transaction.Step]) async throws -> Account {
        var deleted = account
        deleted.move(towards: .deleted)
        var transaction = BlogTransaction(further)
        transaction.federate(.deleteAccount(account.name, transaction.change(account, to: deleted)))
        try await commit(change: transaction)
        try await shutOut(account.name)
        return deleted
    }

    /// The accounts whose deletion may be incomplete.
    package func deletedAccounts(except finished: Set<TupleID>) -> [Account] {
        index.read { state in
            // Somebody may have followed the account just when it was deleted.
            state.accounts.allDeleted.filter { !finished.contains($0.id) || state.follows.isWanted($0.name) }
        }
    }

    /// Finishes a deletion that another server or an earlier program left incomplete.
    package func finishDeletion(of account: Account, _: JobPermit) async throws {
        // Each start examines all deleted accounts. Hidden tuples are in memory, so most accounts need no command.
        if try await server.memory(of: [account.name.text]).users != [0] {
            _ = try await admin.dropHidden(of: account.name.text)
        }
        // A delayed post or like may have appeared while an earlier release was running.
        let posts = try await server.count(
            Timeline.user(account.name).template, in: BlogSpaces.posts, consistency: .local)
        let reactions = try await server.count(
            OwnedLayout.reactions(by: account.name), in: BlogSpaces.relations, consistency: .local)
        let password = try await server.read(
            SessionService.credential(of: account.name), from: BlogSpaces.credentials, timeout: .none,
            consistency: .local)
        let isNamed = index.read { state in
            // Earlier programs delete the password, but leave records that they do not know.
            let records = state.person(account.name)?.records ?? [:]
            return state.follows.isWanted(account.name) || records.values.contains { !$0.isEmpty }
        }
        guard password.tuple != nil || isNamed || posts.count + reactions.count > 0 || account.profile != Profile()
        else { return }
        // Earlier releases end the tokens only after the deletion.
        try await database.commit(BlogTransaction().ending(.deletion, of: account.name, by: account.name))
        try await forget(account.name)
        var blank = account
        blank.profile = Profile()
        guard blank != account else { return }
        let known = Template(exactly: account.fields)
        try await database.commitIfMatched(
            BlogTransaction(
                if: .read(space: BlogSpaces.accounts, .init(known)), [.replace(.guard, with: blank.fields)],
                federating: .nothing))
    }

    /// Makes sure that no more tuples appear in an account's name. Its last wills and waiting transactions are void without its tokens.
    private func shutOut(_ name: AccountName) async throws {
        try await AccessCleanUp(database: database).finish(for: name)
        _ = try await admin.dropHidden(of: name.text)
    }

    /// Carries out the `DeletionRule` of every kind of record. This may run repeatedly, and at several servers at once.
    private func forget(_ name: AccountName) async throws {
        try await shutOut(name)
        try await PollResults(database: database).storeMissing(withVoteBy: name)
        // Until the site federates, the spaces of federation may belong to programs.
        let federates = index.read { $0.federation.setting != nil }
        let shapes = Records.all.filter { federates || !FederationSpaces.all.contains($0.space) }
        for shape in shapes {
            if case .custom(let deletion) = shape.onAccountDeletion { try await perform(deletion, for: name) }
        }
        // Every account has a password's record, which goes last. While it exists, `finishDeletion` knows that the deletion is incomplete.
        let password = SessionService.credential(of: name)
        let removals = shapes.flatMap { $0.removals(of: name) } + OwnedLayout.templates(ofAnyLengthOwnedBy: name)
        for (template, space) in removals where template != password {
            // Most kinds have no tuple, and a local count costs the cluster nothing. This server has applied the end of the sessions.
            guard try await server.count(template, in: space, consistency: .local).count > 0 else { continue }
            try await database.takeAll(template, space)
        }
        try await database.takeAll(password, BlogSpaces.credentials)
        await log.attempt(to: "pass groups on") { try await GroupSuccession(database: database).settle() }
    }

    private func perform(_ deletion: CustomDeletion, for name: AccountName) async throws {
        switch deletion {
        case .bookmarks: try await removeBookmarks(ofPostsBy: name)
        case .votes: try await removeVotes(inPollsBy: name)
        case .postRemains: try await removeRemains(ofPostsBy: name)
        case .signIns: try await database.takeAll(AuditRecord.template(what: "sign-in", who: name), BlogSpaces.audit)
        case .openReports: try await hideReporter(name, in: Report.layout, .reporter)
        case .resolvedReports:
            try await hideReporter(name, in: Report.resolvedLayout, .reporter)
            try await database.takeAll(Report.resolvedLayout.template([.user: .name(name)]), BlogSpaces.reports)
        case .reportedPosts: try await hideReporter(name, in: ReportedPost.layout, .reporter)
        case .undoneActions: try await removeUndoneActions(about: name)
        }
    }

    /// A bookmark does not name the post's author, so the index must find it.
    private func removeBookmarks(ofPostsBy name: AccountName) async throws {
        let posts = index.read { state in
            var posts: [TupleID] = []
            state.people.posts(by: name).forEach(newestFirst: false) { post in
                posts.append(post)
                return true
            }
            return posts
        }
        let bookmarks = index.read(each: posts) { state, post in
            state.bookmarks.readers(of: post).map { Fact.bookmark(by: state.people.name(of: $0), post: post) }
        }.joined()
        for bookmark in bookmarks { try await database.takeAll(bookmark.template, bookmark.space) }
    }

    /// A vote does not name the poll's author, so the index must find it.
    private func removeVotes(inPollsBy name: AccountName) async throws {
        for event in index.read({ $0.events.coming(by: name) }) {
            try await EventNotices(database: database).tellListeners(of: event, isGone: true)
        }
        let series = index.read { state in
            state.events.series(dueAt: .distantFuture, limit: .max).filter { state.author(ofPost: $0) == name }
        }
        for event in series { await SeriesEnd(of: event, database)?.tell(except: name) }
        for poll in index.read({ $0.voteCounts.polls(by: name) }) {
            try await database.takeAll(Vote.template(post: poll), BlogSpaces.relations)
        }
        // Owners may have written news with the titles of these events.
        for event in index.read({ $0.events.withNews(by: name) }) {
            try await EventAnnouncer(database: database).removeNews(of: event)
        }
    }

    private func removeRemains(ofPostsBy name: AccountName) async throws {
        let own = PostRemains.layout.template([.author: .name(name)])
        for remains in try await database.readAll(own, from: BlogSpaces.settings).compactMap(PostRemains.init) {
            for (template, space) in OwnedLayout.templates(about: remains.post) {
                try await database.takeAll(template, space)
            }
        }
        try await database.takeAll(own, BlogSpaces.settings)
    }

    /// An action may hold the hash of a password, or the text of a post.
    private func removeUndoneActions(about name: AccountName) async throws {
        for stored in try await database.readAll(UndoneAction.template, from: BlogSpaces.settings)
        where UndoneAction(stored)?.name == name {
            _ = try await server.take(stored.id, from: BlogSpaces.settings)
        }
    }

    /// Replaces a reporter's name by a pseudonym in the tuples of one layout.
    private func hideReporter<Column>(_ name: AccountName, in layout: RecordLayout<Column>, _ column: Column)
        async throws
    {
        let pseudonym = Report.pseudonym(of: name, try await database.clusterSecret())
        let template = layout.template([column: .name(name)])
        while true {
            let found = try await server.readOn(template, from: layout.space, page: Page(limit: 100)).tuples
            if found.isEmpty { return }
            for stored in found {
                guard var row = layout.row(stored) else { continue }
                row[column] = .name(pseudonym)
                let result = try await server.replace(stored.id, in: layout.space, with: Tuple(row.fields))
                if let result { await index.wait(for: result.position) }
            }
        }
    }
}
