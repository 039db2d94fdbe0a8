import Localization
import Microblog
import WebPages

/// The lists of the page *Reports*.
enum ModerationTab: String, CaseIterable {
    case reports = "/moderation"
    case appeals = "/moderation/appeals"
    case applicants = "/moderation/sign-ups"
    case resolved = "/moderation/resolved"

    fileprivate func label(_ say: Language) -> String {
        switch self {
        case .reports: say("Reports")
        case .appeals: say("Appeals")
        case .applicants: say("Sign-ups")
        case .resolved: say("Resolved")
        }
    }
}

/// Makes the page that these lists share.
struct ModerationViews: PagePart {
    let parts: PageParts

    /// The page without the entries of its list.
    func view(
        _ current: ModerationTab, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async -> ModerationView {
        let (say, queue) = (viewer.say, moderation.queue(for: user))
        let counts: [ModerationTab: Int] = [
            .reports: queue.reports, .appeals: queue.appeals, .applicants: queue.applicants,
        ]
        let lists = ModerationTab.allCases.map { tab in
            PageTab(
                url: tab.rawValue, label: tab.label(say), isCurrent: tab == current,
                count: counts[tab].flatMap { $0 > 0 ? say.number($0) : nil })
        }
        return ModerationView(
            frame: await frames.frame(current.label(say), at: current.rawValue, viewer), heading: current.label(say),
            tabs: adminTabs.tabs(.reports, viewer), lists: lists,
            problem: outcome.problem)
    }
}

extension PagePart {
    var moderationViews: ModerationViews { ModerationViews(parts: parts) }
}
