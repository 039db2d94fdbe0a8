import HTMLTemplates
import Localization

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
        let html = rendered.html(choosing: chosen)
        return chosen.isEmpty || rendered.contains(chosen)
            ? html : "<option value=\"\(chosen)\" selected>\(chosen)</option>\(html)"
    }

    private static let rendered = FixedOptions(all.map { (value: $0.0, label: $0.1) })

    /// Apps may have chosen a language that is not in the list.
    private static func known(_ chosen: String?) -> [(String, String)] {
        guard let chosen, !chosen.isEmpty, !all.contains(where: { $0.0 == chosen }) else { return all }
        return [(chosen, chosen)] + all
    }
}
