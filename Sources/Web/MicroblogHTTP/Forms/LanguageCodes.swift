import Foundation
import Microblog

/// The languages that a post can have.
package enum LanguageCodes {
    /// The codes of ISO 639: two letters, or three for languages that have no shorter code.
    package static let all = Set(Locale.LanguageCode.isoLanguageCodes.map(\.identifier)).union([
        "cnr", "ldn", "lfn", "lzh", "nan", "szl", "tok", "zba",
    ])

    /// The variants that apps offer as languages of their own.
    private static let variants = ["zh-CN", "zh-HK", "zh-TW", "zh-YUE", "nan-TW", "mn-Mong", "ms-Arab"]

    /// The code for a text such as `pt-BR`, `en_US` or `EN`; nil if it names no language.
    static func code(_ text: String) -> String? {
        let text = String(text.prefix(32)).trimmed.replacing("_", with: "-").lowercased()
        let language = String(text.prefix { $0 != "-" })
        return variants.first { $0.lowercased() == text } ?? (all.contains(language) ? language : nil)
    }
}
