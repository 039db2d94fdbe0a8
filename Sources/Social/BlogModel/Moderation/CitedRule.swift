import Localization
import TupleSpace

/// A rule of the site, as it read when a report or a decision named it.
package struct CitedRule: Equatable, Sendable {
    /// The rule's place in the list at that time, from 1.
    package var number: Int
    package var text: String

    package init(number: Int, text: String) {
        self.number = number
        self.text = text
    }

    var value: Value { .map(["rule": .int(Int64(number)), "text": .string(text)]) }
}

extension CitedRule {
    init?(_ value: Value) {
        guard let entries = value.entries, let number = entries["rule"]?.int, let text = entries["text"]?.text else {
            return nil
        }
        self.init(number: number, text: text)
    }

    /// Reads the numbers that a form or an app sent. An empty text means no rule.
    package static func numbers(_ texts: [String]) throws -> [Int] {
        try texts.filter { !$0.isEmpty }.map { text in
            guard let number = Int(text) else { throw unknown(text) }
            return number
        }
    }

    package static func unknown(_ text: String) -> BlogError {
        BlogError(.invalid, "This site has no rule \(text.prefix(20)). Choose one of its current rules.")
    }
}

extension Site {
    /// Today's numbers of those cited rules that the site still has.
    package func numbers(of cited: [CitedRule]) -> [Int] {
        cited.compactMap { plainRules.firstIndex(of: $0.text) }.map { $0 + 1 }
    }
}
