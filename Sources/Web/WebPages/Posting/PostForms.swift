import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The values with which the post form begins.
extension WebPages {
    /// The form for a reply, or nil if the viewer is not signed in or may not reply.
    func replyForm(to status: Status, back: String, _ viewer: Viewer) -> PostFormView? {
        let (id, author, post) = status.original
        guard post.mayReply, let user = viewer.user else { return nil }
        let mayPost = microblog.site.rights(of: post.topic, for: user.name)?.mayPost(user) ?? true
        var form = PostFormView(back: back, viewer: viewer)
        // Do not repeat the topic of a closed post. It may be a word of that post, and other people may read the reply.
        form.inReplyTo = id.description
        form.topic = mayPost && !post.visibility.isClosed ? post.topic : ""
        form.audiences = PostAudience(answering: post, by: viewer).choices(
            isPrivate: post.visibility == .direct, staysHere: post.details.isMembersOnly, viewer)
        form.question = viewer.say("Reply to \(author.plainName)")
        continueConversation(of: status, in: &form, viewer)
        if post.visibility == .direct {
            form.sendsDirectPosts = false
            form.notice = Self.noticeOfOtherAdmins(for: [author] + post.mentioned, viewer.say)
        }
        return form
    }

    /// Copies a post's warning and mentions into the empty fields of a reply. The post's author is notified without a mention.
    func continueConversation(of status: Status, in form: inout PostFormView, _ viewer: Viewer) {
        let (_, author, post) = status.original
        if form.warning.isEmpty { form.warning = post.details.warning.clipped(to: BlogLimits.warningLength) }
        form.hasWarning = !form.warning.isEmpty
        guard form.message.isEmpty else { return }
        let others = post.mentioned.filter { $0.name != viewer.user?.name && $0.name != author.name }
        form.message = others.filter(microblog.accounts.holdsHandle).map { "@\($0.handle) " }.joined()
    }

    /// The browser's first language, even if the pages are not translated into it. Nil if the viewer chose another language for the pages.
    static func browserLanguage(_ context: RequestContext) -> String? {
        let wishes = context.request.headers[.acceptLanguage] ?? ""
        let code = wishes.prefix { $0.isASCII && $0.isLetter }.lowercased()
        guard (2...3).contains(code.count), language(context).code == Languages.best(for: wishes).code else {
            return nil
        }
        // The list of languages has one entry for Norwegian.
        return code == "nb" ? "no" : code
    }
}
