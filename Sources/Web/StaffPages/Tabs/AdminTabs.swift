import Localization
import Microblog
import WebPages

/// Makes the tabs between the staff's pages, with the numbers of open reports and held accounts.
struct AdminTabs: PagePart {
    let parts: PageParts

    func tabs(_ page: AdminPage, _ viewer: Viewer) -> [PageTab] {
        AdminPage.tabs(
            page, viewer, reports: viewer.user.map(moderation.openReports) ?? 0,
            held: spam.heldCount)
    }
}

extension PagePart {
    var adminTabs: AdminTabs { AdminTabs(parts: parts) }
}

extension AdminPage {
    private func label(_ say: Language) -> String {
        switch self {
        case .overview: say("Overview")
        case .reports: say("Reports")
        case .spam: say("Spam")
        case .people: say("People")
        case .invitations: say("Invitations")
        case .groups: say("Groups")
        case .access: say("Visitors")
        case .secondFactors: say("Second factors")
        case .topics: say("Topics")
        case .announcements: say("Announcements")
        case .appearance: say("Appearance")
        case .log: say("Activity log")
        case .site: say("About this place")
        case .federation: say("Federation")
        case .relays: say("Relays")
        case .emoji: say("Emoji")
        case .mail: say("E-mail")
        case .storage: say("Storage")
        case .queues: say("Queues")
        case .backups: say("Backups")
        }
    }

    /// Whether moderators can open the page, too.
    private var isForModerators: Bool { [.reports, .spam, .people, .invitations].contains(self) }

    /// The tabs of the pages that the viewer may open.
    fileprivate static func tabs(_ current: AdminPage, _ viewer: Viewer, reports: Int = 0, held: Int = 0) -> [PageTab] {
        let say = viewer.say
        let groups: [AdminPage: String] = [
            .reports: say("Community"), .site: say("This site"), .federation: say("Other instances"),
            .mail: say("Operation"),
        ]
        // Groups have replaced the rights of topics, so only their page leads there.
        let listed = allCases.filter { $0 != .topics || $0 == current }
        return listed.filter { $0.isForModerators || viewer.user?.role == .admin }.map { page in
            let count = [.reports: reports, .spam: held][page] ?? 0
            return PageTab(
                url: page.rawValue, label: page.label(viewer.say), isCurrent: page == current,
                count: count > 0 ? viewer.say.number(count) : nil, group: groups[page])
        }
    }
}
