import HTTPServer
import MicroblogHTTP
import HTTPTypes
import HummingbirdCore
import Localization
import Microblog
import Sodium
import TupleSpace

/// The post form. It leads back when the post is made. Otherwise, it is shown again with everything that the user typed.
extension WebPages {
    private struct Entered {
        var key: String
        var back: String
        var user: String
        var topic: String
        var message: String
        /// The post that it replies to, if any.
        var answers: TupleID?
        var warning: String
        var visibility: Visibility
        /// Nil if the form does not say it, as in earlier versions.
        var language: String?
        /// The id of the post that it quotes, if any.
        var quotes: TupleID?
        /// The same post, if the user may quote it.
        var quoted: Status?
        var quotePolicy: QuotePolicy
        var replyPolicy: QuotePolicy
        var isMarkdown: Bool
        /// The field with the recipients of a private message; nil for other posts.
        var to: String?
        /// The recipients who have an account.
        var recipients: [AccountName] = []
        var pictures: [Picture] = []
        /// The descriptions of pictures that the server does not have, by the numbers of their fields.
        var descriptions: [Int: String] = [:]
        var poll = PollDraft()

        /// The topic that the user typed, or else the one that the message names.
        var usedTopic: String { topic.isEmpty ? Post.usualTopic(of: message) : topic }

        /// The message with the names of the recipients, as apps write them, too.
        var text: String {
            let named = MessagePart.parts(of: message).compactMap { part -> String? in
                switch part {
                case .mention(let name): AccountName(name).key
                case .handle(let name, let host): AccountName("\(name)@\(host)").key
                default: nil
                }
            }
            return recipients.filter { !named.contains($0.key) }.map { "@\($0) " }.joined() + message
        }
    }

    func post(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let (form, viewer) = try await readPostForm(context)
        var entered = Self.entered(form, viewer)
        // Whatever the form says, nobody replies to a private message in public by accident.
        let isPrivate = entered.to != nil || entered.answers.map(microblog.timelines.isDirect) ?? false
        if isPrivate { entered.visibility = .direct }
        var pictureProblems: [String] = []
        if !viewer.choosesName {
            let user = try await author(of: entered, form, context, viewer)
            entered.user = user.name.text
            do {
                let found = try await pictures(form, of: user)
                (entered.pictures, entered.descriptions) = (found.pictures, found.descriptions)
                pictureProblems = found.problems.map { viewer.say($0.sentence) }
            } catch let failure as Failure {
                return await failed(entered, failure, viewer)
            }
            do {
                entered.quoted = try await quoted(entered.quotes, by: user)
            } catch let problem as BlogError where problem.kind == .notFound {
                // The user may still post the text without the quote.
                entered.quotes = nil
                return await refused(entered, [], others: [viewer.say(problem)], viewer, status: .notFound)
            }
        }
        var recipientProblems: [String] = []
        if let to = entered.to {
            (entered.recipients, recipientProblems) = try await recipients(to, context.origin, viewer)
            if to.allSatisfy(\.isWhitespace), entered.answers == nil {
                recipientProblems = [viewer.say("Enter at least one name.")]
            }
            if let answered = entered.answers, !microblog.timelines.isDirect(answered) {
                // The first message was deleted while the user wrote. The conversation goes on.
                entered.answers = await firstMessage(onPage: entered.back, viewer) ?? answered
            }
        }
        // The microblog chooses the topic for a signed-in user who names none: a reply may keep its parent's.
        let topic = viewer.user != nil && entered.topic.isEmpty ? Post.noTopic : entered.usedTopic
        // A post with pictures or a quote needs no text.
        let isBlank = entered.message.allSatisfy(\.isWhitespace)
        let hasWords = !isBlank || entered.pictures.isEmpty && entered.quoted == nil
        let text = isBlank ? entered.message : entered.text
        let problems = PostRules.problems(user: entered.user, topic: topic, message: text, limit: viewer.postLength)
            .filter { hasWords || $0.field != .message }
        guard problems.isEmpty, pictureProblems.isEmpty, recipientProblems.isEmpty else {
            return await refused(entered, problems, pictures: pictureProblems, others: recipientProblems, viewer)
        }
        do {
            let id = try await post(entered, context.origin, viewer)
            return try await posted(id, entered, context, viewer)
        } catch let failure as Failure {
            return await failed(entered, failure, viewer)
        } catch let problem as BlogError
            where problem.kind == .notFound && entered.answers != nil && entered.quoted == nil
        {
            return await refused(lostAnswer: entered, viewer)
        } catch let problem as BlogError where problem.kind != .signedOut {
            return await refused(entered, [], others: [viewer.say(problem)], viewer, status: APIError(problem).status)
        }
    }

