import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The page where the owner of a collection changes its settings and its people.
struct CollectionEditingPages: PageArea {
    private static let suggestedPeople = 20

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/collections/:id/edit", needs: .user) {
            try await editCollectionPage($0, $1, $2, .none)
        }
        routes.on(.post, "/collections/:id/edit") { context in
            try await forms.reply(to: context, showing: { try await editCollectionPage(context, $0, $1, $2) }) {
                user, form in
                let id = try ownCollection(context, user).collection.id
                try await relationships.changeCollection(id, as: user) { $0 = $0.changed(by: form) }
                let say = context.language
                return FlashMessage(say("Collection saved."))
            }
        }
        routes.on(.post, "/collections/:id/delete") { context in
            let (_, viewer, user) = try await forms.submitted(context)
            try await relationships.deleteCollection(
                try ownCollection(context, user).collection.id, as: user)
            let notice = FlashMessage(viewer.say("Collection deleted."))
            return try await flash.send(notice, with: .redirect("/collections"), to: user, context)
        }
        routes.on(.post, "/collections/:id/people/:user") { context in
            try await forms.pressed(context) { user, form, say in
                let (shown, account) = (
                    try ownCollection(context, user), try accounts.addressedAccount(context, for: user.reader)
                )
                let (name, title) = ("@\(account.handle)", shown.collection.name)
                guard form.flag("set") else {
                    if let entry = shown.people.first(where: { $0.account.name == account.name }) {
                        try await relationships.remove(
                            entry.id, fromCollection: shown.collection.id, as: user)
                    }
                    return FlashMessage(say("\(name) is no longer in the collection “\(title)”."))
                }
                _ = try await relationships.add(account.name, toCollection: shown.collection.id, as: user)
                return FlashMessage(say("\(name) is in the collection “\(title)”."))
            }
        }
    }

    /// - Throws: 404 for a collection of somebody else, which only its owner can change.
    private func ownCollection(_ context: RequestContext, _ user: SignedInUser) throws -> ShownCollection {
        let shown = try relationships.collection(context, for: user.reader)
        guard shown.owner.name == user.name else {
            throw APIError(.notFound, "not-found", "there is no such collection")
        }
        return shown
    }

    private func editCollectionPage(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async throws -> Response {
        let (shown, say) = (try ownCollection(context, user), viewer.say)
        let (collection, known) = (shown.collection, Set(shown.people.map(\.account.name)))
        let url = PagePath.collection(collection.id)
        let sought = String((try context.query(allowing: "q")["q"] ?? "").prefix(100))
        // Looking for a name finds everybody. Otherwise, the page suggests people whom the user follows.
        let found =
            sought.isEmpty
            ? timelines.accounts(
                followedBy: user.name, StatusPage(limit: StatusPage.limits.upperBound), for: user.reader
            ).accounts
            : timelines.accounts(like: sought, limit: 2 * Self.suggestedPeople, for: user.reader)
        let others = found.filter { account in
            !known.contains(account.name)
                && relationships.canCollect(account.name, in: collection.id, for: user)
        }.prefix(Self.suggestedPeople)
        let back = context.request.method == .get ? WayBack.address(context) : "\(url)/edit"
        func member(_ account: Account, isSet: Bool) -> FollowsView.Person {
            var person = peopleLists.personInList(account, back: back, viewer)
            person.follow = Self.membership(of: account, inCollection: url, isSet: isSet, back: back, viewer)
            person.follow?.whose = person.name
            return person
        }
        let view = EditCollectionView(
            frame: await frames.frame(collection.name, at: "\(url)/edit", viewer),
            problem: outcome.problem, url: url, title: collection.name, fields: CollectionFields(collection),
            people: shown.people.map { member($0.account, isSet: true) }, sought: sought,
            others: others.map { member($0, isSet: false) },
            noOthers: others.isEmpty
                ? sought.isEmpty
                    ? say("Search for people to add them here.")
                    : found.first(where: \.name.isRemote).map { say(CollectionObstacle.remote.error(about: $0.handle)) }
                        ?? say("Nobody else with that name can be added. Some people do not want to be in collections.")
                : nil)
        return .page(view, template: "editcollection", status: outcome.status)
    }

    /// The button that adds somebody to a collection, or removes them.
    static func membership(
        of account: Account, inCollection url: String, isSet: Bool, back: String, _ viewer: Viewer
    ) -> RelationButton {
        RelationButton(
            "\(url)/people/\(PercentCoding.encode(account.name.text))", (viewer.say("Add"), viewer.say("Remove")),
            isSet: isSet, back: back, viewer)
    }
}

struct EditCollectionView: FramedView {
    var frame: Frame
    var problem: String?
    /// The collection's own page.
    var url: String
    var title: String
    var fields: CollectionFields
    var people: [FollowsView.Person]
    var sought: String
    /// People who could be added.
    var others: [FollowsView.Person]
    /// A sentence that says why there are none.
    var noOthers: String?
}
