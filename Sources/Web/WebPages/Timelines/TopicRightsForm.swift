import Localization
import Microblog

/// Reads the form with a topic's rights, and puts the rights into words.
package enum TopicRightsForm {
    /// If the user types new names, the topic is limited to them, even if the button beside them still sets no limit, as it does at first.
    /// - Parameters:
    ///   - shown: the names on the page when it was made. If `text` has no others, that button lifts the limit, even if the form is sent twice.
    package static func read(_ button: String?, _ text: String?, shown: String?) -> (
        isForSome: Bool, names: [AccountName]
    ) {
        let names = names(text)
        let isForSome = button == "some" || !Set(names).isSubset(of: Self.names(shown))
        return (isForSome, isForSome ? names : [])
    }

    private static func names(_ text: String?) -> [AccountName] {
        (text ?? "").split { $0.isWhitespace || $0 == "," }.map { AccountName($0.drop { $0 == "@" }) }
    }

    package static func sentence(_ topic: String, _ rights: TopicRights, _ say: Language) -> String {
        func who(_ isForSome: Bool, _ names: [AccountName], _ everybody: Phrase) -> Phrase {
            guard isForSome else { return everybody }
            guard let last = names.last else { return Phrase("nobody") }
            return names.count == 1
                ? Phrase("only \(last)")
                : Phrase("only \(names.dropLast().map(\.text).joined(separator: ", ")) and \(last)")
        }
        let readers = who(rights.isPrivate, rights.readers, Phrase("anyone who can see this site"))
        let posters = who(rights.isRestricted, rights.posters, Phrase("everybody who has an account"))
        return say("\(topic): \(readers) can read it, and \(posters) can post there.")
    }
}
