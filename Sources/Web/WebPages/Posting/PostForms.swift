import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The values with which the post form begins.
package struct PostForms: PagePart {
    package let parts: PageParts

    /// The form on a group's page, which has no other audience.
    package func form(in group: BlogGroup, _ viewer: Viewer) async -> PostFormView {
        var form = PostFormView(back: PagePath.group(group.id), viewer: viewer)
        form.topic = group.id.topic
        form.question = viewer.say("Write to the group")
        form.audiences = AudienceChoice(usual: .public, viewer).choices(viewer).filter(\.isChosen)
        return await formReaders.added(to: form, viewer)
    }

    /// The form for a private message.
    func messageForm(to people: [Account], back: String, _ viewer: Viewer) -> PostFormView {
        var form = PostFormView(back: back, viewer: viewer)
        form.question = viewer.say("Write a message")
        form.recipients = .init(names: people.map(\.handle.text).joined(separator: " "), isFixed: true)
        // The names become a part of the message, as apps write them, too.
        form.messageLimit = max(1, form.messageLimit - people.reduce(0) { $0 + $1.handle.text.count + 2 })
        return form
    }

    /// The form for a reply, or nil if the viewer is not signed in or may not reply.
    func replyForm(to status: Status, back: String, _ viewer: Viewer) async -> PostFormView? {
        let (id, author, post) = status.original
        guard !post.readerState[.mayNotReply], let user = viewer.user else { return nil }
        let mayPost = site.rights(of: post.topic.text, for: user.name)?.mayPost(user) ?? true
        var form = PostFormView(back: back, viewer: viewer)
        // Do not repeat the topic of a closed post. It may be a word of that post, and other people may read the reply.
        form.inReplyTo = id.description
        form.topic = mayPost && !post.visibility.isClosed ? post.topic.text : ""
        form.audiences = AudienceChoice(answering: post, by: viewer).choices(
            isPrivate: post.visibility == .direct, staysHere: post.audience.isMembersOnly, viewer)
        form.question = viewer.say("Reply to \(author.distinctName)")
        continueConversation(of: status, in: &form, viewer)
        explainMessage(&form, unlessAllowedIn: post.group, viewer)
        if post.visibility == .direct {
            form.sendsDirectPosts = false
            form.notice = RemoteUsers.noticeOfOtherAdmins(for: [author] + post.mentioned, viewer.say)
        }
        return await formReaders.added(to: form, viewer)
    }

    /// Says why `Destination` makes a private message of a reply.
    func explainMessage(_ form: inout PostFormView, unlessAllowedIn label: GroupLabel?, _ viewer: Viewer) {
        guard let id = label?.id, let user = viewer.user else { return }
        let (group, say) = (try? groups.group(id, for: user), viewer.say)
        guard group?.mayPost != true, id != .everybody || group?.settings.onlyOwnersPost == true else { return }
        form.notice =
            group?.mayJoin == true && group?.settings.onlyOwnersPost == false
            ? say("Until you join this group, your reply is a private message.")
            : say("You cannot post in this group, so your reply is a private message.")
    }

    /// Copies a post's warning and mentions into the empty fields of a reply. The post's author is notified without a mention.
    func continueConversation(of status: Status, in form: inout PostFormView, _ viewer: Viewer) {
        let (_, author, post) = status.original
        // The reply stays in a private topic even if its parent is deleted meanwhile.
        form.topic = post.audience.privateTopic?.text ?? form.topic
        if form.warning.isEmpty { form.warning = post.shownWarning.clipped(to: BlogLimits.warningLength) }
        form.hasWarning = !form.warning.isEmpty
        guard form.message.isEmpty else { return }
        let others = post.mentioned.filter { $0.name != viewer.user?.name && $0.name != author.name }
        form.message = others.filter(accounts.holdsHandle).map { "@\($0.handle) " }.joined()
    }

    /// The post that the form of a new one names as quoted.
    func quoted(_ id: TupleID?, by user: SignedInUser) async throws -> Status? {
        guard let id else { return nil }
        return try await posts.quotable(id, by: user)
    }

    /// The same post as the form shows it.
    func quotedView(_ status: Status, _ viewer: Viewer) -> QuotedView {
        let (id, account, _) = status.original
        let source = PostSource(status, clock, viewer: viewer, in: nil)
        return QuotedView(
            id: id.description,
            html: PostView.html(of: Quote(.accepted, id, by: account.name), source, viewer.say))
    }
}

extension PagePart {
    package var postForms: PostForms { PostForms(parts: parts) }
}

/// The quoted post in the form for a new one.
struct QuotedView: Encodable, Sendable {
    var id: String
    var html: HTML
}

extension QuotePolicy {
    static func choices(chosen: QuotePolicy, _ say: Language) -> [Choice] {
        allCases.map { .init(value: $0.rawValue, label: $0.label(say), isChosen: $0 == chosen) }
    }

    private func label(_ say: Language) -> String {
        switch self {
        case .everybody: say("All its readers")
        case .followers: say(Audience.followers().label)
        case .nobody: say("Only me")
        }
    }
}
