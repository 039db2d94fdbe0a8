/// Splits a text that is too long for one post into several, numbered `(1/3) …`. Without the numbers, the parts joined are the text. A part ends
/// after a paragraph if one ends in its latter half, else after a line, else after a word, else where it is full.
package struct MessageSplitter: Sendable {
    /// The maximum length of a part, with its number. A grapheme cluster that alone has too many bytes becomes a part of its own.
    package var characters: Int
    package var bytes: Int

    package init(characters: Int = PostRules.messageLength.upperBound, bytes: Int = PostRules.messageBytes) {
        precondition(characters >= 32 && bytes >= 32, "a part needs room for its number and some text")
        self.characters = characters
        self.bytes = bytes
    }

    /// The parts in order; the text itself if it fits.
    package func split(_ text: String) -> [String] {
        if PostRules.length(of: text) <= characters, text.utf8.count <= bytes { return [text] }
        let pieces = pieces(of: text)
        var digits = 1
        while true {
            // `(` number `/` count `) `
            let parts = parts(of: pieces, prefix: 2 * digits + 4)
            if String(parts.count).utf8.count <= digits {
                return parts.enumerated().map { number, part in
                    "(\(number + 1)/\(parts.count)) \(pieces[part].map(\.text).joined())"
                }
            }
            digits += 1
        }
    }

    /// A piece that is never split: a character, or an address, name or `#word` that is not too long.
    private struct Piece {
        var text: Substring
        /// The number of characters that count.
        var characters = 1

        var isNewline: Bool { text.first?.isNewline ?? false }
        var isWhitespace: Bool { text.first?.isWhitespace ?? false }
    }

    private func pieces(of text: String) -> [Piece] {
        var pieces: [Piece] = []
        var start = text.startIndex
        for part in MessagePart.parts(of: text, upTo: text.utf8.count) {
            let whole = text[start..<part.endIndex]
            start = part.endIndex
            let length = whole.count - part.uncounted
            if case .text = part {
            } else if length <= characters / 2, whole.utf8.count <= bytes / 2 {
                pieces.append(Piece(text: whole, characters: length))
                continue
            }
            pieces += whole.indices.map { Piece(text: whole[$0...$0]) }
        }
        return pieces
    }

    /// - Parameter prefix: the number of ASCII characters that each part needs for its number.
    private func parts(of pieces: [Piece], prefix: Int) -> [Range<Int>] {
        var parts: [Range<Int>] = []
        var start = 0
        while start < pieces.count {
            let full = fill(pieces, from: start, prefix: prefix)
            let end = full == pieces.count ? full : boundary(in: pieces, start..<full)
            parts.append(start..<end)
            start = end
        }
        return parts
    }

    /// The end of the longest part that fits; at least one piece.
    private func fill(_ pieces: [Piece], from start: Int, prefix: Int) -> Int {
        var end = start
        var room = (characters: characters - prefix, bytes: bytes - prefix)
        while end < pieces.count {
            room.characters -= pieces[end].characters
            room.bytes -= pieces[end].text.utf8.count
            if room.characters < 0 || room.bytes < 0 { break }
            end += 1
        }
        return max(end, start + 1)
    }

    private func boundary(in pieces: [Piece], _ range: Range<Int>) -> Int {
        let latterHalf = (range.lowerBound + range.count / 2)..<range.upperBound
        func last(in part: Range<Int>, where isBoundary: (Int) -> Bool) -> Int? {
            part.last(where: isBoundary).map { $0 + 1 }
        }
        return last(in: latterHalf) { pieces[$0].isNewline && $0 > range.lowerBound && pieces[$0 - 1].isNewline }
            ?? last(in: latterHalf) { pieces[$0].isNewline }
            ?? last(in: range) { pieces[$0].isWhitespace }
            ?? range.upperBound
    }
}
