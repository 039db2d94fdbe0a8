import HTMLTemplates
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The pages on which people read and appeal decisions, and on which moderators answer.
extension ModerationPages {
    static let appealPath = "/login/appeal"
    private static let shownAppeals = 50

    func addAppeals(to routes: inout Routes) {
        let own = SettingsPage.moderation.rawValue
        pages.onPage(&routes, own, needs: .user) { try await ownDecisionsPage($1, $2, .none) }
        // Apps link to a warning by Mastodon's address.
        routes.on(.get, "/disputes/strikes/:id") { _ in .redirect(own) }
        routes.on(.post, "\(own)/:id/appeal") { context in
            try await pages.answer(context, showing: { try await ownDecisionsPage($0, $1, $2) }) { user, form in
                try await microblog.decisions.appeal(Self.recordID(context), text: form["comment"] ?? "", as: user)
                let say = WebPages.language(context)
                return say("Your appeal is waiting for the moderators.")
            }
        }
        routes.on(.get, Self.appealPath) { pages.show(await appealForm(try await pages.viewer($0))) }
        routes.on(.post, Self.appealPath) { try await appealSuspension($0) }
        routes.on(.get, "\(Self.appealPath)/sent") { context in
            let viewer = try await pages.viewer(context)
            return await waitingPage(viewer.say("Your appeal is waiting for the moderators."), context, viewer)
        }
        pages.onPage(&routes, ModerationTab.appeals.rawValue, needs: .moderator) {
            try await appealsPage($1, $2, .none)
        }
        for (path, isApproved) in [("approve", true), ("reject", false)] {
            routes.on(.post, "/moderation/appeals/:id/\(path)") { context in
                try await pages.answer(context, needs: .moderator, showing: { try await appealsPage($0, $1, $2) }) {
                    user, form in
                    let isReplaced = try await microblog.decisions.answer(
                        appealOf: Self.recordID(context), isApproved: isApproved, text: form["reason"] ?? "",
                        by: .user(user))
                    let say = WebPages.language(context)
                    let text = isApproved ? say("Appeal approved") : say("Appeal rejected")
                    return isReplaced ? "\(text) · \(say(Decision.replacementNotice))" : text
                }
            }
        }
    }

    private func ownDecisionsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws
        -> Response
    {
        let (frame, head) = await pages.settingsPages.settings(.moderation, viewer, outcome)
        let contact = ContactView(microblog.site.moderationContact)
        let link =
            contact.url.map { PostView.anchor($0, "", HTML(text: contact.text)) }
            ?? pages.withLinks(contact.text)
        let view = OwnDecisionsView(
            frame: frame, settings: head,
            decisions: try await views(of: microblog.decisions.decisions(of: user), viewer),
            contactHTML: PostView.filled(viewer.say("If you have questions, ask: \(PostView.hole)"), link))
        return pages.page(view, template: "decisions", status: outcome.status)
    }

    private func appealsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        var view = await moderationView(.appeals, viewer, user, outcome)
        view.appeals = try await views(
            of: microblog.decisions.openAppeals(for: .user(user)).prefix(Self.shownAppeals), viewer)
        if view.appeals.isEmpty { view.emptyText = viewer.say("No open appeals.") }
        return pages.page(view, template: "moderation", status: outcome.status)
    }

    // MARK: - Without a session

    private func appealForm(_ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        return await pages.form(
            say("Appeal the suspension"), viewer, action: Self.appealPath, button: say("Send the appeal"),
            fields: [
                .init(name: "name", label: say("User name"), autocomplete: "username"),
                .init(name: "password", label: say("Password"), type: "password", autocomplete: "current-password"),
                .init(
                    name: "comment", label: say("Why should the moderators take this back?"),
                    hint: say("You can appeal each decision once."), isLong: true),
            ])
    }

    private func appealSuspension(_ context: RequestContext) async throws -> Response {
        let entered = try await Parameters.read(context)
        let (name, password, text) = (
            AccountName(entered["name"] ?? ""), entered["password"] ?? "", entered["comment"] ?? ""
        )
        do {
            let browser = try await pages.sessions.knownBrowser(context, name)
            try await pages.passwords.check(.stranger(name: name, browser: browser), context) {
                try await microblog.decisions.appealSuspension(of: name, password: password, text: text)
            }
            return .redirect("\(Self.appealPath)/sent")
        } catch { return try pages.again(await appealForm(try await pages.viewer(context, sending: entered)), error) }
    }

    /// The page for somebody who cannot sign in until the moderators have answered.
    func waitingPage(_ text: String, _ context: RequestContext, _ viewer: Viewer) async -> Response {
        let say = viewer.say
        var page = await pages.form(say("Thank you"), viewer, action: context.path, button: nil)
        page.paragraphs = [text, say("To see the answer, try to sign in later.")]
        page.links = [.init(text: say("Sign in"), url: "/login")]
        return pages.show(page)
    }
}

struct OwnDecisionsView: FramedView {
    var frame: Frame
    var settings: SettingsHead
    var decisions: [DecisionView]
    var contactHTML: HTML
}
