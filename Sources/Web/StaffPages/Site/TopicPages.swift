import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import WebPages

/// Topics with limited access: who can read them, and who can post there.
struct TopicPages: PageArea {
    private static let shownTopics = 100

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, AdminPage.topics.rawValue, needs: .admin) { try await topicsPage($1, $2, .none) }
        routes.on(.post, AdminPage.topics.rawValue) { context in
            try await forms.answer(context, needs: .admin, showing: topicsPage) { user, form in
                let topic = form["topic"] ?? ""
                var rights = TopicRights()
                (rights.isRestricted, rights.posters) = TopicRightsForm.read(
                    form["posting"], form["posters"], shown: form["posters-shown"])
                (rights.isPrivate, rights.readers) = TopicRightsForm.read(
                    form["reading"], form["readers"], shown: form["readers-shown"])
                let name = try await site.setRights(rights, of: topic, by: user)
                return TopicRightsForm.sentence(
                    name, try await site.rights(of: name), context.language)
            }
        }
    }

    private func topicsPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async throws -> Response {
        var topics: [AdminTopicsView.Topic] = []
        for name in try await site.topicsForSome().prefix(Self.shownTopics) {
            topics.append(.init(name, try await site.rights(of: name), viewer.say))
        }
        let view = AdminTopicsView(
            frame: await frames.frame(viewer.say("Topics"), at: AdminPage.topics.rawValue, viewer),
            tabs: adminTabs.tabs(.topics, viewer),
            problem: outcome.problem, topics: topics, newTopic: .init("", .init(), viewer.say))
        return .page(view, template: "admintopics", status: outcome.status)
    }
}

struct AdminTopicsView: FramedView {
    struct Topic: Encodable, Sendable {
        var name: String
        /// Whether this is the form for a topic that has no rights yet.
        var isNew: Bool
        var isRestricted: Bool
        var isPrivate: Bool
        var posters: String
        var readers: String
        /// A sentence that says who can read the topic and who can post there.
        var sentence: String

        init(_ name: String, _ rights: TopicRights, _ say: Language) {
            self.name = name
            isNew = name.isEmpty
            isRestricted = rights.isRestricted
            isPrivate = rights.isPrivate
            posters = rights.posters.map(\.text).joined(separator: " ")
            readers = rights.readers.map(\.text).joined(separator: " ")
            sentence = TopicRightsForm.sentence(name, rights, say)
        }
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var topics: [Topic]
    var newTopic: Topic
}
