import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The page of one collection, which everybody with its address can read. Readers follow its people there, and people
/// who are in it can leave.
struct CollectionPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/collections/:id") { context in
            _ = try context.query()
            return try await collectionPage(context, try await viewers.viewer(context), .none)
        }
        routes.on(.post, "/collections/:id/follow") { context in
            try await forms.reply(
                to: context,
                showing: { viewer, _, outcome in
                    try await collectionPage(context, viewer, outcome)
                }
            ) { user, form in
                let shown = try relationships.collection(context, for: user.reader)
                // Undo names the people.
                guard let names = form["people"] else { return try await follow(shown, context, as: user) }
                for name in names.split(separator: " ").prefix(BlogLimits.collectedPeople) {
                    try await relationships.relate(AccountName(name), .follow, false, as: user)
                }
                let say = context.language
                return FlashMessage(say("You no longer follow these people."))
            }
        }
        routes.on(.post, "/collections/:id/leave") { context in
            try await forms.reply(
                to: context,
                showing: { viewer, _, outcome in
                    try await collectionPage(context, viewer, outcome)
                }
            ) { user, _ in
                let shown = try relationships.collection(context, for: user.reader)
                if let entry = shown.people.first(where: { $0.account.name == user.name }) {
                    try await relationships.remove(entry.id, fromCollection: shown.collection.id, as: user)
                }
                let say = context.language
                return FlashMessage(say("You are no longer in this collection."))
            }
        }
    }

    /// Follows everybody in the collection whom the user can follow.
    private func follow(
        _ shown: ShownCollection, _ context: RequestContext, as user: SignedInUser
    ) async throws -> FlashMessage {
        let say = context.language
        var (followed, problem): ([AccountName], BlogError?) = ([], nil)
        for name in shown.people.map(\.account.name) where name != user.name {
            let known = relationships.relationship(of: user.name, to: name)
            guard !known.isFollowing, !known.hasAsked, !known.isBlocking else { continue }
            do {
                try await relationships.relate(name, .follow, true, as: user)
                followed.append(name)
            } catch let refusal as BlogError where refusal.kind != .signedOut { problem = problem ?? refusal }
        }
        if followed.isEmpty {
            if let problem { throw problem }
            return FlashMessage(say("You already follow everybody in this collection."))
        }
        let text = [say("You now follow \(followed.count) more people."), problem.map { say($0) }].compactMap { $0 }
        let names = followed.map(\.text).joined(separator: " ")
        return FlashMessage(
            text.joined(separator: " "),
            undo: .init(action: context.path, fields: [.init(name: "people", value: names)]))
    }

    private func collectionPage(
        _ context: RequestContext, _ viewer: Viewer, _ outcome: FormOutcome
    ) async throws -> Response {
        let (reader, say) = (viewer.user?.reader, viewer.say)
        let shown = try relationships.collection(context, for: reader)
        let collection = shown.collection
        let owner = shown.owner
        let people = shown.people.map(\.account)
        let path = PagePath.collection(collection.id)
        let address = context.origin.baseURL + path
        var frame = await frames.frame(collection.name, at: path, viewer)
        frame.isUnlisted =
            !collection.isDiscoverable || !accounts.preferences(of: owner.name).isIndexable
        let summary = collection.description.isEmpty ? say("\(people.count) people") : collection.description
        frame.preview = LinkPreview(
            url: address, title: collection.name,
            description: collection.isSensitive ? say("\(people.count) people") : summary,
            image: context.origin.baseURL + Avatar.url(of: owner, isLarge: true))
        let isOwn = reader?.name == owner.name
        let canFollow = people.contains { one in
            guard let reader, one.name != reader.name else { return false }
            let known = relationships.relationship(of: reader.name, to: one.name)
            return !known.isFollowing && !known.isBlocking
        }
        let view = CollectionView(
            frame: frame, problem: outcome.problem, title: collection.name,
            language: collection.language,
            owner: .init(
                name: owner.displayName ?? owner.name.text, url: PagePath.person(owner.name)),
            description: collection.description.isEmpty ? nil : collection.description,
            topic: collection.topic.map { .init(name: $0, url: PagePath.topic($0)) },
            cover: collection.isSensitive && !isOwn ? say("Sensitive content") : nil,
            isHidden: isOwn && !collection.isDiscoverable, path: path, editURL: isOwn ? "\(path)/edit" : nil,
            canFollow: canFollow, canLeave: people.contains { $0.name == reader?.name },
            people: people.map { peopleLists.personInList($0, back: path, viewer) }, address: address,
            shareURL: viewer.user.map { _ in
                "/compose?text=\(PercentCoding.encode(collection.name))&url=\(PercentCoding.encode(address))"
            })
        return .page(view, template: "collection", status: outcome.status)
    }
}

struct CollectionView: FramedView {
    var frame: Frame
    var problem: String?
    var title: String
    var language: String?
    var owner: PostView.Link
    var description: String?
    var topic: PostView.Link?
    /// The line that covers the description and the people until the reader opens it.
    var cover: String?
    /// Whether the collection is not on its owner's profile.
    var isHidden: Bool
    var path: String
    /// Nil for the collections of others.
    var editURL: String?
    /// Whether there is somebody whom the viewer does not follow yet.
    var canFollow: Bool
    /// Whether the viewer is in the collection.
    var canLeave: Bool
    var people: [FollowsView.Person]
    /// The full address, for others.
    var address: String
    /// The form for a post with this address, or nil if the viewer is not signed in.
    var shareURL: String?
}

extension RelationshipService {
    func collection(_ context: RequestContext, for reader: Reader?) throws -> ShownCollection {
        guard let id = TupleID(context.parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such collection")
        }
        return try collection(id, for: reader)
    }
}
