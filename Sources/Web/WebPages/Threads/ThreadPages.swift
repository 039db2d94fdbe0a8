import Federation
import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The page of a post with its conversation, and the form that reports a post.
extension WebPages {
    func addThreads(to routes: inout Routes) {
        routes.on(.get, "/@:user/:id") { try await thread($0) }
        routes.on(.get, "/posts/:id") { try await thread($0) }
        addOldLinks(to: &routes)
        addEditing(to: &routes)
        onPage(&routes, "/posts/:id/report", needs: .user) { context, viewer, user in
            show(await reportForm(try await reported(context, user), viewer, back: Self.formerPage(context)))
        }
        routes.on(.post, "/posts/:id/report") { context in
            let (form, viewer, user) = try await submitted(context)
            let reported = try await reported(context, user)
            do {
                _ = try await microblog.moderation.report(
                    reported.author.name, [reported.status?.id ?? reported.id],
                    category: form["category"] ?? "",
                    comment: form["comment"] ?? "", rules: CitedRule.numbers(form.all("rule_ids")),
                    isForwarded: form["forward"] == "yes", as: user)
            } catch { return try again(await reportForm(reported, viewer, back: Self.wayBack(form)), error) }
            let say = viewer.say
            let thanks = FlashMessage(say("Thank you. The moderators will see it."))
            let place = Self.wayBack(form, at: reported.id) ?? reported.status.map(Self.path) ?? "/"
            return try await send(thanks, with: .redirect(place), to: user, context)
        }
    }

    /// The path of the post's page. A boost leads to the boosted post.
    static func path(of status: Status) -> String {
        PagePath.post(status.original.id, by: status.original.account.handle)
    }

    private func thread(_ context: RequestContext) async throws -> Response {
        let query = try context.query(allowing: "before", "since")
        func postID(_ name: String) -> TupleID? { query[name].flatMap(TupleID.init) }
        let (before, since) = (postID("before"), postID("since"))
        let viewer = try await viewer(context)
        let (reader, say) = (viewer.user?.reader, viewer.say)
        if let moved = try await redirect(fromOldLink: context, viewer) { return moved }
        var status = try await readable(try Self.postID(context), for: viewer)
        try checkAuthor(of: status, context)
        let path = Self.path(of: status)
        if let moved = Self.moved(to: path, context) { return moved }
        if before == nil, since == nil { status = try await complete(status, for: viewer) }
        await markAsRead(status, by: viewer)
        let (id, author, post) = status.original
        let thread = try await microblog.timelines.thread(
            around: id, before: before, since: since,
            upTo: (GatewayLimits.postsPerPage, GatewayLimits.repliesPerPage), for: reader)
        let name = author.plainName
        var frame = await frame("\(name): “\(post.excerpt(say).prefix(80))”", at: path, viewer)
        frame.preview = Self.preview(of: status, context.origin.baseURL, say)
        frame.isUnlisted = post.visibility != .public || !microblog.accounts.preferences(of: author.name).isIndexable
        func postView(_ status: Status, _ place: PostView.Place) -> PostView {
            var view = PostView(
                status, microblog.clock, back: Self.address(context), viewer: viewer, in: .thread, as: place)
            // The page's own post names the topic.
            if status.id != id, status.original.post.topic == post.topic { view.topic = nil }
            view.notice = noticeOfUnknownPeople(in: status, viewer)
            return view
        }
        let replies = ReplyTree(thread.below, to: id).html(say) { status, isBelowParent in
            var view = postView(status, .thread)
            view.isBelowParent = isBelowParent
            return thread.cut.contains(status.id) ? "\(view.html)\(Self.linkToMoreReplies(view, say))" : view.html
        }
        let (earlier, part) = (thread.above.dropLast(), before.map { "before=\($0)&" } ?? "")
        let page = ThreadView(
            frame: frame, firstURL: thread.first.map(PagePath.id(ofPost:)),
            earlierURL: thread.first.flatMap { _ in earlier.first.map(Self.path) },
            earlier: earlier.map { postView($0, .list).html },
            earlierLabel: earlier.isEmpty ? nil : say("\(earlier.count) earlier posts"),
            parent: thread.above.last.map { postView($0, .parent).html }, post: postView(status, .own).html,
            form: replyForm(to: status, back: Self.address(context), viewer),
            signIn: frame.signIn.map { $0 + PercentCoding.encode("#compose") }, replies: replies,
            earlierRepliesURL: thread.earlier.map { "\(path)?before=\($0)" }, newestURL: before.map { _ in path },
            stream: LiveList.conversation(id).address(from: thread.newest),
            renewedURL: "\(path)?\(part)since=\(since ?? thread.newest)")
        return self.page(page, template: "thread")
    }

