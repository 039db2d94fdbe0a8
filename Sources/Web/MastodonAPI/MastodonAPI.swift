import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleJSON
import TupleSpace
import WebBasics

/// The Mastodon client API, as far as its clients use it. See docs/programming/mastodon-api.md.
package struct MastodonAPI: Sendable {
    let microblog: Microblog
    let limits: RequestLimits
    let passwords: PasswordGuard
    let openRequests: OpenRequests
    let streams: MastodonStreams
    let heartbeat: Duration
    let avatars = AvatarCache()
    private let responseCache = ResponseCache<Response>()
    private let sessionCache = ResponseCache<Response>()

    package init(
        microblog: Microblog, limits: RequestLimits, passwords: PasswordGuard, openRequests: OpenRequests,
        streams: MastodonStreams, heartbeat: Duration
    ) {
        self.microblog = microblog
        self.limits = limits
        self.passwords = passwords
        self.openRequests = openRequests
        self.streams = streams
        self.heartbeat = heartbeat
    }

    package var routes: Routes {
        var routes = Routes(.app)
        addInstance(to: &routes)
        addDiscovery(to: &routes)
        addAccounts(to: &routes)
        addSignUp(to: &routes)
        addStatuses(to: &routes)
        addThreads(to: &routes)
        addQuotes(to: &routes)
        addEmbedding(to: &routes)
        addPolls(to: &routes)
        addScheduledStatuses(to: &routes)
        addConversations(to: &routes)
        addTimelines(to: &routes)
        addLists(to: &routes)
        addFilters(to: &routes)
        addFeatured(to: &routes)
        addCollections(to: &routes)
        addModeratedAccounts(to: &routes)
        addModeratedReports(to: &routes)
        addModeratedSite(to: &routes)
        addMedia(to: &routes)
        addAvatars(to: &routes)
        addStreaming(to: &routes)
        addNotifications(to: &routes)
        addMarkers(to: &routes)
        addOAuth(to: &routes)
        addPush(to: &routes)
        addFollowRequests(to: &routes)
        addDomainBlocks(to: &routes)
        addKeys(to: &routes)
        return routes
    }

    // MARK: - One request

    /// A request with its sender and its parameters.
    struct Call: Sendable {
        let context: RequestContext
        let parameters: Parameters
        /// Nil if nobody is signed in.
        let user: SignedInUser?
        let entities: Entities
        let microblog: Microblog

        /// The user as whom posts are read. An application without the right to do that sees only what everybody sees.
        var reader: Reader? { user.flatMap { $0.session.scopes.allow("read:statuses") ? $0.reader : nil } }

        /// - Throws: 401 if nobody is signed in, 422 if the application sends its own token, 403 if the user did not
        ///   give it this right.
        func user(_ scope: String) throws -> SignedInUser {
            guard context.application == nil else {
                throw APIError(.unprocessableContent, "no-user", "This method requires an authenticated user")
            }
            guard let user else { throw APIError.unauthorized("unauthorized", "The access token is invalid") }
            guard user.session.scopes.allow(scope) else {
                throw APIError(.forbidden, "scope", "This action is outside the authorized scopes")
            }
            return user
        }

        /// Reads an id from the path. Programs for Ruby on Rails may add the format that they want: `7.json`.
        func id(_ name: String = "id") throws -> TupleID {
            let text = context.parameter(name)
            guard let id = TupleID(text.hasSuffix(".json") ? String(text.dropLast(5)) : text) else {
                throw APIError.noRecord
            }
            return id
        }

        func account() throws -> Account {
            guard let account = microblog.accounts.account(try id()) else { throw APIError.noRecord }
            return account
        }

        /// Responds with JSON. Clients expect this of every route, also of `DELETE`.
        func respond(_ json: JSON, _ headers: HTTPFields = [:]) -> Response {
            var response = Response.json(json)
            if !headers.isEmpty { response.headers.append(contentsOf: headers) }
            context.caller.allowance?.add(to: &response.headers)
            return response
        }

        /// Adds the addresses of the next and previous page.
        /// - Parameter hasOlder: whether there is a next page. Some clients follow `next` until there is none.
        func respond<ID: CustomStringConvertible>(_ items: [JSON], oldest: ID?, newest: ID?, hasOlder: Bool) -> Response {
            respond(.array(items), oldest: oldest, newest: newest, hasOlder: hasOlder)
        }

        func respond<ID: CustomStringConvertible>(_ page: JSON, oldest: ID?, newest: ID?, hasOlder: Bool) -> Response {
            let next = hasOlder ? oldest.map { "max_id=\($0)" } : nil
            return respond(page, next: next, previous: newest.map { "min_id=\($0)" })
        }

        /// The same for lists that are counted from their beginning, such as trends.
        /// - Parameters:
        ///   - items: one more than the page has, if there is a next page.
        ///   - name: the member that has the list, or nil if the response is only the list.
        func respond(_ items: [JSON], limit: Int, named name: String? = nil) -> Response {
            let page = JSON.array(Array(items.prefix(limit)))
            return respond(
                name.map { .object([.init($0, page)]) } ?? page,
                next: items.count > limit ? "offset=\(offset + limit)" : nil,
                previous: offset >= limit ? "offset=\(offset - limit)" : nil)
        }

        /// - Parameter next: the query with which the next page begins. Its link comes first, because some clients look only there.
        /// - Parameter previous: the query with which the previous page begins.
        private func respond(_ page: JSON, next: String?, previous: String?) -> Response {
            let places = ["max_id", "min_id", "since_id", "offset"]
            let otherParameters = context.query.filter { !places.contains($0.name) }
                .map { "\(PercentCoding.encode($0.name))=\(PercentCoding.encode($0.value))&" }.joined()
            let links = [(next, "next"), (previous, "prev")].compactMap { index, name in
                index.map { "<\(entities.origin)\(context.path)?\(otherParameters)\($0)>; rel=\"\(name)\"" }
            }
            return respond(page, links.isEmpty ? [:] : [.link: links.joined(separator: ", ")])
        }

        var offset: Int { min(max(parameters.hint("offset") ?? 0, 0), 10_000) }
    }

    typealias Answer = @Sendable (Call) async throws -> Response

    /// - Parameter withAnyToken: whether the response is public, so that even an invalid token is accepted.
    func on(
        _ routes: inout Routes, _ method: HTTPRequest.Method, _ pattern: String,
        upTo limit: Int = GatewayLimits.formBytes, withAnyToken: Bool = false, by threads: Routes.Threads? = nil,
        _ answer: @escaping Answer
    ) {
        for method in Self.methods(like: method) {
            routes.on(method, pattern, by: threads) { context in
                guard withAnyToken || !context.showsUnknownToken else { throw APIError.invalidToken }
                return try await Self.inLanguage(of: context) {
                    let parameters = try await Parameters.read(context, upTo: limit)
                    guard !withAnyToken, method != .get, let token = parameters["access_token"], !token.isEmpty,
                        context.applicationToken.isEmpty
                    else { return try await answer(call(context, parameters)) }
                    return try await answer(call(try await signIn(context, by: token), parameters))
                }
            }
        }
    }

    /// Mastodon takes both PUT and PATCH for each change.
    static func methods(like method: HTTPRequest.Method) -> [HTTPRequest.Method] {
        method == .put || method == .patch ? [.put, .patch] : [method]
    }

    /// Applies a token in the body (RFC 6750, 2.2). The request was admitted before that was read, and has counted for its address.
    private func signIn(_ context: RequestContext, by token: String) async throws -> RequestContext {
        guard let user = try await microblog.sessions.user(showing: token) else { throw APIError.invalidToken }
        if user.role != .admin { try limits.count(.account, of: user.name.text) }
        var context = context
        context.caller.identity = BlogCaller.user(user)
        return context
    }

    /// A route for users. The user's right is checked after the body has been read.
    /// - Parameter scope: the right that the user must have given to the app.
    /// - Parameter kind: the kind of requests with which this one is counted, in addition to all others of the user.
    func on(
        _ routes: inout Routes, _ method: HTTPRequest.Method, _ pattern: String, needs scope: String,
        costs kind: RequestLimits.Kind? = nil, by threads: Routes.Threads? = nil,
        _ answer: @escaping @Sendable (Call, SignedInUser) async throws -> Response
    ) {
        on(&routes, method, pattern, by: threads) { call in
            let user = try call.user(scope)
            if let kind, user.role != .admin { try limits.count(kind, of: user.name.text) }
            return try await answer(call, user)
        }
    }

    /// Translates error messages into the language of the request, if there is a translation, because apps show them to people.
    static func inLanguage(of context: RequestContext, _ answer: () async throws -> Response) async throws -> Response {
        do {
            return try await answer()
        } catch {
            let problem = (error as? any ConvertibleToAPIError)?.apiError
            let say = Languages.best(for: context.request.headers[.acceptLanguage] ?? "")
            guard say.code != Languages.english.code, var problem, let phrase = problem.phrase else { throw error }
            problem.message = say(phrase.sentence)
            throw problem
        }
    }

    /// Adds a route whose response is the same for everybody who is not signed in. The response is cached until
    /// something changes: once for all of them, and for each session.
    func onCached(_ routes: inout Routes, _ pattern: String, _ answer: @escaping Answer) {
        on(&routes, .get, pattern, by: .shared) { call in
            if let user = call.user {
                return try await caching(for: user, call) { call in
                    try await call.context.amongReaders { _ in try await answer(call) }
                }
            }
            guard call.context.application == nil else {
                return try await call.context.amongReaders { _ in try await answer(call) }
            }
            return try await caching(in: responseCache, call) { call, known in
                try await call.context.amongReaders { context in
                    // After a change, many requests arrive at once. The first one makes the response for all.
                    if let known = known() { return known }
                    return try await answer(self.call(context, call.parameters))
                }
            }
        }
    }

    /// Returns the response that the same session got before, if nothing has changed since.
    func caching(for user: SignedInUser, _ call: Call, _ answer: Answer) async throws -> Response {
        try await caching(in: sessionCache, call, for: user.session.digest) { call, _ in try await answer(call) }
    }

    /// Adds a personal list that apps poll. Its response is cached until the index changes, and made on the readers' threads.
    func onPolled(
        _ routes: inout Routes, _ pattern: String, needs scope: String,
        _ answer: @escaping @Sendable (Call, SignedInUser) async throws -> Response
    ) {
        on(&routes, .get, pattern, needs: scope, by: .shared) { call, user in
            try await caching(for: user, call) { call in
                try await call.context.amongReaders { _ in try await answer(call, user) }
            }
        }
    }

    /// - Parameters:
    ///   - session: the only session that may get the response again; nil if everybody may.
    ///   - answer: makes the response. Its second parameter looks for a response once more.
    private func caching(
        in cache: ResponseCache<Response>, _ call: Call, for session: TokenDigest? = nil,
        _ answer: (Call, () -> Response?) async throws -> Response
    ) async throws -> Response {
        var context = call.context
        // `left` belongs to this request alone, so it must not get into the cache.
        let left = context.caller.allowance
        context.caller.allowance = nil
        let (address, revision) = (AnswerAddress(context, session: session), microblog.view.revision)
        // A client that names a consistency wants the current state, and not a cached response.
        let isCurrent = call.parameters["consistency"] != nil
        // The address does not have the parameters in a body.
        guard call.parameters.values.count == context.query.count || !context.hasJSONBody else {
            return try await answer(call) { nil }
        }
        let known = { isCurrent ? nil : cache.answer(at: address, revision: revision) }
        var response: Response
        if let known = known() {
            response = known
        } else {
            response = try await answer(self.call(context, call.parameters), known)
            let bytes = response.body.contentLength ?? 0
            // A long thread takes megabytes, and each session would have a copy.
            if session == nil || bytes <= 256 << 10 {
                cache.keep(response, bytes: bytes, at: address, revision: revision)
            }
        }
        left?.add(to: &response.headers)
        return response
    }

    func call(_ context: RequestContext, _ parameters: Parameters) -> Call {
        let user = context.user
        return Call(
            context: context, parameters: parameters, user: user,
            entities: Entities(
                microblog: microblog, cache: streams.cache, origin: context.origin.baseURL, reader: user?.reader,
                knowsBlur: user?.knowsBlur ?? true, languages: context.request.headers[.acceptLanguage] ?? ""),
            microblog: microblog)
    }
}

extension APIError {
    static let invalidToken = APIError.unauthorized("invalid-token", "The access token is invalid")
    static let noRecord = APIError(.notFound, "not-found", "Record not found")

    static func invalid(_ why: String) -> APIError {
        APIError(.unprocessableContent, "invalid", "Validation failed: \(why)")
    }
}

extension HTTPField.Name {
    static let link = HTTPField.Name("Link")!
}
