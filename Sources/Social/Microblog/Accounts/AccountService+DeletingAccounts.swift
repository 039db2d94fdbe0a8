import Federation
import Localization
import TupleSpace

/// The deletion of an account. Its tuple stays, so that nobody else gets the name, but to everybody it looks as if there were none.
extension AccountService {
    /// Deletes everything that the user wrote and did here, and their profile.
    package func deleteAccount(of user: SignedInUser, password: String) async throws {
        let proof = try await sessions.checkPassword(password, of: user.name)
        let (name, isAdmin) = (proof.account.name, proof.account.role == .admin)
        let isLast = index.read { state in
            isAdmin
                && !state.accounts.values.contains { $0.role == .admin && $0.standing == .active && $0.name != name }
        }
        guard !isLast else {
            throw BlogError(.notAllowed, "You are the only admin. Make somebody else an admin first.")
        }
        // A transaction cannot find the same tuple twice. It has already found the user's own account, so this one is another admin's.
        let other = Template.strings(nil, nil, Account.Role.admin.rawValue, Account.Standing.active.rawValue, nil)
        let steps = [proof.step] + (isAdmin ? [.read(space: BlogSpaces.accounts, .init(other))] : [])
        _ = try await change(name, as: user, atLeast: .user, asking: steps, federating: { .deleteAccount(name, $0) }) {
            account in
            (account.standing, account.profile) = (.deleted, Profile())
            return .auditEntry("account", name, name, "\(account.role.rawValue), \(account.standing.rawValue)")
        }
        try await forget(name)
    }

    /// Deletes an account that its owner had deleted, and that a restore brought back.
    func deleteAgain(_ name: AccountName, by user: SignedInUser) async throws {
        try user.checkIsNot(name)
        let account = try await change(name, as: user, atLeast: .admin, federating: { .deleteAccount(name, $0) }) {
            account in
            (account.standing, account.profile) = (.deleted, Profile())
            return .auditEntry("delete account", user.name, account.name)
        }
        try await forget(account.name)
    }

    /// Deletes accounts of other people for an admin: of spammers, of the dead, and of people who cannot sign in.
    /// - Parameters:
    ///   - password: the admin's own.
    ///   - duration: the time after which it returns. The servers then delete the rest within minutes, but nobody can sign in any more.
    package func deleteAccounts(
        _ names: [AccountName], by admin: SignedInUser, password: String, within duration: Duration = .seconds(15)
    ) async throws {
        for name in names { try admin.checkIsNot(name) }
        let end = ContinuousClock.now + duration
        let proof = try await sessions.checkPassword(password, of: admin.name)
        var deleted: [AccountName] = []
        for name in names {
            let account = try await change(
                name, as: admin, atLeast: .admin, asking: [proof.step], federating: { .deleteAccount(name, $0) }
            ) { account in
                (account.standing, account.profile) = (.deleted, Profile())
                return .auditEntry("delete account", admin.name, account.name)
            }
            try await sessions.endSessions(of: account.name)
            deleted.append(account.name)
        }
        for name in deleted where ContinuousClock.now < end { try await forget(name) }
    }

    /// Deletes an account for an operator. The servers delete everything that belongs to it within a minute.
    package func deleteAccount(_ name: AccountName, byOperator who: AccountName) async throws -> Account {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        if account.role == .admin {
            let admins = Template.strings(nil, nil, Account.Role.admin.rawValue, Account.Standing.active.rawValue, nil)
            let found = try await server.readAll(admins, from: BlogSpaces.accounts, page: Page(limit: 2)).tuples
            guard found.contains(where: { $0.id != account.id }) else {
                throw BlogError(.notAllowed, "\(account.name) is the only admin. Make somebody else an admin first.")
            }
        }
        var deleted = account
        (deleted.standing, deleted.profile) = (.deleted, Profile())
        let known = Template(exactly: account.fields)
        let steps: [Transaction.Step] = [
            .replace(.guard, with: deleted.fields), .auditEntry("delete account", who, account.name),
        ]
        let transaction = BlogTransaction(
            if: .read(space: BlogSpaces.accounts, .init(known)), steps, federating: .deleteAccount(account.name, .guard)
        )
        guard try await database.commitIfMatched(transaction) != nil else {
            throw BlogError(.conflict, "This account has just been changed. Check it and try again.")
        }
        try await sessions.endSessions(of: account.name)
        return deleted
    }

    /// Finishes deletions that another server or an earlier program left incomplete, until the task is cancelled.
    func finishDeletions() async {
        var finished: Set<TupleID> = []
        while !Task.isCancelled {
            let waiting = index.read { state in
                // Somebody may have followed the account just when it was deleted.
                state.accounts.deleted.values.filter { !finished.contains($0.id) || state.isWanted($0.name) }
            }
            for account in waiting {
                await log.attempt(to: "finish the deletion of an account") {
                    try await finishDeletion(of: account)
                    finished.insert(account.id)
                }
            }
            // No change reports that an account was deleted. Its data must be gone within a minute, and nobody sees it until then.
            await Task.pause(for: .seconds(30))
        }
    }

