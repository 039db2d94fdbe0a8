import HTTPServer
import MicroblogHTTP
import Microblog
import TupleJSON
import TupleSpace

extension Entities {
    /// - Parameter isShallow: whether the quote belongs to a quoted post. Apps show only one level, so it names the post and does not contain it.
    func quote(_ quote: Quote?, isShallow: Bool = false) -> JSON {
        guard let quote else { return .null }
        let state = JSON.Member("state", .string(quote.state.rawValue))
        guard isShallow else {
            return .object([state, .init("quoted_status", quote.status.map(quotedStatus) ?? .null)])
        }
        let isKnown = quote.isReadable || quote.state == .blockedAccount
        return .object([state, .init("quoted_status_id", isKnown ? .string(quote.post.description) : .null)])
    }

    /// The quote policy of a post, and whether the reader may quote it. Only remote authors approve quotes by hand.
    func quoteApproval(_ post: PostContent) -> JSON {
        [
            "automatic": post.quotePolicy == .nobody ? [] : [.string(post.quotePolicy.rawValue)],
            "manual": post.manualQuotePolicy == .nobody ? [] : [.string(post.manualQuotePolicy.rawValue)],
            "current_user": post.readerState[.mustAskToQuote]
                ? "manual" : post.readerState[.mayQuote] ? "automatic" : "denied",
        ]
    }
}
