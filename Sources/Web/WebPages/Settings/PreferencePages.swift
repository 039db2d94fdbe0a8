import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog

/// A user's preferences for posting, for reading, for who can find them, and for the language of the pages.
extension SettingsPages {
    func addPreferences(to routes: inout Routes) {
        pages.onPage(&routes, SettingsPage.preferences.rawValue, needs: .user) { await preferencesPage($1, $2) }
        routes.on(.post, SettingsPage.preferences.rawValue) { context in
            try await pages.answer(context, showing: { await preferencesPage($0, $1, $2) }) { user, form in
                try await microblog.accounts.set(
                    try microblog.accounts.preferences(of: user.name).changed(by: form), as: user)
                let say = WebPages.language(context)
                return say("Preferences saved.")
            }
        }
    }

    private func preferencesPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome = .none
    ) async -> Response {
        let (frame, head) = await settings(.preferences, viewer, outcome)
        let (say, preferences) = (viewer.say, microblog.accounts.preferences(of: user.name))
        let view = PreferencesView(
            frame: frame, settings: head, audiences: Visibility.choices(chosen: preferences.visibility, say),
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
        return pages.page(view, template: "preferences", status: outcome.status)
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

/// The languages in which people write, each with its own name.
enum PostLanguage {
    private static let all = [
        ("ar", "العربية"), ("bg", "Български"), ("bn", "বাংলা"), ("ca", "Català"), ("cs", "Čeština"), ("da", "Dansk"),
        ("de", "Deutsch"), ("el", "Ελληνικά"), ("en", "English"), ("eo", "Esperanto"), ("es", "Español"),
        ("et", "Eesti"),
        ("eu", "Euskara"), ("fa", "فارسی"), ("fi", "Suomi"), ("fr", "Français"), ("ga", "Gaeilge"), ("gl", "Galego"),
        ("he", "עברית"), ("hi", "हिन्दी"), ("hr", "Hrvatski"), ("hu", "Magyar"), ("id", "Bahasa Indonesia"),
        ("is", "Íslenska"), ("it", "Italiano"), ("ja", "日本語"), ("ko", "한국어"), ("lt", "Lietuvių"), ("lv", "Latviešu"),
        ("nl", "Nederlands"), ("no", "Norsk"), ("pl", "Polski"), ("pt", "Português"), ("ro", "Română"),
        ("ru", "Русский"),
        ("sk", "Slovenčina"), ("sl", "Slovenščina"), ("sr", "Српски"), ("sv", "Svenska"), ("sw", "Kiswahili"),
        ("ta", "தமிழ்"), ("th", "ไทย"), ("tr", "Türkçe"), ("uk", "Українська"), ("ur", "اردو"), ("vi", "Tiếng Việt"),
        ("zh", "中文"),
    ]

    /// The languages for the preferences, where none needs to be chosen.
    static func choices(chosen: String?, _ say: Language) -> [Choice] {
        [Choice(value: "", label: say("Not set"), isChosen: chosen == nil)]
            + known(chosen).map { Choice(value: $0.0, label: $0.1, isChosen: $0.0 == chosen) }
    }

    static func choices(chosen: [String]) -> [Choice] {
        let others = chosen.filter { code in !all.contains { $0.0 == code } }.map { ($0, $0) }
        return (others + all).map { Choice(value: $0.0, label: $0.1, isChosen: chosen.contains($0.0)) }
    }

    /// The same languages as HTML. Every page with a post form has them, so they are no part of its template.
    static func options(chosen: String) -> HTML {
        known(chosen).map { code, name in
            "<option value=\"\(code)\"\(code == chosen ? " selected" : "")>\(name)</option>"
        }.joined()
    }

    /// Apps may have chosen a language that is not in the list.
    private static func known(_ chosen: String?) -> [(String, String)] {
        guard let chosen, !chosen.isEmpty, !all.contains(where: { $0.0 == chosen }) else { return all }
        return [(chosen, chosen)] + all
    }
}
