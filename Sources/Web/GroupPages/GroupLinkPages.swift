import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics
import WebPages

/// The page where owners make, see and revoke their group's link.
struct GroupLinkPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let pattern = GroupPage.link.pattern
        viewers.onPage(&routes, pattern, needs: .user) { try await page($0, $1, $2, .none) }
        routes.on(.post, pattern) { context in
            try await forms.answer(context, showing: { try await page(context, $0, $1, $2) }) { user, _ in
                try await accounts.groupLinks.create(for: heads.group(context, for: user).id, by: user)
                let say = context.language
                return say("The link is ready.")
            }
        }
        routes.on(.post, pattern + "/revoke") { context in
            try await forms.answer(context, showing: { try await page(context, $0, $1, $2) }) { user, _ in
                try await accounts.groupLinks.revoke(for: heads.group(context, for: user).id, by: user)
                let say = context.language
                return say("The link no longer works.")
            }
        }
    }

    private func page(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome)
        async throws -> Response
    {
        let (group, say) = (try heads.group(context, for: user), viewer.say)
        let links = try await accounts.groupLinks.links(of: group.id, for: user)
        let link = links.first { $0.code != nil }
        var view = GroupLinkView(
            frame: await heads.frame(of: group, on: .link, viewer), head: heads.head(of: group, on: .link, say),
            problem: outcome.problem,
            reach: try await reach(isForMembers: link?.isForMembers ?? (user.role < .moderator), say),
            link: link?.code.map { context.origin.baseURL + PagePath.invitation($0) },
            state: link.map { Self.state(of: $0, say) } ?? links.first.map { _ in say("The link no longer works.") })
        if link != nil, group.mayPost, events.usualZone(inTopic: group.id.topic, for: user.reader) == nil {
            view.firstEventURL = "/events/new?group=\(PercentCoding.encode(group.id.topic))"
        }
        return .page(view, template: "grouplink", status: outcome.status)
    }

    private static func state(of link: Invitation, _ say: Language) -> String {
        let date = say.date(link.end)
        return [say("Used: \(link.used) of \(link.places)"), say("valid until \(date)"), say("made by \(link.host)")]
            .joined(separator: " · ")
    }

    private func reach(isForMembers: Bool, _ say: Language) async throws -> String {
        guard isForMembers else { return say("The link works for members, and lets newcomers create an account.") }
        return try await accounts.signUpRule().isPublic
            ? say("The link works for members. Newcomers first sign up in the usual way.")
            : say("The link works only for people who have an account. Ask a moderator to invite newcomers.")
    }
}

private struct GroupLinkView: FramedView {
    var frame: Frame
    var head: GroupHead
    var problem: String?
    /// Says for whom the link works.
    var reach: String
    var link: String?
    var state: String?
    /// Nil unless the group has a link, but no event yet.
    var firstEventURL: String?
}
