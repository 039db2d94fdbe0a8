import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// A page with only the post form, for phones and for text that other apps share.
struct ComposePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/compose") { context in
            // The parameters after `url` come from pages of earlier versions, whose server no longer responds.
            let query = try context.query(
                allowing: "text", "title", "url", "topic", "answers", "warning", "visibility", "key", "option1",
                "option2", "option3", "option4", "duration", "several", "quote", "quotable")
            let viewer = try await viewers.viewer(context)
            if viewer.hasAccounts { _ = try await viewers.signedIn(context) }
            let shared = [query["title"], query["text"], query["url"]].compactMap { $0 }.filter { !$0.isEmpty }
            // The browser keeps no draft of a shared text. So put the form's key into the address: a user who loads the page again, or comes
            // back to it, does not post the text twice.
            if !shared.isEmpty, query["key"] == nil, let query = context.request.uri.query {
                return .redirect("\(context.path)?\(query)&key=\(FormKey.random())")
            }
            var form = PostFormView(back: WayBack.formerPage(context) ?? "/", viewer: viewer)
            form.isOpen = true
            form.isFocused = true
            form.message = PostRules.plain(message: String(shared.joined(separator: "\n").prefix(10_000)))
            form.topic = query["topic"] ?? ""
            form.warning = query["warning"] ?? ""
            form.hasWarning = !form.warning.isEmpty
            form.poll = PollFormView(PollDraft(Parameters(context.query)), viewer.say)
            var (heading, audience) = (viewer.say("New post"), query["visibility"].flatMap(AudienceChoice.init(value:)))
            var (isPrivate, staysHere) = (false, false)
            var parentGroup: GroupLabel?
            if let id = query["answers"].flatMap(TupleID.init) {
                // If the parent post is gone or hidden from the user, the new post is not a reply. Other errors are
                // thrown, such as `notReady`.
                do {
                    let status = try await timelines.status(id, for: viewer.user?.reader)
                    let answered = status.original
                    form.inReplyTo = id.description
                    heading = viewer.say("Reply to \(answered.account.distinctName)")
                    audience = audience ?? AudienceChoice(answering: answered.post, by: viewer)
                    isPrivate = answered.post.visibility == .direct
                    staysHere = answered.post.audience.isMembersOnly
                    parentGroup = answered.post.group
                    postForms.continueConversation(of: status, in: &form, viewer)
                } catch let problem as BlogError where problem.kind == .notFound {}
            }
            let quotes = query["quote"].flatMap(TupleID.init)
            if let user = viewer.user, let quoted = try await postForms.quoted(quotes, by: user) {
                form.quoted = postForms.quotedView(quoted, viewer)
                form.topic = quoted.original.post.audience.privateTopic?.text ?? form.topic
                heading = viewer.say("Quote this post")
                if quoted.original.post.visibility == .private { audience = audience ?? AudienceChoice(.followers()) }
                staysHere = staysHere || quoted.original.post.audience.isMembersOnly
            }
            if PostTopic(form.topic).isGroup { audience = audience ?? AudienceChoice(usual: .public, viewer) }
            form.audiences = (audience ?? AudienceChoice(of: viewer)).choices(
                isPrivate: isPrivate, staysHere: staysHere, viewer)
            postForms.explainMessage(&form, unlessAllowedIn: parentGroup, viewer)
            if let id = query["visibility"].flatMap(GroupOption.id) { form.offer([.init(chosen: id, viewer.say)]) }
            // With this key, the form makes only one post, even if both servers receive it.
            if let key = query["key"], FormKey.isValid(key) { form.key = key }
            form = await formReaders.added(to: form, viewer)
            let frame = await frames.frame(heading, at: "/compose", viewer, place: .compose)
            return .page(ComposeView(frame: frame, heading: heading, form: form), template: "compose")
        }
    }
}

struct ComposeView: FramedView {
    var frame: Frame
    var heading: String
    var form: PostFormView
    /// The page to which Cancel leads, if it is not the form's way back.
    var cancel: String?
}
