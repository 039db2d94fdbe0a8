import Localization
import TupleJSON
import WebBasics
import WebResources

/// The languages of texts for people. Each has a file in `Sources/Social/WebResources/Languages`, which maps the English texts to their translations.
package enum Languages {
    package static let english = language("en", "English", separator: ",", PluralForm.single)
    package static let all = [
        english,
        language("de", "Deutsch", separator: ".", PluralForm.single),
        language("es", "Español", separator: ".", PluralForm.single),
        language("fr", "Français", separator: "\u{202f}", PluralForm.french),
        language("ar", "العربية", isRightToLeft: true, separator: ",", PluralForm.arabic),
        language("ja", "日本語", separator: ",", PluralForm.none),
    ]

    package static func named(_ code: String) -> Language? { all.first { $0.code == code } }
    package static func named(_ code: Substring) -> Language? { named(String(code)) }

    /// The best language for the `Accept-Language` header of a browser or an app, such as `de-AT, en;q=0.7`.
    package static func best(for acceptLanguage: String) -> Language {
        var best = (language: english, weight: 0.0)
        // The first of several languages with the same weight wins.
        for accepted in WeightedValue.list(acceptLanguage) where accepted.weight > best.weight {
            let code = String(Substring(accepted.value.utf8.prefix { $0 != UInt8(ascii: "-") }))
            if let language = named(code) { best = (language, accepted.weight) }
        }
        return best.language
    }

    private static func language(
        _ code: String, _ name: String, isRightToLeft: Bool = false, separator: String,
        _ plural: @escaping @Sendable (Int) -> PluralForm
    ) -> Language {
        Language(
            code: code, name: name, isRightToLeft: isRightToLeft, separator: separator, plural: plural,
            texts: texts(code))
    }

    /// Reads an object that has a text for each English one, or an object with a text for each plural form.
    package static func texts(_ code: String) -> [String: Language.Forms] {
        let file = web_resource("\(code).json")?.pointee
        let bytes = Array(UnsafeBufferPointer(start: file?.bytes, count: file?.count ?? 0))
        guard case .object(let members)? = try? JSONParser.parse(bytes) else {
            preconditionFailure("\(code).json is not a JSON object")
        }
        return Dictionary(
            members.map { member in
                switch member.value {
                case .string(let text): return (member.name, [.other: text])
                case .object(let forms):
                    let pairs = forms.compactMap { form -> (PluralForm, String)? in
                        guard let kind = PluralForm(rawValue: form.name), case .string(let text) = form.value else {
                            return nil
                        }
                        return (kind, text)
                    }
                    return (member.name, Dictionary(pairs) { first, _ in first })
                default: return (member.name, [:])
                }
            }
        ) { first, _ in first }
    }
}
