import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Receives the forms of signed-in users.
///
/// A form's action runs only if the form was made for the sender's session, and the sender has the role. A successful
/// action redirects, so that reloading the page does not repeat it. If the user can correct a problem, they see the
/// form again with everything that they typed.
package struct Forms: PagePart {
    package let parts: PageParts

    /// The message on the page of a refused form. Nil for errors about which the user can do nothing there.
    package static func problem(_ error: any Error, _ say: Language) -> (text: String, status: HTTPStatus)? {
        switch error {
        case let problem as BlogError where problem.kind != .signedOut:
            return (say(problem), APIError(problem).status)
        case let problem as PostError: return (say(problem), .unprocessableContent)
        case let failure as Failure:
            let words =
                failure.code == .noLeader
                ? say(
                    "Too few servers answer, so nothing can be saved. What you wrote is still here: send it again in a minute."
                )
                : failure.message.sentence
            return (words, APIError(failure).status)
        case let error as APIError where error.status == .tooManyRequests: return (say.waiting(error), error.status)
        case let error as APIError where error.status == .unprocessableContent: return (error.message, error.status)
        default: return nil
        }
    }

    /// Reads a form. Checks that the sender is signed in and has the role, and that the form was made for their
    /// session.
    /// - Parameter form: the form, if it was read already.
    package func submitted(
        _ context: RequestContext, _ form: Parameters? = nil, needs role: Account.Role = .user
    ) async throws -> (form: Parameters, viewer: Viewer, user: SignedInUser) {
        let form = if let form { form } else { try await Parameters.read(context) }
        var viewer = try await viewers.viewer(context, sending: form)
        guard let user = viewer.user else {
            if let page = await sameAgain(context, form, viewer) { throw page }
            _ = try await viewers.signedIn(context, sending: form)
            throw BlogError(.signedOut, "You are signed out.")
        }
        do {
            try await webSessions.check(form, user)
        } catch let error as APIError where error.code == "old-form" {
            throw await sameAgain(context, form, viewer) ?? error
        }
        try Viewers.check(user, has: role)
        guard let held = try await identity.heldForm(namedIn: form, viewer, user, context) else {
            return (form, viewer, user)
        }
        viewer.sent = SentForm(held, to: context.path)
        return (held, viewer, user)
    }

    /// Shows text that the user typed into a form of an earlier session, with a button that sends it again. Returns nil
    /// if there is no such text.
    private func sameAgain(_ context: RequestContext, _ sent: Parameters, _ viewer: Viewer) async -> ResponseInstead? {
        let texts = ["message", "comment", "note", "display_name", "title", "description", "rules", "contact", "about"]
        // A filter has several words.
        let words = sent.values.map(\.name).filter { $0.hasSuffix("[keyword]") }
        let typed = (texts + ["topic", "readers", "posters", "reason", "names"] + words).filter {
            sent[$0]?.isEmpty == false
        }
        guard !typed.isEmpty else { return nil }
        let say = viewer.say
        let left = typed + ["token", "password", "old"]
        let rest = sent.values.filter { !left.contains($0.name) }.map { ($0.name, $0.value) }
        var page = await frames.form(
            say("Send it again?"), viewer, action: context.path, button: say("Send it again"),
            fields: typed.map {
                .init(
                    name: $0, label: say("What you wrote"), value: sent[$0] ?? "", isRequired: false, isProse: true,
                    rows: 6)
            },
            hidden: rest)
        if let user = viewer.user {
            page.problem = say("You have signed in as \(user.name) since this form was made.")
        } else {
            page.problem = say("You are signed out. Sign in on another page, then press the button here.")
            page.links = [.init(text: say("Sign in on a new page"), url: "/login", opensAnew: true)]
        }
        return ResponseInstead(Response.form(page, status: .forbidden))
    }

    /// Performs a form's action, and redirects to a page with the notice. If the user can correct a problem or wait
    /// until it is over, shows the form's page with it instead, and with everything that the user typed.
    /// - Parameter form: the form, if it was read already.
    /// - Parameter role: the lowest role whose people can see the page.
    package func reply(
        to context: RequestContext, _ form: Parameters? = nil, needs role: Account.Role = .user,
        showing page: (Viewer, SignedInUser, FormOutcome) async throws -> Response,
        _ body: (SignedInUser, Parameters) async throws -> FlashMessage
    ) async throws -> Response {
        let (read, viewer, user) = try await submitted(context, form, needs: role)
        var notice: FlashMessage
        do { notice = try await body(user, read) } catch {
            guard let (problem, status) = Self.problem(error, viewer.say) else { throw error }
            if let refusal = error as? BlogError, refusal.kind == .notAllowed {
                context.refusal.note(refusal.description)
            }
            var response = try await page(viewer, user, .problem(problem))
            if status == .serviceUnavailable { response.status = status }
            return response
        }
        if let next = read["next"] { notice.address = WayBack.own(next) }
        let shown = try await page(try await viewers.viewer(context), user, .done)
        return try await flash.send(notice, with: shown, to: user, context)
    }

    /// Performs a form's action, and redirects to the form's page, which shows the result.
    package func answer(
        _ context: RequestContext, _ form: Parameters? = nil, needs role: Account.Role = .user,
        showing page: (Viewer, SignedInUser, FormOutcome) async throws -> Response,
        _ body: (SignedInUser, Parameters) async throws -> String
    ) async throws -> Response {
        try await reply(to: context, form, needs: role, showing: page) { FlashMessage(try await body($0, $1)) }
    }

    /// Does what a button asks for, and leads back to its page, which says what happened. Without script, browsers
    /// focus the element to which the address leads.
    /// - Parameters:
    ///   - form: the form, if it was read already.
    ///   - place: the id of that element; nil for the button itself, whose id is its address.
    ///   - body: returns what happened.
    package func pressed(
        _ context: RequestContext, _ form: Parameters? = nil, at place: String? = nil,
        _ body: (SignedInUser, Parameters, Language) async throws -> FlashMessage
    ) async throws -> Response {
        let (form, viewer, user) = try await submitted(context, form)
        var notice = try await body(user, form, viewer.say)
        let page = notice.address ?? WayBack.own(form["back"])
        notice.address = "\(page)#\(place ?? context.path)"
        return try await flash.send(notice, with: .redirect(page), to: user, context)
    }
}

extension PagePart {
    package var forms: Forms { Forms(parts: parts) }
}

/// The result of a form, for a page that has several forms.
package enum FormOutcome: Sendable {
    case none
    case done
    case problem(String)

    package var problem: String? { if case .problem(let text) = self { text } else { nil } }
    /// After success, the browser is redirected to the page instead.
    package var status: HTTPStatus {
        switch self {
        case .none: .ok
        case .done: .seeOther
        case .problem: .unprocessableContent
        }
    }
}
