import Localization
import Microblog
import WebPages

/// The pages below the tab for spam.
enum SpamPage: String, CaseIterable {
    case find = "/admin/spam"
    case held = "/admin/spam/held"
    case rules = "/admin/spam/rules"
    case blocklists = "/admin/spam/blocklists"

    func label(_ say: Language) -> String {
        switch self {
        case .find: say("Search")
        case .held: say("Held")
        case .rules: say("Rules")
        case .blocklists: say("Blocklists")
        }
    }
}

/// The view for `spamhead.mustache`, with which these pages begin.
struct SpamHead: Encodable, Sendable {
    var tabs: [PageTab]
    var parts: [PageTab]
    var problem: String?
}

/// Makes the frame and the tabs of these pages.
struct SpamFrames: PagePart {
    let parts: PageParts

    func frame(of page: SpamPage, _ viewer: Viewer) async -> Frame {
        let say = viewer.say
        return await frames.frame(say("Spam") + " · " + page.label(say), at: page.rawValue, viewer)
    }

    func head(of current: SpamPage, _ viewer: Viewer, _ outcome: FormOutcome) -> SpamHead {
        let (say, held) = (viewer.say, spam.heldCount)
        let parts = (viewer.user?.role == .admin ? SpamPage.allCases : [.find, .held]).map { page in
            PageTab(
                url: page.rawValue, label: page.label(say), isCurrent: page == current,
                count: page == .held && held > 0 ? say.number(held) : nil)
        }
        return SpamHead(tabs: adminTabs.tabs(.spam, viewer), parts: parts, problem: outcome.problem)
    }
}

extension PagePart {
    var spamFrames: SpamFrames { SpamFrames(parts: parts) }
}
