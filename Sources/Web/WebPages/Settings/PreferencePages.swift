import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// A user's preferences for posting, for reading, for who can find them, and for the language of the pages.
struct PreferencePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, SettingsPage.preferences.rawValue, needs: .user) { await preferencesPage($1, $2) }
        routes.on(.post, SettingsPage.preferences.rawValue) { context in
            try await forms.answer(context, showing: { await preferencesPage($0, $1, $2) }) { user, form in
                try await accounts.set(
                    try accounts.preferences(of: user.name).changed(by: form), as: user)
                let say = context.language
                return say("Preferences saved.")
            }
        }
    }

    private func preferencesPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome = .none
    ) async -> Response {
        let (frame, head) = await settingsFrames.frame(.preferences, viewer, outcome)
        let (say, preferences) = (viewer.say, accounts.preferences(of: user.name))
        let view = PreferencesView(
            frame: frame, settings: head, audiences: Visibility.choices(chosen: preferences.visibility, viewer),
            quotePolicies: QuotePolicy.choices(chosen: preferences.quotePolicy, say),
            languages: PostLanguage.choices(chosen: preferences.language, say),
            postingFlags: PreferencesView.checkboxes(in: .posting, preferences, say),
            findingFlags: PreferencesView.checkboxes(in: .finding, preferences, say),
            readingFlags: PreferencesView.checkboxes(in: .reading, preferences, say),
            notifyingFlags: PreferencesView.checkboxes(in: .notifying, preferences, say),
            schemes: [(nil, say("As on this device")), (ColourScheme.light, say("Light")), (.dark, say("Dark"))].map {
                Choice(value: $0?.rawValue ?? "", label: $1, isChosen: $0 == preferences.scheme)
            },
            readLanguages: PostLanguage.choices(chosen: preferences.readLanguages),
            approvesFollowers: preferences.approvesFollowers, isFederated: viewer.isFederated)
        return .page(view, template: "preferences", status: outcome.status)
    }
}

struct PreferencesView: FramedView {
    var frame: Frame
    var settings: SettingsHead
    var audiences: [Choice]
    var quotePolicies: [Choice]
    var languages: [Choice]
    var postingFlags: [Choice]
    var findingFlags: [Choice]
    var readingFlags: [Choice]
    var notifyingFlags: [Choice]
    var schemes: [Choice]
    var readLanguages: [Choice]
    var approvesFollowers: Bool
    let isFederated: Bool

    /// Each choice has the name of its parameter as its value.
    static func checkboxes(in section: PreferenceFlag.Section, _ preferences: Preferences, _ say: Language) -> [Choice]
    {
        Preferences.flags.compactMap { flag in
            guard let label = flag.label, label.section == section else { return nil }
            return Choice(value: flag.parameter, label: say(label.text), isChosen: preferences[flag])
        }
    }
}
