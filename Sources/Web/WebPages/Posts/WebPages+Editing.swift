import RichText
import HTTPServer
import MicroblogHTTP
import HTTPTypes
import HummingbirdCore
import Localization
import Microblog
import TupleSpace
import WebBasics

/// Lets authors edit their posts, and shows the earlier versions to everybody who can read a post.
extension WebPages {
    func addEditing(to routes: inout Routes) {
        onPage(&routes, "/posts/:id/edit", needs: .user) { context, viewer, user in
            show(await editForm(try await own(context, user), viewer, back: Self.formerPage(context)))
        }
        routes.on(.post, "/posts/:id/edit") { context in
            let (form, viewer, user) = try await submitted(context)
            let status = try await own(context, user)
            do {
                let details = try await details(form, of: status, as: user)
                let message = context.origin.withLocalNames(form["message"] ?? "")
                try await microblog.posts.edit(status.id, message, details, as: user)
                if let policy = form["quotable"].flatMap(QuotePolicy.init) {
                    try await microblog.posts.setQuotePolicy(policy, of: status.id, as: user)
                }
            } catch {
                return try again(await editForm(status, viewer, back: Self.wayBack(form)), error)
            }
            return .redirect(Self.wayBack(form, at: status.id) ?? Self.path(of: status))
        }
        addDeleting(to: &routes)
        routes.on(.get, "/posts/:id/history") { context in
            _ = try context.query()
            return try await history(of: try Self.postID(context), try await viewer(context))
        }
    }

    /// Details that the form does not contain stay unchanged.
    private func details(_ form: Parameters, of status: Status, as user: SignedInUser) async throws -> PostDetails {
        var details = status.original.post.details
        if let warning = form["warning"] { details.warning = PostRules.plain(title: warning) }
        if let code = form["language"] { details.language = code.isEmpty ? nil : code }
        for (place, image) in details.images.enumerated() {
            guard let text = form["description\(place + 1)"], text != image.description else { continue }
            details.images[place] = try await microblog.pictures.describe(image.id, text, as: user)
        }
        return details
    }

    /// - Parameter back: the page from which the author came.
    private func editForm(_ status: Status, _ viewer: Viewer, back: String?) async -> FormPage {
        let (path, say, post) = ("/posts/\(status.id)", viewer.say, status.original.post)
        var message = FormPage.Field(
            name: "message", label: say("Message"), value: post.words,
            hint: say("Everybody who can read the post can also see its earlier versions."))
        message.isLong = true
        var warning = FormPage.Field(
            name: "warning", label: say("Content warning"), value: post.details.warning,
            hint: say("Shown instead of the post until somebody opens it."), isRequired: false)
        warning.isProse = true
        var language = FormPage.Field(name: "language", label: say("Language"), isRequired: false)
        language.choices = PostLanguage.choices(chosen: post.details.language, say)
        let descriptions = post.pictures.enumerated().map { place, picture in
            var field = FormPage.Field(
                name: "description\(place + 1)", label: say("Description for people who cannot see it"),
                value: picture.image.description, isRequired: false)
            (field.isProse, field.picture) = (true, picture.small?.address ?? picture.address)
            return field
        }
        var page = await self.form(
            say("Edit post"), viewer, action: "\(path)/edit", button: say("Save"),
            fields: [message, warning, language] + descriptions + quoteField(of: post, say),
            hidden: [("back", back ?? "")])
        page.links = [.init(text: say("Cancel"), url: back ?? Self.path(of: status))]
        page.danger = .init(
            action: "\(path)/delete", button: say("Delete the post"), token: viewer.formToken,
            text: say("This deletes the post from every server. Replies to it stay. You can undo it for five minutes."),
            back: back ?? "")
        return page
    }

    /// The choice who may quote the post. There is none for posts that only their author may quote.
    private func quoteField(of post: PostContent, _ say: Language) -> [FormPage.Field] {
        guard !post.visibility.isClosed else { return [] }
        var field = FormPage.Field(name: "quotable", label: say("Who can quote it"))
        field.choices = QuotePolicy.choices(chosen: post.quotePolicy, say)
        return [field]
    }

    // MARK: - Earlier versions

    private func history(of id: TupleID, _ viewer: Viewer) async throws -> Response {
        let (reader, say, clock) = (viewer.user?.name, viewer.say, microblog.clock)
        let status = try await microblog.timelines.status(id, for: reader)
        let (author, path) = (status.original.account, Self.path(of: status))
        let versions = try await microblog.timelines.history(of: status.original.id, for: reader)
        var frame = await frame(say("Earlier versions"), at: "/posts/\(id)/history", viewer)
        frame.isUnlisted = true
        let view = HistoryView(
            frame: frame, postURL: path,
            versions: versions.enumerated().reversed().map { place, version in
                let (details, words) = (version.details, version.details.words(of: version.message))
                let since = clock.time(of: version.since)
                return HistoryView.Version(
                    label: place == versions.count - 1
                        ? say("Current version") : place == 0 ? say("First version") : say("Version \(place + 1)"),
                    iso: Timestamp.iso8601(milliseconds: since),
                    readable: Timestamp.readable(milliseconds: since),
                    relative: say.time(since, now: clock.now),
                    warning: Self.warning(of: details, say), language: details.language,
                    html: TextHTML(people: microblog.accounts.people(mentionedIn: words)).html(
                        of: details.body(of: words).shortened(toBytes: GatewayLimits.shownBytes)),
                    pictures: details.images.map {
                        PostView.Picture(
                            microblog.pictures.shown($0, of: author.name, in: status.original.id, for: reader))
                    }, options: details.poll?.options ?? [])
            })
        return page(view, template: "history")
    }
}

extension WebPages {
    /// The warning that hides a version until the reader opens it.
    static func warning(of details: PostDetails, _ say: Language) -> String? {
        if !details.warning.isEmpty { return details.warning }
        return details.isSensitive && !details.images.isEmpty ? say("\(details.images.count) sensitive pictures") : nil
    }
}

struct HistoryView: FramedView {
    struct Version: Sendable {
        var label: String
        var iso: String
        var readable: String
        var relative: String
        var warning: String?
        var language: String?
        var html: String
        var pictures: [PostView.Picture]
        /// The options of a poll.
        var options: [String]
    }

    var frame: Frame
    var postURL: String
    /// The newest version comes first.
    var versions: [Version]
}
