import Localization

/// Entries that could not be imported. They are counted by reason, because there may be thousands of one kind.
package struct SkippedItems: Equatable, Sendable {
    package struct Reason: Equatable, Sendable {
        /// The reason, which can be translated for its reader.
        package var phrase: Phrase
        package var text: String { phrase.description }
        package var count = 0
        /// The names of the entries that have one.
        package var names: [String] = []
        package var examples: [String] { Array(names.prefix(SkippedItems.exampleLimit)) }
    }

    package private(set) var reasons: [Reason] = []
    package var isEmpty: Bool { reasons.isEmpty }
    /// Whether there were too many names to keep them all.
    package private(set) var lacksNames = false
    private var nameCount = 0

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
        let isMerged = reasons[index].phrase != phrase && count == 1
        guard let name = isMerged ? (example.map { "\($0): " } ?? "") + phrase.description : example else { return }
        guard nameCount < ImportRecords.rowLimit || reasons[index].names.count < Self.exampleLimit else {
            lacksNames = true
            return
        }
        nameCount += 1
        reasons[index].names.append(String(name.unicodeScalars.prefix(1_500)))
    }

    /// Reports a key or column that the reader of a file does not know.
    package mutating func add(unknown name: String) { add(Phrase("Unknown keys and columns"), String(name.prefix(80))) }

    package mutating func add(_ others: SkippedItems) {
        lacksNames = lacksNames || others.lacksNames
        for reason in others.reasons {
            add(reason.phrase, count: reason.count - reason.names.count)
            for example in reason.names { add(reason.phrase, example) }
        }
    }
}
