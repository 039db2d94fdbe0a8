import Base64Coding
import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import Sodium
import TupleSpace

/// A new session, with the secret that its browser or application must send from then on.
package struct NewSession: Sendable {
    package var user: SignedInUser
    package var secret: String
}

/// How somebody has earned a session. Every session names its way, so that none escapes the provider's rules.
enum SignInWay {
    /// A password, a passkey or a mailed link. The same transaction can link the account to the provider.
    case own(linking: ProviderArrival?)
    /// It is fresh if the provider was told to ask again, and did not just recognize the browser.
    case provider(isFresh: Bool)
    /// Another session has authorized an app or a key.
    case grant

    /// Anybody who borrows a browser that the provider recognizes can sign in there.
    var allowsSensitiveActions: Bool { if case .provider(let isFresh) = self { isFresh } else { true } }
}

extension SessionService {
    /// Signs in with name and password: a browser, or an application in which the user has just signed up.
    /// - Returns: the session with its secret.
    /// - Throws: `codeNeeded` if the account has a second factor: see `beginSignIn`.
    package func signIn(
        name: AccountName, password: String, application: String, as kind: SessionRecord.Kind = .browser,
        scopes: Scopes = .all
    ) async throws -> NewSession {
        let proof = try await checkPassword(password, of: name)
        let steps = try await authorization(by: proof, code: nil, for: kind)
        guard kind != .browser else {
            return try await openBrowser(proof, by: .own(linking: nil), application: application, asking: steps)
        }
        return try await open(
            proof.account, kind, by: .own(linking: nil), application: application, scopes: scopes,
            asking: [proof.step] + steps)
    }

    /// Signs in the browser that has just created an account without a password.
    /// - Parameter key: see `PasswordHash(unsetBy:)`.
    package func signIn(asNew name: AccountName, key: String, byProvider: Bool = false, application: String)
        async throws -> NewSession
    {
        guard let proof = try await proof(ofOwnerOf: name), PasswordHash(proof.password) == PasswordHash(unsetBy: key),
            clock.now < clock.time(of: proof.account.id) + BlogLimits.ticketLifetime
        else { throw BlogError.wrongPassword }
        let way: SignInWay = byProvider ? .provider(isFresh: false) : .own(linking: nil)
        let factors = try await secondFactors.factors(of: name)
        guard !factors.areOn else { throw BlogError.wrongPassword }
        return try await openBrowser(proof, by: way, application: application, asking: [factors.unchanged])
    }

    /// Makes a key for programs. It is also valid at the tuplespace's own interfaces, until it is revoked.
    /// - Parameter code: the second factor, if the account has one.
    package func makeKey(name: AccountName, password: String, code: String? = nil, application: String) async throws
        -> NewSession
    {
        let proof = try await checkPassword(password, of: name)
        let steps = try await authorization(by: proof, code: code, for: .key)
        return try await makeKey(proof, by: .own(linking: nil), application: application, asking: steps)
    }

    /// The same for somebody who is signed in on the pages.
    package func makeKey(for user: SignedInUser, _ proof: IdentityProof, application: String) async throws -> NewSession
    {
        if user.lacksSecondFactor { throw BlogError.staffNeedFactor }
        let session = SessionRecord.template(digest: user.session.digest, of: user.name)
        return try await makeKey(
            proof, by: .grant, application: application, asking: [.read(space: BlogSpaces.sessions, .init(session))])
    }

    static func token(ofKey digest: TokenDigest, _ account: Account) -> TokenRecord {
        TokenRecord(
            digest: digest, user: account.name.text, roles: account.role == .user ? [] : [account.role.rawValue])
    }

    private func makeKey(
        _ proof: IdentityProof, by way: SignInWay, application: String, asking steps: [Transaction.Step]
    ) async throws -> NewSession {
        let (account, secret) = (proof.account, Secret())
        try await AccessCleanUp(database: database).removeRevokedTokens()
        // Add the token first, while nobody has its secret. If the account loses its rights after this, the token is found and removed. If it lost
        // them before, no session is opened.
        _ = try await admin.setToken(Self.token(ofKey: secret.digest, account))
        do {
            return try await open(
                account, .key, by: way, application: application, secret: secret, asking: [proof.step] + steps)
        } catch {
            await log.attempt(to: "remove an unused token") { try await admin.removeToken(secret.digest) }
            throw error
        }
    }

