import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// The page of an invitation for somebody who is signed in, with the button that joins its groups.
struct InvitedMemberPages: PageArea {
    private static let action = "/invitation"

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, Self.action) { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let code = form["invitation"] ?? ""
            do {
                let ids = try await accounts.invitedMembers.join(by: code, as: user)
                return .redirect(ids.count == 1 ? PagePath.group(ids[0]) : "/groups")
            } catch { return try .refused(await joiningForm(code, viewer), error) }
        }
    }

    /// Nil if the viewer has no account, or the invitation is only for signing up.
    func page(of code: String, _ viewer: Viewer) async throws -> FormPage? {
        guard !code.isEmpty, viewer.hasAccounts, let user = viewer.user else { return nil }
        let say = viewer.say
        var page = await joiningForm(code, viewer)
        do {
            let invitation = try await accounts.invitation(code)
            guard !invitation.groups.isEmpty else { return nil }
            let offer = accounts.invitedMembers.offer(of: invitation, to: user.name)
            page.problem = offer.problem.map { say($0) }
            page.points = offer.joinable.map(\.label.title)
            page.links = offer.joined.map { .init(text: say("You are in “\($0.title)”."), url: PagePath.group($0.id)) }
        } catch let problem as BlogError { page.problem = say(problem) }
        if page.points.isEmpty {
            page.button = nil
        } else {
            page.paragraphs = [say("You are signed in as \(user.name), and invited to:")]
        }
        return page
    }

    private func joiningForm(_ code: String, _ viewer: Viewer) async -> FormPage {
        let (say, path) = (viewer.say, PagePath.invitation(code))
        var page = await frames.form(
            say("Invitation"), viewer, action: Self.action, button: say("Join"),
            hidden: [("invitation", code), ("back", path)])
        page.frame.path = path
        return page
    }
}
