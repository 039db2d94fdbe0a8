import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// A request with its sender and its parameters.
final class Call: Sendable {
    let context: RequestContext
    let parameters: Parameters
    /// Nil if nobody is signed in.
    let user: SignedInUser?
    let entities: Entities

    init(_ context: RequestContext, _ parameters: Parameters, _ sources: EntitySources) {
        let user = context.user
        self.context = context
        self.parameters = parameters
        self.user = user
        entities = Entities(
            sources: sources, origin: context.origin.baseURL, reader: user?.reader, signer: user,
            knowsBlur: user?.knowsBlur ?? true,
            languages: context.request.headers[.acceptLanguage] ?? "", isForOutsider: user == nil)
    }

    /// The same request in another context.
    func with(_ context: RequestContext) -> Call { Call(context, parameters, entities.sources) }

    /// The user as whom posts are read. An application without the right to do that sees only what everybody sees.
    var reader: Reader? { user.flatMap { $0.session.scopes.allow("read:statuses") ? $0.reader : nil } }

    /// The user as whom people are looked up and listed. That needs no right to read posts.
    var member: Reader? { user?.reader }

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
        guard let account = account(try id()) else { throw APIError.noRecord }
        return account
    }

    /// Nil also if the site hides the account from the caller.
    func account(_ id: TupleID) -> Account? { known(entities.sources.accounts.account(id)) }

    /// The account, unless the site hides it from the caller.
    func known(_ account: Account?) -> Account? {
        account.flatMap { entities.sources.accounts.isKnown($0, to: member) ? $0 : nil }
    }

    /// The accounts that the request names, without those that do not exist.
    func accounts(_ name: String, upTo limit: Int) -> [Account] {
        parameters.all(name).prefix(limit).compactMap { TupleID($0).flatMap { account($0) } }
    }

    /// Responds with JSON. Clients expect this of every route, also of `DELETE`.
    func respond(_ json: JSON, _ headers: HTTPFields = [:]) -> Response {
        var response = Response.json(json)
        if !headers.isEmpty { response.headers.append(contentsOf: headers) }
        context.caller.allowance?.add(to: &response.headers)
        return response
    }
}
