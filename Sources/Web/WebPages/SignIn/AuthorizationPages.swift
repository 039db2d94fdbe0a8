import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The page where a user authorizes an application to act for them.
struct AuthorizationPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/oauth/authorize") { context in
            let parameters = try await Parameters.read(context)
            let request = try await authorizationRequest(from: parameters)
            if parameters.flag("force_login") { return .redirect(request.signInPath) }
            let (viewer, user) = try await viewers.signedIn(context)
            let say = viewer.say
            var form = await frames.form(
                say("Authorize “\(request.application.name.prefix(60))”?"), viewer, action: "/oauth/authorize",
                button: say("Authorize"), hidden: request.parameters)
            form.paragraphs = [
                say("You are signed in as \(user.name). You can revoke this at any time in your settings."),
                request.destination(say), say("The app will be able to:"),
            ]
            form.points = request.scopes.rights(say)
            form.links = [
                .init(text: say("Use another account"), url: request.signInPath),
                .init(text: say("Cancel"), url: request.refusal),
            ]
            form.frame.path = WayBack.address(context)
            return allowing(request.redirect, Response.form(form))
        }
        routes.on(.post, "/oauth/authorize") { context in
            let (entered, viewer, user) = try await forms.submitted(context)
            let request = try await authorizationRequest(from: entered)
            let code = try await sessions.grant(
                .init(
                    client: Secret.digest(request.id).text, application: request.application.name,
                    redirect: request.redirect, scopes: request.scopes, challenge: request.challenge), by: user)
            guard request.redirect != ClientApplication.outOfBand else {
                let frame = await frames.frame(viewer.say("Code"), at: "/", viewer)
                let view = CodeView(frame: frame, code: code, application: request.application.name)
                return .page(view, template: "code")
            }
            return allowing(
                request.redirect,
                Response(
                    status: .found, headers: [.location: request.answer("code=\(code)"), .cacheControl: "no-store"]))
        }
    }

    /// Allows the form to lead to the application. Browsers apply `form-action` to the redirect after a form, too.
    private func allowing(_ redirect: String, _ response: Response) -> Response {
        var response = response
        let scheme = redirect.prefix { $0 != ":" }
        if redirect != ClientApplication.outOfBand {
            response.headers[.contentSecurityPolicy] = response.headers[.contentSecurityPolicy]?.replacing(
                "form-action 'self'", with: "form-action 'self' \(scheme):")
        }
        return response
    }

    private struct AuthorizationRequest {
        /// Says where the authorization is sent. The application's name proves nothing, because anybody can choose it.
        func destination(_ say: Language) -> String {
            guard redirect != ClientApplication.outOfBand else {
                return say("You will get a code to paste into the app.")
            }
            return say("You will be sent back to \(redirect.prefix { $0 != "?" }.prefix(200))")
        }

        var id: String
        var application: ClientApplication
        var redirect: String
        var scopes: Scopes
        var state: String
        var challenge: String

        /// The application's address, with the response in the query.
        func answer(_ text: String) -> String {
            let state = state.isEmpty ? "" : "&state=\(PercentCoding.encode(state))"
            return redirect + (redirect.contains("?") ? "&" : "?") + text + state
        }

        /// The address for a refusal, as in RFC 6749, 4.1.2.1. If the application has no address, the user stays on this site.
        var refusal: String {
            guard redirect != ClientApplication.outOfBand else { return "/" }
            return answer("error=access_denied&error_description=You%20denied%20the%20request.")
        }

        /// The address where another user can sign in. It leads back to this question.
        var signInPath: String {
            let query = parameters.map { "\($0.0)=\(PercentCoding.encode($0.1))" }.joined(separator: "&")
            return "/login?other=yes&back=\(PercentCoding.encode("/oauth/authorize?\(query)"))"
        }

        /// The request's parameters, which the form sends again with the response.
        var parameters: [(String, String)] {
            [
                ("client_id", id), ("redirect_uri", redirect), ("scope", scopes.text), ("state", state),
                ("response_type", "code"),
                ("code_challenge", challenge), ("code_challenge_method", challenge.isEmpty ? "" : "S256"),
            ]
        }
    }

    /// Reads the application's request. Nothing, not even an error, is sent to an address that the application did not register.
    private func authorizationRequest(from parameters: Parameters) async throws -> AuthorizationRequest {
        func refuse(_ text: String) -> APIError { APIError(.badRequest, "invalid", text) }
        let id = parameters["client_id"] ?? ""
        guard let application = ClientApplication(id: id, try await secrets.first()) else {
            throw refuse("This server does not know the application that sent you here.")
        }
        let redirect = parameters["redirect_uri"] ?? application.redirects.first ?? ""
        guard application.accepts(redirect: redirect) else {
            throw refuse("The application wants you sent to an address that it did not register.")
        }
        guard parameters["response_type"] == "code" else { throw refuse("response_type has to be code.") }
        let asked = Scopes(parameters["scope"] ?? "")
        let scopes = asked.names.isEmpty ? application.scopes : asked
        guard scopes.isWithin(application.scopes) else {
            throw refuse("The application wants to do more than it registered for.")
        }
        let challenge = parameters["code_challenge"] ?? ""
        guard challenge.isEmpty || parameters["code_challenge_method"] == "S256" && challenge.utf8.count == 43 else {
            throw refuse("code_challenge_method has to be S256.")
        }
        let state = parameters["state"] ?? ""
        guard state.utf8.count <= 2_000 else { throw refuse("state has at most 2,000 bytes.") }
        return AuthorizationRequest(
            id: id, application: application, redirect: redirect, scopes: scopes, state: state, challenge: challenge)
    }
}

struct CodeView: FramedView {
    var frame: Frame
    var code: String
    var application: String
}
