import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// A page with one form, such as the one where people sign in.
struct FormPage: FramedView {
    struct Field: Encodable, Sendable {
        var name: String
        var label: String
        var type = "text"
        var value = ""
        /// The HTML `autocomplete` value, by which browsers and password managers recognize the field.
        var autocomplete = "off"
        var hint: String?
        var isRequired = true
        /// Whether the field holds sentences, and not a name or an address.
        var isProse = false
        /// Whether the field has several lines.
        var isLong = false
        /// The address of a picture that the field is about.
        var picture: String?
        /// The options of a list. If there are none, the field is for text.
        var choices: [Choice] = [] { didSet { hasChoices = !choices.isEmpty } }
        private(set) var hasChoices = false
        /// Whether the first option is empty, and the form cannot be sent with it.
        var needsChoice = false
    }

    /// An answer that the page hides until the viewer opens its question.
    struct Help: Encodable, Sendable {
        var question: String
        var html: HTML
    }

    struct Hidden: Encodable, Sendable {
        var name: String
        var value: String
    }

    var frame: Frame
    var heading: String
    var paragraphs: [String] = []
    /// A list below the paragraphs.
    var points: [String] = [] { didSet { hasPoints = !points.isEmpty } }
    private(set) var hasPoints = false
    var problem: String?
    var action: String
    var fields: [Field] = []
    var hidden: [Hidden] = []
    /// The button's label, or nil if there is nothing to send.
    var button: String?
    /// Links below the form.
    var links: [Link] = []
    var help: Help?
    var passkey: PasskeyForm?

    struct Link: Encodable, Sendable {
        var text: String
        var url: String
        var opensAnew = false
    }
}

extension WebPages {
    func form(
        _ heading: String, _ viewer: Viewer, action: String, button: String?, fields: [FormPage.Field] = [],
        hidden: [(String, String)] = []
    ) async -> FormPage {
        var page = FormPage(
            frame: await frame(heading, at: "/", viewer), heading: heading, action: action, fields: fields,
            button: button)
        page.hidden = (hidden + [("token", viewer.formToken)]).map { FormPage.Hidden(name: $0.0, value: $0.1) }
        // After choosing another language, the viewer comes back to the form.
        page.frame.path = action
        return page
    }

    func show(_ form: FormPage, status: HTTPStatus = .ok) -> Response {
        page(form, template: "form", status: status)
    }

    /// Shows the form again with a message, if the user can correct the problem or wait until it is over. Throws all other errors again.
    func again(_ form: FormPage, _ error: any Error) throws -> Response {
        var form = form
        let say = Languages.named(form.frame.language) ?? Languages.english
        guard let (problem, status) = Self.problem(error, say) else { throw error }
        form.problem = problem
        if (error as? BlogError)?.canAppeal == true {
            form.links.insert(.init(text: say("Appeal the suspension"), url: ModerationPages.appealPath), at: 0)
            form.links.insert(.init(text: say("Download your data"), url: SettingsPages.suspendedDataPath), at: 1)
        }
        return show(form, status: status)
    }

    /// The message on the page of a refused form. Nil for errors about which the user can do nothing there.
    static func problem(_ error: any Error, _ say: Language) -> (text: String, status: HTTPStatus)? {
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

    /// Performs an action that needs a signed-in user's password. If it is wrong, the message does not doubt the name, as the one for signing in
    /// does.
    @discardableResult
    func asked<T: Sendable>(
        _ user: SignedInUser, _ context: RequestContext, _ body: @Sendable () async throws -> T
    ) async throws -> T {
        do {
            return try await passwords.check(.user(user), context, body)
        } catch let problem as BlogError where problem == BlogError.wrongPassword {
            throw BlogError(.notAllowed, "Your current password is wrong.")
        }
    }

    /// Checks the user's password before an action for which a borrowed browser must not be enough.
    func confirm(_ user: SignedInUser, password: String?, _ context: RequestContext) async throws {
        guard let password, !password.isEmpty else { throw BlogError(.invalid, "Enter your password for this.") }
        try await asked(user, context) { try await microblog.sessions.verify(password: password, of: user) }
    }
}

/// The result of a form, for a page that has several forms.
enum FormOutcome: Sendable {
    case none
    case done
    case problem(String)

    var problem: String? { if case .problem(let text) = self { text } else { nil } }
    /// After success, the browser is redirected to the page instead.
    var status: HTTPStatus {
        switch self {
        case .none: .ok
        case .done: .seeOther
        case .problem: .unprocessableContent
        }
    }
}

extension WebPages {
    /// Reads a form. Checks that the sender is signed in and has the role, and that the form was made for their session.
    /// - Parameter form: the form, if it was read already.
    func submitted(
        _ context: RequestContext, _ form: Parameters? = nil, needs role: Account.Role = .user
    ) async throws -> (form: Parameters, viewer: Viewer, user: SignedInUser) {
        let form = if let form { form } else { try await Parameters.read(context) }
        let viewer = try await viewer(context, sending: form)
        guard let user = viewer.user else {
            if let page = await sameAgain(context, form, viewer) { throw page }
            _ = try await signedIn(context, sending: form)
            throw BlogError(.signedOut, "You are signed out.")
        }
        do {
            try await sessions.check(form, user)
        } catch let error as APIError where error.code == "old-form" {
            throw await sameAgain(context, form, viewer) ?? error
        }
        try Self.check(user, has: role)
        return (form, viewer, user)
    }

    /// Shows text that the user typed into a form of an earlier session, with a button that sends it again. Returns nil if there is no such text.
    private func sameAgain(_ context: RequestContext, _ sent: Parameters, _ viewer: Viewer) async -> ResponseInstead? {
        let texts = ["message", "comment", "note", "display_name", "title", "description", "rules", "contact", "about"]
        // A filter has several words.
        let words = sent.values.map(\.name).filter { $0.hasSuffix("[keyword]") }
        let typed = (texts + ["topic", "readers", "posters", "reason"] + words).filter { sent[$0]?.isEmpty == false }
        guard !typed.isEmpty else { return nil }
        let say = viewer.say
        let left = typed + ["token", "password", "old"]
        let rest = sent.values.filter { !left.contains($0.name) }.map { ($0.name, $0.value) }
        var page = await form(
            say("Send it again?"), viewer, action: context.path, button: say("Send it again"),
            fields: typed.map { .init(name: $0, label: say("What you wrote"), value: sent[$0] ?? "", isLong: true) },
            hidden: rest)
        if let user = viewer.user {
            page.problem = say("You have signed in as \(user.name) since this form was made.")
        } else {
            page.problem = say("You are signed out. Sign in on another page, then press the button here.")
            page.links = [.init(text: say("Sign in on a new page"), url: "/login", opensAnew: true)]
        }
        return ResponseInstead(show(page, status: .forbidden))
    }

    /// Performs a form's action, and redirects to a page with the notice. If the user can correct a problem or wait until it is over, shows the form's page
    /// with it instead, and with everything that the user typed.
    /// - Parameter form: the form, if it was read already.
    /// - Parameter role: the lowest role whose people can see the page.
    func reply(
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
        if let next = read["next"] { notice.address = Self.own(next) }
        let shown = try await page(try await self.viewer(context), user, .done)
        return try await send(notice, with: shown, to: user, context)
    }
}
