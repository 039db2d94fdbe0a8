import WebBasics
import HTTPServer
import HTTPMessages
import MicroblogHTTP
import TupleSpace

/// After an action, people are back where they were. Forms name that page in their field `back`, and it is always a
/// page of this site.
enum WayBack {
    /// Returns the path if it belongs to this site, and otherwise `/`. Anybody can write another address into a link.
    static func own(_ path: String?) -> String {
        guard let path, path.hasPrefix("/"), !path.hasPrefix("//"), !path.hasPrefix("/\\"), path.utf8.count <= 8_000,
            path.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7f })
        else { return "/" }
        return path
    }

    /// The address of a page that leads back to another.
    static func link(_ path: String, backTo back: String) -> String {
        back == "/" ? path : "\(path)?back=\(PercentCoding.encode(back))"
    }

    /// The address of this page, for forms that lead back to it.
    static func address(_ context: RequestContext) -> String {
        own(context.path + (context.request.uri.query.map { "?\($0)" } ?? ""))
    }

    /// The page of this site that led to this one, for forms on a page of their own. Browsers name it in the header `Referer`.
    static func formerPage(_ context: RequestContext) -> String? {
        // "https:", "", the host, and the rest.
        let parts = (context.request.headers[.referer] ?? "")
            .split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count == 4, OriginCheck.isOwn("\(parts[0])//\(parts[2])", context) else { return nil }
        let address = own("/\(parts[3])")
        let path = address.prefix { $0 != "?" }
        // Signing in is a detour, and a form that is loaded again would lead back to itself.
        return ["/login", "/signup", context.path].contains(String(path)) ? nil : address
    }

    /// The page to which a form leads back, at a post if the page has it. Nil if the form names no page.
    static func target(_ form: Parameters, at post: TupleID? = nil) -> String? {
        guard let back = form["back"], !back.isEmpty else { return nil }
        return own(back) + (post.map { "#post-\($0)" } ?? "")
    }

    /// The page that contains the form. People may load the form's own address, but they mean this page.
    static func page(ofForm path: String) -> String {
        let parts = path.split(separator: "/")
        switch parts.first {
        case "posts" where parts.count > 2: return "/posts/\(parts[1])"
        case "groups" where parts.count > 2: return "/groups/\(parts[1])"
        case "account", "admin", "lists", "moderation", "notifications", "messages", "scheduled", "cluster":
            return "/\(parts[0])"
        default: return "/"
        }
    }
}
