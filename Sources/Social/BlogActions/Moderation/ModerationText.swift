import BlogModel
import BlogText
import Localization

/// Checks reasons, appeals, answers and notes.
package enum ModerationText {
    package static func checked(_ text: String, upTo limit: Int, isRequired: Bool = false) throws(BlogError) -> String {
        let text = PostRules.plain(message: text)
        guard text.count <= limit, text.utf8.count <= limit * 8 else {
            throw BlogError(.invalid, "This text can have \(limit) characters, and has \(text.count). Shorten it.")
        }
        guard !isRequired || !PostRules.plain(title: text).isEmpty else {
            throw BlogError(.invalid, "The text is empty. Write a few words.")
        }
        return text
    }
}
