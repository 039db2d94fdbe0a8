import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The people who liked or boosted a post, and the post's address for others.
struct PostPeoplePages: PageArea {
    let parts: PageParts

    /// The two lists. The raw value is the end of the list's address, as in Mastodon.
    private enum PostPeople: String, CaseIterable {
        case likes = "/favourites"
        case boosts = "/reblogs"

        func label(_ say: Language) -> String { self == .likes ? say("Likes") : say("Boosts") }
    }

    func addRoutes(to routes: inout Routes) {
        for kind in PostPeople.allCases {
            for path in ["/@:user/:id", "/posts/:id"] {
                routes.on(.get, path + kind.rawValue) { try await people(kind, $0) }
            }
        }
        // Apps link here for the pictures that they do not get. Their browser may have no session yet.
        viewers.onPage(&routes, "/posts/:id/pictures", needs: .user) { context, _, user in
            .redirect(PagePath.status(try await timelines.status(try context.postID(), for: user.reader)))
        }
        // The page's script copies the address itself.
        routes.on(.post, "/posts/:id/link") { context in
            try await forms.pressed(context, at: context.postAnchor) { user, _, say in
                let status = try await timelines.status(try context.postID(), for: user.reader)
                return FlashMessage(
                    say("Link to the post by \("@\(status.account.handle)")"),
                    secret: context.origin.baseURL + PagePath.status(status))
            }
        }
    }

    private func people(_ kind: PostPeople, _ context: RequestContext) async throws -> Response {
        let before = try context.query(allowing: "before")["before"].flatMap(TupleID.init)
        let viewer = try await viewers.viewer(context)
        let (reader, say) = (viewer.user?.reader, viewer.say)
        let status = try await timelines.status(try context.postID(), for: reader)
        let (id, author, _) = status.original
        let post = PagePath.post(id, by: author.handle)
        let path = post + kind.rawValue
        if let moved = Response.moved(to: path, context) { return moved }
        var wanted = StatusPage(limit: PeopleLists.accountsPerPage)
        wanted.maxID = before
        let found = timelines.accounts(who: kind == .likes ? .favourite : .boost, id, wanted, for: reader)
        let title = say("Post by \(author.plainName)")
        var frame = await frames.frame("\(title) · \(kind.label(say))", at: path, viewer)
        frame.isUnlisted = true
        let view = FollowsView(
            frame: frame, name: title, personURL: post,
            tabs: PostPeople.allCases.map {
                .init(url: post + $0.rawValue, label: $0.label(say), isCurrent: $0 == kind)
            }, emptyText: say("Nobody yet."),
            people: found.accounts.map { peopleLists.personInList($0, back: WayBack.address(context), viewer) },
            nextURL: found.accounts.count < wanted.limit ? nil : found.oldest.map { "\(path)?before=\($0)" })
        return .page(view, template: "follows")
    }
}
