import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// Shows the post form again, with its problems and everything that is not posted yet.
struct RefusedPosts: PagePart {
    let parts: PageParts

    /// - Parameter others: problems that only the microblog can find.
    func refused(
        _ entered: EnteredPost, _ problems: [PostError], pictures: [String] = [], others: [String] = [],
        _ viewer: Viewer,
        status: HTTPStatus = .unprocessableContent
    ) async -> Response {
        var form = form(entered, key: entered.key, viewer)
        form.problems = problems.map { viewer.say($0) } + pictures + others
        form.hasPictures = form.hasPictures || !pictures.isEmpty
        form.problemsTitle = viewer.say("There are \(form.problems.count) problems:")
        form.userProblem = problems.contains { $0.field == .user }
        form.topicProblem = problems.contains { $0.field == .topic }
        form.messageProblem = problems.contains { $0.field == .message }
        return await page(form, entered, status: status, viewer)
    }

    func refused(
        _ entered: EnteredPost, _ title: String, _ problem: String, losesPictures: Bool, _ viewer: Viewer
    ) async -> Response {
        var form = form(entered, key: entered.key, viewer)
        form.problemsTitle = title
        form.problems = [problem]
        if losesPictures {
            form.problems.append(viewer.say("Choose the pictures again."))
            form.hasPictures = true
        }
        if viewer.user == nil { form.signIn = "/login" }
        return await page(form, entered, status: .forbidden, viewer)
    }

    /// The parent post was deleted while the user wrote.
    func refused(lostAnswer entered: EnteredPost, _ viewer: Viewer) async -> Response {
        var entered = entered
        entered.inReplyTo = nil
        var form = form(entered, key: entered.key, viewer)
        form.problemsTitle = viewer.say("The post that you replied to is gone")
        form.problems = [viewer.say("Your text is still here. Press Post to publish it as a new post.")]
        return await page(form, entered, status: .notFound, viewer)
    }

    func failed(_ entered: EnteredPost, _ failure: Failure, _ viewer: Viewer) async -> Response {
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
            form.problems = [say("Your earlier text was already posted. Press Post again to post this, too.")]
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
        var response = await page(form, entered, status: error.status, viewer)
        for field in error.headers { response.headers[field.name] = field.value }
        return response
    }

    private func form(_ entered: EnteredPost, key: String, _ viewer: Viewer) -> PostFormView {
        var form = PostFormView(entered, viewer)
        form.key = key.isEmpty ? form.key : key
        form.audiences = entered.audience.choices(isPrivate: entered.inReplyTo.map(timelines.isDirect) ?? false, viewer)
        if let quoted = entered.quoted { form.quoted = postForms.quotedView(quoted, viewer) }
        return form
    }

    private func page(
        _ form: PostFormView, _ entered: EnteredPost, status: HTTPStatus, _ viewer: Viewer
    ) async -> Response {
        var form = await formReaders.added(to: form, viewer, sentTo: entered.origin)
        form.explainOtherReaders(viewer.say)
        form.hasProblems = true
        form.isOpen = true
        let heading = viewer.say("Not posted yet")
        let view = ComposeView(frame: await frames.frame(heading, at: "/compose", viewer), heading: heading, form: form)
        return .page(view, template: "compose", status: status)
    }
}
