import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// Collections: people whom a user recommends to others.
struct CollectionIndexPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/collections", needs: .user) { await collectionsPage($1, $2, .none) }
        routes.on(.post, "/collections") { context in
            try await forms.reply(to: context, showing: { await collectionsPage($0, $1, $2) }) { user, form in
                var draft = PeopleCollection(name: "").changed(by: form)
                draft.language = accounts.preferences(of: user.name).language
                let twin = relationships.collections(of: user.name, for: user.reader).map(\.collection)
                    .first { $0.name == draft.name && clock.isJustMade($0.id) }
                let id =
                    if let twin { twin.id } else {
                        try await relationships.add(draft, with: [], as: user)
                    }
                let say = context.language
                return FlashMessage(
                    say("The collection is ready. Now add people to it."),
                    address: "\(PagePath.collection(id))/edit")
            }
        }
        routes.on(.get, "/@:user/collections") { try await collectionsOfPerson($0) }
    }

    /// The two kinds of lists of people, as tabs.
    static func tabsOfLists(_ current: String, _ say: Language) -> [PageTab] {
        [("/lists", say("Lists")), ("/collections", say("Collections"))].map {
            PageTab(url: $0.0, label: $0.1, isCurrent: $0.0 == current)
        }
    }

    private func collectionsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let say = viewer.say
        let own = relationships.collections(of: user.name, for: user.reader)
        let others = relationships.collections(with: user).filter { $0.owner.name != user.name }
        let view = CollectionsView(
            frame: await frames.frame(say("Collections"), at: "/collections", viewer), heading: say("Collections"),
            tabs: Self.tabsOfLists("/collections", say), problem: outcome.problem,
            emptyText: own.isEmpty
                ? say(
                    "No collections yet. A collection recommends people to others, who can follow all of them at once.")
                : nil,
            collections: own.map { .init($0, isOwn: true, say) }, others: others.map { .init($0, isOwn: false, say) },
            othersHeading: others.isEmpty ? nil : say("Collections that include you"),
            fields: CollectionFields(PeopleCollection(name: "")))
        return .page(view, template: "collections", status: outcome.status)
    }

    private func collectionsOfPerson(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let viewer = try await viewers.viewer(context)
        let account = try accounts.addressedAccount(context, for: viewer.user?.reader)
        let (say, name) = (viewer.say, account.plainName)
        let person = PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name)
        let found = relationships.collections(of: account.name, for: viewer.user?.reader)
        let heading = say("Collections by \(name)")
        var frame = await frames.frame(heading, at: "\(person)/collections", viewer)
        frame.isUnlisted = !accounts.preferences(of: account.name).isIndexable
        let view = CollectionsView(
            frame: frame, heading: heading, personURL: person,
            emptyText: found.isEmpty ? say("Nothing here yet.") : nil,
            collections: found.map { .init($0, isOwn: viewer.user?.name == account.name, say) })
        return .page(view, template: "collections")
    }
}

extension PeopleCollection {
    /// Fields that are missing leave the collection as it is.
    func changed(by form: Parameters) -> PeopleCollection {
        var new = self
        if let title = form["title"] { new.name = title.trimmed }
        if let description = form["description"] { new.description = description.trimmed }
        if let topic = form["topic"] { new.topic = topic.trimmed.isEmpty ? nil : PostRules.plain(topic: topic.trimmed) }
        if form["sensitive"] != nil { new.isSensitive = form.flag("sensitive") }
        if form["discoverable"] != nil { new.isDiscoverable = form.flag("discoverable") }
        return new
    }
}

/// The settings of a collection, as fields of a form.
struct CollectionFields: Encodable, Sendable {
    var title: String
    var description: String
    var topic: String
    var isSensitive: Bool
    var isDiscoverable: Bool
    let titleLimit = PeopleCollection.nameLength
    let descriptionLimit = PeopleCollection.descriptionLength

    init(_ collection: PeopleCollection) {
        title = collection.name
        description = collection.description
        topic = collection.topic ?? ""
        isSensitive = collection.isSensitive
        isDiscoverable = collection.isDiscoverable
    }
}

/// A list of collections. On the page of the user's own, there is also the form for a new one.
struct CollectionsView: FramedView {
    struct Entry: Encodable, Sendable {
        var title: String
        var language: String?
        var url: String
        /// Nil if there is none, or if the collection is sensitive.
        var description: String?
        /// The owner, for the collections of others.
        var by: String?
        var people: String
        var editURL: String?

        init(_ shown: ShownCollection, isOwn: Bool, _ say: Language) {
            let collection = shown.collection
            title = collection.name
            language = collection.language
            url = PagePath.collection(collection.id)
            description = collection.isSensitive || collection.description.isEmpty ? nil : collection.description
            by = isOwn ? nil : "@\(shown.owner.name)"
            people = say("\(shown.people.count) people")
            editURL = isOwn ? "\(url)/edit" : nil
        }
    }

    var frame: Frame
    var heading: String
    /// The profile of the person whose collections these are; nil on the user's own page.
    var personURL: String?
    var tabs: [PageTab] = []
    var problem: String?
    var emptyText: String?
    var collections: [Entry]
    /// Collections of others that contain the user.
    var others: [Entry] = []
    var othersHeading: String?
    /// The form for a new collection.
    var fields: CollectionFields?
}