    private func readPostForm(_ context: RequestContext) async throws -> (Parameters, Viewer) {
        let viewer = try await viewer(context)
        guard ["application/x-www-form-urlencoded", "multipart/form-data"].contains(context.mediaType) else {
            throw APIError(.unsupportedMediaType, "unsupported-media-type", "a form must be sent as browsers do")
        }
        let form: Parameters
        if !viewer.choosesName {
            form = try await Parameters.read(
                context, upTo: GatewayLimits.sentPicturesBytes,
                uploadsTo: try viewer.user.map { try microblog.pictures.uploads.request(by: $0.name) })
        } else {
            form = try await Parameters.read(context)
        }
        guard form.textBytes <= GatewayLimits.formBytes else {
            throw APIError(
                .contentTooLarge, "too-large", "the text fields are larger than \(GatewayLimits.formBytes) bytes")
        }
        // Without accounts, a form that names its author is posted under that name, also in a demo.
        let isNamed = !viewer.hasAccounts && form["user"] != nil
        return (form, isNamed ? Viewer(hasAccounts: false, say: viewer.say) : viewer)
    }

    /// Returns the signed-in user, if the form was made for their session.
    /// - Throws: a page with the form again, and everything that the user typed.
    private func author(
        of entered: Entered, _ form: Parameters, _ context: RequestContext, _ viewer: Viewer
    ) async throws -> SignedInUser {
        // The page's script keeps the pictures itself.
        let hasNewPictures = !Self.isSentByScript(context) && form.uploads.values.contains { !$0.isEmpty }
        guard let user = viewer.user else {
            throw ResponseInstead(
                await refused(
                    entered, viewer.say("You are signed out"),
                    viewer.say("Sign in on another page, then press Post here: your text is still there."),
                    losesPictures: hasNewPictures, viewer))
        }
        do {
            try await sessions.check(form, user)
        } catch let error as APIError where error.code == "old-form" {
            // Another site's form may have led the user here. Show its content, and post it only when the user presses the button of our own form.
            var entered = entered
            entered.user = user.name.text
            if let found = try? await pictures(form, of: user) {
                (entered.pictures, entered.descriptions) = (found.pictures, found.descriptions)
            }
            throw ResponseInstead(
                await refused(
                    entered, viewer.say("Press Post again"),
                    viewer.say("You have signed in as \(user.name) since this form was made."),
                    losesPictures: hasNewPictures && entered.pictures.isEmpty, viewer))
        }
        return user
    }

    private func post(_ entered: Entered, _ origin: RequestOrigin, _ viewer: Viewer) async throws -> TupleID {
        let key = Self.idempotencyKey(entered)
        if let user = viewer.user {
            var draft = Draft(
                message: origin.withLocalNames(entered.text), topic: entered.topic.isEmpty ? nil : entered.topic,
                answers: entered.answers)
            draft.visibility = entered.visibility
            draft.quoted = entered.quoted.map(origin.address)
            draft.quotePolicy = entered.quotePolicy
            (draft.details.replyPolicy, draft.details.isMarkdown) = (entered.replyPolicy, entered.isMarkdown)
            draft.details.warning = entered.warning
            draft.details.images = entered.pictures.map(\.image)
            let preferences = microblog.accounts.preferences(of: user.name)
            draft.details.language = entered.language ?? preferences.language
            draft.details.isSensitive = preferences.isSensitive && !entered.pictures.isEmpty
            draft.details.poll = try entered.poll.poll(from: microblog.clock.now)
            return try await microblog.posts.post(draft, as: user, key: key)
        }
        let result = try await PostStore(store: microblog.database.store).post(
            user: entered.user, topic: entered.usedTopic, message: entered.message, key: key)
        positions.advance(to: result.position)
        return result.id
    }

