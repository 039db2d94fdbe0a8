import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Private messages: direct posts, grouped into conversations as in the Mastodon API.
struct MessagePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/messages", needs: .user) { try await conversations($0, $1, $2) }
        viewers.onPage(&routes, "/messages/new", needs: .user) { context, viewer, user in
            try await newMessage(context, viewer, user)
        }
        // Notifications lead here, because a post does not tell its conversation.
        viewers.onPage(&routes, "/messages/post/:id", needs: .user) { context, _, user in
            .redirect(messageRecipients.path(ofMessage: try context.postID(), for: user))
        }
        viewers.onPage(&routes, "/messages/:id", needs: .user) { try await conversation($0, $1, $2) }
        routes.on(.post, "/messages/read") { context in
            let (_, viewer, user) = try await forms.submitted(context)
            try await timelines.markAllConversationsAsRead(as: user)
            let notice = FlashMessage(viewer.say("All conversations are marked as read."))
            return try await flash.send(notice, with: .redirect("/messages"), to: user, context)
        }
        for (path, isRead) in [("read", true), ("unread", false)] {
            routes.on(.post, "/messages/:id/\(path)") { context in
                let (_, viewer, user) = try await forms.submitted(context)
                let id = try Self.conversationID(context)
                _ = try await timelines.mark(conversation: id, asRead: isRead, as: user)
                let say = viewer.say
                let notice = FlashMessage(isRead ? say("Marked as read.") : say("Marked as unread."))
                return try await flash.send(notice, with: .redirect("/messages"), to: user, context)
            }
        }
        addRemovals(to: &routes)
    }

    private func addRemovals(to routes: inout Routes) {
        routes.on(.post, "/messages/:id/remove") { context in
            let (_, viewer, user) = try await forms.submitted(context)
            let id = try Self.conversationID(context)
            try await timelines.remove(conversation: id, as: user)
            let notice = FlashMessage(
                viewer.say("Removed. The conversation comes back with the next message."),
                undo: .init(action: "/messages/\(id)/restore"))
            return try await flash.send(notice, with: .redirect("/messages"), to: user, context)
        }
        routes.on(.post, "/messages/:id/leave") { context in
            let (_, viewer, user) = try await forms.submitted(context)
            let id = try Self.conversationID(context)
            let wasMuted = try await mute(id, true, as: user)
            try await timelines.remove(conversation: id, isForGood: true, as: user)
            let notice = FlashMessage(
                viewer.say("You left the conversation, and will not see new messages in it."),
                undo: .init(
                    action: "/messages/\(id)/restore", fields: wasMuted ? [] : [.init(name: "left", value: "yes")]))
            return try await flash.send(notice, with: .redirect("/messages"), to: user, context)
        }
        routes.on(.post, "/messages/:id/restore") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let id = try Self.conversationID(context)
            if form.flag("left") { try await mute(id, false, as: user) }
            try await timelines.restore(conversation: id, as: user)
            let notice = FlashMessage(viewer.say("The conversation is back in the list."))
            return try await flash.send(notice, with: .redirect("/messages"), to: user, context)
        }
    }

    /// Stops notifications about a conversation, or resumes them.
    /// - Returns: whether they were stopped before.
    @discardableResult
    private func mute(_ id: UInt64, _ isSet: Bool, as user: SignedInUser) async throws -> Bool {
        let page = try await timelines.conversation(id, before: nil, upTo: 1, of: user)
        try await relationships.muteConversation(of: page.conversation.last.id, isSet, as: user)
        return page.conversation.last.original.post.readerState[.isMuted]
    }

    private static func conversationID(_ context: RequestContext) throws(APIError) -> UInt64 {
        guard let id = UInt64(context.parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such conversation")
        }
        return id
    }

    // MARK: - The list

    private func conversations(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let before = try context.query(allowing: "before")["before"].flatMap(TupleID.init)
        let wanted = StatusPage(limit: GatewayLimits.postsPerPage, maxID: before)
        let newest = timelines.newestDirect(of: user)
        let found = try await timelines.conversations(wanted, of: user)
        let say = viewer.say
        var view = ConversationsView(
            frame: await frames.frame(say("Messages"), at: "/messages", viewer, place: .messages),
            conversations: found.map { ConversationsView.Entry($0, for: user, clock, say) })
        view.hasUnread = timelines.unreadConversations(of: user) > 0
        if before == nil { view.stream = LiveList.messages(nil).address(from: newest) }
        if found.count == wanted.limit, let last = found.last { view.olderURL = "/messages?before=\(last.last.id)" }
        return .page(view, template: "messages")
    }

    // MARK: - One conversation

    private func conversation(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let before = try context.query(allowing: "before")["before"].flatMap(TupleID.init)
        let id = try Self.conversationID(context)
        let found = try await timelines.conversation(
            id, before: before, upTo: GatewayLimits.postsPerPage, of: user)
        let conversation = found.conversation
        if conversation.isUnread {
            _ = try? await timelines.mark(conversation: id, asRead: true, as: user)
        }
        let (say, path) = (viewer.say, "/messages/\(id)")
        let people = conversation.people.filter { $0.name != user.name }
        let names = ConversationsView.names(of: conversation.people, say)
        var view = ConversationView(
            frame: await frames.frame(say("Conversation with \(names)"), at: path, viewer, place: .messages),
            id: String(id), names: names,
            people: people.map { .init(name: $0.distinctName, url: PagePath.person($0.name) ?? "/") })
        view.posts = found.posts.map { status in
            let shown = status.withoutNames(of: conversation.people + [user.account])
            var post = PostView(shown, clock, back: path, viewer: viewer, in: .thread, as: .thread)
            // The page says whom these reply to, and who reads them. Nobody can boost a private post.
            post.parent = nil
            post.topic = nil
            if status.original.post.audience.privateTopic == nil { post.audience = nil }
            post.marks.removeAll { $0.action == "boost" }
            post.notice = remoteUsers.noticeOfUnknownPeople(in: status, viewer)
            return post.html
        }
        view.earlierURL = found.hasEarlier ? found.posts.first.map { "\(path)?before=\($0.id)" } : nil
        if before == nil {
            view.stream = LiveList.messages(id).address(from: conversation.last.id)
            view.notice = RemoteUsers.noticeOfOtherAdmins(for: people, say)
            let reachable = people.filter {
                $0.remote == nil || viewer.isFederated && accounts.holdsHandle($0)
            }
            if people.isEmpty || !reachable.isEmpty {
                var form = messageForm(to: reachable, back: path, viewer)
                form.inReplyTo = found.first.description
                view.form = await formReaders.added(to: form, viewer)
            }
        } else {
            view.newestURL = path
        }
        return .page(view, template: "conversation")
    }

    // MARK: - Writing

    private func newMessage(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let names = try context.query(allowing: "to")["to"] ?? ""
        let handles = MessageRecipients.words(in: names).map { AccountName($0) }
        if let known = messageRecipients.conversation(with: handles, of: user) {
            return .redirect("/messages/\(known.id)#message")
        }
        var form = messageForm(to: [], back: "/messages", viewer)
        form.recipients = .init(names: String(names.prefix(1_000)), isFixed: false)
        // From a profile, the recipient is known already.
        form.isOpen = true
        form.isFocused = !names.isEmpty
        form.notice =
            viewer.isFederated
            ? viewer.say("The admins of this site, and of each recipient’s instance, can read messages, too.")
            : viewer.say("The people who run this site can read messages, too.")
        form = await formReaders.added(to: form, viewer)
        let heading = viewer.say("New message")
        let frame = await frames.frame(heading, at: "/messages/new", viewer, place: .messages)
        return .page(ComposeView(frame: frame, heading: heading, form: form), template: "compose")
    }

    private func messageForm(to people: [Account], back: String, _ viewer: Viewer) -> PostFormView {
        var form = PostFormView(back: back, viewer: viewer)
        form.question = viewer.say("Write a message")
        form.recipients = .init(names: people.map(\.handle.text).joined(separator: " "), isFixed: true)
        // The names become a part of the message, as apps write them, too.
        form.messageLimit = max(1, form.messageLimit - people.reduce(0) { $0 + $1.handle.text.count + 2 })
        return form
    }
}

extension Status {
    /// The same post without the names at its beginning that only say to whom it goes.
    /// - Parameter people: everybody in the conversation.
    func withoutNames(of people: [Account]) -> Status {
        guard case .post(var post) = content else { return self }
        let keys = Set(people.flatMap { [$0.name.key, $0.handle.key] })
        var rest = post.message[...]
        while rest.first == "@" {
            let name = rest.dropFirst().prefix { !$0.isWhitespace }
            guard keys.contains(AccountName(name).key) else { break }
            rest = rest[name.endIndex...].drop(while: \.isWhitespace)
        }
        if !rest.isEmpty { post.message = String(rest) }
        var status = self
        status.content = .post(post)
        return status
    }
}