    private static func linkToMoreReplies(_ view: PostView, _ say: Language) -> HTML {
        let (label, name) = (say("More replies"), view.author.name)
        return "<p class=\"pager\"><a href=\"\(view.path)\">\(label)<span class=\"unseen\"> – \(name)</span></a></p>"
    }

    /// The preview that other sites show for a link to a post. It contains nothing that a content warning hides.
    static func preview(of status: Status, _ origin: String, _ say: Language) -> LinkPreview {
        let (id, account, post) = status.original
        var preview = LinkPreview(
            url: origin + PagePath.post(id, by: account.name), title: account.plainName,
            description: post.excerpt(say))
        preview.kind = "article"
        if !post.visibility.isClosed, !post.details.isMembersOnly {
            preview.embedding = "\(origin)/api/oembed?format=json&url=\(PercentCoding.encode(preview.url))"
        }
        if post.details.warning.isEmpty, !post.details.isSensitive, let picture = post.pictures.first,
            let address = picture.kind == .image ? picture.address : picture.small?.address
        {
            preview.image = origin + address
            preview.imageDescription = picture.image.description
            preview.size = "summary_large_image"
        } else {
            preview.image = origin + Avatar.url(of: account, isLarge: true)
        }
        return preview
    }

    /// - Throws: 404 if there is no such post, or 403 if the user is not its author.
    func own(_ context: RequestContext, _ user: SignedInUser) async throws -> Status {
        let status = try await microblog.timelines.status(try Self.postID(context), for: user.reader)
        guard status.account.name == user.name, case .post = status.content else {
            throw APIError(.forbidden, "not-allowed", "only its author may change a post")
        }
        return status
    }

    /// The post that somebody reports.
    /// - Returns: no status if the user can no longer read the post, because its author has blocked them since.
    private func reported(
        _ context: RequestContext, _ user: SignedInUser
    ) async throws -> (id: TupleID, author: Account, status: Status?) {
        let id = try Self.postID(context)
        if let status = try await microblog.timelines.statuses([id], for: user.reader).first {
            return (id, status.account, status)
        }
        return (id, try microblog.moderation.author(ofReported: id, by: user), nil)
    }

    /// - Parameter back: the page from which the reader came.
    func reportForm(
        _ reported: (id: TupleID, author: Account, status: Status?), _ viewer: Viewer, back: String?
    ) async -> FormPage {
        let say = viewer.say
        var category = FormPage.Field(name: "category", label: say("Why are you reporting this?"))
        category.needsChoice = true
        category.choices = [
            .init(value: "", label: say("Choose a reason")),
            .init(value: "spam", label: say("Spam")), .init(value: "violation", label: say("It breaks the rules")),
            .init(value: "legal", label: say("It is illegal")), .init(value: "other", label: say("Something else")),
        ]
        let name = reported.author.handle.text.clipped(to: 64)
        let seesReport = microblog.moderation.handlesReports(about: reported.author.name, reported.author)
        var page = await form(
            say("Report this post"), viewer, action: "/posts/\(reported.id)/report", button: say("Report"),
            fields: [
                category,
                .init(
                    name: "comment", label: say("What should the moderators know?"),
                    hint: seesReport
                        ? say("Moderators see who reported this, and \(name) is one of them.")
                        : say("Moderators see who reported this; \(name) does not."), isRequired: false, isLong: true),
            ], hidden: [("back", back ?? "")])
        var rule = FormPage.Field(name: "rule_ids", label: say("Which rule does it break?"))
        rule.choices = moderationPages.ruleChoices(say)
        if rule.hasChoices { page.fields.insert(rule, at: 1) }
        if let choice = choiceToForward(reportAbout: reported.author, say) { page.fields.append(choice) }
        page.paragraphs = [reported.status?.original.post.excerpt(say)].compactMap { $0 }
        page.links = [.init(text: say("Cancel"), url: back ?? reported.status.map(Self.path) ?? "/")]
        return page
    }
}
