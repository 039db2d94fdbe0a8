import Foundation
import WebBasics

/// Reads the text of a post that another service stores as HTML. It keeps paragraphs, complete links and the full names of people.
///
/// Strangers send this HTML, so the work is linear in its size, whatever it contains.
package struct HTMLText {
    private var text: [UInt8] = []
    /// The open link: its address, and the number of bytes in `text` before its words.
    private var link: (start: Int, address: String, isMention: Bool)?
    private var isPreformatted = false
    /// Whether an item of a list has begun, and has no words yet.
    private var isAtItem = false
    /// Whether the open list has an item.
    private var hasItem = false

    package static func text(of html: String) -> String {
        var (reader, tags) = (HTMLText(), HTMLTokenizer(Array(html.utf8)))
        while let part = tags.next() {
            switch part {
            case .text(let words): reader.say(String(decoding: words, as: UTF8.self))
            case .tag(let tag): reader.read(tag)
            }
        }
        return String(decoding: reader.text, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
    }

    private mutating func say(_ words: String) {
        let newline = UInt8(ascii: "\n")
        let plain = Self.unescaped(words).unicodeScalars.filter { !Self.isControl($0) }
        var rest = Array(String(plain).utf8)[...]
        while !rest.isEmpty {
            // Outside preformatted text, line breaks and the spaces around them only separate words.
            let line = rest.prefix { $0 != newline }
            rest = rest[line.endIndex...]
            if isPreformatted {
                text += line
                if rest.first == newline { text.append(newline) }
            } else {
                let isAtStart = isAtItem || text.last.map { $0 == newline } ?? true
                text += isAtStart ? line.drop { $0 == UInt8(ascii: " ") } : line
                if rest.first == newline {
                    rest = rest.drop { $0 == newline || $0 == UInt8(ascii: " ") }
                    if let last = text.last, last != newline, last != UInt8(ascii: " ") {
                        text.append(UInt8(ascii: " "))
                    }
                    continue
                }
            }
            rest = rest.dropFirst()
        }
        if isAtItem, text.last != UInt8(ascii: " ") { isAtItem = false }
    }

    /// Control characters but newline and tab, which no post may have. A carriage return only accompanies a newline.
    private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        scalar.value < 0x20 && scalar != "\n" && scalar != "\t" || (0x7F...0x9F).contains(scalar.value)
    }

    // MARK: - Tags

    private mutating func read(_ tag: HTMLTokenizer.Tag) {
        switch tag.name {
        case "br": text.append(UInt8(ascii: "\n"))
        case "tr": if text.last != UInt8(ascii: "\n") { text.append(UInt8(ascii: "\n")) }
        case "td", "th": if !tag.isEnd { say(" ") }
        case "pre":
            beginParagraph()
            isPreformatted = !tag.isEnd
        case "p", "div", "blockquote", "hr", "table", "h1", "h2", "h3", "h4", "h5", "h6": beginParagraph()
        case "ul", "ol":
            hasItem = false
            beginParagraph()
        case "li":
            isAtItem = !tag.isEnd
            if isAtItem { beginItem() }
        case "img": say(tag.text(of: "alt") ?? "")
        case "a" where tag.isEnd: endLink()
        case "a":
            let classes = tag.text(of: "class")?.split(separator: " ") ?? []
            let isMention = classes.contains("mention") && !classes.contains("hashtag")
            link = (text.count, tag.text(of: "href") ?? "", isMention)
        default: break
        }
    }

    private mutating func beginParagraph() {
        guard !text.isEmpty, !isAtItem else { return }
        trim()
        text += "\n\n".utf8
    }

    private mutating func beginItem() {
        if hasItem { trim() }
        text += (text.last.map { $0 == UInt8(ascii: "\n") } ?? true ? "- " : "\n- ").utf8
        hasItem = true
    }

    private mutating func trim() {
        while let last = text.last, last == UInt8(ascii: " ") || last == UInt8(ascii: "\n") { text.removeLast() }
    }

    private mutating func endLink() {
        guard let link, link.start <= text.count else { return }
        self.link = nil
        let words = String(decoding: text[link.start...], as: UTF8.self)
        if link.isMention {
            let name = words.drop { $0 == "@" }
            guard !name.isEmpty, !name.contains("@"), !name.contains(" "), let host = Self.host(of: link.address) else {
                return
            }
            text.removeSubrange(link.start...)
            // Some services write the `@` before the link.
            if text.last == UInt8(ascii: "@") { text.removeLast() }
            text += "@\(name)@\(host)".utf8
        } else if !link.address.isEmpty, !words.hasPrefix("#"), !words.hasPrefix("@") {
            let shown = words.trimmingCharacters(in: .whitespacesAndNewlines).filter { $0 != "…" }
            text.removeSubrange(link.start...)
            text += (Self.isBeginning(shown, of: link.address) ? link.address : "\(words) (\(link.address))").utf8
        }
    }

    /// Whether the words of a link are only its address, which may be shortened.
    private static func isBeginning(_ shown: String, of address: String) -> Bool {
        var rest = Substring(address)
        for prefix in ["", "https://", "http://", "www."] where rest.hasPrefix(prefix) {
            rest = rest.dropFirst(prefix.count)
            if rest.hasPrefix(shown) { return true }
        }
        return false
    }

    package static func host(of address: String) -> Substring? {
        guard let scheme = address.firstRange(of: "://") else { return nil }
        let host = address[scheme.upperBound...].prefix { !"/?#".contains($0) }
        return host.isEmpty ? nil : host
    }

    /// Replaces entities such as `&amp;` by their characters.
    package static func unescaped(_ text: some StringProtocol) -> String {
        var plain = ""
        var rest = Substring(text)
        while let sign = rest.utf8.firstIndex(of: UInt8(ascii: "&")) {
            plain += rest[..<sign]
            rest = rest[sign...]
            let name = rest.utf8.dropFirst().prefix { Self.isOfName($0) }
            if name.endIndex < rest.endIndex, rest.utf8[name.endIndex] == UInt8(ascii: ";"),
                let meant = HTMLEntities.character(Substring(name))
            {
                plain += meant
                rest = rest[rest.utf8.index(after: name.endIndex)...]
            } else {
                plain += "&"
                rest = rest[rest.utf8.index(after: sign)...]
            }
        }
        return plain + rest
    }

    private static func isOfName(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "#"):
            true
        default: false
        }
    }
}

extension HTMLTokenizer.Tag {
    /// The value of an attribute in UTF-8, with its entities decoded.
    func text(of attribute: String) -> String? {
        self[attribute].map { HTMLText.unescaped(String(decoding: $0, as: UTF8.self)) }
    }
}