    /// If the form does not say who can read the post, as in earlier versions, the author's default applies.
    private static func entered(_ form: Parameters, _ viewer: Viewer) -> Entered {
        func value(_ name: String) -> String { form[name] ?? "" }
        return Entered(
            key: value("key"), back: value("back"), user: trimmed(value("user")), topic: trimmed(value("topic")),
            message: PostRules.plain(message: value("message")),
            answers: UInt64(value("answers")).map(TupleID.init), warning: trimmed(value("warning")),
            visibility: Visibility(rawValue: value("visibility")) ?? viewer.visibility,
            language: value("language").isEmpty ? nil : value("language"),
            quotes: UInt64(value("quote")).map(TupleID.init),
            quotePolicy: QuotePolicy(rawValue: value("quotable")) ?? viewer.quotePolicy,
            replyPolicy: QuotePolicy(rawValue: value("replies")) ?? .everybody, isMarkdown: value("markdown") == "yes",
            to: form["to"],
            descriptions: descriptions(form), poll: PollDraft(form))
    }

    private static func trimmed(_ text: String) -> String {
        String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }

    private static func idempotencyKey(_ entered: Entered) -> IdempotencyKey? {
        guard isKey(entered.key) else { return nil }
        var hash = SHA256()
        // Hash the length before each field, so that two different forms never give the same text.
        let answers = entered.answers?.description ?? ""
        let visibility = entered.visibility == .public ? "" : entered.visibility.rawValue
        // Most posts quote nothing, and most are no messages. Servers of all versions compute the same digest for them.
        let quoted = entered.quoted.map { ["quote \($0.original.id)"] } ?? []
        let fields = [entered.user, entered.topic, entered.message, answers, entered.warning, visibility] + quoted
        for field in fields + entered.poll.fields + [entered.to].compactMap({ $0 }) {
            hash.update(Array("\(field.utf8.count):\(field)".utf8))
        }
        // Hash the pictures' content, because a picture that is sent again gets another id.
        for picture in entered.pictures {
            hash.update(
                picture.digest
                    + Array("\(picture.image.description.utf8.count):\(picture.image.description)".utf8))
        }
        return IdempotencyKey(key: "web-\(entered.key)", digest: hash.finalize())
    }

    /// Leads back to where the user was, at the new post if it is there. If the form names no page, leads to one that shows the post.
    private func posted(
        _ id: TupleID, _ entered: Entered, _ context: RequestContext, _ viewer: Viewer
    ) async throws -> Response {
        let usual =
            entered.answers.map { "/posts/\($0)#post-\(id)" } ?? (entered.visibility == .public ? "/" : "/posts/\(id)")
        let back = Self.own(entered.back)
        // The front page has only public posts. Without the new post, people would not know whether it was posted.
        let isShown = !entered.back.isEmpty && (entered.visibility == .public || back != "/")
        var response = Response.redirect(isShown ? "\(back)#post-\(id)" : usual)
        if entered.to != nil, let user = viewer.user {
            // A message is in its conversation.
            response = .redirect(path(ofMessage: id, for: user))
        } else if let user = viewer.user, !entered.back.isEmpty {
            response = try await send(FlashMessage(viewer.say("Posted")), with: response, to: user, context)
        }
        // The page's script cannot see the end of a redirect's address, which names the post.
        if Self.isSentByScript(context) { response.status = .created }
        return response
    }

    private static func isSentByScript(_ context: RequestContext) -> Bool {
        context.request.headers[.prefer] == "return=minimal"
    }

    // MARK: The form again

    /// - Parameter others: problems that only the microblog can find.
    private func refused(
        _ entered: Entered, _ problems: [PostError], pictures: [String] = [], others: [String] = [], _ viewer: Viewer,
        status: HTTPResponse.Status = .unprocessableContent
    ) async -> Response {
        var form = form(entered, key: entered.key, viewer)
        form.problems = problems.map { viewer.say($0) } + pictures + others
        form.hasPictures = form.hasPictures || !pictures.isEmpty
        form.problemsTitle = viewer.say("There are \(form.problems.count) problems:")
        form.userProblem = problems.contains { $0.field == .user }
        form.topicProblem = problems.contains { $0.field == .topic }
        form.messageProblem = problems.contains { $0.field == .message }
        return await page(form, status: status, viewer)
    }

    private func refused(
        _ entered: Entered, _ title: String, _ problem: String, losesPictures: Bool, _ viewer: Viewer
    ) async -> Response {
        var form = form(entered, key: entered.key, viewer)
        (form.problemsTitle, form.problems) = (title, [problem])
        if losesPictures {
            form.problems.append(viewer.say("Choose the pictures again."))
            form.hasPictures = true
        }
        if viewer.user == nil { form.signIn = "/login" }
        return await page(form, status: .forbidden, viewer)
    }

