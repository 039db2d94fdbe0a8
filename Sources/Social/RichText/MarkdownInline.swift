/// Reads emphasis, code and links within one line of Markdown.
struct MarkdownInline {
    typealias Words = ArraySlice<UInt8>

    /// A span with its signs.
    private struct Match {
        var kinds: [FormattedText.Kind]
        var content: Range<Int>
        var end: Int
        var target = ""
    }

    /// By their first byte. Signs within them have no meaning, as in `@ann_b_c`.
    private let references: [Int: FormattedText.Span]
    /// The bytes that searches for closing signs may still read. Signs that never close would take quadratic time.
    private var budget = 500_000

    init(references: [FormattedText.Span]) {
        self.references = Dictionary(references.map { ($0.range.lowerBound, $0) }) { first, _ in first }
    }

    mutating func read(_ words: Words, into builder: inout TextBuilder) {
        var (place, plain) = (words.startIndex, words.startIndex)
        while place < words.endIndex {
            if let reference = references[place], reference.range.upperBound <= words.endIndex, !builder.isOpen(.link) {
                builder.append(words[plain..<place].string)
                builder.append(words[reference.range].string, as: reference.kind, target: reference.target)
                (place, plain) = (reference.range.upperBound, reference.range.upperBound)
            } else if let match = match(at: place, in: words), !match.kinds.contains(where: builder.isOpen) {
                builder.append(words[plain..<place].string)
                write(match, words[place..<match.end], into: &builder)
                (place, plain) = (match.end, match.end)
            } else {
                place += Self.run(at: place, in: words)
            }
        }
        builder.append(words[plain...].string)
    }

    private mutating func write(_ match: Match, _ words: Words, into builder: inout TextBuilder) {
        builder.append(words[..<match.content.lowerBound].string, as: .fallback)
        let begun = match.kinds.filter { builder.begin($0, target: match.target) }
        if begun.isEmpty || begun == [.code] {
            builder.append(words[match.content].string)
        } else {
            read(words[match.content], into: &builder)
        }
        for kind in begun.reversed() { builder.end(kind) }
        builder.append(words[match.content.upperBound...].string, as: .fallback)
    }

    /// The length of a run of signs such as `**`; 1 for any other byte.
    private static func run(at place: Int, in words: Words) -> Int {
        "*_~`".utf8.contains(words[place]) ? words[place...].prefix { $0 == words[place] }.count : 1
    }

    private mutating func match(at place: Int, in words: Words) -> Match? {
        let count = Self.run(at: place, in: words)
        let next = words[(place + count)...].first ?? 0
        switch Unicode.Scalar(words[place]) {
        case "\\" where "\\`*_~[]()>-+.!".utf8.contains(next):
            return Match(kinds: [], content: place + 1..<place + 2, end: place + 2)
        case "[": return link(at: place, in: words)
        case "`": return pair([.code], at: place, count, in: words)
        case "~" where count == 2 && next > 0x20: return pair([.struck], at: place, count, in: words)
        case "_" where Self.isWord(words[..<place].last): return nil
        case "*", "_":
            guard count <= 3, next > 0x20 else { return nil }
            return pair([[.italic], [.bold], [.bold, .italic]][count - 1], at: place, count, in: words)
        default: return nil
        }
    }

    private static func isWord(_ byte: UInt8?) -> Bool {
        byte.map { $0 >= 0x80 || Character(Unicode.Scalar($0)).isLetter || Character(Unicode.Scalar($0)).isNumber }
            ?? false
    }

    /// Finds the run that closes the one at `start`.
    private mutating func pair(_ kinds: [FormattedText.Kind], at start: Int, _ count: Int, in words: Words) -> Match? {
        let (sign, isCode) = (words[start], kinds == [.code])
        var place = start + count
        while place < words.endIndex, budget > 0 {
            let length = Self.run(at: place, in: words)
            let end = place + length
            budget -= length
            // In `**a *b***`, one run closes two spans.
            let fits = words[place] == sign && (length == count || length == 3 && !isCode)
            if fits,
                isCode || words[place - 1] > 0x20 && (sign != UInt8(ascii: "_") || !Self.isWord(words[end...].first))
            {
                return Match(kinds: kinds, content: start + count..<end - count, end: end)
            }
            place =
                isCode
                ? end : references[place]?.range.upperBound ?? (words[place] == UInt8(ascii: "\\") ? end + 1 : end)
        }
        return nil
    }

    /// Reads `[words](address)`.
    private mutating func link(at start: Int, in words: Words) -> Match? {
        let label = words[(start + 1)...].prefix { $0 != UInt8(ascii: "]") && $0 != UInt8(ascii: "[") }
        guard budget > 0, !label.isEmpty, words[label.endIndex...].starts(with: "](".utf8) else { return nil }
        var depth = 0
        let address = words[(label.endIndex + 2)...].prefix { byte in
            depth += byte == UInt8(ascii: "(") ? 1 : byte == UInt8(ascii: ")") ? -1 : 0
            return depth >= 0 && byte > 0x20
        }
        budget -= address.count
        guard depth < 0, FormattedText.isSafe(address.string) else { return nil }
        return Match(kinds: [.link], content: label.indices, end: address.endIndex + 1, target: address.string)
    }
}
