/// A language of the pages. `language("Replying to \(name)")` translates the sentence. Without a translation, it stays in English.
///
/// It is a class because every post and view holds it.
package final class Language: Sendable {
    /// The translations of one phrase. The first number in the phrase selects the form.
    package typealias Forms = [PluralForm: String]

    /// The code that browsers use, such as `de`.
    package let code: String
    /// The language's own name for itself, such as `Deutsch`.
    package let name: String
    package let isRightToLeft: Bool
    private let separator: String
    private let plural: @Sendable (Int) -> PluralForm
    private let texts: [String: Forms]

    /// - Parameter separator: the sign between the thousands of a number.
    package init(
        code: String, name: String, isRightToLeft: Bool = false, separator: String,
        plural: @escaping @Sendable (Int) -> PluralForm, texts: [String: Forms]
    ) {
        self.code = code
        self.name = name
        self.isRightToLeft = isRightToLeft
        self.separator = separator
        self.plural = plural
        self.texts = texts
    }

    package func callAsFunction(_ phrase: Phrase) -> String {
        let text: String
        if let forms = texts[phrase.key] {
            let number = forms.count > 1 ? phrase.firstNumber : nil
            text = number.flatMap { forms[plural($0)] } ?? forms[.other] ?? phrase.key
        } else {
            text = phrase.key
        }
        let filled = Phrase.fill(text, phrase.arguments) { argument in
            switch argument {
            case .text(let text): text
            case .number(let number): self.number(number)
            case .phrase(let phrase): self(phrase)
            }
        }
        return phrase.isSentence ? filled.sentence : filled
    }

    /// Writes a number with separators, as in `12,345`.
    package func number(_ number: Int) -> String {
        if number.magnitude < 1_000 { return String(number) }
        var groups: [Substring] = []
        var digits = String(number.magnitude)[...]
        while digits.utf8.count > 3 {
            groups.insert(digits.suffix(3), at: 0)
            digits.removeLast(3)
        }
        return (number < 0 ? "-" : "") + ([digits] + groups).joined(separator: separator)
    }
}

extension Phrase {
    fileprivate var firstNumber: Int? {
        for case .number(let number) in arguments { return number }
        return nil
    }
}

/// The form of a word after a number. The rules are Unicode's (CLDR).
package enum PluralForm: String, Sendable, CaseIterable {
    case zero, one, two, few, many, other

    package static func none(_ number: Int) -> PluralForm { .other }
    package static func single(_ number: Int) -> PluralForm { number == 1 ? .one : .other }
    package static func french(_ number: Int) -> PluralForm { (0...1).contains(number) ? .one : .other }

    package static func arabic(_ number: Int) -> PluralForm {
        switch (number, number % 100) {
        case (0, _): .zero
        case (1, _): .one
        case (2, _): .two
        case (_, 3...10): .few
        case (_, 11...99): .many
        default: .other
        }
    }
}
