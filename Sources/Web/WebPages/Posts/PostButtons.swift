import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Responds to the buttons that change a post for its reader, such as a like or a vote.
struct PostButtons: PagePart {
    let parts: PageParts

    /// Like `Forms.pressed`. But the page's script gets the notice and the changed post instead of a redirect: see marks.js.
    func pressed(
        _ context: RequestContext, at place: String? = nil,
        _ body: (SignedInUser, Parameters, Language) async throws -> FlashMessage
    ) async throws -> Response {
        guard context.isSentByScript else { return try await forms.pressed(context, at: place, body) }
        let (form, viewer, user) = try await forms.submitted(context)
        let notice = try await body(user, form, viewer.say)
        let (id, back) = (try context.postID(), WayBack.own(form["back"]))
        var view = PressedView(frame: await frames.frame("", at: back, viewer))
        view.frame.notice = notice
        // The form was not refused, so nothing must be filled in again.
        view.frame.sent = nil
        // The action has succeeded, even if the post is gone by now.
        let status = try? await timelines.status(id, for: user.reader)
        // A post's own page has all parts that a button can change.
        view.post = status.map { postLists.html(of: $0, back: back, viewer, in: .thread, as: .own) }
        // Only an answer changes the next dates.
        if status?.original.post.details.event == nil { view.frame.club = nil }
        if back == PagePath.event(id), let event = try? await events.event(id, for: user.reader) {
            view.guests = guestLists(of: event, viewer, user)
        }
        return .page(view, template: "pressed")
    }
}

private struct PressedView: FramedView {
    var frame: Frame
    var post: HTML?
    /// Only for the page with an event's answers.
    var guests: GuestLists?
}

extension PagePart {
    var postButtons: PostButtons { PostButtons(parts: parts) }
}
