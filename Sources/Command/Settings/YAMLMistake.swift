import YAMLNodes

/// Explains why a file is not YAML. The parser's own messages do not name the usual mistakes, such as an address that needs quotes.
enum YAMLMistake {
    /// - Returns: the line of the mistake if it is known, and a sentence with the remedy.
    static func explain(_ error: any Error, in text: String) -> (line: Int?, problem: String) {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        switch error {
        case YamlError.duplicatedKeysInMapping(let keys, let context):
            return explain(repeated: keys.first ?? "?", in: lines, from: context.mark.line)
        case YamlError.scanner(let context?, let problem, _, _) where context.text.contains("quoted scalar"):
            let isOpen = problem.contains("end of stream")
            return (
                context.mark.line,
                isOpen ? "the quotes are not closed" : "between double quotes, a backslash must be written twice"
            )
        case YamlError.scanner(_, let problem, let mark, _), YamlError.parser(_, let problem, let mark, _),
            YamlError.composer(_, let problem, let mark, _):
            // The parser often notices a mistake only at the beginning of the next line.
            for number in [mark.line, mark.line - 1] where lines.indices.contains(number - 1) {
                if let mistake = Self.mistake(in: lines[number - 1]) { return (number, mistake) }
            }
            return (mark.line, "this is not YAML: \(problem)")
        default: return (nil, "this is not YAML: \(error)")
        }
    }

    private static func explain(repeated key: String, in lines: [Substring], from first: Int) -> (Int?, String) {
        let places = lines.indices.filter { $0 + 1 >= first && parts(of: lines[$0]).key == key[...] }.map { $0 + 1 }
        guard places.count > 1 else { return (first, "\(key) appears twice") }
        return (places[1], "\(key) appears twice, first in line \(places[0])")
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
