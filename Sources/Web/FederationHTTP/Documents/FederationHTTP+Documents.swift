import Federation
import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace
import WebBasics

/// Serves the documents of people and posts to other instances.
extension FederationHTTP {
    /// Posts on one page of an outbox.
    private static let pageLimit = 20
    /// The maximum number of replies in a post's collection. Instances that want more of a long thread also fetch the
    /// replies to the replies.
    private static let answerLimit = 200

    /// Serves documents at the URLs of people and posts to clients that ask for them. All other clients get the page.
    package func addDocuments(to routes: inout Routes) {
        for path in ["/@:user", "/users/:user"] {
            routes.onDocument(at: path, if: Self.wantsDocument) { [self] in try await person($0) }
        }
        for path in ["/@:user/:id", "/posts/:id"] {
            routes.onDocument(at: path, if: Self.wantsDocument) { [self] in try await post($0) }
        }
    }

    func addCollections(to routes: inout Routes) {
        // Everybody may fetch the instance actor. Otherwise, two instances that check all signatures would wait for
        // each other's key.
        routes.on(.get, "/actor", .discovery) { [self] _ in
            guard let site = try await documentSite(withPosts: false) else { throw Self.nothing }
            return Self.response(try await SiteDocuments(microblog: microblog, site: site).actor().json(at: site))
        }
        routes.on(.get, "/users/:user/outbox", .discovery) { [self] in try await outbox($0) }
        routes.on(.get, "/actor/outbox", .discovery) { [self] _ in
            guard let site = try await documentSite(withPosts: false) else { throw Self.nothing }
            return Self.response(OutgoingCollection.json("\(site.actor)/outbox", count: 0))
        }
        routes.on(.get, "/users/:user/featured", .discovery) { [self] in try await featured($0) }
        routes.on(.get, "/posts/:id/approvals/:token", .discovery) { [self] in try await approval($0) }
        routes.on(.get, "/posts/:id/replies", .discovery) { [self] in try await replies($0) }
        routes.on(.get, "/users/:user/followers", .discovery) { [self] context in
            try await count(context) {
                $1.followers(of: $0)
            } of: {
                $0.followers
            }
        }
        routes.on(.get, "/users/:user/followers_synchronization", .discovery) { [self] in
            try await followersAtCaller($0)
        }
        routes.on(.get, "/users/:user/following", .discovery) { [self] context in
            try await count(context) {
                $1.following(of: $0)
            } of: {
                $0.following
            }
        }
    }

    static let nothing = APIError(.notFound, "not-found", "there is no such document")

    /// Whether a client prefers a document to a page. Some instances accept pages, too, but prefer documents.
    @Sendable static func wantsDocument(accept: String) -> Bool {
        guard Documents.isWanted(accept: accept) else { return false }
        var (document, page) = (0.0, 0.0)
        for type in accept.split(separator: ",") {
            let parts = type.split(separator: ";").map { $0.filter { $0 != " " }.lowercased() }
            guard let name = parts.first else { continue }
            let weight = parts.dropFirst().first { $0.hasPrefix("q=") }.flatMap { Double($0.dropFirst(2)) } ?? 1
            if Documents.mediaTypes.contains(name) { document = max(document, weight) }
            if name == "text/html" { page = max(page, weight) }
        }
        return document > page
    }

    // MARK: - Documents

    /// - Parameter withPosts: false for documents that others still need after federation was turned off.
    /// - Returns: nil if this site serves no documents.
    /// - Throws: 503 if other instances must come back later.
    private func documentSite(withPosts: Bool) async throws -> SiteAddress? {
        switch await state() {
        case .off: return nil
        case .on(let site): return site
        case .ending(let site): return withPosts ? nil : site
        case .paused: throw APIError.busy("this server does not federate now")
        }
    }

    /// - Throws: 403 if the request is signed by an instance that an admin blocks. If the site demands signatures, also
    ///   401 for a request without a valid one; otherwise, the signature itself is not checked.
    private func checkSigner(_ context: RequestContext, at site: SiteAddress, isRequired: Bool = false) async throws {
        let host = context.signingHost
        guard !microblog.federation.isBlocked(host: host) else {
            refusals.note(host, .blocked)
            throw APIError(.forbidden, "not-allowed", "this site does not federate with yours")
        }
        guard isRequired || microblog.federation.setting?.needsSignatures == true else { return }
        // Forged requests could cause fetches for ever.
        let network = context.origin.network
        try limits.check(.refusedActivity, of: network)
        let date = context.request.headers[.date].flatMap(Timestamp.seconds(http:))
        guard let status = await signers.check(SignedRequest(context), date: date, at: site) else { return }
        do { _ = try Self.reply(status) } catch let error as APIError {
            if let reason = RefusalReason(error) { refusals.note(host, reason) }
            try limits.count(.refusedActivity, of: network)
            throw error
        }
    }

