import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Posts that quote other posts, and who may do that.
extension MastodonAPI {
    func addQuotes(to routes: inout Routes) {
        on(&routes, .get, "/api/v1/statuses/:id/quotes", needs: "read:statuses") { call, user in
            let post = try await microblog.timelines.status(try call.id(), for: user.reader).original.id
            return try await list(call, .quotes(of: post), of: user)
        }
        on(&routes, .post, "/api/v1/statuses/:id/quotes/:quote/revoke", needs: "write:statuses") { call, user in
            let (post, quote) = (try call.id(), try call.id("quote"))
            _ = try await microblog.timelines.status(post, for: user.reader)
            try await microblog.posts.withdraw(from: quote, quoted: post, as: user)
            // The user may not see the quote, because its author blocks them.
            let status = try await microblog.timelines.statuses([quote], for: user.reader).first
            return call.respond(status.map(call.entities.status) ?? [:])
        }
        on(&routes, .put, "/api/v1/statuses/:id/interaction_policy", needs: "write:statuses") { call, user in
            let id = try call.id()
            let status = try await microblog.timelines.status(id, for: user.reader)
            guard status.original.account.name == user.name else { throw APIError.noRecord }
            let policy =
                try Self.quotePolicy(call.parameters) ?? microblog.accounts.preferences(of: user.name).quotePolicy
            try await microblog.posts.setQuotePolicy(policy, of: status.original.id, as: user)
            return call.respond(call.entities.status(try await microblog.timelines.status(id, for: user.reader)))
        }
    }

    /// Nil if the request names no policy.
    static func quotePolicy(_ parameters: Parameters) throws(APIError) -> QuotePolicy? {
        guard let name = parameters["quote_approval_policy"], !name.isEmpty else { return nil }
        guard let policy = QuotePolicy(rawValue: name) else {
            throw APIError.invalid(
                "'quote_approval_policy' is public, followers or nobody, and not '\(name.prefix(32))'")
        }
        return policy
    }

    /// The post that a new one quotes.
    func quoted(_ call: Call, by user: SignedInUser) async throws -> QuotedAddress? {
        guard let id = try call.parameters.id("quoted_status_id") else { return nil }
        return call.context.origin.address(ofQuoted: try await microblog.posts.quotable(id, by: user))
    }
}
