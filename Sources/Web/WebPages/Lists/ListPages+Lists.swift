import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// A user's lists of people, each with its own timeline.
extension ListPages {
    func addLists(to routes: inout Routes) {
        pages.onPage(&routes, "/lists", needs: .user) { await listsPage($1, $2, .none) }
        routes.on(.post, "/lists") { context in
            let form = try await Parameters.read(context)
            return try await pages.reply(to: context, form, showing: { await listsPage($0, $1, $2, typed: form) }) {
                user, form in
                let wish = try UserList(title: "").changed(by: form)
                let twin = microblog.relationships.lists(of: user.name).last
                let list =
                    if let twin, twin.title == wish.title, isJustMade(twin.id) { twin } else {
                        try await microblog.relationships.add(wish, as: user)
                    }
                let say = WebPages.language(context)
                return FlashMessage(
                    say("The list is ready. Now add people to it."), address: "\(Self.path(of: list))/edit")
            }
        }
        pages.onPage(&routes, "/lists/:id", needs: .user) { try await listTimeline($0, $1, $2) }
        routes.on(.post, "/lists/:id/delete") { context in
            try await pages.reply(to: context, showing: { await listsPage($0, $1, $2) }) { user, _ in
                try await microblog.relationships.deleteList(try Self.listID(context), as: user)
                let say = WebPages.language(context)
                return FlashMessage(say("List deleted."))
            }
        }
        addListMembers(to: &routes)
    }

    static func path(of list: UserList) -> String { "/lists/\(list.id)" }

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
        let lists = microblog.relationships.lists(of: user.name).map { list in
            let people = try? microblog.relationships.accounts(onList: list.id, of: user.name, nil).accounts.count
            return ListsView.Entry(title: list.title, url: Self.path(of: list), people: say("\(people ?? 0) people"))
        }
        let typed = outcome.problem.flatMap { _ in form.flatMap { try? UserList(title: "").changed(by: $0) } }
        let view = ListsView(
            frame: await pages.frame(say("Lists"), at: "/lists", viewer, place: .lists),
            tabs: Self.tabsOfLists("/lists", say),
            token: viewer.formToken, problem: outcome.problem, lists: lists,
            fields: ListFields(typed ?? UserList(title: ""), say))
        return pages.page(view, template: "lists", status: outcome.status)
    }

    private func listTimeline(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let list = try microblog.relationships.list(try Self.listID(context), of: user.name)
        let say = viewer.say
        var view = try await pages.list(.list(list.id), list.title, at: Self.path(of: list), .lists, context, viewer)
        view.emptyText = say("Nothing yet. Posts of the people on this list appear here.")
        view.scopes = pages.listTabs(of: user, at: Self.path(of: list), say)
        view.listURL = "\(Self.path(of: list))/edit"
        return pages.page(view, template: "timeline")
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
    var token: String
    var problem: String?
    var lists: [Entry]
    var fields: ListFields
}