    /// Ends every sign-in of a browser.
    /// - Throws: for a suspended account, the refusal with its pass.
    func openBrowser(_ proof: IdentityProof, by way: SignInWay, application: String, asking steps: [Transaction.Step])
        async throws -> NewSession
    {
        var steps = [proof.step] + steps
        let secret = Secret()
        guard proof.account.standing == .active else {
            throw try await identity.refusal(ofLockedOut: proof, after: steps)
        }
        if way.allowsSensitiveActions {
            steps += RecentSignIn.steps(
                toRecord: proof.account.name, secret.digest, salt: proof.salt, for: BlogLimits.recentSignIn)
        }
        let hasPassword = PasswordHash(proof.password)?.isSet == true
        let lifetime = hasPassword ? nil : try await browserLifetime(of: proof.account.name)
        return try await open(
            proof.account, .browser, by: way, application: application, secret: secret, lasting: lifetime, asking: steps
        )
    }

    /// Opens a session for an account, unless the account has changed since it was read.
    /// - Parameters:
    ///   - guarded: something that can be used only once, such as a code.
    ///   - steps: further steps that must succeed in the same transaction.
    func open(
        _ account: Account, _ kind: SessionRecord.Kind, by way: SignInWay, application: String, scopes: Scopes = .all,
        origin: String = "",
        secret: Secret = Secret(), lasting lifetime: TimeSpan? = nil, authorizedBy guarded: Transaction.Guard = .always,
        asking steps: [Transaction.Step] = []
    ) async throws -> NewSession {
        try scopes.checkSize()
        let admission = try await leavers.admission(of: account, by: way)
        let replaced = try await SessionQuota(database: database).admit(kind, of: account.name)
        var record = SessionRecord(
            digest: secret.digest, name: account.name, kind: kind,
            application: SessionRecord.shortened(application: application),
            scopes: scopes, origin: origin)
        let same = Account.template(of: account, as: account.role)
        var transaction = BlogTransaction(
            if: guarded, [.read(space: BlogSpaces.accounts, .init(same))] + steps + admission.steps
        )
        .charged(to: account.name).essential
        transaction.add(.auditEntry("sign-in", account.name, kind.rawValue, record.application))
        let lease = lifetime.map { Timeout.lasting($0) } ?? record.lease
        let written = transaction.add(.write(record.fields, to: BlogSpaces.sessions, lease: lease))
        do {
            guard let receipt = try await database.submit(transaction) else { throw Self.usedCode }
            record.id = try receipt.id(of: written)
        } catch let failure as Failure where failure.code == .statementFailed {
            throw BlogError(.notAllowed, "This account has just been changed. Sign in again.")
        }
        if let paused = admission.resumed { try await leavers.finishResuming(paused) }
        if let replaced { await log.attempt(to: "sign out the oldest browser") { try await end(replaced) } }
        return NewSession(user: SignedInUser(account: account, session: record), secret: secret.text)
    }

    /// The user whose session has a token with this digest, if this server knows of it. It never asks the cluster.
    package func knownUser(by digest: TokenDigest) -> SignedInUser? { index.user(by: digest) }

    /// The user whose session has this secret, or nil if there is no such session.
    package func user(showing secret: String) async throws -> SignedInUser? {
        guard (16...256).contains(secret.utf8.count) else { return nil }
        let digest = Secret.digest(secret)
        if let known = index.user(by: digest) { return known }
        // The session may be so new that this server's index does not know it.
        let template = SessionRecord.template(digest: digest)
        let found = try await server.read(
            template, from: BlogSpaces.sessions, timeout: .none, consistency: .linearizable
        ).tuple
        if found == nil { try checkApproval(ofToken: digest) }
        guard let record = found.flatMap(SessionRecord.init),
            let account = try await database.currentAccount(record.name),
            account.standing == .active
        else { return nil }
        try await leavers.checkIsNotPaused(account.name)
        let lacksFactor = record.kind == .browser ? try await secondFactors.isMissing(for: account) : false
        return SignedInUser(account: account, session: record, lacksSecondFactor: lacksFactor)
    }

    /// The user's sessions, newest first.
    package func sessions(of user: SignedInUser) async throws -> [SessionRecord] {
        var found: [StoredTuple] = []
        // Many sessions of one kind must not hide the others.
        for kind in [SessionRecord.Kind.browser, .application, .key] {
            found += try await server.readAll(
                SessionRecord.template(of: user.name, kind: kind), from: BlogSpaces.sessions,
                page: Page(limit: BlogLimits.sessionsPerKind, order: .newest)
            ).tuples
        }
        return found.sorted { $0.id > $1.id }.compactMap(SessionRecord.init)
    }

    /// The member who made a key; nil for a token that an operator has made.
    package func owner(ofKey digest: TokenDigest) async throws -> AccountName? {
        try await server.read(
            SessionRecord.template(digest: digest), from: BlogSpaces.sessions, timeout: .none, consistency: .local
        ).tuple.flatMap(SessionRecord.init)?.name
    }

