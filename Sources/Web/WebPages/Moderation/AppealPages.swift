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
        routes.on(.get, PagePath.appeal) { Response.form(await appealForm(try await viewers.viewer($0))) }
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

    private func appealForm(_ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        return await frames.form(
            say("Appeal the suspension"), viewer, action: PagePath.appeal, button: say("Send the appeal"),
            fields: [
                .init(name: "name", label: say("User name"), autocomplete: "username"),
                .init(name: "password", label: say("Password"), type: "password", autocomplete: "current-password"),
                .init(
                    name: "comment", label: say("Why should the moderators take this back?"),
                    hint: say("You can appeal each decision once."), isRequired: false, isProse: true, rows: 6),
            ])
    }

    private func appealSuspension(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let (name, password, text) = (
            AccountName(entered["name"] ?? ""), entered["password"] ?? "", entered["comment"] ?? ""
        )
        do {
            let browser = try await webSessions.knownBrowser(context, name)
            try await passwords.check(.stranger(name: name, browser: browser), context) {
                try await decisions.appealSuspension(of: name, password: password, text: text)
            }
            return .redirect("\(PagePath.appeal)/sent")
        } catch { return try .refused(await appealForm(try await viewers.viewer(context, sending: entered)), error) }
    }
}

struct OwnDecisionsView: FramedView {
    var frame: Frame
    var settings: SettingsHead
    var decisions: [DecisionView]
    var contactHTML: HTML
}
