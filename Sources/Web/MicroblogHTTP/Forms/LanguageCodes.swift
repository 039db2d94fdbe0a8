import Foundation
import Microblog

/// The languages that a post can have.
package enum LanguageCodes {
    /// The codes of ISO 639: two letters, or three for languages that have no shorter code. Codes such as `und` name no language.
    package static let all = Set(Locale.LanguageCode.isoLanguageCodes.map(\.identifier)).union([
        "cnr", "ldn", "lfn", "lzh", "nan", "szl", "tok", "zba",
    ]).subtracting(["mis", "mul", "und", "zxx"])

    /// The codes that ISO 639 has withdrawn. Java and Android still send them.
    private static let former = ["in": "id", "iw": "he", "ji": "yi"]

    /// The variants that apps offer as languages of their own.
    private static let variants = ["zh-CN", "zh-HK", "zh-TW", "zh-YUE", "nan-TW", "mn-Mong", "ms-Arab"]

    /// The code for a text such as `pt-BR`, `en_US`, `EN` or `deu`; nil if it names no language.
    package static func code(_ text: String) -> String? {
        let text = String(text.prefix(32)).trimmed.replacing("_", with: "-").lowercased()
        let language = String(text.prefix { $0 != "-" })
        if let variant = variants.first(where: { $0.lowercased() == text }) { return variant }
        if all.contains(language) { return language }
        let short = former[language] ?? (language.count == 3 ? Locale.LanguageCode(language).identifier(.alpha2) : nil)
        return short.flatMap { all.contains($0) ? $0 : nil }
    }
}
