import Timeouts
import BlogIndexing
import BlogModel
import BlogStore
import Localization
import OpenIDConnect
import RecordCoding
import StarlingClocks
import TupleSpace
import WebBasics

/// Pauses the accounts of people who no longer sign in at the provider, and resumes them when they do.
///
/// A provider does not tell who has left. The pause is stored, and not computed from the time, so that nobody is paused while the provider is down.
package struct Leavers: BlogService {
    let sessions: SessionService
    package var database: BlogDatabase { sessions.database }

    private static let interval = Duration.seconds(3)

    // MARK: - Signing in

    /// The steps that a new session needs, and the pause that they end.
    func admission(of account: Account, by way: SignInWay) async throws -> (
        steps: [Transaction.Step], resumed: ProviderVisit?
    ) {
        var steps: [Transaction.Step]
        switch way {
        case .own(linking: nil):
            try await sessions.provider.checkAllowsOtherWays()
            fallthrough
        case .grant:
            try await checkIsNotPaused(account.name, .local)
            return ([.absent(space: BlogSpaces.settings, .init(ProviderVisit.paused(account.name)))], nil)
        case .own(let arrival?):
            try await checkMayLink(account.name)
            steps = arrival.steps(toLink: account.name, at: clock.now)
            steps += await database.steps(toTell: account.name, of: .providerLinked)
        case .provider: steps = ProviderVisit(of: account.name, at: clock.now).replacement
        }
        guard let former = try await visit(of: account.name), former.state != .active else { return (steps, nil) }
        // If the server crashes after the sign-in, the keys must not stay off.
        try await addTokens(of: former)
        return (steps + [AccountEvent.pauseComing.withdrawal(from: account.name, key: .zero)], former)
    }

    /// With other ways off, the old password works once. Otherwise it would stay a way around the provider.
    private func checkMayLink(_ name: AccountName) async throws {
        guard let settings = try await sessions.provider.settings(), settings.isOnlyWay,
            try await sessions.secondFactors.credential(
                ProviderIdentity.template(of: name, issuer: settings.provider.issuer)) != nil
        else { return }
        throw BlogError(
            .conflict,
            "This account is linked to somebody at \(settings.label) already. To change that, ask an admin for a link.")
    }

    /// Another server may have removed the tokens again before the pause ended.
    ///
    /// If this is inlined, the optimizer of Swift 6.3.1 crashes while it splits the caller's coroutine.
    @inline(never)
    func finishResuming(_ former: ProviderVisit) async throws {
        try await addTokens(of: former)
        try await database.catchUp(.linearizable)
    }

    package func isPaused(_ name: AccountName, _ consistency: Consistency = .linearizable) async throws -> Bool {
        try await visit(of: name, consistency)?.state == .paused
    }

    /// - Throws: `notAllowed`. After a 401, an app would drop its token.
    func checkIsNotPaused(_ name: AccountName, _ consistency: Consistency = .linearizable) async throws {
        guard try await isPaused(name, consistency), let settings = try await sessions.provider.settings()
        else { return }
        throw BlogError(
            .notAllowed, "Your access is paused. Open \(settings.site) and sign in through \(settings.label) once.")
    }

    /// Whether a browser should renew the account's last sign-in now. Most calls read only the index.
    package func wantsRenewal(of name: AccountName) async throws -> ProviderSettings? {
        guard let visit = index.read({ $0.settings.providerVisits[name.key] }), clock.now > visit.time + .hours(6),
            let settings = try await sessions.provider.settings(),
            clock.now > visit.time + TimeSpan.days(settings.days) / 4
        else { return nil }
        return settings
    }

    /// Whether the account has ever signed in at the provider.
    package func isLinked(_ name: AccountName) -> Bool { index.read { $0.settings.providerVisits[name.key] != nil } }

    package func visits() async throws -> [ProviderVisit] {
        try await server.readAllPages(ProviderVisit.template(), from: BlogSpaces.settings, consistency: .linearizable)
            .compactMap { ProviderVisit($0.tuple.fields) }
    }

    /// Gives every account that is not paused the full time again.
    func restartPeriods() async throws {
        for visit in try await visits() where visit.state != .paused {
            try await database.commitIfMatched(restart(of: visit))
        }
    }

    /// Marks the people whose accounts are paused as having left. Without a provider, they could not resume.
    /// - Returns: their names.
    func dismissPaused(byOperator who: AccountName) async throws -> [AccountName] {
        var names: [AccountName] = []
        for visit in try await visits() where visit.state == .paused {
            var transaction = restart(of: visit)
            guard var account = try await database.currentAccount(visit.name), !account.hasLeft else {
                try await database.commitIfMatched(transaction)
                continue
            }
            transaction.changeStanding(of: &account) { $0.leave() }
            transaction.add(.auditEntry("left", who, account.name))
            if try await database.commitIfMatched(transaction) != nil { names.append(account.name) }
        }
        return names
    }

    /// Nothing happens if the person has just signed in.
    private func restart(of visit: ProviderVisit) -> BlogTransaction {
        BlogTransaction(
            if: .take(space: BlogSpaces.settings, .init(exactly: visit.fields)),
            [
                .write(ProviderVisit(of: visit.name, at: clock.now).fields, to: BlogSpaces.settings),
                AccountEvent.pauseComing.withdrawal(from: visit.name, key: .zero),
            ])
    }

    private func visit(of name: AccountName, _ consistency: Consistency = .linearizable) async throws -> ProviderVisit?
    {
        try await server.read(
            ProviderVisit.template(of: name), from: BlogSpaces.settings, timeout: .none, consistency: consistency
        ).tuple.flatMap { ProviderVisit($0.tuple.fields) }
    }

    // MARK: - Pausing

    /// Warns and pauses until the task is cancelled. Without linked accounts, it reads only the index.
    package func run() async {
        var isWell = true
        while await Task.pause(for: isWell ? Self.interval : Self.interval * 5) {
            guard index.isServing else { continue }
            isWell = await log.attempt(to: "pause people who have left") { try await look() } != nil
        }
    }

    func look() async throws {
        let visits = index.read { state in
            state.settings.providerVisits.values.filter { state.accounts.isActive($0.name) }
        }
        guard !visits.isEmpty, let settings = try await sessions.provider.settings() else { return }
        // Until a restore has ended, the visits may be those of an old backup.
        guard try await database.readAll(RestoreStage.layout.template(), from: BlogSpaces.settings).isEmpty else {
            return
        }
        let now = clock.now
        let due = visits.filter {
            $0.state != .paused && ![.active, $0.state].contains($0.dueState(after: settings.days, at: now))
        }
        var failure: OpenIDFailure?
        if !due.isEmpty { failure = await sessions.provider.probe(settings, within: .seconds(10)) }
        for visit in due {
            let state = failure == nil ? visit.dueState(after: settings.days, at: now) : .warned
            if state != visit.state { try await advance(visit, to: state, settings) }
        }
        try await removeTokens(of: index.read { $0.settings.providerVisits.values.filter { !$0.keys.isEmpty } })
        guard let failure else { return }
        let day = now.milliseconds / TimeSpan.days(1).milliseconds
        for admin in index.read({ $0.accounts.all.filter { $0.role == .admin && $0.standing == .active } }) {
            await database.tell(admin.name, of: .providerDown, key: day, Phrase(verbatim: failure.detail))
        }
        throw failure
    }

    private func advance(_ visit: ProviderVisit, to state: ProviderVisit.State, _ settings: ProviderSettings)
        async throws
    {
        var next = visit
        next.state = state
        let end = Phrase(verbatim: Timestamp.readable(visit.time + .days(settings.days)))
        var steps: [Transaction.Step] = [.read(space: BlogSpaces.credentials, .init(ProviderSettings.template))]
        let text: Phrase
        if state == .paused {
            let keys = SessionRecord.template(of: visit.name, kind: .key)
            next.keys = try await server.readAllPages(keys, from: BlogSpaces.sessions).compactMap(SessionRecord.init)
                .map(\.digest)
            steps.append(.auditEntry("pause", visit.name, visit.name))
            text = "Your access is paused. Open \(settings.site) and sign in through \(settings.label) once."
        } else {
            steps += AccountEvent.pauseComing.steps(toTell: visit.name, key: .zero, saying: end)
            text = AccountEvent.pauseComing.phrase(end)
        }
        let letter = Letter(subject: Phrase("Sign in to keep your access"), paragraphs: [text], path: "/login/provider")
        steps += await database.steps(toMail: letter, to: visit.name)
        // Nothing happens if the person has just signed in, or another server was first.
        let former = Transaction.Guard.take(space: BlogSpaces.settings, .init(exactly: visit.fields))
        var transaction = BlogTransaction(if: former, steps + [.write(next.fields, to: BlogSpaces.settings)])
        if state == .paused { transaction.end(.pause, of: visit.name, by: visit.name) }
        try await database.commitIfMatched(transaction)
    }

    // MARK: - Keys

    /// A sign-in adds the tokens before it ends the pause, and may fail in between.
    private func removeTokens(of paused: [ProviderVisit]) async throws {
        guard !paused.isEmpty else { return }
        let valid = Set(try await admin.allTokens(consistency: .local).map(\.digest))
        for visit in paused where visit.keys.contains(where: valid.contains) {
            for key in visit.keys { _ = try await admin.removeToken(key) }
            if try await !isPaused(visit.name) { try await addTokens(of: visit) }
        }
    }

    private func addTokens(of visit: ProviderVisit) async throws {
        guard !visit.keys.isEmpty, let account = try await database.currentAccount(visit.name) else { return }
        try await AccessCleanUp(database: database).removeRevokedTokens()
        func isInUse(_ key: TokenDigest) async throws -> Bool {
            try await server.count(SessionRecord.template(digest: key), in: BlogSpaces.sessions).count > 0
        }
        for key in visit.keys where try await isInUse(key) {
            _ = try await admin.setToken(SessionService.token(ofKey: key, account))
            // The key may have been revoked in between.
            if try await !isInUse(key) { _ = try await admin.removeToken(key) }
        }
    }
}

extension SessionService {
    package var leavers: Leavers { Leavers(sessions: self) }
}
