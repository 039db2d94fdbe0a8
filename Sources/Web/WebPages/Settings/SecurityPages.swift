import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The settings page on which users add and remove their second factors.
struct SecurityPages: PageArea {
    private static let security = SettingsPage.security.rawValue

    let parts: PageParts

    private var enrolment: FactorEnrolment { sessions.enrolment }

    /// A submitted form of these pages.
    private struct Change: Sendable {
        var context: RequestContext
        var form: Parameters
        var viewer: Viewer
        var user: SignedInUser

        var ticket: String { form["ticket"] ?? "" }
    }

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, Self.security, needs: .user) { try await securityPage($0, $1, $2) }
        afterProof(&routes, "passkey", label: { say in say("Add a passkey") }) { change, proof in
            Response.form(try await passkeyPage(change, ticket: try await enrolment.begin(for: change.user, proof)))
        }
        afterProof(&routes, "app", label: { say in say("Add an authenticator app") }) { change, proof in
            try await appPage(change, ticket: try await enrolment.begin(for: change.user, proof))
        }
        afterProof(&routes, "codes", label: { say in say("Replace your recovery codes") }, asksFirst: true) {
            change, proof in
            try await saved(change, codes: try await enrolment.renewRecoveryCodes(of: change.user, proof))
        }
        afterProof(&routes, "remove", label: { say in say("Remove a second factor") }, asksFirst: true) {
            change, proof in
            try await enrolment.remove(change.form["id"].map { .passkey(id: $0) } ?? .app, of: change.user, proof)
            return try await saved(change)
        }
        onChange(&routes, "passkey/add") { change in
            let response = try PasskeyResponse(
                change.form["passkey"] ?? "", to: .registration, at: RelyingParty(change.context))
            let codes = try await enrolment.addPasskey(
                response, label: change.form["label"] ?? "", for: change.user, ticket: change.ticket)
            return try await saved(change, codes: codes)
        }
        onChange(&routes, "app/add") { change in
            do {
                let codes = try await enrolment.addApp(
                    for: change.user, ticket: change.ticket, code: change.form["code"] ?? "")
                return try await saved(change, codes: codes)
            } catch let problem as BlogError where problem.kind == .invalid {
                return try await appPage(change, ticket: change.ticket, .problem(change.viewer.say(problem)))
            }
        }
    }

    /// Adds the route of a form. The settings page shows its problems.
    private func onChange(
        _ routes: inout Routes, _ name: String, _ body: @escaping @Sendable (Change) async throws -> Response
    ) {
        routes.on(.post, "\(Self.security)/\(name)") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            var change = Change(context: context, form: form, viewer: viewer, user: user)
            // A refused code must not be filled in again.
            change.viewer.sent = nil
            do { return Response.uncached(try await body(change)) } catch let problem as BlogError
                where problem.kind != .signedOut
            {
                return try await securityPage(context, viewer, user, .problem(viewer.say(problem)))
            }
        }
    }

    /// Adds the route of a button that needs a proof of identity.
    /// - Parameter asksFirst: whether a slip could destroy something.
    private func afterProof(
        _ routes: inout Routes, _ name: String, label: @escaping @Sendable (Language) -> String,
        asksFirst: Bool = false,
        _ body: @escaping @Sendable (Change, IdentityProof) async throws -> Response
    ) {
        onChange(&routes, name) { change in
            let say = change.viewer.say
            var page = await frames.form(
                label(say), change.viewer, action: change.context.path, button: say("Continue"),
                hidden: [("confirmed", "yes")] + (change.form["id"].map { [("id", $0)] } ?? []))
            page.frame.path = Self.security
            page.links = [.init(text: say("Cancel"), url: Self.security)]
            guard !asksFirst || change.form.isConfirmed else { return .form(page) }
            do {
                return try await body(
                    change, identity.proof(of: change.user, for: label(say), change.form, change.context))
            } catch { return try .refused(page, error) }
        }
    }

    /// Shows new recovery codes, or returns to the settings page if there are none.
    private func saved(_ change: Change, codes: [String] = []) async throws -> Response {
        let viewer = try await viewers.viewer(change.context)
        let say = viewer.say
        guard !codes.isEmpty else {
            return try await flash.send(
                FlashMessage(say("Saved")), with: .redirect(Self.security), to: change.user, change.context)
        }
        let file = (["\(change.user.name), \(change.context.origin.baseURL)"] + codes + [""]).joined(separator: "\n")
        let view = RecoveryCodesView(
            frame: await frames.frame(say("Recovery codes"), at: Self.security, viewer), codes: codes,
            file: PercentCoding.encode(file))
        return .page(view, template: "recoverycodes")
    }

    private func passkeyPage(_ change: Change, ticket: String) async throws -> FormPage {
        let say = change.viewer.say
        let factors = try await sessions.secondFactors.factors(of: change.user.name)
        try FactorEnrolment.checkRoomForPasskey(in: factors)
        var page = await frames.form(
            say("Add a passkey"), change.viewer, action: Self.security, button: nil, hidden: [("ticket", ticket)])
        page.passkey = PasskeyForm(
            action: "\(Self.security)/passkey/add", button: say("Create passkey"),
            options: RelyingParty(change.context).creationOptions(
                for: change.user.account, site: site.current.name, excluding: factors.passkeys),
            suggestedLabel: String(
                BrowserName.title(change.context.userAgent, say).prefix(BlogLimits.passkeyLabelLength)))
        page.links = [.init(text: say("Cancel"), url: Self.security)]
        return page
    }

    private func appPage(_ change: Change, ticket: String, _ outcome: FormOutcome = .none) async throws -> Response {
        let say = change.viewer.say
        let key = try await enrolment.appKey(for: change.user, ticket: ticket)
        // Apps split the label at its first colon.
        let issuer = PercentCoding.encode(String(site.current.name.filter { $0 != ":" }.prefix(40)))
        let link = "otpauth://totp/\(issuer):\(change.user.name)?secret=\(key.text)&issuer=\(issuer)"
        let view = AuthenticatorView(
            frame: await frames.frame(say("Add an authenticator app"), at: Self.security, change.viewer),
            ticket: ticket, problem: outcome.problem, key: key.groupedText, link: link, picture: QRCode(link))
        return .page(view, template: "authenticator", status: outcome.status)
    }

    private func securityPage(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome = .none
    ) async throws -> Response {
        let (frame, head) = await settingsFrames.frame(.security, viewer, outcome)
        let (say, factors) = (viewer.say, try await sessions.secondFactors.factors(of: user.name))
        let passkeys = factors.passkeys.map {
            SecurityView.Row(
                id: $0.id, label: $0.label, host: $0.host, iso: Timestamp.iso8601($0.added),
                added: say.time($0.added, now: clock.now))
        }
        let view = SecurityView(
            frame: frame, settings: head, isOn: factors.areOn,
            warning: factors.wereDropped ? SecondStepPages.droppedFactors(say) : nil,
            passkeys: passkeys, allowsPasskeys: RelyingParty(context).allowsPasskeys, hasApp: factors.hasApp,
            codesLeft: factors.hasDevice ? say.number(factors.recoveryCodeCount) : nil)
        return .page(view, template: "security", status: outcome.status)
    }
}

struct SecurityView: FramedView {
    struct Row: Encodable, Sendable {
        var id: String
        var label: String
        var host: String
        var iso: String
        var added: String
    }

    var frame: Frame
    var settings: SettingsHead
    var isOn: Bool
    var warning: String?
    var passkeys: [Row]
    var allowsPasskeys: Bool
    var hasApp: Bool
    var codesLeft: String?
}

struct AuthenticatorView: FramedView {
    var frame: Frame
    var ticket: String
    var problem: String?
    var key: String
    var link: String
    var picture: QRCode?
}

struct RecoveryCodesView: FramedView {
    var frame: Frame
    var codes: [String]
    /// The text to download, percent-encoded.
    var file: String
}
