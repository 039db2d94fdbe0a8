import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Posts that quote other posts, and who may do that.
struct QuoteRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/statuses/:id/quotes", needs: "read:statuses") { call, user in
            let post = try await timelines.status(try call.id(), for: user.reader).original.id
            return try await pager.list(call, .quotes(of: post), of: user)
        }
        routes.on(.post, "/api/v1/statuses/:id/quotes/:quote/revoke", needs: "write:statuses") { call, user in
            let (post, quote) = (try call.id(), try call.id("quote"))
            _ = try await timelines.status(post, for: user.reader)
            try await posts.withdraw(from: quote, quoted: post, as: user)
            // The user may not see the quote, because its author blocks them.
            let status = try await timelines.statuses([quote], for: user.reader).first
            return call.respond(status.map(call.entities.status) ?? [:])
        }
        routes.on(.put, "/api/v1/statuses/:id/interaction_policy", needs: "write:statuses") { call, user in
            let id = try call.id()
            let status = try await timelines.status(id, for: user.reader)
            guard status.original.account.name == user.name else { throw APIError.noRecord }
            let policy =
                try call.parameters.quotePolicy() ?? accounts.preferences(of: user.name).quotePolicy
            try await posts.setQuotePolicy(policy, of: status.original.id, as: user)
            return call.respond(call.entities.status(try await timelines.status(id, for: user.reader)))
        }
    }
}

extension Parameters {
    /// Nil if the request names no policy.
    func quotePolicy() throws(APIError) -> QuotePolicy? {
        guard let name = self["quote_approval_policy"], !name.isEmpty else { return nil }
        guard let policy = QuotePolicy(rawValue: name) else {
            throw APIError.invalid(
                "'quote_approval_policy' is public, followers or nobody, and not '\(name.prefix(32))'")
        }
        return policy
    }
}
