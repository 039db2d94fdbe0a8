import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The list of private conversations, and the page that begins one. They are direct posts, grouped as in the Mastodon API.
struct MessagePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/messages", needs: .user) { try await conversations($0, $1, $2) }
        viewers.onPage(&routes, "/messages/new", needs: .user) { context, viewer, user in
            try await newMessage(context, viewer, user)
        }
        // Push messages lead here, because a post does not tell its conversation.
        viewers.onPage(&routes, "/messages/post/:id", needs: .user) { context, _, user in
            .redirect(messageRecipients.path(ofMessage: try context.postID(), for: user))
        }
        ConversationPages(parts: parts).addRoutes(to: &routes)
        routes.on(.post, "/messages/read") { context in
            let (_, viewer, user) = try await forms.submitted(context)
            try await timelines.markAllConversationsAsRead(as: user)
            let notice = FlashMessage(viewer.say("All conversations are marked as read."))
            return try await flash.send(notice, with: .redirect("/messages"), to: user, context)
        }
        for (path, isRead) in [("read", true), ("unread", false)] {
            routes.on(.post, "/messages/:id/\(path)") { context in
                let (_, viewer, user) = try await forms.submitted(context)
                let id = try context.conversationID()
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
            let id = try context.conversationID()
            try await timelines.remove(conversation: id, as: user)
            let notice = FlashMessage(
                viewer.say("Removed. The conversation comes back with the next message."),
                undo: .init(action: "/messages/\(id)/restore"))
            return try await flash.send(notice, with: .redirect("/messages"), to: user, context)
        }
        routes.on(.post, "/messages/:id/leave") { context in
            let (_, viewer, user) = try await forms.submitted(context)
            let id = try context.conversationID()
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
            let id = try context.conversationID()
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

    // MARK: - Writing

    private func newMessage(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let names = try context.query(allowing: "to")["to"] ?? ""
        let handles = MessageRecipients.words(in: names).map { AccountName($0) }
        if let known = messageRecipients.conversation(with: handles, of: user) {
            return .redirect("/messages/\(known.id)#message")
        }
        var form = postForms.messageForm(to: [], back: "/messages", viewer)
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
}
