import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// Sign-ups that wait for approval.
struct ApplicantPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, ModerationTab.applicants.rawValue, needs: .moderator) { context, viewer, user in
            try await applicantsPage(viewer, user, .none, areChosen: context.query(allowing: "all")["all"] != nil)
        }
        for (path, isApproved) in [("approve", true), ("reject", false)] {
            routes.on(.post, "\(ModerationTab.applicants.rawValue)/\(path)") { context in
                try await forms.answer(context, needs: .moderator, showing: { try await applicantsPage($0, $1, $2) }) {
                    user, form in
                    let (ids, say) = (Set(form.all("id")), context.language)
                    guard !ids.isEmpty else { throw BlogError(.invalid, "Choose somebody first.") }
                    let chosen = try await accounts.applicants().filter { ids.contains($0.id.description) }
                    for applicant in chosen {
                        if isApproved {
                            try await accounts.approve(applicant, by: .user(user))
                        } else {
                            try await accounts.reject(applicant, by: .user(user))
                        }
                    }
                    return isApproved
                        ? say("Sign-ups approved: \(chosen.count)") : say("Sign-ups rejected: \(chosen.count)")
                }
            }
        }
    }

    private func applicantsPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome, areChosen: Bool = false
    ) async throws -> Response {
        var view = await moderationViews.view(.applicants, viewer, user, outcome)
        view.applicants = try await accounts.applicants().map { applicant in
            let time = clock.time(of: applicant.id)
            return .init(
                id: applicant.id.description, user: applicant.name.text, name: applicant.displayName,
                reason: applicant.reason,
                iso: Timestamp.iso8601(time), relative: viewer.say.time(time, now: clock.now),
                isChosen: areChosen)
        }
        view.hasApplicants = !view.applicants.isEmpty
        if !view.hasApplicants { view.emptyText = viewer.say("No sign-ups are waiting for approval.") }
        return .page(view, template: "moderation", status: outcome.status)
    }
}
