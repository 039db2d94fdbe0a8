import YAMLNodes

/// Explains why a file is not YAML. The parser's own messages do not name the usual mistakes, such as an address that needs quotes.
enum YAMLMistake {
    /// - Returns: the line of the mistake, and a sentence with the remedy.
    static func explain(_ error: YAMLError, in text: String) -> (line: Int, problem: String) {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        switch error.problem {
        case .syntax(let problem, let context?) where context.text.contains("quoted scalar"):
            let isOpen = problem.contains("end of stream") || problem.contains("document indicator")
            return (
                context.line,
                isOpen ? "the quotes are not closed" : "between double quotes, a backslash must be written twice"
            )
        case .syntax, .unknownAlias:
            // The parser often notices a mistake only at the beginning of the next line.
            for number in [error.line, error.line - 1] where lines.indices.contains(number - 1) {
                if let mistake = Self.mistake(in: lines[number - 1]) { return (number, mistake) }
            }
        default: break
        }
        return (error.line, error.description)
    }

    /// One of the usual mistakes in a line; nil if there is none.
    static func mistake(in line: Substring) -> String? {
        guard !line.prefix(while: { $0 == " " || $0 == "\t" }).contains("\t") else {
            return "YAML must be indented with spaces, and this line has a tab"
        }
        let (key, rest) = parts(of: line)
        guard !key.isEmpty else { return nil }
        guard rest.first == ":" else { return "expected a name, a colon and a value, as in `log-level: info`" }
        let value = rest.dropFirst()
        guard let gap = value.first else { return nil }
        guard gap.isWhitespace else { return "a space is missing after `\(key):`" }
        let text = value.drop(while: \.isWhitespace)
        // In YAML, these characters begin something else than text, and so does the bracket of an IPv6 address.
        guard let first = text.first, "*&!%@`".contains(first) || first == "[" && text.contains("]:") else {
            return nil
        }
        return "this value needs quotes: `\(key): \"\(text)\"`"
    }

    /// The name at the beginning of a line or of a list's item, and the text behind it.
    private static func parts(of line: Substring) -> (key: Substring, rest: Substring) {
        let text = line.drop { $0 == " " || $0 == "-" }
        let key = text.prefix { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" }
        return (key, text.dropFirst(key.count))
    }
}
