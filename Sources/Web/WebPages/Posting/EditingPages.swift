import Federation
import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// Lets authors edit their posts, and shows the earlier versions to everybody who can read a post.
struct EditingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/posts/:id/edit", needs: .user) { context, viewer, user in
            let status = try await timelines.ownPost(context, user)
            return await editPage(editForm(status, viewer, back: WayBack.formerPage(context)), status, context, viewer)
        }
        routes.on(.post, "/posts/:id/edit") { try await edit($0) }
        routes.on(.get, "/posts/:id/history") { context in
            _ = try context.query()
            return try await history(of: try context.postID(), try await viewers.viewer(context))
        }
    }

    private func edit(_ context: RequestContext) async throws -> Response {
        let read = try await attachments.formWithFiles(context, by: try await webSessions.user(context))
        let (sent, viewer, user) = try await forms.submitted(context, read)
        let status = try await timelines.ownPost(context, user)
        var form = editForm(status, viewer, back: WayBack.target(sent), sent: sent)
        do {
            var details = Self.details(sent, of: status)
            details.attachments = try await attachments(sent, of: status, shownIn: &form, as: user, viewer.say)
            guard form.problems.isEmpty else {
                return await editPage(form, status, context, viewer, .unprocessableContent)
            }
            if status.original.post.attachments.isEmpty, !details.attachments.isEmpty,
                accounts.preferences(of: user.name).isSensitive
            {
                details.isSensitive = true
            }
            let message = context.origin.withLocalNames(sent["message"] ?? "", isMarkdown: details.isMarkdown)
            if let shown = sent["readers"] {
                let audience = try await posts.audience(afterEditing: status.id, message, details, as: user)
                try formReaders.confirm(audience, ofEditShowing: ShownReaders(shown), by: user)
            }
            try await posts.edit(status.id, message, details, as: user)
            if let policy = sent["quotable"].flatMap(QuotePolicy.init) {
                try await posts.setQuotePolicy(policy, of: status.id, as: user)
            }
        } catch {
            guard let (problem, code) = Forms.problem(error, viewer.say) else { throw error }
            form.problems = [problem]
            return await editPage(form, status, context, viewer, code)
        }
        return Response.forScript(.redirect(WayBack.target(sent, at: status.id) ?? PagePath.status(status)), context)
    }

    /// Details that the form does not contain stay unchanged.
    private static func details(_ sent: Parameters, of status: Status) -> PostDetails {
        var details = status.original.post.details
        if let warning = sent["warning"] { details.warning = PostRules.plain(title: warning) }
        if let code = sent["language"] { details.language = code.isEmpty ? nil : code }
        if sent.flag("whole") { details.isMarkdown = sent.flag("markdown") }
        return details
    }

    /// The post's attachments after the edit. The form gets them and their problems, in case it is shown again.
    private func attachments(
        _ sent: Parameters, of status: Status, shownIn form: inout PostFormView, as user: SignedInUser, _ say: Language
    ) async throws -> [AttachedPicture] {
        guard sent.flag("whole") else {
            // The forms of earlier versions do not list the attachments, and can only describe them.
            var images = status.original.post.details.attachments
            for (index, image) in images.enumerated() {
                guard let text = sent["description\(index + 1)"], text != image.description else { continue }
                images[index] = try await pictures.describe(image.id, text, as: user)
            }
            return images
        }
        let found = try await attachments.pictures(sent, of: user)
        form.pictures = found.pictures.map(\.view)
        form.problems = found.problems.map { say($0.sentence) }
        form.pictureFields = PictureField.all(
            describedBy: found.descriptions, refusals: found.refusals.mapValues { say($0.sentence) })
        form.hasPictures = !found.problems.isEmpty
        return found.pictures.map(\.image)
    }

    /// - Parameter back: the page from which the author came.
    private func editForm(_ status: Status, _ viewer: Viewer, back: String?, sent: Parameters = Parameters([]))
        -> PostFormView
    {
        let say = viewer.say
        let post = status.original.post
        let details = Self.details(sent, of: status)
        var form = PostFormView(back: back ?? "", viewer: viewer)
        form.edited = status.id.description
        form.isOpen = true
        form.sendsDirectPosts = false
        form.question = say("Message")
        form.notice = say("Everybody who can read the post can also see its earlier versions.")
        form.message = sent["message"].map(PostRules.plain(message:)) ?? post.ownText
        // The post may be from a time with a higher limit.
        form.messageLimit = max(form.messageLimit, PostRules.length(of: post.ownText))
        form.warning = details.warning
        form.hasWarning = !details.warning.isEmpty
        form.isMarkdown = details.isMarkdown
        form.languages = PostLanguage.options(chosen: details.language ?? "")
        form.pictures = post.attachments.map { shown in
            var view = EnteredPicture(shown).view
            view.description = sent["about\(view.id)"] ?? view.description
            return view
        }
        // Only its author may quote a closed post.
        form.hasQuotePolicy = !post.visibility.isClosed
        form.quotePolicies = QuotePolicy.choices(
            chosen: sent["quotable"].flatMap(QuotePolicy.init) ?? post.quotePolicy, say)
        return form
    }

    private func editPage(
        _ form: PostFormView, _ status: Status, _ context: RequestContext, _ viewer: Viewer, _ code: HTTPStatus = .ok
    )
        async -> Response
    {
        let heading = viewer.say("Edit post")
        let form = await formReaders.added(to: form, viewer, sentTo: context.origin)
        var view = ComposeView(
            frame: await frames.frame(heading, at: "/posts/\(status.id)/edit", viewer), heading: heading, form: form,
            cancel: form.back.isEmpty ? PagePath.status(status) : nil)
        // The form has what was typed already, and the files that came with it.
        view.frame.sent = nil
        view.form.hasProblems = !form.problems.isEmpty
        view.form.problemsTitle = viewer.say("There are \(form.problems.count) problems:")
        view.form.explainOtherReaders(viewer.say)
        return .page(view, template: "compose", status: code)
    }

    // MARK: - Earlier versions

    private func history(of id: TupleID, _ viewer: Viewer) async throws -> Response {
        let reader = viewer.user?.reader
        let say = viewer.say
        let status = try await timelines.status(id, for: reader)
        let (author, path) = (status.original.account, PagePath.status(status))
        let versions = try await timelines.history(of: status.original.id, for: reader)
        var frame = await frames.frame(say("Earlier versions"), at: "/posts/\(id)/history", viewer)
        frame.isUnlisted = true
        let view = HistoryView(
            frame: frame, postURL: path, isCut: versions.first?.number ?? 1 > 1,
            versions: versions.enumerated().reversed().map { index, version in
                let (details, words) = (version.details, version.details.ownText(of: version.message))
                let since = clock.time(of: version.since)
                return HistoryView.Version(
                    label: index == versions.count - 1
                        ? say("Current version")
                        : version.number == 1 ? say("First version") : say("Version \(version.number)"),
                    iso: Timestamp.iso8601(since),
                    readable: Timestamp.readable(since),
                    relative: say.time(since, now: clock.now),
                    warning: PostView.warning(of: details, say), language: details.language,
                    html: TextHTML(people: accounts.people(mentionedIn: words)).html(
                        of: details.body(of: words)),
                    pictures: details.attachments.map {
                        PostView.Picture(
                            pictures.shown($0, of: author.name, in: status.original.id, for: reader?.name))
                    }, options: details.shownEvent?.lines ?? details.poll?.options ?? [])
            })
        return .page(view, template: "history")
    }
}

struct HistoryView: FramedView {
    struct Version: Encodable, Sendable {
        var label: String
        var iso: String
        var readable: String
        var relative: String
        var warning: String?
        var language: String?
        var html: HTML
        var pictures: [PostView.Picture]
        /// The options of a poll.
        var options: [String]
    }

    var frame: Frame
    var postURL: String
    /// Whether the oldest versions are left out.
    var isCut: Bool
    /// The newest version comes first.
    var versions: [Version]
}

extension TimelineService {
    /// - Throws: 404 if there is no such post, or 403 if the user is not its author.
    func ownPost(_ context: RequestContext, _ user: SignedInUser) async throws -> Status {
        let status = try await status(try context.postID(), for: user.reader)
        guard status.account.name == user.name, case .post = status.content else {
            throw APIError(.forbidden, "not-allowed", "only its author may change a post")
        }
        return status
    }
}