    func finishDeletion(of account: Account) async throws {
        // The password is deleted last. While it exists, the deletion is incomplete.
        let password = try await server.read(
            SessionService.credential(of: account.name), from: BlogSpaces.credentials, timeout: .none,
            consistency: .local)
        let isNamed = index.read { state in
            // Earlier programs delete the password, but leave records that they do not know.
            let records = state.person(account.name)?.records ?? [:]
            return state.isWanted(account.name) || records.values.contains { !$0.isEmpty }
        }
        guard password.tuple != nil || isNamed || account.profile != Profile() else { return }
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

    /// This may run repeatedly, and at several servers at once. Other people's replies and mentions stay, and so do
    /// reported posts until a moderator has resolved the report.
    private func forget(_ name: AccountName) async throws {
        try await sessions.endSessions(of: name)
        let own = TemplateField.literal(.name(name))
        func any(_ count: Int) -> [TemplateField] { Array(repeating: .any, count: count) }
        func kind(_ name: String) -> TemplateField { .literal(.string(name)) }
        // Ask the index for these: the tuple of a bookmark does not name the author of the post.
        for bookmark in index.read({ $0.bookmarks(ofPostsBy: name) }) {
            try await database.takeAll(bookmark.template, bookmark.space)
        }
        for poll in index.read({ $0.polls(by: name) }) {
            try await database.takeAll(Vote.template(post: poll), BlogSpaces.relations)
        }
        try await database.takeAll(Template([own] + any(2)), BlogSpaces.posts)
        // Posts that were deleted a moment ago have six fields.
        for arity in 5...6 { try await database.takeAll(Template([own] + any(arity - 1)), BlogSpaces.limited) }
        for (space, arities) in Fact.arities {
            for arity in arities { try await database.takeAll(Template([.any, own] + any(arity - 2)), space) }
        }
        for mark in ["boost", "favourite"] {
            try await database.takeAll(Template([kind(mark)] + any(2) + [own]), BlogSpaces.relations)
        }
        try await database.takeAll(Template([kind("follow"), .any, own]), BlogSpaces.relations)
        if index.read({ $0.federation.setting != nil }) {
            for ends in [[.any, own], [own, .any]] as [[TemplateField]] {
                try await database.takeAll(Template(ends + [.any, kind("follow")]), FederationSpaces.people)
            }
        }
        for relation in ["mute", "block"] {
            try await database.takeAll(Template([kind(relation), .any, own]), BlogSpaces.own)
        }
        try await database.takeAll(
            PersonalRecord.template(.endorsement, by: nil, of: .name(name), more: 0), BlogSpaces.relations)
        let saidOfThem: [PersonalRecord.Kind: Int] = [
            .note: 1, .followOptions: 1, .acceptedNotifications: 0, .refusedNotifications: 1, .formerFollower: 0,
            .approvedFollower: 0,
        ]
        for (kind, more) in saidOfThem {
            try await database.takeAll(
                PersonalRecord.template(kind, by: nil, of: .name(name), more: more), BlogSpaces.own)
        }
        try await database.takeAll(
            Template([kind(PersonalRecord.Kind.listMember.rawValue), .any, .any, own]), BlogSpaces.own)
        try await database.takeAll(
            Template([kind(PersonalRecord.Kind.collected.rawValue), .any, .any, own]), BlogSpaces.relations)
        for right in [TopicRight.poster, TopicRight.reader] {
            try await database.takeAll(Template([kind(right), .any, own]), BlogSpaces.topics)
        }
        for arity in 3...4 {
            try await database.takeAll(Invitation.template(arity, host: name), BlogSpaces.invitations)
        }
        try await MailQueue(database: database).forget(name)
        try await OldLinks(database: database).forget(name)
        try await database.takeAll(RefusedPost.template(by: name), BlogSpaces.settings)
        try await hideReporter(name)
        // The last template finds the resolved reports about the user.
        for template in [Decision.template(about: name), ModeratorNote.template(about: name), Template([own] + any(5))]
        {
            try await database.takeAll(template, BlogSpaces.reports)
        }
        try await database.takeAll(ModerationService.assignments(to: name), BlogSpaces.reports)
        // Delete the log of the user's sign-ins. Entries about moderation stay as long as all others.
        try await database.takeAll(Template([kind("sign-in"), own] + any(2)), BlogSpaces.audit)
        try await database.takeAll(Template([own] + any(5)), BlogSpaces.media)
        try await database.takeAll(SessionService.passwordLink(of: name), BlogSpaces.credentials)
        try await database.takeAll(SessionService.dataTicket(of: name), BlogSpaces.credentials)
        try await sessions.secondFactors.deleteAll(of: name)
        try await database.takeAll(SessionService.credential(of: name), BlogSpaces.credentials)
    }

    /// Reports stay until moderators have resolved them, but no longer name this reporter.
    private func hideReporter(_ name: AccountName) async throws {
        let pseudonym = Report.pseudonym(of: name, try await database.clusterSecret())
        // Copies of reported posts have four fields, open reports five, and resolved ones six.
        for arity in 4...6 {
            let template = Template([.any, .literal(.name(name))] + Array(repeating: .any, count: arity - 2))
            while true {
                let found = try await server.readOn(template, from: BlogSpaces.reports, page: Page(limit: 100)).tuples
                if found.isEmpty { break }
                for stored in found {
                    var fields = stored.tuple.fields
                    fields[1] = .name(pseudonym)
                    let result = try await server.replace(stored.id, in: BlogSpaces.reports, with: Tuple(fields))
                    if let result { await index.wait(for: result.position) }
                }
            }
        }
    }
}

extension BlogIndex.State {
    /// Other people's bookmarks of a user's posts.
    fileprivate func bookmarks(ofPostsBy name: AccountName) -> [Fact] {
        people.flatMap { person in
            person.bookmarked.filter { author(ofPost: $0) == name }.map { .bookmark(by: person.name, post: $0) }
        }
    }
}
