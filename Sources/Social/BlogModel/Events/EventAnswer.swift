import Localization

/// An answer to an event. The raw value is the choice in its `Vote`.
package enum EventAnswer: Int, CaseIterable, Sendable {
    case coming, maybe, notComing

    /// The `PostQuestion.digest` of all events. No hash of options is so high, so a secret vote never counts as an answer.
    package static let question = UInt64.max

    package init?(_ vote: Vote) {
        guard vote.question == Self.question, vote.choices.count == 1 else { return nil }
        self.init(rawValue: vote.choices[0])
    }

    package static func titles(in language: Language) -> [String] { allCases.map { language($0.title) } }

    package var title: Phrase {
        switch self {
        case .coming: Phrase("Coming")
        case .maybe: Phrase("Maybe")
        case .notComing: Phrase("Not coming")
        }
    }
}