    /// Makes a document at the URL of a page. Errors are returned as JSON here, because the page's route would show
    /// them as HTML.
    /// - Parameter answer: returns nil if there is only a page.
    private func document(
        _ context: RequestContext, withPosts: Bool, _ answer: (SiteAddress) async throws -> Response?
    ) async throws -> Response? {
        do {
            guard let site = try await documentSite(withPosts: withPosts) else { return nil }
            try await checkSigner(context, at: site)
            return try await answer(site)
        } catch {
            guard let problem = error as? APIError ?? (error as? any ConvertibleToAPIError)?.apiError else {
                throw error
            }
            return problem.response
        }
    }

    private func person(_ context: RequestContext) async throws -> Response? {
        let name = AccountName(context.parameter("user"))
        guard !name.isRemote, FeedKind.split(name.text) == nil else { return nil }
        return try await document(context, withPosts: false) { site in
            // Other instances must be able to confirm a suspension.
            let account = try await account(named: name, evenIfSuspended: true)
            if microblog.access.current != .open, microblog.federation.exposure(of: account.name) == .profile {
                await microblog.log.attempt(to: "record a fetched profile") {
                    try await microblog.federation.introduce(account.name)
                }
            }
            return Self.response(
                try await SiteDocuments(microblog: microblog, site: site).person(account).json(at: site))
        }
    }

    private func post(_ context: RequestContext) async throws -> Response? {
        guard let id = TupleID(context.parameter("id")) else { return nil }
        return try await document(context, withPosts: true) { site in
            // Mastodon fetches each pinned post, and drops the pin if that fails.
            let isClosed = microblog.outbox.isClosedPin(id, for: context.signingHost)
            if isClosed { try await checkSigner(context, at: site, isRequired: true) }
            guard let status = try await microblog.outbox.publicPost(id, isSent: isClosed) else {
                // The document of a remote post is served by its own instance.
                if let uri = try await microblog.outbox.uri(of: id, at: site), site.target(of: uri) == nil {
                    return nil
                }
                throw Self.nothing
            }
            return Self.response(
                try await SiteDocuments(microblog: microblog, site: site).note(status).json(at: site),
                isPrivate: isClosed)
        }
    }

    private func featured(_ context: RequestContext) async throws -> Response {
        guard let site = try await documentSite(withPosts: true) else { throw Self.nothing }
        try await checkSigner(context, at: site)
        let name = try await account(named: AccountName(context.parameter("user"))).name
        var notes: [JSON] = []
        for pinned in try await microblog.accounts.pinned(by: name, for: nil) {
            guard let status = try await microblog.outbox.publicPost(pinned.id, isSent: false) else { continue }
            let note = try await SiteDocuments(microblog: microblog, site: site).note(status)
            // Mastodon skips an embedded `Question`.
            notes.append(note.poll == nil ? note.json(at: site) : .string(site.post(note.id)))
        }
        let closed = microblog.outbox.closedPins(of: name, for: context.signingHost)
        if !closed.isEmpty { try await checkSigner(context, at: site, isRequired: true) }
        notes += closed.map { .string(site.post($0)) }
        return Self.response(
            OutgoingCollection.json(site.featured(by: name.text), count: notes.count).adding([
                "orderedItems": .array(notes)
            ]), isPrivate: !closed.isEmpty)
    }

    private func approval(_ context: RequestContext) async throws -> Response {
        guard let site = try await documentSite(withPosts: true), let post = TupleID(context.parameter("id")) else {
            throw Self.nothing
        }
        try await checkSigner(context, at: site)
        guard let approval = try await microblog.outbox.approval(context.parameter("token"), about: post, at: site)
        else { throw Self.nothing }
        return Self.response(approval)
    }

