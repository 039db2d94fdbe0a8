/// Finds the terms of a search in a text as it was written, so that a page can mark them.
package struct SearchTerms: Sendable {
    /// The folded words of each term.
    private let terms: [[[Unicode.Scalar]]]

    package init(_ search: String) {
        terms = SearchWords.terms(of: search).map { Folding.loose($0).split(separator: " ").map(Array.init) }
    }

    package var isEmpty: Bool { terms.isEmpty }

    /// The pieces of a text, in order. A word is found if it begins with a term.
    package func divide(_ text: Substring) -> [(text: String, isFound: Bool)] {
        var text = text
        return text.withUTF8 { bytes in
            let written =
                bytes.allSatisfy { $0 < 0x80 }
                ? bytes.map { Unicode.Scalar($0) } : Array(String(decoding: bytes, as: UTF8.self).unicodeScalars)
            var (pieces, end, rest) = ([(text: String, isFound: Bool)](), 0, bytes)
            func cut(upTo next: Int, isFound: Bool) {
                let count = written[end..<next].reduce(0) { $0 + UTF8.width($1) }
                pieces.append((String(decoding: rest.extracting(..<count), as: UTF8.self), isFound))
                (end, rest) = (next, rest.extracting(count...))
            }
            for range in ranges(in: written) {
                cut(upTo: range.lowerBound, isFound: false)
                cut(upTo: range.upperBound, isFound: true)
            }
            cut(upTo: written.count, isFound: false)
            return pieces
        }
    }

    private func ranges(in text: [Unicode.Scalar]) -> [Range<Int>] {
        let words = Words.all(in: text)
        // Most words are ASCII, and are compared in place.
        let folded = words.map { $0.range.allSatisfy { text[$0].isASCII } ? nil : Folding.loose(text[$0.range]) }
        func matches(_ place: Int, _ sought: [Unicode.Scalar]) -> Bool {
            guard let word = folded[place] else {
                let range = words[place].range
                return range.count >= sought.count
                    && zip(range, sought).allSatisfy { Folding.small(ascii: text[$0]) == $1 }
            }
            return words[place].kind == .letters ? word.starts(with: sought) : word == sought
        }
        // A mark within a row of emoji could take a skin tone from its hand.
        func isJoined(_ left: Int, _ right: Int) -> Bool {
            words[left].kind == .emoji && words[right].kind == .emoji
                && words[left].range.upperBound == words[right].range.lowerBound
        }
        var (ranges, free) = ([Range<Int>](), 0)
        for start in words.indices where start >= free {
            let term = terms.first { term in
                start + term.count <= words.count && term.indices.allSatisfy { matches(start + $0, term[$0]) }
            }
            guard let term, !term.isEmpty else { continue }
            var (first, last) = (start, start + term.count - 1)
            while first > free, isJoined(first - 1, first) { first -= 1 }
            while last + 1 < words.count, isJoined(last, last + 1) { last += 1 }
            ranges.append(words[first].range.lowerBound..<words[last].range.upperBound)
            free = last + 1
        }
        return ranges
    }
}
