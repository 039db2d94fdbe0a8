import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// A user's lists of people, each with its own timeline.
struct ListPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/lists", needs: .user) { await listsPage($1, $2, .none) }
        routes.on(.post, "/lists") { context in
            let form = try await Parameters.read(context)
            return try await forms.reply(to: context, form, showing: { await listsPage($0, $1, $2, typed: form) }) {
                user, form in
                let draft = try UserList(title: "").changed(by: form)
                let twin = relationships.lists(of: user.name).last
                let list =
                    if let twin, twin.title == draft.title, clock.isJustMade(twin.id) { twin } else {
                        try await relationships.add(draft, as: user)
                    }
                let say = context.language
                return FlashMessage(
                    say("The list is ready. Now add people to it."), address: "\(PagePath.list(list))/edit")
            }
        }
        viewers.onPage(&routes, "/lists/:id", needs: .user) { try await listTimeline($0, $1, $2) }
        routes.on(.post, "/lists/:id/delete") { context in
            try await forms.reply(to: context, showing: { await listsPage($0, $1, $2) }) { user, _ in
                try await relationships.deleteList(try Self.listID(context), as: user)
                let say = context.language
                return FlashMessage(say("List deleted."))
            }
        }
    }

    static func listID(_ context: RequestContext) throws(APIError) -> TupleID {
        guard let id = TupleID(context.parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such list")
        }
        return id
    }

    /// - Parameter form: the form that the user sent. The page shows it again if there is a problem with it.
    private func listsPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome, typed form: Parameters? = nil
    ) async -> Response {
        let say = viewer.say
        let lists = relationships.lists(of: user.name).map { list in
            let people = try? relationships.accounts(onList: list.id, of: user.name, nil).accounts.count
            return ListsView.Entry(title: list.title, url: PagePath.list(list), people: say("\(people ?? 0) people"))
        }
        let typed = outcome.problem.flatMap { _ in form.flatMap { try? UserList(title: "").changed(by: $0) } }
        let view = ListsView(
            frame: await frames.frame(say("Lists"), at: "/lists", viewer, place: .lists),
            tabs: CollectionIndexPages.tabsOfLists("/lists", say), problem: outcome.problem, lists: lists,
            fields: ListFields(typed ?? UserList(title: ""), say))
        return .page(view, template: "lists", status: outcome.status)
    }

    private func listTimeline(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let list = try relationships.list(try Self.listID(context), of: user.name)
        let say = viewer.say
        var view = try await timelineViews.view(
            .list(list.id), list.title, at: PagePath.list(list), .lists, context, viewer)
        view.emptyText = say("Nothing yet. Posts of the people on this list appear here.")
        view.scopes = timelineViews.listTabs(of: user, at: PagePath.list(list), say)
        view.listURL = "\(PagePath.list(list))/edit"
        return .page(view, template: "timeline")
    }
}

/// The settings of a list, as fields of a form.
struct ListFields: Encodable, Sendable {
    var title: String
    var replies: [Choice]
    var isExclusive: Bool
    let titleLimit = UserList.titleLength

    init(_ list: UserList, _ say: Language) {
        title = list.title
        isExclusive = list.isExclusive
        replies = [
            (UserList.Replies.list, say("To people on the list")), (.followed, say("To everybody I follow")),
            (.nobody, say("None")),
        ].map { Choice(value: $0.0.rawValue, label: $0.1, isChosen: $0.0 == list.replies) }
    }
}

struct ListsView: FramedView {
    struct Entry: Encodable, Sendable {
        var title: String
        var url: String
        var people: String
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var lists: [Entry]
    var fields: ListFields
}
