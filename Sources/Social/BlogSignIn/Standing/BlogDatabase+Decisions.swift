import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import RecordCoding
import TupleSpace

/// The parts of decisions that sessions, accounts and posts need.
extension BlogDatabase {
    /// The decisions as the cluster has them, newest first.
    /// - Parameter name: nil for all accounts.
    package func decisions(about name: AccountName?) async throws -> [Decision] {
        try await server.readAllPages(
            Decision.template(about: name), from: BlogSpaces.reports, consistency: .linearizable
        )
        .compactMap(Decision.init).sorted { $0.id > $1.id }
    }

    package func decisionsInForce(_ kind: Decision.Kind, about name: AccountName) async throws -> [Decision] {
        try await decisions(about: name).filter { $0.kind == kind && $0.isInForce }
    }

    /// Whom people can ask about a decision: the site's contact, or else its first admins.
    package var moderationContact: String {
        index.read { Self.moderationContact($0.settings.site, $0.accounts.all) }
    }

    /// The same from the tuplespace, for a program without an index.
    package func storedModerationContact() async throws -> String {
        let site = try await readAll(Site.template, from: BlogSpaces.settings).first.flatMap { Site($0.tuple.fields) }
        let admins = try await readAll(
            Account.layout.template([.role: .string(Account.Role.admin.rawValue)]), from: BlogSpaces.accounts)
        return Self.moderationContact(site ?? Site(), admins.compactMap(Account.init))
    }

    private static func moderationContact(_ site: Site, _ accounts: some Collection<Account>) -> String {
        guard site.contact.isEmpty else { return site.contact }
        return accounts.filter { $0.role == .admin && $0.standing == .active }.sorted { $0.id < $1.id }
            .prefix(3).map { "@\($0.name)" }.joined(separator: ", ")
    }

    /// The explanation for somebody who has proved who they are, but is suspended or has left.
    func refusal(ofLockedOut account: Account) async throws -> BlogError {
        let name = account.name
        guard account.standing != .left else {
            let text = Phrase("You have left this site, so you cannot sign in. Your posts are still here.")
            var refusal = BlogError(.notAllowed, withContact([text], try await storedModerationContact()))
            refusal.canDeleteAccount = true
            return refusal
        }
        let decision = try await decisionsInForce(.suspension, about: name).first
        let reason =
            if let decision { decision.text } else { try await AuditLog(database: self).suspensionReason(of: name) }
        var parts = [Phrase("This account is suspended.")]
        if !reason.isEmpty { parts.append(Phrase("The reason: \(reason.sentence)")) }
        if let decision {
            parts += decision.terms
            if let appeal = decision.appeal {
                parts.append(
                    decision.hasOpenAppeal ? Phrase("Your appeal is waiting for the moderators.") : decision.phrase)
                if !appeal.answer.isEmpty { parts.append(Phrase(verbatim: appeal.answer.sentence)) }
            }
        }
        var refusal = BlogError(.notAllowed, withContact(parts))
        refusal.canAppeal = decision?.appeal == nil
        return refusal
    }

    /// Joins sentences, and adds whom to ask.
    package func withContact(_ sentences: [Phrase], _ contact: String? = nil) -> Phrase {
        let contact = contact ?? moderationContact
        let all = sentences + (contact.isEmpty ? [] : [Phrase("If you have questions, ask: \(contact)")])
        return all.dropFirst().reduce(all[0]) { (text: Phrase, next: Phrase) -> Phrase in "\(text) \(next)" }
    }

    // MARK: - Ends

    /// Adds the steps that let a person sign in again when this decision ends, unless another suspension is in force.
    package func reactivate(after decision: Decision, in transaction: inout BlogTransaction) async throws {
        guard decision.kind == .suspension,
            try await decisionsInForce(.suspension, about: decision.name).map(\.id) == [decision.id],
            var account = try await currentAccount(decision.name), account.standing == .suspended
        else { return }
        transaction.changeStanding(of: &account) { $0.liftSuspension() }
    }

    /// Ends a decision whose time is over, unless another server has just done so.
    package func expire(_ decision: Decision, at now: WallTime) async throws {
        var transaction = BlogTransaction([
            .auditEntry("expiry", AccountName(BlogSpaces.server), decision.name, decision.kind.rawValue)
        ])
        transaction.end([decision], at: now)
        try await reactivate(after: decision, in: &transaction)
        try await commitUnlessChanged(transaction)
    }

    /// Call this before refusing a suspended person: after a start, their request may come before the job that ends decisions.
    /// - Returns: the account as it is afterwards.
    package func endingOverdueSuspension(of account: Account) async throws -> Account {
        guard account.standing == .suspended, let now = clock.certainNow else { return account }
        for decision in try await decisionsInForce(.suspension, about: account.name)
        where decision.until ?? .distantFuture <= now {
            try await expire(decision, at: now)
        }
        return try await currentAccount(account.name) ?? account
    }

    // MARK: - Deleted posts

    /// The steps that tell a local author that a moderator deleted their post.
    package func steps(
        toTellOfDeleting post: Post, rules: [Int], by moderator: AccountName
    ) async throws -> [Transaction.Step] {
        guard index.read({ $0.accounts[post.user.key]?.name == post.user }) else { return [] }
        var decision = Decision(.deletedPost, about: post.user, by: moderator)
        decision.rules = try await cite(rules: rules)
        decision.post = post.id
        decision.excerpt = PostRules.plain(
            message: String(post.message.unicodeScalars.prefix(BlogLimits.deletedExcerptLength)))
        return [decision.written]
    }

    /// The steps that remove that notice when the post is restored.
    package func steps(toForgetDeleting post: TupleID, of author: AccountName) async throws -> [Transaction.Step] {
        try await decisions(about: author).filter { $0.post == post }.map(\.removal)
    }

    /// Gives a local author one notice for many deleted posts. The notice names no post.
    package func tellOfDeletingPosts(of author: AccountName, by user: SignedInUser) async throws {
        guard !author.isRemote else { return }
        let notice = Decision(.deletedPost, about: author, by: user.name)
        try await commit(BlogTransaction(by: .user(user), atLeast: .moderator, [notice.written]))
    }
}

extension BlogDatabase {
    /// Copies the site's rules with these numbers. Commands have no index, so this reads the tuple.
    package func cite(rules numbers: [Int]) async throws -> [CitedRule] {
        guard !numbers.isEmpty else { return [] }
        let found = try await server.read(
            Site.template, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable)
        let rules = found.tuple.flatMap { Site($0.tuple.fields) }?.plainRules ?? []
        return try Set(numbers).sorted().map { number in
            guard number >= 1, number <= rules.count else { throw CitedRule.unknown(String(number)) }
            return CitedRule(number: number, text: rules[number - 1])
        }
    }
}

extension BlogTransaction {
    /// Saves a changed decision, without a new notification.
    package mutating func save(_ decision: Decision) {
        replace(Template(exactly: decision.stored), in: BlogSpaces.reports, with: decision.fields)
    }

    package mutating func end(_ decisions: [Decision], at time: WallTime) {
        for var decision in decisions {
            decision.ended = time
            save(decision)
        }
    }
}
