import HTMLTemplates
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleJSON
import WebBasics

/// The second step of a sign-in, and signing in with a passkey alone.
struct SecondStepPages: PageArea {
    private static let secondStepPath = "/login/second-step"

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/login/challenge") { context in
            _ = try context.query()
            let json: JSON = ["challenge": .string(try await sessions.secondFactors.challenge())]
            return .json(json)
        }
        routes.on(.post, "/login/passkey") { context in
            let entered = try await Parameters.read(context)
            let (viewer, back) = (try await viewers.viewer(context), WayBack.own(entered["back"]))
            do {
                let arrival = try await providerPages.arrival(context, back: back)
                let session = try await passwords.check(.bearer, context) {
                    let response = try PasskeyResponse(
                        entered["passkey"] ?? "", to: .authentication, at: RelyingParty(context))
                    return try await sessions.signIn(with: response, application: context.userAgent, linking: arrival)
                }
                return try await proceed(.done(session), viewer, context, to: back)
            } catch { return try .refused(await signInForms.form(viewer, context, back: back), error) }
        }
        routes.on(.post, Self.secondStepPath) { try await secondStep($0) }
    }

    /// Starts the session in the browser, or asks for the second factor.
    func proceed(_ progress: SignInProgress, _ viewer: Viewer, _ context: RequestContext, to back: String = "/")
        async throws -> Response
    {
        switch progress {
        case .pending(let pending):
            return Response.uncached(Response.form(await secondStepForm(pending, viewer, context, back: back)))
        case .done(let session):
            return try await welcome(session, context, to: back, keepsSession: back == IdentityPages.path)
        }
    }

    /// - Parameter keepsSession: whether a browser that is signed in to the same account keeps its session.
    func welcome(_ session: NewSession, _ context: RequestContext, to back: String, keepsSession: Bool) async throws
        -> Response
    {
        guard back != ProviderPages.linkingPath else {
            var response = try await welcome(
                session, context, to: providerPages.backAfterLinking(context), keepsSession: false)
            response.headers[values: .setCookie].append(await providerPages.endOfArrival(context))
            return response
        }
        // The sign-in may have ended a pause, so the browser's former session may be valid again.
        if let former = try await webSessions.user(context), former.session.digest != session.user.session.digest {
            if keepsSession, former.name == session.user.name {
                try await sessions.identity.keep(former, insteadOf: session.user)
                return .redirect(back == "/" ? "/home" : back)
            }
            // A browser has one user at a time. The new user stays signed in, even if the former one cannot be signed out.
            try? await sessions.signOut(former)
        }
        return try await webSessions.welcome(session, context, to: back)
    }

    private func secondStep(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let (viewer, back) = (try await viewers.viewer(context), WayBack.own(entered["back"]))
        let pending: PendingSignIn
        do {
            pending = try await sessions.pendingSignIn(
                of: AccountName(entered["name"] ?? ""), ticket: entered["ticket"] ?? "")
        } catch { return try .refused(await signInForms.form(viewer, context, back: back), error) }
        do {
            let browser = try await webSessions.knownBrowser(context, pending.name)
            let arrival = try await providerPages.arrival(context, back: back)
            let session = try await passwords.check(.stranger(name: pending.name, browser: browser), context) {
                let passkey = try entered["passkey"].map {
                    try PasskeyResponse($0, to: .authentication, at: RelyingParty(context))
                }
                return try await sessions.finish(
                    pending, with: passkey.map(FactorResponse.passkey) ?? .code(entered["code"] ?? ""),
                    application: context.userAgent, linking: arrival)
            }
            return try await proceed(.done(session), viewer, context, to: back)
        } catch let refusal as BlogError where refusal.lockoutPass != nil {
            return try .refused(await signInForms.form(viewer, context, back: back), refusal)
        } catch {
            return Response.uncached(
                try Response.refused(await secondStepForm(pending, viewer, context, back: back), error))
        }
    }

    private func secondStepForm(_ pending: PendingSignIn, _ viewer: Viewer, _ context: RequestContext, back: String)
        async -> FormPage
    {
        let say = viewer.say
        let factors = pending.factors
        let party = RelyingParty(context)
        let code = FormPage.Field(
            name: "code", label: factors.hasApp ? say("Code from your authenticator app") : say("Recovery code"),
            autocomplete: "one-time-code",
            hint: factors.hasApp && factors.recoveryCodeCount > 0 ? say("A recovery code works, too.") : nil)
        var form = await frames.form(
            say("Confirm that it’s you"), viewer, action: Self.secondStepPath,
            button: factors.hasDevice ? say("Sign in") : nil,
            fields: [code], hidden: [("name", pending.name.text), ("ticket", pending.ticket), ("back", back)])
        form.frame.path = "/login?back=\(PercentCoding.encode(back))"
        form.paragraphs = [say("For your account @\(pending.name)")]
        if factors.wereDropped { form.paragraphs.append(Self.droppedFactors(say)) }
        if !factors.passkeys.isEmpty, party.allowsPasskeys {
            form.passkey = PasskeyForm(
                action: Self.secondStepPath, button: say("Use a passkey"),
                options: party.requestOptions(allowing: factors.passkeys))
        }
        form.help = .init(
            question: say("Locked out?"),
            html: HTML(
                text: say(
                    "An admin can remove your second factors. Ask: \(signInForms.helpers(say, isForMember: true))")))
        return form
    }

    static func droppedFactors(_ say: Language) -> String {
        say("This site was restored from a backup, so your earlier passkeys and recovery codes no longer work.")
    }
}

extension PagePart {
    var secondStep: SecondStepPages { SecondStepPages(parts: parts) }
}
