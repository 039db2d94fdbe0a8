import HTMLTemplates
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import Synchronization
import WebBasics

/// The templates of `Sources/Social/WebResources/Templates`, compiled for each language when it is first needed. Texts such as `[[Reply]]` are translated,
/// and constants such as `[[@name]]` are filled in.
final class Templates: Sendable {
    static let shared = Templates()
    private let libraries = Mutex<[String: TemplateLibrary]>([:])

    private init() {}

    /// Returns the HTML as UTF-8. Templates and views are parts of the program, so a mistake in them is a bug that any test would notice.
    func render(_ view: some Encodable, _ name: String, in language: Language) -> [UInt8] {
        do {
            return try library(language).render(view, with: name) { field in
                // The compiler cannot see templates, so every test that renders a page checks this.
                assertionFailure("template \(name): '\(field)' needs {{{…}}} if it is HTML, and {{…}} otherwise")
            }
        } catch {
            preconditionFailure("\(error), in the language \(language.code)")
        }
    }

    private func library(_ language: Language) throws(TemplateError) -> TemplateLibrary {
        try libraries.withLock { libraries throws(TemplateError) in
            if let known = libraries[language.code] { return known }
            var sources: [String: String] = [:]
            for name in Resource.templates {
                sources[name] = String(decoding: Resource.bytes("\(name).mustache"), as: UTF8.self)
            }
            let library = try TemplateLibrary(sources) { Self.fill($0, in: language) }
            libraries[language.code] = library
            return library
        }
    }

    static func fill(_ template: String, in language: Language) -> String {
        let parts = template.pieces(separatedByBytesOf: "[[")
        return parts[0]
            + parts.dropFirst().map { part -> String in
                let halves = part.split(separator: "]]", maxSplits: 1, omittingEmptySubsequences: false)
                let (name, rest) = (String(halves[0]), halves.count > 1 ? String(halves[1]) : "")
                guard name.hasPrefix("@") else {
                    return HTML(text: language(Phrase(stringLiteral: name))).markup + rest
                }
                return constant(String(name.dropFirst()), in: language).markup + rest
            }.joined()
    }

    /// A script that only some pages need, with its texts.
    private static func script(_ script: Asset, in language: Language) -> HTML {
        "<script src=\"\(script.url)\" data-texts=\"\(ScriptTexts.json(of: [script], in: language))\" defer></script>"
    }

    private static func constant(_ name: String, in language: Language) -> HTML {
        switch name {
        case "language": HTML(text: language.code)
        case "direction": language.isRightToLeft ? "rtl" : "ltr"
        case "languages":
            Languages.all.map { other in
                "<option value=\"\(other.code)\" lang=\"\(other.code)\"\(other.code == language.code ? " selected" : "")>\(other.name)</option>"
            }.joined()
        case "style": HTML(trusted: Asset.style)
        case "club style file": HTML(text: Asset.clubStyleFile.url)
        case "style file": HTML(text: Asset.styleFile.url)
        case "composer style": HTML(trusted: Asset.composerStyle)
        case "composer": script(.composerScript, in: language)
        case "chat": script(.chatScript, in: language)
        case "settings": script(.settingsScript, in: language)
        case "agenda style": HTML(text: Asset.agendaStyle.url)
        case "chat style": HTML(text: Asset.chatStyle.url)
        case "settings style": HTML(trusted: PageStyle.settings)
        case "script": HTML(text: Asset.script.url)
        case "script texts": HTML(text: ScriptTexts.json(of: [.script, .fileScript], in: language))
        case "icons": Asset.symbols
        case "icon": HTML(text: Asset.bird.url)
        case "phone icon": HTML(text: Asset.icon.url)
        case "manifest": "/manifest.webmanifest"
        case "bird": Asset.inlineBird
        default: preconditionFailure("no template has [[@\(name)]]")
        }
    }

    static func piece(_ view: some Encodable, template: String, in language: Language) -> String {
        String(decoding: shared.render(view, template, in: language), as: UTF8.self)
    }
}
