import Localization
import WebBasics
import HTTPServer
import HTTPMessages
import Microblog
import TupleSpace

/// Counts requests, and refuses forms of other sites and visitors of a closed site, at a place that all requests pass. So no route is forgotten.
package final class RequestAdmission: Sendable {
    package let microblog: Microblog
    package let sessions: WebSessions
    package let limits: RequestLimits
    package let accounts: AccountPresence
    private let tokenNames = TokenNames()

    package init(microblog: Microblog, sessions: WebSessions, limits: RequestLimits, accounts: AccountPresence) {
        self.microblog = microblog
        self.sessions = sessions
        self.limits = limits
        self.accounts = accounts
    }

    /// - Throws: 403 for a form of another site; 429 if the caller has sent too many requests; 401 if a page of another site uses the tuplespace with an
    ///   unknown token.
    package func admit(_ context: RequestContext) async throws -> Caller {
        if !microblog.view.isServing, RouteNeed(context.request.method, context.path) == .nothing {
            return try await stranger(context)
        }
        let stage = try await restoreStage(context)
        var caller = try await counted(context)
        RequestScope.note(caller: caller.identity?.userName ?? context.origin.network)
        if stage == .awaitsAdmin { try await checkIsAdmin(context) }
        guard caller.identity?.userName == nil, try await needsMember(context) else { return caller }
        if !context.options.isForPrograms, let user = try await sessions.user(context) {
            caller.identity = BlogCaller.user(user)
        } else if !VisitorRoutes.contains(context.request.method, context.pattern) {
            if case .programToken? = caller.identity as? BlogCaller { throw APIError.programToken }
            throw Self.refusal(ofVisitor: context)
        }
        return caller
    }

    /// Admits a request without a look at the site's data, so that operators can examine a server that does not serve.
    private func stranger(_ context: RequestContext) async throws -> Caller {
        if context.request.method == .post { try OriginCheck.check(context) }
        if context.options.counting == .byToken { try await checkOtherSite(context) }
        return Caller(name: context.origin.network)
    }

    /// Waits some seconds for a restore to finish. This comes before the caller is identified, because the restore may end their session.
    /// - Returns: nil if the site is open, or the route works during a restore.
    private func restoreStage(_ context: RequestContext) async throws -> RestoreStage? {
        if microblog.restoring.isKnownToBeOver { return nil }
        let (method, pattern) = (context.request.method, context.pattern)
        let isOpen = VisitorRoutes.staysOpen(afterRestore: method, pattern)
        if isOpen, method == .get || method == .head { return nil }
        if microblog.view.state == .starting {
            // A server that cannot read its tuples yet must not pass for one without accounts. It may find a leader a moment later.
            do { _ = try await microblog.accounts.hasAccounts() } catch {
                if (error as? Failure)?.code == .noLeader { throw error }
            }
        }
        guard await accounts.hasAny() else { return nil }
        for _ in 0..<50 {
            let stage = try await microblog.restoring.stage()
            guard stage == .running else { return isOpen ? nil : stage }
            try await Task.sleep(for: .milliseconds(100))
        }
        throw BlogError.restoring
    }

    /// Lets only admins' browsers use a site that awaits its admin, and leads them to the page that opens it.
    private func checkIsAdmin(_ context: RequestContext) async throws {
        guard !context.options.isForPrograms else { throw BlogError.awaitsReopening }
        // The account's role counts, because an admin may first have to add a second factor.
        guard try await sessions.user(context)?.account.role == .admin else { throw BlogError.awaitsReopening }
        if context.path == "/" { throw ResponseInstead(.redirect("/admin/backups")) }
    }

    private func needsMember(_ context: RequestContext) async throws -> Bool {
        // Health checks and files must answer, however busy the index is.
        if context.options.counting == .nothing || context.options.isSameForAll,
            VisitorRoutes.contains(context.request.method, context.pattern)
        {
            return false
        }
        if context.options.counting == .byToken {
            // The tuplespace itself refuses unknown tokens.
            guard !context.request.headers.contains(.authorization), await accounts.hasAny() else { return false }
        }
        return try await microblog.access.confirmClosed()
    }

    /// Leads people to the sign-in page. The response is the same whether or not the requested person or post exists.
    private static func refusal(ofVisitor context: RequestContext) -> any Error {
        guard !context.options.isForPrograms, [.get, .head].contains(context.request.method) else {
            return BlogError(.signedOut, "This site is for members only. Sign in first.")
        }
        let back = context.path + (context.request.uri.query.map { "?\($0)" } ?? "")
        return ResponseInstead(.redirect(context.path == "/" ? "/about" : "/login?back=\(PercentCoding.encode(back))"))
    }

    private func counted(_ context: RequestContext) async throws -> Caller {
        // Pages accept cookies, which some browsers also send with the forms of other sites. Check this first, so that such forms do not use up the
        // person's limit.
        if !context.options.isForPrograms, context.request.method == .post { try OriginCheck.check(context) }
        switch context.options.counting {
        case .byToken:
            let caller = try await program(context)
            try await checkOtherSite(context)
            return caller
        case .byAccount: return try await application(context)
        case .byAddress:
            let network = context.origin.network
            return Caller(name: network, allowance: try limits.count(.any, of: network))
        case .forms: return try await page(context)
        case .nothing: return Caller(name: context.origin.network)
        }
    }

    /// Admits a request to the pages. Reading them has no limit.
    private func page(_ context: RequestContext) async throws -> Caller {
        let network = context.origin.network
        guard context.request.method == .post, await accounts.hasAny() else { return Caller(name: network) }
        let user = try await sessions.user(context)
        let name = user?.name.text ?? network
        // Admins have no limit, because they may have to work in bulk.
        if user?.role != .admin { try limits.count(.form, of: name) }
        return Caller(name: name, identity: user.map(BlogCaller.user))
    }

    /// Admits a request to the tuplespace's interfaces. It counts nobody before there are accounts: queues and locks ask thousands of times a second.
    private func program(_ context: RequestContext) async throws -> Caller {
        guard await accounts.hasAny() else { return Caller() }
        // A client that makes up tokens counts as a stranger with each of them.
        if case .token(let digest)? = try? context.credential(), let name = await countedName(of: digest) {
            try limits.count(.program, of: name)
            return Caller(name: name, token: digest.text)
        }
        let network = context.origin.network
        try limits.count(.stranger, of: network)
        return Caller(name: network)
    }

    /// All keys of a member count together. Each token of an admin, or from an operator, counts by itself.
    /// - Returns: nil if the token is unknown.
    private func countedName(of digest: TokenDigest) async -> String? {
        if let name = tokenNames[digest] { return name }
        guard await isKnown(digest) else { return nil }
        // If this server cannot read now, the request itself gets that error.
        let owner = try? await microblog.sessions.owner(ofKey: digest)
        let name =
            owner.flatMap { microblog.accounts.account(named: $0)?.role == .admin ? nil : $0.text } ?? digest.text
        tokenNames.set(name, for: digest)
        return name
    }

    /// A page of another site may read every response to a request with a token, so the token must be valid.
    private func checkOtherSite(_ context: RequestContext) async throws {
        guard context.request.headers.contains(.origin), case .token(let digest) = try context.credential(),
            !(await isKnown(digest))
        else { return }
        // This server may not know the token yet, so ask the whole cluster.
        try await ask(as: digest, .linearizable)
    }

    private func isKnown(_ digest: TokenDigest) async -> Bool {
        do throws(Failure) {
            try await ask(as: digest, .local)
            return true
        } catch {
            return error.code != .unknownToken
        }
    }

    private func ask(as digest: TokenDigest, _ consistency: Consistency) async throws(Failure) {
        _ = try await microblog.store.acting(as: .token(digest)).ask(
            .policy(space: ""), consistency: consistency)
    }

    /// Admits a request to the Mastodon API.
    private func application(_ context: RequestContext) async throws -> Caller {
        let token = context.applicationToken
        if !token.isEmpty, let user = microblog.sessions.knownUser(by: Secret.digest(token)) {
            return Caller(name: user.name.text, allowance: try count(user), identity: BlogCaller.user(user))
        }
        let network = context.origin.network
        // Count first, because looking for an unknown token costs a question to the cluster.
        let left = try limits.count(.any, of: network)
        var caller = Caller(name: await accounts.hasAny() ? network : nil, allowance: left)
        if token.hasPrefix(ClientApplication.ownTokenPrefix) {
            let id = String(token.dropFirst(ClientApplication.ownTokenPrefix.count))
            let application = ClientApplication(id: id, try await microblog.secrets.first())
            caller.identity = application.map(BlogCaller.application) ?? BlogCaller.unknownToken
        } else if !token.isEmpty {
            if let user = try await microblog.sessions.user(showing: token) {
                // The user signed in a moment ago, so the address is not to blame.
                limits.forgive(.any, of: network)
                return Caller(name: user.name.text, allowance: try count(user), identity: BlogCaller.user(user))
            }
            let isProgram = await microblog.programAccess.isToken(token)
            caller.identity = isProgram ? BlogCaller.programToken : BlogCaller.unknownToken
        }
        return caller
    }

    /// Counts the requests of each phone, desktop and browser by itself, and all of them together.
    private func count(_ user: SignedInUser) throws -> RequestLimits.Allowance {
        guard user.role != .admin else { return .all(.token) }
        try limits.count(.account, of: user.name.text)
        return try limits.count(.token, of: user.session.digest.text)
    }
}

extension RequestContext {
    /// The token by which an app says for whom it asks; empty if it sends none.
    package var applicationToken: String {
        let shown = request.headers[.authorization].map { field in
            String(Substring(field.utf8.drop { $0 != UInt8(ascii: " ") }.dropFirst()))
        }
        let named = shown ?? query.first { $0.name == "access_token" }?.value
        // Scripts in browsers cannot set any header of a WebSocket except this one.
        return named ?? (asksForWebSocket ? webSocketProtocol : nil) ?? ""
    }
}
