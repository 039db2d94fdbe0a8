/// Additions to error messages. Each begins with the full stop that ends the message, or is empty.
enum Advice {
    /// A longer list of choices gets a line for each.
    private static let mostChoicesInSentence = 5
    /// A word must have this many letters for each typing error, and this many to count as an abbreviation.
    private static let lettersPerError = 3

    /// Lists the valid words.
    static func choose(from choices: [String]) -> String {
        guard choices.count > 1 else { return "" }
        guard choices.count <= mostChoicesInSentence else {
            return ". Please provide one of the following:" + choices.map { "\n  - \($0)" }.joined()
        }
        let quoted = choices.map { "'\($0)'" }
        let ending = (choices.count == 2 ? " and " : " or ") + quoted[quoted.count - 1]
        return ". Please provide one of \(quoted.dropLast().joined(separator: ", "))\(ending)."
    }

    static func suggest(_ choices: [String]) -> String {
        guard choices.count <= 2 else { return ". Did you mean one of these?" + choices.map { "\n  \($0)" }.joined() }
        return ". Did you mean \(choices.map { "'\($0)'" }.joined(separator: " or "))?"
    }

    /// Suggests the name that the word was probably meant to be.
    static func correct(_ word: String, to names: [String]) -> String {
        let typed = Array(word.withoutLeadingDashes.lowercased().utf8)
        var best: String?
        var fewestErrors = typed.count / lettersPerError + 1
        for name in names {
            let letters = Array(name.withoutLeadingDashes.utf8)
            // The difference in length is a lower bound, which also keeps huge words from being compared.
            guard abs(letters.count - typed.count) < fewestErrors else { continue }
            let errors = typingErrors(from: letters, to: typed)
            if errors < fewestErrors { (best, fewestErrors) = (name, errors) }
        }
        if best == nil, typed.count >= lettersPerError {
            best = names.first { $0.withoutLeadingDashes.utf8.starts(with: typed) }
        }
        return best.map { suggest([$0]) } ?? ""
    }

    /// The edit distance, in which swapping two neighbours counts as one error.
    private static func typingErrors(from name: [UInt8], to typed: [UInt8]) -> Int {
        // Each row has the distances between a prefix of `name` and all prefixes of `typed`.
        var (older, previous) = ([Int](), Array(0...typed.count))
        for row in name.indices {
            var current = [row + 1]
            for column in typed.indices {
                let replacing = previous[column] + (name[row] == typed[column] ? 0 : 1)
                let isSwap = row > 0 && column > 0 && name[row] == typed[column - 1] && name[row - 1] == typed[column]
                let swapping = isSwap ? older[column - 1] + 1 : replacing
                current.append(min(replacing, swapping, previous[column + 1] + 1, current[column] + 1))
            }
            (older, previous) = (previous, current)
        }
        return previous[typed.count]
    }
}
