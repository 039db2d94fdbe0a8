import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// Sign-ups that wait for approval.
extension ModerationPages {
    func addApplicants(to routes: inout Routes) {
        routes.on(.get, "/signup/sent") { context in
            let viewer = try await pages.viewer(context)
            return await waitingPage(viewer.say("Your sign-up is waiting for approval."), context, viewer)
        }
        pages.onPage(&routes, ModerationTab.applicants.rawValue, needs: .moderator) { context, viewer, user in
            try await applicantsPage(viewer, user, .none, areChosen: context.query(allowing: "all")["all"] != nil)
        }
        for (path, isApproved) in [("approve", true), ("reject", false)] {
            routes.on(.post, "\(ModerationTab.applicants.rawValue)/\(path)") { context in
                try await pages.answer(context, needs: .moderator, showing: { try await applicantsPage($0, $1, $2) }) {
                    user, form in
                    let (ids, say) = (Set(form.all("id")), WebPages.language(context))
                    guard !ids.isEmpty else { throw BlogError(.invalid, "Choose somebody first.") }
                    let chosen = try await microblog.accounts.applicants().filter { ids.contains($0.id.description) }
                    for applicant in chosen {
                        if isApproved {
                            try await microblog.accounts.approve(applicant, by: .user(user))
                        } else {
                            try await microblog.accounts.reject(applicant, by: .user(user))
                        }
                    }
                    return isApproved
                        ? say("Sign-ups approved: \(chosen.count)") : say("Sign-ups rejected: \(chosen.count)")
                }
            }
        }
    }

    /// Handles the sign-up form of a site that approves new accounts.
    func apply(_ form: Parameters, _ context: RequestContext) async throws -> Response {
        let applicant = Applicant(
            name: AccountName(form["name"] ?? ""), displayName: form["display_name"] ?? "", reason: form["reason"] ?? ""
        )
        try await pages.passwords.apply(applicant, password: form["password"] ?? "", context)
        return .redirect("/signup/sent")
    }

    private func applicantsPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome, areChosen: Bool = false
    ) async throws -> Response {
        var view = await moderationView(.applicants, viewer, user, outcome)
        view.applicants = try await microblog.accounts.applicants().map { applicant in
            let time = microblog.clock.time(of: applicant.id)
            return .init(
                id: applicant.id.description, user: applicant.name.text, name: applicant.displayName,
                reason: applicant.reason,
                iso: Timestamp.iso8601(time), relative: viewer.say.time(time, now: microblog.clock.now),
                isChosen: areChosen)
        }
        view.hasApplicants = !view.applicants.isEmpty
        if !view.hasApplicants { view.emptyText = viewer.say("No sign-ups are waiting for approval.") }
        return pages.page(view, template: "moderation", status: outcome.status)
    }
}

extension FormPage {
    /// Turns the sign-up form into a request for approval.
    mutating func askForReason(_ say: Language) {
        paragraphs.append(say("A moderator approves each new account."))
        button = say("Ask to join")
        fields.append(
            .init(
                name: "reason", label: say("Why do you want to join?"), hint: say("Only moderators read this."),
                isRequired: false, isLong: true))
    }
}
