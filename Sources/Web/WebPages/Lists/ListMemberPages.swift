import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The page of a list's settings and people, and the page of the lists that somebody is on.
struct ListMemberPages: PageArea {
    /// The number of people whom the page suggests for a list.
    private static let suggestedMembers = 20

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/lists/:id/edit", needs: .user) { try await listPage($0, $1, $2, .none) }
        routes.on(.post, "/lists/:id/edit") { context in
            try await forms.reply(to: context, showing: { try await listPage(context, $0, $1, $2) }) { user, form in
                _ = try await relationships.changeList(try ListPages.listID(context), as: user) { list in
                    list = try list.changed(by: form)
                }
                let say = context.language
                return FlashMessage(say("List saved."))
            }
        }
        routes.on(.post, "/lists/:id/people/:user") { context in
            try await forms.pressed(context) { user, form, say in
                let (id, account) = (
                    try ListPages.listID(context), try accounts.addressedAccount(context, for: user.reader)
                )
                let list = try relationships.list(id, of: user.name)
                try await put(account, on: list, form.flag("set"), as: user)
                let (name, title) = ("@\(account.handle)", list.title)
                return FlashMessage(
                    form.flag("set")
                        ? say("\(name) is on the list “\(title)”.")
                        : say("\(name) is no longer on the list “\(title)”."))
            }
        }
        viewers.onPage(&routes, "/users/:user/lists", needs: .user) { try await listsOfPerson($0, $1, $2) }
    }

    /// A list shows only people whom its owner follows, so adding somebody also follows them.
    private func put(_ account: Account, on list: UserList, _ isSet: Bool, as user: SignedInUser) async throws {
        guard isSet else { return try await relationships.remove([account.name], fromList: list.id, as: user) }
        // The user may have pressed the button twice.
        guard !relationships.lists(of: user.name, with: account.name).contains(where: { $0.id == list.id }) else {
            return
        }
        if account.name != user.name,
            !relationships.relationship(of: user.name, to: account.name).isFollowing
        {
            try await relationships.relate(account.name, .follow, true, as: user)
            if relationships.relationship(of: user.name, to: account.name).hasAsked {
                throw BlogError(
                    .notAllowed, "\("@\(account.handle)") has to accept your request first. Then you can add them.")
            }
        }
        try await relationships.add([account.name], toList: list.id, as: user)
    }

    private func listPage(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async throws -> Response {
        let (list, say) = (try relationships.list(try ListPages.listID(context), of: user.name), viewer.say)
        let query = try context.query(allowing: "q", "before")
        let (path, sought) = ("\(PagePath.list(list))/edit", String((query["q"] ?? "").prefix(100)))
        let wanted = StatusPage(limit: PeopleLists.accountsPerPage, maxID: query["before"].flatMap(TupleID.init))
        let found = try relationships.accounts(onList: list.id, of: user.name, wanted)
        let members = Set(
            try relationships.accounts(onList: list.id, of: user.name, nil).accounts.map(\.name))
        let followed =
            sought.isEmpty
            ? timelines.accounts(
                followedBy: user.name, StatusPage(limit: StatusPage.limits.upperBound), for: user.reader
            ).accounts
            : timelines.accounts(
                like: sought, isFollowed: true, limit: 2 * Self.suggestedMembers, for: user.reader)
        let others = followed.filter { !members.contains($0.name) }.prefix(Self.suggestedMembers)
        let back = context.request.method == .get ? WayBack.address(context) : path
        let view = ListView(
            frame: await frames.frame(list.title, at: path, viewer), problem: outcome.problem,
            listURL: PagePath.list(list), title: list.title, fields: ListFields(list, say),
            people: found.accounts.map { member($0, of: list, isSet: true, back: back, viewer) },
            nextURL: found.accounts.count < wanted.limit ? nil : found.oldest.map { "\(path)?before=\($0)" },
            sought: sought, others: others.map { member($0, of: list, isSet: false, back: back, viewer) },
            noOthers: others.isEmpty
                ? sought.isEmpty
                    ? say("Follow people to add them here.") : say("You follow nobody else with that name.")
                : nil)
        return .page(view, template: "list", status: outcome.status)
    }

    /// A person with the button that adds them to a list, or removes them.
    private func member(
        _ account: Account, of list: UserList, isSet: Bool, back: String, _ viewer: Viewer
    ) -> FollowsView.Person {
        var person = peopleLists.personInList(account, back: back, viewer)
        person.follow = membership(of: account, in: list, isSet: isSet, back: back, viewer)
        person.follow?.whose = person.name
        return person
    }

    private func membership(
        of account: Account, in list: UserList, isSet: Bool, back: String, _ viewer: Viewer
    ) -> RelationButton {
        RelationButton(
            "\(PagePath.list(list))/people/\(PercentCoding.encode(account.name.text))",
            (viewer.say("Add"), viewer.say("Remove")), isSet: isSet, back: back, viewer)
    }

    private func listsOfPerson(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let (account, say) = (try accounts.addressedAccount(context, for: user.reader), viewer.say)
        let (name, path) = (account.plainName, "\(PagePath.id(ofPerson: account.name))/lists")
        let known = Set(relationships.lists(of: user.name, with: account.name).map(\.id))
        let isFollowed =
            account.name == user.name
            || relationships.relationship(of: user.name, to: account.name).isFollowing
        let collections = relationships.collections(of: user.name, for: user.reader).filter {
            relationships.canCollect(account.name, in: $0.collection.id, for: user)
        }
        let view = PersonListsView(
            frame: await frames.frame(say("Lists with \(name)"), at: path, viewer),
            heading: say("Lists with \(name)"),
            personURL: PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name),
            hint: isFollowed ? nil : say("When you add them to a list, you also follow them."),
            lists: relationships.lists(of: user.name).map { list in
                var button = membership(of: account, in: list, isSet: known.contains(list.id), back: path, viewer)
                button.whose = list.title
                return .init(title: list.title, url: PagePath.list(list), membership: button)
            }, collectionsHeading: collections.isEmpty ? nil : say("Collections"),
            collections: collections.map { shown in
                let url = PagePath.collection(shown.collection.id)
                let isSet = shown.people.contains { $0.account.name == account.name }
                var button = CollectionEditingPages.membership(
                    of: account, inCollection: url, isSet: isSet, back: path, viewer)
                button.whose = shown.collection.name
                return .init(title: shown.collection.name, url: url, membership: button)
            })
        return .page(view, template: "personlists")
    }
}

struct ListView: FramedView {
    var frame: Frame
    var problem: String?
    /// The list's timeline.
    var listURL: String
    var title: String
    var fields: ListFields
    var people: [FollowsView.Person]
    var nextURL: String?
    var sought: String
    /// People who could be added.
    var others: [FollowsView.Person]
    /// A sentence that says why there are none.
    var noOthers: String?
}

struct PersonListsView: FramedView {
    struct Entry: Encodable, Sendable {
        var title: String
        var url: String
        var membership: RelationButton
    }

    var frame: Frame
    var heading: String
    var personURL: String
    var hint: String?
    var lists: [Entry]
    /// Nil if the user has no collections, or the person cannot be in any.
    var collectionsHeading: String?
    var collections: [Entry]
}
