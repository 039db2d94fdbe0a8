import Localization
import Microblog

/// The pages of a user's settings.
enum SettingsPage: String, CaseIterable {
    case profile = "/account"
    case account = "/account/password"
    case security = "/account/security"
    case devices = "/account/devices"
    case email = "/account/email"
    case preferences = "/account/preferences"
    case filters = "/account/filters"
    /// Muted and blocked people.
    case hidden = "/account/muted"
    case oldPosts = "/account/old-posts"
    /// The moderators' decisions about the user.
    case moderation = "/account/moderation"
    case data = "/account/your-data"
    /// From another instance, or to one.
    case moving = "/account/moving"

    fileprivate func label(_ say: Language) -> String {
        switch self {
        case .profile: say("Profile")
        case .account: say("Account")
        case .security: say("Security")
        case .devices: say("Devices")
        case .email: say("E-mail")
        case .preferences: say("Preferences")
        case .filters: say("Filters")
        case .hidden: say("Muted and blocked")
        case .oldPosts: say("Old posts")
        case .moderation: say("Moderation")
        case .data: say("Your data")
        case .moving: say("Moving")
        }
    }
}

/// The head of every settings page.
struct SettingsHead: Encodable, Sendable {
    var tabs: [PageTab]
    var problem: String?
}

/// Makes the frame and the tabs of the settings pages.
struct SettingsFrames: PagePart {
    let parts: PageParts

    func frame(
        _ page: SettingsPage, _ viewer: Viewer, _ outcome: FormOutcome
    ) async -> (frame: Frame, head: SettingsHead) {
        let say = viewer.say
        let shown = SettingsPage.allCases.filter { $0 != .moving || viewer.isFederated || $0 == page }
        let hasMail = await offersMailbox(to: viewer)
        let tabs = shown.filter { $0 != .email || hasMail || $0 == page }.map {
            PageTab(url: $0.rawValue, label: $0.label(say), isCurrent: $0 == page)
        }
        return (
            await frames.frame("\(page.label(say)) · \(say("Settings"))", at: page.rawValue, viewer),
            SettingsHead(tabs: tabs, problem: outcome.problem)
        )
    }

    /// Whether the settings list this page. People can still remove their address after mail was turned off.
    private func offersMailbox(to viewer: Viewer) async -> Bool {
        guard !mail.isOn, let user = viewer.user else { return true }
        return (try? await mail.addresses.confirmed(of: user.name)) != nil
    }
}

extension PagePart {
    var settingsFrames: SettingsFrames { SettingsFrames(parts: parts) }
}
