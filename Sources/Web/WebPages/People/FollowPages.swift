import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The two lists of people on a user's pages. The raw value is the end of the list's address.
enum Follows: String, CaseIterable, Sendable {
    case following = "/following"
    case followers = "/followers"

    func label(_ say: Language) -> String { self == .following ? say("Following") : say("Followers") }
}

/// The people whom a user follows, and the user's followers.
struct FollowPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        for kind in Follows.allCases {
            routes.on(.get, "/@:user\(kind.rawValue)") { try await follows(kind, $0) }
        }
    }

    private func follows(_ kind: Follows, _ context: RequestContext) async throws -> Response {
        let before = try context.query(allowing: "before")["before"].flatMap(TupleID.init)
        let viewer = try await viewers.viewer(context)
        let (reader, say) = (viewer.user?.reader, viewer.say)
        guard let account = accounts.account(named: AccountName(context.parameter("user")), for: reader),
            let person = PagePath.person(account.name)
        else { throw APIError(.notFound, "not-found", "there is nobody of that name") }
        let path = person + kind.rawValue
        if let moved = Response.moved(to: path, context) { return moved }
        var wanted = StatusPage(limit: PeopleLists.accountsPerPage)
        wanted.maxID = before
        let found =
            kind == .following
            ? timelines.accounts(followedBy: account.name, wanted, for: reader)
            : timelines.accounts(following: account.name, wanted, for: reader)
        let isHidden = reader?.name != account.name && accounts.preferences(of: account.name).hidesFollows
        let name = account.plainName
        var frame = await frames.frame("\(name) · \(kind.label(say))", at: path, viewer)
        frame.isUnlisted = !accounts.preferences(of: account.name).isIndexable
        let view = FollowsView(
            frame: frame, name: name, personURL: person,
            tabs: peopleLists.peopleTabs(of: account.name, on: path, viewer),
            emptyText: isHidden ? say("\(name) keeps this private.") : say("Nobody yet."),
            people: found.accounts.map { peopleLists.personInList($0, back: WayBack.address(context), viewer) },
            nextURL: !found.hasOlder ? nil : found.oldest.map { "\(path)?before=\($0)" },
            warnsOfRemoval: kind == .followers && reader?.name == account.name
                && found.accounts.contains { $0.name.isRemote })
        return .page(view, template: "follows")
    }
}

struct FollowsView: FramedView {
    struct Person: Encodable, Sendable {
        var name: String
        var handle: String?
        var url: String
        var face: String
        /// The beginning of the person's bio.
        var note: String?
        /// Nil for the viewer's own entry, and if the viewer is not signed in.
        var follow: RelationButton?
        /// The buttons that accept or reject the person, if they want to follow the viewer.
        var request: FollowRequestView?
    }

    var frame: Frame
    var name: String
    var personURL: String
    var tabs: [PageTab]
    var emptyText: String
    var people: [Person]
    var nextURL: String?
    /// Whether these are the viewer's followers, and one of them is remote.
    var warnsOfRemoval = false
}
