import BlogActions
import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import Federation
import Localization
import TupleSpace

/// The action that a moderator asks for.
package struct Measure: Sendable {
    package var kind: Decision.Kind
    package var text: String
    /// The numbers of the site's rules, from 1.
    package var rules: [Int]
    /// Nil: until a moderator lifts it.
    package var days: Int?
    package var reportedPosts: [TupleID] = []

    package init(_ kind: Decision.Kind, text: String = "", rules: [Int] = [], days: Int? = nil) {
        self.kind = kind
        self.text = text
        self.rules = rules
        self.days = days
    }
}

/// Warnings, limits and suspensions, with their appeals, and moderators' notes.
package struct DecisionService: BlogService {
    package let database: BlogDatabase
    let moderation: ModerationService
    let federationAdmin: FederationAdmin

    package init(database: BlogDatabase, moderation: ModerationService, federationAdmin: FederationAdmin) {
        self.database = database
        self.moderation = moderation
        self.federationAdmin = federationAdmin
    }

    package func isLimited(_ name: AccountName) -> Bool { index.read { $0.isLimited(name) } }

    /// The decisions about the user, newest first.
    package func decisions(of user: SignedInUser) async throws -> [Decision] {
        try await database.decisions(about: user.name)
    }

    /// The decisions about somebody else, newest first.
    package func decisions(about name: AccountName, for staff: Administrator) async throws -> [Decision] {
        try await database.decisions(about: subject(name, of: staff).name)
    }

    /// The content of a `moderation_warning`; nil for other notifications.
    package func decision(of notification: BlogNotification) -> Decision? {
        notification.kind == .moderationWarning ? index.read { $0.moderation.decision(notification.id.tuple) } : nil
    }

    // MARK: - Deciding

    /// Acts against an account, and tells its owner if it is local. A limit or suspension replaces the one that is in force.
    /// - Returns: the account, and the sessions and tokens that ended.
    @discardableResult
    package func decide(
        _ measure: Measure, about name: AccountName, by staff: Administrator, resolvingReports: Bool = false
    ) async throws -> (account: Account, ended: Revocation) {
        let account = try await subject(name, of: staff)
        let decision = try await decision(measure, about: account, by: staff)
        var result = (account: account, ended: Revocation())
        if account.remote != nil, measure.kind == .suspension {
            let change = RuleChange(.block, comment: decision.text)
            try await federationAdmin.change(account.handle.text, change, by: staff)
        } else {
            result = try await impose(decision, on: account, by: staff, resolvingReports: resolvingReports)
        }
        if resolvingReports, case .user(let user) = staff {
            try await moderation.resolveReports(about: account.name, by: user)
        }
        return result
    }

    /// Puts a lifted limit or suspension in force again, with its former text, rules and end.
    package func reimpose(_ id: TupleID, on name: AccountName, by staff: Administrator) async throws {
        let account = try await subject(name, of: staff)
        let former = try await decision(id, about: account.name)
        guard former.kind.lasts, former.until ?? .distantFuture > clock.now else { throw BlogError.justChanged }
        var decision = Decision(former.kind, about: account.name, by: staff.name)
        decision.text = former.text
        decision.rules = former.rules
        decision.reportedPosts = former.reportedPosts
        decision.until = former.until
        _ = try await impose(decision, on: account, by: staff)
    }

    private func decision(_ measure: Measure, about account: Account, by staff: Administrator) async throws -> Decision
    {
        if measure.kind == .suspension, account.standing == .left { throw BlogError.hasLeft(account.name) }
        let isRemote = account.remote != nil
        if isRemote, !measure.kind.lasts {
            throw BlogError(
                .invalid, "A warning cannot reach a remote account. Limit it, or report it to its instance.")
        }
        if isRemote, measure.kind == .suspension, measure.days != nil {
            throw BlogError(
                .invalid, "Suspending a remote account ends its follows for good. Limit it for some days instead.")
        }
        var decision = Decision(measure.kind, about: account.name, by: staff.name)
        decision.rules = try await database.cite(rules: measure.rules)
        decision.reportedPosts = measure.reportedPosts
        decision.text = try ModerationText.checked(
            measure.text, upTo: BlogLimits.suspensionReasonLength,
            isRequired: !measure.kind.lasts && measure.rules.isEmpty)
        if let days = measure.days, measure.kind.lasts {
            guard (1...BlogLimits.decisionDays).contains(days) else {
                throw BlogError(.invalid, "The number of days is from 1 to \(BlogLimits.decisionDays).")
            }
            decision.until = clock.now + .days(days)
        }
        return decision
    }

    private func impose(
        _ decision: Decision, on account: Account, by staff: Administrator, resolvingReports: Bool = false
    ) async throws -> (account: Account, ended: Revocation) {
        var (decision, account) = (decision, account)
        var transaction = try BlogTransaction(by: staff, atLeast: .moderator)
        let former = try await database.decisionsInForce(decision.kind, about: account.name)
        if decision.kind == .limit { decision.since = former.map { $0.since ?? $0.id }.min() }
        transaction.add(decision.written)
        transaction.end(former, at: clock.now)
        if decision.kind == .suspension { transaction.changeStanding(of: &account) { $0.suspend() } }
        let action = decision.kind == .suspension ? "suspend" : decision.kind == .limit ? "limit" : "warn"
        transaction.add(.auditEntry(action, staff.name, account.name, PostRules.plain(title: decision.text)))
        var resolved: [Report] = []
        if resolvingReports, case .user(let user) = staff {
            resolved = try await moderation.resolveFirstReports(about: account.name, by: user, in: &transaction)
        }
        let ended = try await commit(transaction).ended.revocation
        for report in resolved { try await moderation.releasePosts(reportedBy: report.reporter) }
        await mail(decision)
        return (account, ended)
    }

    /// Mails the latest news about a decision, if the person has an address.
    func mail(_ decision: Decision, isReplaced: Bool = false) async {
        let isLockedOut = decision.kind == .suspension && (decision.isInForce || isReplaced)
        var sentences = [decision.phrase] + (decision.ended == nil ? decision.terms : [])
        if isReplaced { sentences.append(Decision.replacementNotice) }
        let contact = await log.attempt(to: "read the site's contact") { try await database.storedModerationContact() }
        await database.mail(
            to: decision.name, subject: Phrase("A message from the moderators"),
            [database.withContact(sentences, contact ?? "")],
            quoting: decision.appeal?.answer ?? decision.text, path: isLockedOut ? "/login" : "/account/moderation")
    }

    // MARK: - Lifting

    /// Ends an account's limit or suspension. A rule for its whole instance stays.
    /// - Returns: the decision that ended, if there was one.
    @discardableResult
    package func lift(_ kind: Decision.Kind, of name: AccountName, by staff: Administrator) async throws -> Decision? {
        var account = try await subject(name, of: staff)
        if account.remote != nil {
            try await federationAdmin.lift(kind == .limit ? .limit : .block, for: account.handle.text, by: staff)
        }
        if kind == .suspension, account.standing == .left { throw BlogError.hasLeft(account.name) }
        let inForce = try await database.decisionsInForce(kind, about: account.name)
        let restores = kind == .suspension && account.remote == nil && account.standing == .suspended
        guard restores || !inForce.isEmpty else { return nil }
        var transaction = try BlogTransaction(by: staff, atLeast: .moderator)
        transaction.end(inForce, at: clock.now)
        if restores { transaction.changeStanding(of: &account) { $0.liftSuspension() } }
        transaction.add(.auditEntry(kind == .limit ? "lift limit" : "restore", staff.name, account.name))
        try await commit(transaction)
        return inForce.first
    }

    /// Takes a warning back. The person's list shows it as withdrawn.
    package func withdraw(warning id: TupleID, of name: AccountName, by staff: Administrator) async throws {
        let warning = try await decision(id, about: subject(name, of: staff).name)
        guard warning.kind == .warning, warning.ended == nil else { throw BlogError.justChanged }
        var transaction = try BlogTransaction(
            by: staff, atLeast: .moderator, [.auditEntry("withdraw warning", staff.name, warning.name)])
        transaction.end([warning], at: clock.now)
        try await commit(transaction)
    }

    // MARK: - Checks

    /// The account with this name, if this member of the staff may act against it.
    func subject(_ name: AccountName, of staff: Administrator) async throws -> Account {
        if case .user(let user) = staff, user.role < .moderator { throw BlogError.needs(.moderator) }
        // Commands have no index, and find no remote account. They act against one through its federation rule.
        let found =
            name.isRemote
            ? index.readIfPresent { $0.federation.account(named: name) } : try await database.currentAccount(name)
        guard let account = found else { throw BlogError.noAccount }
        if case .user(let user) = staff {
            try user.checkIsNot(account.name)
            try user.checkMayModerate(account)
        }
        return account
    }

    func decision(_ id: TupleID, about name: AccountName?) async throws -> Decision {
        guard let decision = try await database.decisions(about: name).first(where: { $0.id == id }) else {
            throw BlogError.noRecord
        }
        return decision
    }

    @discardableResult
    func commit(_ transaction: BlogTransaction) async throws -> BlogTransaction.Receipt {
        do {
            return try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }
}