    /// - Returns: false if the user has no such session.
    package func endSession(_ id: TupleID, of user: SignedInUser) async throws -> Bool {
        guard let record = try await sessions(of: user).first(where: { $0.id == id }) else { return false }
        try await end(record)
        return true
    }

    package func signOut(_ user: SignedInUser) async throws { try await end(user.session) }

    /// Ends the session whose secret has this digest, or removes the token if there is no such session.
    package func endSession(_ digest: TokenDigest) async throws {
        if let record = index.read({ $0.accounts.session(for: digest) }) { return try await end(record) }
        _ = try await admin.removeToken(digest)
    }

    private func end(_ record: SessionRecord) async throws {
        try await database.commitIfMatched(BlogTransaction(ending: record))
    }

    /// Ends the user's other sessions, their tokens, and the codes for applications.
    @discardableResult
    package func signOutEverywhere(but user: SignedInUser) async throws -> Revocation {
        let transaction = BlogTransaction(for: user).ending(.signOutEverywhere, of: user.name, by: user.name)
        return try await database.commit(transaction.essential).ended.revocation
    }

    // MARK: - Applications that act for somebody (RFC 6749)

    /// - Returns: the code that the application exchanges for a token: once, within ten minutes.
    package func grant(_ grant: ApplicationGrant, by user: SignedInUser) async throws -> String {
        if user.lacksSecondFactor { throw BlogError.staffNeedFactor }
        try grant.scopes.checkSize()
        let quota = SessionQuota(database: database)
        // The user reads this refusal, but an app may not show the one that it gets for the code.
        _ = try await quota.admit(.application, of: user.name)
        let code = Secret(prefix: "")
        let fields = AuthorizationCode(for: grant, by: user.name).fields(digest: code.digest)
        var transaction = try await BlogTransaction(for: user, atLeast: .user, quota.steps(toAdmitCodeOf: user.name))
        transaction.add(.write(fields, to: BlogSpaces.sessions, lease: .lasting(BlogLimits.codeLifetime)))
        try await database.commit(transaction.essential)
        return code.text
    }

    private static let usedCode = BlogError(.notAllowed, "This code is wrong or has expired.")

    /// - Parameter verifier: the text from which the challenge was made; nil if the application has proved its identity by its secret.
    /// - Throws: `notAllowed` if the code is another application's, expired or used. If it was used, the session that it opened ends.
    package func redeem(
        _ code: String, client: String, redirect: String, verifier: String?, hasShownSecret: Bool
    ) async throws -> NewSession {
        let digest = Secret.digest(code).text
        let template = AuthorizationCode.layout.template([.digest: .string(digest)])
        let found = try await database.read(template, from: BlogSpaces.sessions, lasting: BlogLimits.codeLifetime)
        guard let issued = AuthorizationCode(found) else {
            try await takeBack(whatWasGivenFor: digest)
            throw Self.usedCode
        }
        let grant = issued.grant
        let isRight =
            grant.challenge.isEmpty
            ? hasShownSecret : verifier.map { Base64URL.encode(SHA256.hash($0)) == grant.challenge } ?? false
        guard isRight, grant.client == client, grant.redirect == redirect,
            let account = try await database.currentAccount(issued.user)
        else {
            // A wrong attempt uses up the code.
            _ = try await server.takeAll(template, from: BlogSpaces.sessions, page: Page(limit: 1))
            throw Self.usedCode
        }
        do {
            // The transaction that opens the session takes the code. So signing out everywhere ends either the code or the session.
            return try await open(
                account, .application, by: .grant, application: grant.application, scopes: grant.scopes, origin: digest,
                authorizedBy: .take(space: BlogSpaces.sessions, .init(template)))
        } catch let problem as BlogError where problem == Self.usedCode {
            try await takeBack(whatWasGivenFor: digest)
            throw problem
        }
    }

    private func takeBack(whatWasGivenFor digest: String) async throws {
        let template = SessionRecord.layout.template([.origin: .string(digest)])
        for stored in try await server.readAllPages(template, from: BlogSpaces.sessions) {
            if let record = SessionRecord(stored) { try await end(record) }
        }
    }

    /// Whether the user's session still has all the rights that it had, as far as this server's index knows.
    package func keepsRights(_ user: SignedInUser) -> Bool {
        guard let now = index.user(by: user.session.digest) else { return false }
        return now.role >= user.role && (now.reader.hearsOfReports || !user.reader.hearsOfReports)
    }

    /// Whether the session works, once the index has everything that the cluster, or only this server, has applied.
    package func isSignedIn(_ user: SignedInUser, _ consistency: Consistency = .linearizable) async -> Bool {
        await log.attempt(to: "check a session") { try await database.catchUp(consistency) } != nil
            && index.user(by: user.session.digest) != nil
    }
}