    /// The parent post was deleted while the user wrote.
    private func refused(lostAnswer entered: Entered, _ viewer: Viewer) async -> Response {
        var entered = entered
        entered.answers = nil
        var form = form(entered, key: entered.key, viewer)
        form.problemsTitle = viewer.say("The post that you replied to is gone")
        form.problems = [viewer.say("Your text is still here. Press Post to publish it as a new post.")]
        return await page(form, status: .notFound, viewer)
    }

    private func failed(_ entered: Entered, _ failure: Failure, _ viewer: Viewer) async -> Response {
        var form = form(entered, key: entered.key, viewer)
        let (error, say) = (APIError(failure), viewer.say)
        switch failure.code {
        case .notAllowed where viewer.user != nil:
            form.problemsTitle = say("Not posted: only some people can post in #\(entered.usedTopic)")
            form.problems = [say("Choose another topic. Your text is still here.")]
            form.topicProblem = true
        case .idempotencyMismatch:
            // The user went back and changed a post that was already made. The new text becomes a separate post, with a key of its own.
            form = self.form(entered, key: PostFormView(back: entered.back, viewer: viewer).key, viewer)
            form.problemsTitle = say("This form has already been used")
            form.problems = [say("What you wrote then has been posted. Press Post again to post this, too.")]
        case .outcomeUnknown, .sessionExpired:
            form.problemsTitle = say("It is not clear whether this was posted")
            form.problems = [say("Press Post again: it will not appear twice.")]
        case .noLeader:
            form.problemsTitle = say("Not posted: a majority of the servers is missing")
            form.problems = [
                say("A post is saved only when more than half of the servers have it. Your text is still here."),
                say("Wait until enough servers are back, or try another server of the cluster, and press Post again."),
            ]
        case .busy:
            form.problemsTitle = say("Too busy right now")
            form.problems = [say("Your text is still here. Press Post to try again.")]
        case .limitReached where viewer.user != nil:
            form.problemsTitle = say("Not posted")
            form.problems = [
                say("There is no room for more of your posts. Delete some, or ask an admin for help."),
                say("Your text is still here. Press Post to try again."),
            ]
        default:
            form.problemsTitle = say("Not posted")
            form.problems = [failure.message.sentence, say("Your text is still here. Press Post to try again.")]
        }
        var response = await page(form, status: error.status, viewer)
        for field in error.headers { response.headers[field.name] = field.value }
        return response
    }

    private func form(_ entered: Entered, key: String, _ viewer: Viewer) -> PostFormView {
        var form = PostFormView(back: Self.own(entered.back), viewer: viewer)
        form.key = key.isEmpty ? form.key : key
        form.user = entered.user
        form.topic = entered.topic
        form.message = entered.message
        form.answers = entered.answers?.description
        form.warning = entered.warning
        form.audiences = Visibility.choices(
            chosen: entered.visibility, isPrivate: entered.answers.map(microblog.timelines.isDirect) ?? false,
            viewer.say)
        if let to = entered.to {
            form.recipients = .init(names: to, isFixed: entered.answers != nil)
            form.question = viewer.say("Write a message")
        }
        if let language = entered.language { form.languages = PostLanguage.options(chosen: language) }
        form.quoted =
            entered.quoted.map { quotedView($0, viewer) }
            ?? entered.quotes.map { QuotedView(id: $0.description, html: "") }
        (form.replyPolicies, form.isMarkdown) = (entered.replyPolicy.replyChoices(viewer.say), entered.isMarkdown)
        form.quotePolicies = QuotePolicy.choices(chosen: entered.quotePolicy, viewer.say)
        form.poll = PollFormView(entered.poll, viewer.say)
        form.pictures = entered.pictures.map { $0.view(viewer.say) }
        form.pictureFields = PictureField.all(describedBy: entered.descriptions, besides: entered.pictures.count)
        form.hasWarning = !form.warning.isEmpty
        form.hasPictures = !form.pictures.isEmpty || !entered.descriptions.isEmpty
        return form
    }

    private func page(
        _ form: PostFormView, status: HTTPResponse.Status, _ viewer: Viewer
    ) async -> Response {
        var form = form
        (form.hasProblems, form.isOpen) = (true, true)
        let heading = viewer.say("Not posted yet")
        let view = ComposeView(frame: await frame(heading, at: "/compose", viewer), heading: heading, form: form)
        return page(view, template: "compose", status: status)
    }
}

extension HTTPField.Name {
    /// The header with the client's preferences for the response (RFC 7240). The name is valid, so this cannot fail.
    fileprivate static let prefer = HTTPField.Name("Prefer")!
}
