import HTTPServer
import Microblog

extension RequestOrigin {
    /// The address of a quoted post at this site, for clients that do not know quotes.
    package func address(ofQuoted status: Status) -> QuotedAddress {
        let (post, author, _) = status.original
        return QuotedAddress(post, url: baseURL + PagePath.post(post, by: author.name))
    }
}
