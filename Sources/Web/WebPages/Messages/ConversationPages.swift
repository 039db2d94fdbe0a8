import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// One private conversation as a chat. Loading it reads nothing: the browser reports the last message that it has shown.
struct ConversationPages: PageArea {
    /// Messages of one person that are closer together share one heading.
    private static let pause = TimeSpan.minutes(10)
    /// With each new message, an open page learns of changes to so many of the last ones.
    private static let refreshed = 8

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/messages/:id", needs: .user) { try await conversation($0, $1, $2) }
        routes.on(.post, "/messages/:id/seen") { context in
            let (form, _, user) = try await forms.submitted(context)
            return try await see(form["post"], context, as: user)
        }
        // A hidden image reports for browsers without the script.
        routes.on(.get, "/messages/:id/seen") { context in
            let (_, user) = try await viewers.signedIn(context)
            return try await see(context.query(allowing: "post")["post"], context, as: user)
        }
    }

    private func see(_ post: String?, _ context: RequestContext, as user: SignedInUser) async throws -> Response {
        guard let post = post.flatMap(TupleID.init) else { throw APIError.malformed("'post' is a message's id") }
        if context.request.method != .head {
            try await timelines.see(post, inConversation: context.conversationID(), as: user)
        }
        return Response(status: .noContent, headers: [.cacheControl: "no-store"])
    }

    private func conversation(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let query = try context.query(allowing: "before", "since").compactMapValues(TupleID.init)
        let (id, before) = (try context.conversationID(), query["before"])
        let found = try await page(id, before: before, since: query["since"], of: user)
        let (say, path, conversation) = (viewer.say, "/messages/\(id)", found.conversation)
        let people = conversation.people.filter { $0.name != user.name }
        let names = ConversationsView.names(of: conversation.people, say)
        var view = ConversationView(
            frame: await frames.frame(say("Conversation with \(names)"), at: path, viewer, place: .messages),
            id: String(id), names: names,
            people: people.map {
                .init(name: $0.distinctName, url: PagePath.person($0.name) ?? "/", isLast: $0.name == people.last?.name)
            })
        view.messages = messages(of: found, back: path, viewer)
        view.earlierURL = Self.address(before: found, at: path)
        guard before == nil else {
            view.newestURL = path
            return .page(view, template: "conversation")
        }
        view.stream = LiveList.messages(id).address(from: conversation.last.id)
        await addForm(to: &view, for: people, answering: found.first, viewer)
        if conversation.isUnread, SeenReports.canReport(context) {
            view.frame.seenURL = "\(path)/seen?post=\(conversation.last.id)"
        } else if conversation.isUnread, context.request.method == .get {
            try? await timelines.see(conversation.last.id, inConversation: id, as: user)
        }
        return .page(view, template: "conversation")
    }

    /// The end of a conversation without its page, for the script that has just sent a message.
    func lastMessages(of id: UInt64, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        let found = try await timelines.conversation(id, before: nil, upTo: Self.refreshed, of: user)
        let path = "/messages/\(id)"
        let view = LastMessagesView(
            messages: messages(of: found, back: path, viewer), earlierURL: Self.address(before: found, at: path))
        return .page(Templates.shared.render(view, "lastmessages", in: viewer.say), in: viewer.say)
    }

    private static func address(before page: ConversationPage, at path: String) -> String? {
        page.hasEarlier ? page.posts.first.map { "\(path)?before=\($0.id)" } : nil
    }

    /// The newest page reaches back to the first unread message. The script asks for those since the last that it has.
    private func page(_ id: UInt64, before: TupleID?, since: TupleID?, of user: SignedInUser) async throws
        -> ConversationPage
    {
        let limit = since == nil ? GatewayLimits.postsPerPage : Self.refreshed
        let page = try await timelines.conversation(id, before: before, upTo: limit, reachingBackTo: since, of: user)
        guard before == nil, since == nil, let unread = page.firstUnread, unread < page.posts.first?.id ?? .zero else {
            return page
        }
        return try await timelines.conversation(id, before: nil, upTo: limit, reachingBackTo: unread, of: user)
    }

    private func messages(of page: ConversationPage, back: String, _ viewer: Viewer) -> [ConversationView.Message] {
        let firstUnread = page.firstUnread.flatMap { unread in page.posts.first { $0.id >= unread }?.id }
        return zip([nil] + page.posts, page.posts).map { previous, status in
            var post = PostView(status.withoutRecipients, clock, back: back, viewer: viewer, in: .thread, as: .thread)
            // The page says whom these reply to, and who reads them. Nobody can boost a private post.
            post.parent = nil
            post.topic = nil
            if status.original.post.audience.privateTopic == nil { post.audience = nil }
            post.marks.removeAll { $0.action == "boost" }
            post.notice = remoteUsers.noticeOfUnknownPeople(in: status, viewer)
            let follows = previous.map {
                $0.account.name == status.account.name && clock.time(of: status.id) < clock.time(of: $0.id) + Self.pause
            }
            let isFirstUnread = status.id == firstUnread
            let needsHeading = isFirstUnread || post.edited != nil || post.audience != nil
            return .init(html: post.html, isContinued: follows == true && !needsHeading, isFirstUnread: isFirstUnread)
        }
    }

    private func addForm(
        to view: inout ConversationView, for people: [Account], answering first: TupleID, _ viewer: Viewer
    ) async {
        view.notices = [RemoteUsers.noticeOfOtherAdmins(for: people, viewer.say)].compactMap { $0 }
        view.notices += people.filter { $0.standing == .left }.map { viewer.say(BlogError.hasLeft($0.name)) }
        let reachable = people.filter { $0.remote == nil || viewer.isFederated && accounts.holdsHandle($0) }
        guard people.isEmpty || reachable.contains(where: { $0.standing != .left }) else { return }
        var form = postForms.messageForm(to: reachable, back: "/messages/\(view.id)", viewer)
        (form.inReplyTo, form.isOpen) = (first.description, true)
        view.form = await formReaders.added(to: form, viewer)
    }
}

private struct LastMessagesView: Encodable, Sendable {
    var messages: [ConversationView.Message]
    var earlierURL: String?
}

extension RequestContext {
    func conversationID() throws(APIError) -> UInt64 {
        guard let id = UInt64(parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such conversation")
        }
        return id
    }
}
