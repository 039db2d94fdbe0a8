import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// The table to which the areas add their routes.
///
/// Each method wraps a handler in the steps that its kind of route needs: it reads the parameters, checks the token and
/// its scope, consults the cache, and translates errors. So a handler runs only for a caller who may use its route.
struct APIRoutes {
    typealias Answer = @Sendable (Call) async throws -> Response
    typealias UserAnswer = @Sendable (Call, SignedInUser) async throws -> Response

    /// Routes that follow none of the API's conventions, such as files, are added here directly.
    var table = Routes(.app)
    private let authorizer: Authorizer
    private let cache: CallCache
    private let sources: EntitySources

    init(parts: APIParts) {
        authorizer = Authorizer(parts: parts)
        sources = parts.sources
        cache = parts.cache
    }

    /// - Parameter withAnyToken: whether the response is public, so that even an invalid token is accepted.
    mutating func on(
        _ method: HTTPRequest.Method, _ pattern: String,
        upTo limit: Int = GatewayLimits.formBytes, withAnyToken: Bool = false, by threads: Routes.Threads? = nil,
        _ answer: @escaping Answer
    ) {
        for method in Self.methods(like: method) {
            table.on(method, pattern, by: threads) { [authorizer, sources] context in
                guard withAnyToken || !context.showsUnknownToken else { throw APIError.invalidToken }
                guard withAnyToken || !context.showsProgramToken else { throw APIError.programToken }
                return try await Self.inLanguage(of: context) {
                    let parameters = try await Parameters.read(context, upTo: limit)
                    guard !withAnyToken, method != .get, let token = parameters["access_token"], !token.isEmpty,
                        context.applicationToken.isEmpty
                    else { return try await answer(Call(context, parameters, sources)) }
                    return try await answer(Call(try await authorizer.signIn(context, by: token), parameters, sources))
                }
            }
        }
    }

    /// A route for users. The user's right is checked after the body has been read.
    /// - Parameter scope: the right that the user must have given to the app.
    /// - Parameter kind: the kind of requests with which this one is counted, in addition to all others of the user.
    mutating func on(
        _ method: HTTPRequest.Method, _ pattern: String, needs scope: String,
        costs kind: RequestLimits.Kind? = nil, by threads: Routes.Threads? = nil,
        _ answer: @escaping UserAnswer
    ) {
        on(method, pattern, by: threads) { [authorizer] call in
            try await answer(call, authorizer.user(of: call, needs: scope, costs: kind))
        }
    }

    /// Adds a route whose response is the same for everybody who is not signed in. They share it until something changes.
    mutating func onCached(_ pattern: String, _ answer: @escaping Answer) {
        on(.get, pattern, by: .shared) { [cache] call in
            guard call.user == nil, call.context.application == nil else {
                return try await call.context.respondAmongReaders { _ in try await answer(call) }
            }
            return try await cache.response(forVisitor: call, answer)
        }
    }

    /// A route that accepts pictures. It checks who the sender is before it reads the body.
    mutating func onUpload(
        _ method: HTTPRequest.Method, _ pattern: String, needs scope: String,
        _ answer: @escaping UserAnswer
    ) {
        for method in Self.methods(like: method) {
            table.on(method, pattern) { [sources] context in
                let user = try Call(context, Parameters(context.query), sources).user(scope)
                return try await Self.inLanguage(of: context) {
                    let parameters = try await Parameters.read(
                        context, upTo: GatewayLimits.uploadBytes,
                        uploadsTo: try sources.pictures.uploads.request(by: user.name))
                    return try await answer(Call(context, parameters, sources), user)
                }
            }
        }
    }

    /// A route for moderators.
    /// - Parameter scope: without `admin:`, such as `read:accounts`. The user's role counts only here: on other routes,
    ///   apps have the rights of ordinary users.
    mutating func onModeration(
        _ method: HTTPRequest.Method, _ path: String, needs scope: String,
        _ answer: @escaping UserAnswer
    ) {
        on(method, "/api/\(path)", needs: "admin:\(scope)") { call, user in
            guard let moderator = user.moderating(by: "admin:\(scope)") else { throw APIError.notAllowed }
            return try await answer(call, moderator)
        }
    }

    /// Adds a route that changes the user's relation to an account, and returns the new relation.
    mutating func onRelation(
        _ path: String, needs scope: String,
        _ body: @escaping @Sendable (Call, Account, SignedInUser) async throws -> Void
    ) {
        on(.post, "/api/v1/accounts/:id/\(path)", needs: scope) { call, user in
            let account = try call.account()
            try await body(call, account, user)
            return call.respond(call.entities.relationship(of: user.name, to: account))
        }
    }

    /// Mastodon takes both PUT and PATCH for each change.
    private static func methods(like method: HTTPRequest.Method) -> [HTTPRequest.Method] {
        method == .put || method == .patch ? [.put, .patch] : [method]
    }

    /// Translates error messages into the language of the request, if there is a translation, because apps show them to people.
    private static func inLanguage(of context: RequestContext, _ answer: () async throws -> Response) async throws
        -> Response
    {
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
}
