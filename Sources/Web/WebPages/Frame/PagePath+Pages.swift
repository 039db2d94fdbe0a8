import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The paths to which several areas link.
extension PagePath {
    static let followRequests = "/account/requests"
    /// The list that visitors find at `/`.
    static let latest = "/latest"
    static let appeal = "/login/appeal"
    static let lockedOutData = "/login/data"
    static let lockedOutDeletion = "/login/delete"

    /// The path of the post's page. A boost leads to the boosted post.
    static func status(_ status: Status) -> String {
        PagePath.post(status.originalID, by: status.author.handle)
    }

    package static func invitation(_ code: String) -> String { "/signup?invitation=\(PercentCoding.encode(code))" }

    static func list(_ list: UserList) -> String { "/lists/\(list.id)" }

    static func collection(_ id: TupleID) -> String { "/collections/\(id)" }

    static func search(_ text: String, _ more: String = "") -> String {
        "/search?q=\(PercentCoding.encode(text))\(more)"
    }

    package static func moderation(of name: AccountName) -> String { "/admin/people/\(segment(name))" }

    /// A name as a part of a path.
    package static func segment(_ name: AccountName) -> String {
        PercentCoding.encode(name.text).replacing("%40", with: "@")
    }
}
