import HTTPMessages
import HTTPServer
import Microblog
import TupleSpace

extension RequestContext {
    package func postID() throws(APIError) -> TupleID {
        guard let id = TupleID(parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such post")
        }
        return id
    }

    /// The id of the post on its page, for buttons in its menu.
    var postAnchor: String { "post-\(parameter("id"))" }

    package func recordID() throws(APIError) -> TupleID {
        guard let id = TupleID(parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is nothing at this address")
        }
        return id
    }

    /// The page of posts that the address asks for.
    func statusPage(limit: Int = GatewayLimits.postsPerTimeline) throws -> StatusPage {
        let query = try query(allowing: "before", "after")
        guard query["before"] == nil || query["after"] == nil else {
            throw APIError.malformed("either 'before' or 'after' can be given, not both")
        }
        func id(_ name: String) throws(APIError) -> TupleID? {
            guard let text = query[name] else { return nil }
            guard let id = TupleID(text) else { throw .malformed("'\(name)' is a post's id") }
            return id
        }
        return StatusPage(limit: limit, maxID: try id("before"), minID: try id("after"))
    }

    var userAgent: String { request.headers[.userAgent] ?? "A browser" }

    var isSentByScript: Bool { request.headers[.prefer] == "return=minimal" }
}

extension HTTPField.Name {
    /// The header with the client's preferences for the response (RFC 7240). The name is valid, so this cannot fail.
    fileprivate static let prefer = HTTPField.Name("Prefer")!
}