    /// - Throws: 404 if nobody has this name, or the account is hidden or suspended; 410 if the account was deleted. After 410,
    ///   other instances forget the actor.
    private func account(named name: AccountName, evenIfSuspended: Bool = false) async throws -> Account {
        let federation = microblog.federation
        await federation.awaitIntroduction(of: name)
        if microblog.accounts.isDeleted(name), federation.exposure(of: name) != .nothing {
            throw APIError(.gone, "gone", "this account was deleted")
        }
        guard let account = microblog.accounts.account(named: name), account.standing.isShown || evenIfSuspended,
            !account.isStranger, federation.exposure(of: account.name) != .nothing
        else { throw Self.nothing }
        return account
    }

    // MARK: - Collections

    private func outbox(_ context: RequestContext) async throws -> Response {
        guard let site = try await documentSite(withPosts: true) else { throw Self.nothing }
        try await checkSigner(context, at: site)
        let name = try await account(named: AccountName(context.parameter("user"))).name
        let outbox = site.outbox(of: name.text)
        let query = try context.query(allowing: "page", "before")
        guard query["page"] != nil else {
            let count = microblog.accounts.counts(of: name, isForOutsider: true).posts
            return Self.response(OutgoingCollection.json(outbox, count: count, first: "\(outbox)?page=1"))
        }
        let before = query["before"].flatMap { TupleID($0) }
        let page = StatusPage(limit: Self.pageLimit, maxID: before)
        let list = try await microblog.timelines.statuses(.by(name, withoutBoosts: true), page, for: nil)
        let documents = SiteDocuments(microblog: microblog, site: site)
        var notes: [OutgoingNote] = []
        for status in list.statuses {
            // `publicPost` decides which posts other instances may have.
            guard let post = try await microblog.outbox.publicPost(status.id, isSent: false) else { continue }
            notes.append(try await documents.note(post))
        }
        let next = list.hasMore ? list.oldest.map { "\(outbox)?page=1&before=\($0)" } : nil
        let id = "\(outbox)?page=1\(before.map { "&before=\($0)" } ?? "")"
        return Self.response(OutgoingCollection.page(id, of: outbox, notes, next: next, at: site))
    }

    /// The public replies to a post, so that other instances can show the whole thread.
    private func replies(_ context: RequestContext) async throws -> Response {
        guard let site = try await documentSite(withPosts: true) else { throw Self.nothing }
        try await checkSigner(context, at: site)
        guard let id = TupleID(context.parameter("id")),
            let answers = try await microblog.outbox.answers(to: id, upTo: Self.answerLimit, at: site)
        else { throw Self.nothing }
        let isPage = context.query.contains { $0.name == "page" }
        return Self.response(OutgoingCollection.replies(to: id, answers, asPage: isPage, at: site))
    }

    /// An instance learns only of its own actors.
    private func followersAtCaller(_ context: RequestContext) async throws -> Response {
        guard let site = try await documentSite(withPosts: true) else { throw Self.nothing }
        try await checkSigner(context, at: site, isRequired: true)
        let name = try await account(named: AccountName(context.parameter("user"))).name
        // The caller ends each follow that the list lacks.
        try await microblog.view.catchUp(.linearizable)
        let ids = microblog.federation.followers(of: name, at: context.signingHost).sorted()
        return Self.response(
            OutgoingCollection.json(site.followersAtCaller(of: name.text), count: ids.count)
                .adding(["orderedItems": .array(ids.map { .string($0) })]), isPrivate: true)
    }

    private func count(
        _ context: RequestContext, _ id: (String, SiteAddress) -> String, of number: (AccountCounts) -> Int
    ) async throws -> Response {
        guard let site = try await documentSite(withPosts: true) else { throw Self.nothing }
        try await checkSigner(context, at: site)
        let name = try await account(named: AccountName(context.parameter("user"))).name
        let count = number(microblog.accounts.counts(of: name, isForOutsider: true))
        return Self.response(OutgoingCollection.json(id(name.text, site), count: count))
    }

    // MARK: - Responses

    /// - Parameter document: gets its context if it has none.
    /// - Parameter isPrivate: whether the document is only for the instance that signed the request.
    static func response(_ document: JSON, isPrivate: Bool = false) -> Response {
        var document = document
        if case .object(let members) = document, document["@context"] == nil {
            document = .object([Documents.context] + members)
        }
        var response = Response.json(document)
        response.headers[.contentType] = Documents.mediaType
        if isPrivate { response.headers[.cacheControl] = "private, no-store" }
        return response
    }
}
