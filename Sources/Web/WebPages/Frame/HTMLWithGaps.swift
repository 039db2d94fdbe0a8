import Glibc
import HTMLTemplates
import MicroblogHTTP

/// HTML that is rendered once, with gaps for the values that differ in each response.
struct HTMLWithGaps: Sendable {
    /// The raw value is the last letter of the placeholder.
    enum Gap: UInt8 {
        case token = 0x61
        case back, next, message, title

        /// The text with which the HTML is rendered. Escaping does not change it.
        var placeholder: String { HTMLWithGaps.mark + String(Unicode.Scalar(rawValue)) }
    }

    /// The beginning of all placeholders. It is random, so that no post can contain it. Its first byte is rare, which makes the search fast.
    private static let mark = "~" + FormKey.random()

    /// Each piece with the gap that follows it.
    private var pieces: [(html: HTML, gap: Gap?)] = []
    let byteCount: Int

    /// - Parameter html: has placeholders.
    init(_ html: HTML) {
        var markup = html.markup
        byteCount = markup.utf8.count
        let mark = Array(Self.mark.utf8)
        markup.withUTF8 { bytes in
            let html = UnsafeRawBufferPointer(bytes)
            func text(_ range: Range<Int>) -> HTML {
                HTML(trusted: String(decoding: UnsafeRawBufferPointer(rebasing: html[range]), as: UTF8.self))
            }
            var (start, offset) = (0, 0)
            while let base = html.baseAddress, html.count - offset > mark.count,
                let found = memchr(base + offset, Int32(mark[0]), html.count - offset - mark.count)
            {
                let position = UnsafeRawPointer(found) - base
                offset = position + 1
                guard memcmp(found, mark, mark.count) == 0 else { continue }
                pieces.append((text(start..<position), Gap(rawValue: html[position + mark.count])))
                start = position + mark.count + 1
                offset = start
            }
            pieces.append((text(start..<html.count), nil))
        }
    }

    /// - Parameter bytes: an estimate of the size of all values.
    func filled(adding bytes: Int, _ value: (Gap) -> HTML) -> HTML {
        var html: HTML = ""
        html.reserveCapacity(byteCount + bytes)
        for (piece, gap) in pieces {
            html += piece
            if let gap { html += value(gap) }
        }
        return html
    }
}
