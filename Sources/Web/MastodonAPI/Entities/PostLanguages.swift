import Foundation
import MicroblogHTTP
import TupleJSON

/// The languages that a post can have, by ISO 639-1 code and English name.
enum PostLanguages {
    private static let codes = LanguageCodes.all.filter { $0.count == 2 }.sorted()

    static let json = JSON.array(
        codes.map { code in
            let name = Locale(identifier: "en").localizedString(forLanguageCode: code)
            return ["code": .string(code), "name": .string(name ?? code)]
        })

    /// The language of people and posts that have named none. `/api/v2/instance` names it, too. Some apps fail if there is no language.
    static let fallback = "en"

    /// The first language in the `Accept-Language` header of a device, such as `de-AT, en;q=0.7`; nil if there is none.
    static func first(of acceptLanguage: String) -> String? {
        acceptLanguage.split(separator: ",").prefix(20).lazy
            .map { $0.drop { $0 == " " }.prefix { $0.isLetter }.lowercased() }.first(where: codes.contains)
    }
}
