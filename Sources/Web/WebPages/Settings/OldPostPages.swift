import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// The page where people have their old posts deleted. A rule is saved only after its owner has seen how many posts
/// will go.
struct OldPostPages: PageArea {
    private static let ages = [7, 14, 30, 60, 90, 180, 365, 730]

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = SettingsPage.oldPosts.rawValue
        viewers.onPage(&routes, path, needs: .user) { await oldPostsPage($1, $2, .none) }
        routes.on(.post, path) { context in
            try await forms.answer(context, showing: oldPostsPage) { user, form in
                var rule = AutoDeletionRule(days: form["days"].flatMap { Int($0) } ?? 0)
                rule.keepsPinned = form.flag("pinned")
                rule.keepsBookmarked = form.flag("bookmarked")
                rule.keepsDirect = form.flag("direct")
                let forecast = try await autoDeletion.forecast(rule, for: user.name)
                // The number grows if an import finishes while the question is open.
                guard let seen = form["seen"].flatMap({ Int($0) }), forecast.due <= seen else {
                    throw ResponseInstead(await confirmation(of: rule, forecast, try await viewers.viewer(context)))
                }
                try await autoDeletion.set(rule, as: user)
                let say = context.language
                return say("Saved. Nothing is deleted in the first \(BlogLimits.autoDeletionDelayMinutes) minutes.")
            }
        }
        routes.on(.post, "\(path)/off") { context in
            try await forms.answer(context, showing: oldPostsPage) { user, _ in
                try await autoDeletion.set(nil, as: user)
                let say = context.language
                return say("Your old posts are no longer deleted.")
            }
        }
    }

    private func confirmation(of rule: AutoDeletionRule, _ forecast: AutoDeletionService.Forecast, _ viewer: Viewer)
        async -> Response
    {
        let (say, path) = (viewer.say, SettingsPage.oldPosts.rawValue)
        var question = await frames.form(
            say("Delete old posts automatically?"), viewer, action: path, button: say("Delete old posts"),
            hidden: [
                ("days", String(rule.days)), ("pinned", String(rule.keepsPinned)),
                ("bookmarked", String(rule.keepsBookmarked)),
                ("direct", String(rule.keepsDirect)), ("seen", String(forecast.due)),
            ])
        let date = say.date(rule.cutoff(at: clock.now))
        question.paragraphs = [
            say(
                "Your posts from before \(date) will be deleted, and newer ones when they reach that age. This cannot be undone."
            )
        ]
        question.points = [say("Posts to be deleted now: \(forecast.due)")]
        if forecast.imported > 0 { question.points.append(say("Imported posts among them: \(forecast.imported)")) }
        question.points.append(say("Old posts that stay: \(forecast.kept)"))
        question.links = [
            .init(text: say("Download your posts first"), url: SettingsPage.data.rawValue),
            .init(text: say("Cancel"), url: path),
        ]
        return .form(question)
    }

    private func oldPostsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let (say, present) = (viewer.say, autoDeletion.rule(of: user.name))
        let rule = present ?? AutoDeletionRule(days: 365)
        var state: [String] = []
        if autoDeletion.isPaused(for: user.name) {
            state = [Frame.autoDeletionPause(say)]
        } else if let progress = autoDeletion.progress(of: user.name) {
            state = [say("Your old posts are deleted automatically."), say("Posts to be deleted now: \(progress.due)")]
            if progress.held > 0 {
                state.append(say("Imported posts that stay until you confirm again: \(progress.held)"))
            }
        }
        let (frame, head) = await settingsFrames.frame(.oldPosts, viewer, outcome)
        let view = OldPostsView(
            frame: frame, settings: head, isOn: present != nil, state: state, rule: rule,
            ages: Set(Self.ages + [rule.days]).sorted().map {
                Choice(value: String($0), label: say("\($0) days"), isChosen: $0 == rule.days)
            })
        return .page(view, template: "oldposts", status: outcome.status)
    }
}

struct OldPostsView: FramedView {
    var frame: Frame
    var settings: SettingsHead
    var isOn: Bool
    /// Sentences about the present rule.
    var state: [String]
    var rule: AutoDeletionRule
    var ages: [Choice]
}
