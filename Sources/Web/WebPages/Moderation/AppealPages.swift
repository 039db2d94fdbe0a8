import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// The pages on which people read and appeal the moderators' decisions about them.
struct AppealPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let own = SettingsPage.moderation.rawValue
        viewers.onPage(&routes, own, needs: .user) { try await ownDecisionsPage($1, $2, .none) }
        // Apps link to a warning by Mastodon's address.
        routes.on(.get, "/disputes/strikes/:id") { _ in .redirect(own) }
        routes.on(.post, "\(own)/:id/appeal") { context in
            try await forms.answer(context, showing: { try await ownDecisionsPage($0, $1, $2) }) { user, form in
                try await decisions.appeal(context.recordID(), text: form["comment"] ?? "", as: user)
                let say = context.language
                return say("Your appeal is waiting for the moderators.")
            }
        }
        routes.on(.get, PagePath.appeal) { context in
            try await signInForms.page(ofLockedOut: context) { await appealForm($0, pass: $1) }
        }
        routes.on(.post, PagePath.appeal) { try await appealSuspension($0) }
        routes.on(.get, "\(PagePath.appeal)/sent") { context in
            let viewer = try await viewers.viewer(context)
            return await signInForms.waitingPage(
                viewer.say("Your appeal is waiting for the moderators."), context, viewer)
        }
    }

    private func ownDecisionsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws
        -> Response
    {
        let (frame, head) = await settingsFrames.frame(.moderation, viewer, outcome)
        let contact = ContactView(site.moderationContact)
        let link =
            contact.url.map { PostView.anchor($0, "", HTML(text: contact.text)) }
            ?? accounts.withLinks(contact.text)
        let view = OwnDecisionsView(
            frame: frame, settings: head,
            decisions: try await decisionViews.views(of: decisions.decisions(of: user), viewer),
            contactHTML: PostView.filled(viewer.say("If you have questions, ask: \(PostView.hole)"), link))
        return .page(view, template: "decisions", status: outcome.status)
    }

    // MARK: - Without a session

    private func appealForm(_ viewer: Viewer, pass: String) async -> FormPage {
        let say = viewer.say
        return await frames.form(
            say("Appeal the suspension"), viewer, action: PagePath.appeal, button: say("Send the appeal"),
            fields: [

                .init(
                    name: "comment", label: say("Why should the moderators take this back?"),
                    hint: say("You can appeal each decision once."), isRequired: false, isProse: true, rows: 6)
            ], hidden: [("pass", pass)])
    }

    private func appealSuspension(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        do {
            try await decisions.appealSuspension(by: proof(in: entered, context), text: entered["comment"] ?? "")
            return .redirect("\(PagePath.appeal)/sent")
        } catch {
            let form = await appealForm(
                try await viewers.viewer(context, sending: entered), pass: entered["pass"] ?? "")
            return try .refused(form, error)
        }
    }

    /// The forms of earlier releases carry a name and a password.
    private func proof(in entered: Parameters, _ context: RequestContext) async throws -> IdentityProof {
        guard let password = entered["password"] else {
            return try await sessions.identity.proof(byPass: entered["pass"] ?? "")
        }
        let name = AccountName(entered["name"] ?? "")
        let browser = try await webSessions.knownBrowser(context, name)
        return try await passwords.check(.stranger(name: name, browser: browser), context) {
            try await sessions.checkPassword(password, of: name, evenIfSuspended: true)
        }
    }
}

struct OwnDecisionsView: FramedView {
    var frame: Frame
    var settings: SettingsHead
    var decisions: [DecisionView]
    var contactHTML: HTML
}
