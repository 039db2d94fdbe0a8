import Localization

/// Entries that could not be imported. They are counted by reason, because there may be thousands of one kind.
package struct SkippedItems: Equatable, Sendable {
    package struct Reason: Equatable, Sendable {
        /// The reason, which can be translated for its reader.
        package var phrase: Phrase
        package var text: String { phrase.description }
        package var count = 0
        /// The names of the first entries, if they have names.
        package var examples: [String] = []
    }

    package private(set) var reasons: [Reason] = []
    package var isEmpty: Bool { reasons.isEmpty }

    private static let reasonLimit = 50
    private static let exampleLimit = 10

    package init() {}

    package mutating func add(_ phrase: Phrase, _ example: String? = nil, count: Int = 1) {
        let known = reasons.firstIndex { $0.phrase == phrase }
        let index = known ?? min(reasons.count, Self.reasonLimit)
        if index == reasons.count {
            reasons.append(.init(phrase: index < Self.reasonLimit ? phrase : Phrase("Other reasons")))
        }
        reasons[index].count += count
        if let example, reasons[index].examples.count < Self.exampleLimit { reasons[index].examples.append(example) }
    }

    /// Reports a key or column that the reader of a file does not know.
    package mutating func add(unknown name: String) { add(Phrase("Unknown keys and columns"), String(name.prefix(80))) }

    package mutating func add(_ others: SkippedItems) {
        for reason in others.reasons {
            add(reason.phrase, count: reason.count - reason.examples.count)
            for example in reason.examples { add(reason.phrase, example) }
        }
    }
}
