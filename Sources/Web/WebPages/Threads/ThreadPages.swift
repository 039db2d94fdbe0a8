import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The page of a post with its conversation.
struct ThreadPages: PageArea {
    let parts: PageParts
    private var oldLinkRoutes: OldLinkRoutes { OldLinkRoutes(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/@:user/:id") { try await thread($0) }
        routes.on(.get, "/posts/:id") { try await thread($0) }
    }

    private func thread(_ context: RequestContext) async throws -> Response {
        let query = try context.query(allowing: "before", "since")
        func postID(_ name: String) -> TupleID? { query[name].flatMap(TupleID.init) }
        let (before, since) = (postID("before"), postID("since"))
        let viewer = try await viewers.viewer(context)
        let (reader, say) = (viewer.user?.reader, viewer.say)
        if let moved = try await oldLinkRoutes.redirect(fromOldLink: context, viewer) { return moved }
        var status = try await remoteUsers.readable(try context.postID(), for: viewer)
        try oldLinkRoutes.checkAuthor(of: status, context)
        let path = PagePath.status(status)
        if let moved = Response.moved(to: path, context) { return moved }
        let isComplete = before == nil && since == nil ? try await remoteUsers.complete(&status, for: viewer) : true
        await markAsRead(status, by: viewer)
        let (id, author, post) = status.original
        let thread = try await timelines.thread(
            around: id, before: before, since: since,
            upTo: (GatewayLimits.postsPerPage, GatewayLimits.repliesPerPage), for: reader)
        let name = author.plainName
        // A phone's bar has room for only a few words.
        let title = post.details.event == nil ? "" : post.details.eventTitle(in: post.shownText)
        var frame = await frames.frame(
            title.isEmpty ? "\(name): “\(post.excerpt(say).prefix(80))”" : title, at: path, viewer)
        frame.preview = Self.preview(of: status, context.origin.baseURL, say)
        frame.isUnlisted = post.visibility != .public || !accounts.preferences(of: author.name).isIndexable
        frame.seenURL = seenReports.address(forGroupPostsAmong: thread.above.suffix(1) + thread.below, viewer)
        let back = WayBack.address(context)
        func html(_ status: Status, _ place: PostView.Place, isBelowParent: Bool = false) -> HTML {
            // The page's own post names the topic.
            let surroundings = PostSource.Surroundings(
                isBelowParent: isBelowParent, hidesTopic: status.id != id && status.original.post.topic == post.topic,
                notice: remoteUsers.noticeOfUnknownPeople(in: status, viewer))
            return postLists.html(of: status, back: back, viewer, in: .thread, as: place, surroundings)
        }
        let replies = ReplyTree(thread.below, to: id).html(say) { status, isBelowParent in
            let reply = html(status, .thread, isBelowParent: isBelowParent)
            return thread.cut.contains(status.id) ? "\(reply)\(Self.linkToMoreReplies(status, say))" : reply
        }
        let (earlier, part) = (thread.above.dropLast(), before.map { "before=\($0)&" } ?? "")
        let page = ThreadView(
            frame: frame, firstURL: thread.first.map(PagePath.id(ofPost:)),
            earlierURL: thread.first.flatMap { _ in earlier.first.map(PagePath.status) },
            earlier: earlier.map { html($0, .list) },
            earlierLabel: earlier.isEmpty ? nil : say("\(earlier.count) earlier posts"),
            parent: thread.above.last.map { html($0, .parent) }, post: html(status, .own),
            waitingMails: await waitingMails(about: status, viewer),
            form: await postForms.replyForm(to: status, back: back, viewer),
            signIn: frame.signIn.map { $0 + PercentCoding.encode("#compose") }, replies: replies,
            earlierRepliesURL: thread.earlier.map { "\(path)?before=\($0)" }, newestURL: before.map { _ in path },
            stream: LiveList.conversation(id).address(from: thread.newest),
            renewedURL: "\(path)?\(part)since=\(since ?? thread.newest)", comingURL: isComplete ? nil : path)
        return .page(page, template: "thread")
    }

    /// The page works without this line.
    private func waitingMails(about status: Status, _ viewer: Viewer) async -> String? {
        guard let user = viewer.user, mail.isOn,
            let count = await log.attempt(
                to: "count waiting mails", { try await mail.waitingNews.count(about: status, for: user) }) ?? nil
        else { return nil }
        let (say, details) = (viewer.say, status.original.post.details)
        var sentences: [String] = []
        if count.people > 0 {
            sentences.append(say("Mails that still wait: \(say.number(count.people))."))
            if count.isPaused {
                sentences.append(
                    say("The mail server takes none at the moment. If this is urgent, tell people in another way."))
            } else if details.event == nil, details.news == nil {
                sentences.append(say("Each member gets at most one such mail an hour."))
            }
        }
        if count.refused > 0 {
            sentences.append(
                say(
                    "Mails that could not be sent so far: \(say.number(count.refused)). An admin can see whose they are."
                ))
        }
        return sentences.joined(separator: " ")
    }

    private static func linkToMoreReplies(_ status: Status, _ say: Language) -> HTML {
        let (label, name) = (say("More replies"), PostView.link(to: status.account).name)
        let path = PagePath.post(status.id, by: status.account.handle)
        return "<p class=\"pager\"><a href=\"\(path)\">\(label)<span class=\"unseen\"> – \(name)</span></a></p>"
    }

    /// The preview that other sites show for a link to a post. It contains nothing that a content warning hides.
    private static func preview(of status: Status, _ origin: String, _ say: Language) -> LinkPreview {
        let (id, account, post) = status.original
        var preview = LinkPreview(
            url: origin + PagePath.post(id, by: account.name), title: account.plainName,
            description: post.excerpt(say))
        preview.kind = "article"
        if case .public = post.audience.choice {
            preview.embedding = "\(origin)/api/oembed?format=json&url=\(PercentCoding.encode(preview.url))"
        }
        if post.details.warning.isEmpty, !post.details.isSensitive, let picture = post.attachments.first,
            let address = picture.kind.isPicture ? picture.address : picture.small?.address
        {
            preview.image = origin + address
            preview.imageDescription = picture.image.description
            preview.size = "summary_large_image"
        } else {
            preview.image = origin + Avatar.url(of: account, isLarge: true)
        }
        return preview
    }

    /// Marks the post as read, and the conversation of a direct post.
    private func markAsRead(_ status: Status, by viewer: Viewer) async {
        guard let user = viewer.user else { return }
        let (id, _, post) = status.original
        if post.visibility == .direct { try? await timelines.readConversation(with: id, as: user) }
        await notifications.reading.open([id], as: user)
    }
}
