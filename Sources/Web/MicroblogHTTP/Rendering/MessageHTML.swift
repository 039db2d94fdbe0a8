import HTTPServer
import Microblog

/// Renders a message as HTML: escapes it, and makes links of addresses, topics and names. The stylesheet shows white space as it is.
package enum MessageHTML {
    /// - Parameter people: the mentioned people. A mention of anybody else stays text.
    package static func render(_ message: String, people: [Account] = []) -> String {
        MessagePart.parts(of: message).map { part in
            switch part {
            case .text(let text): escape(text)
            case .link(let address): link(address)
            case .hashtag(let word): "<a href=\"\(path(ofTopic: String(word)))\">#\(escape(word))</a>"
            case .mention(let name): path(of: name, people).map { "<a href=\"\($0)\">@\(name)</a>" } ?? "@\(name)"
            case .handle(let name, let host):
                // Remote users whom this instance knows have a local page.
                person(name, host, people).flatMap { PagePath.person($0.name) }.map {
                    "<a href=\"\($0)\">@\(name)@\(escape(host))</a>"
                } ?? handle(name, host)
            }
        }.joined()
    }

    /// The remote user with this name, if they are among these people.
    private static func person(_ name: Substring, _ host: Substring, _ people: [Account]) -> Account? {
        guard people.contains(where: { $0.remote != nil }) else { return nil }
        let whole = "\(name)@\(host)".lowercased()
        return people.first { $0.remote != nil && [$0.handle, $0.name].contains { $0.text.lowercased() == whole } }
    }

    /// Names ignore case, so `@Bob` leads to bob.
    private static func path(of name: Substring, _ people: [Account]) -> String? {
        let key = AccountName(name).key
        return people.first { $0.name.key == key }.map {
            PagePath.person($0.name) ?? PagePath.id(ofPerson: $0.name)
        }
    }

    private static func path(ofTopic name: String) -> String { PagePath.topic(name) ?? PagePath.id(ofTopic: name) }

    private static func link(_ address: Substring, more: String = "") -> String {
        link(to: String(address), escape(address), more: more)
    }

    /// Links to a remote user, by the path that most instances use.
    private static func handle(_ name: Substring, _ host: Substring, more: String = "") -> String {
        link(to: "https://\(host)/@\(name)", "@\(name)@\(escape(host))", more: more)
    }

    private static func link(to address: String, _ html: String, more: String) -> String {
        "<a \(more)href=\"\(escape(address))\" rel=\"nofollow noopener noreferrer\">\(html)</a>"
    }

    /// Renders a message for clients of the Mastodon API, which show it outside our pages. Links are absolute, and elements replace white space.
    /// - Parameter origin: `http://host:port`.
    package static func paragraphs(_ message: String, origin: String, people: [Account] = []) -> String {
        paragraphs(MessagePart.parts(of: message), origin: origin, people: people)
    }

    package static func paragraphs(_ parts: [MessagePart], origin: String, people: [Account] = []) -> String {
        guard !parts.isEmpty else { return "" }
        let html = line(parts, origin: origin, people: people)
        guard html.utf8.contains(UInt8(ascii: "\n")) else { return "<p>\(html)</p>" }
        // Several empty lines make one gap.
        let paragraphs = html.split(separator: "\n", omittingEmptySubsequences: false).split(whereSeparator: \.isEmpty)
        return paragraphs.map { "<p>\($0.joined(separator: "<br />"))</p>" }.joined()
    }

    /// Renders a text without a paragraph around it, as clients expect it in the fields of a profile.
    package static func line(_ parts: [MessagePart], origin: String, people: [Account] = []) -> String {
        parts.map { part in
            switch part {
            case .text(let text): escape(text)
            case .link(let address): link(address, more: "target=\"_blank\" ")
            case .hashtag(let word): hashtag(String(word), origin: origin)
            case .mention(let name):
                path(of: name, people).map {
                    "<span class=\"h-card\"><a href=\"\(origin)\($0)\" class=\"u-url mention\">@<span>\(name)</span></a></span>"
                } ?? "@\(name)"
            case .handle(let name, let host):
                // Apps and other instances recognize the person by the address that the person's own instance gives.
                person(name, host, people)?.remotePage.map { address in
                    "<span class=\"h-card\"><a href=\"\(escape(address))\" class=\"u-url mention\">@<span>\(name)</span></a></span>"
                } ?? handle(name, host, more: "target=\"_blank\" ")
            }
        }.joined()
    }

    package static func hashtag(_ word: String, origin: String) -> String {
        "<a href=\"\(origin)\(path(ofTopic: word))\" class=\"mention hashtag\" rel=\"tag\">#<span>\(escape(word))</span></a>"
    }

    /// Escapes text for elements and for quoted attributes. Control characters become U+FFFD, because some have a meaning in HTML.
    package static func escape(_ text: some StringProtocol) -> String {
        // Most texts need no change.
        if text.utf8.allSatisfy({ isPlain($0) }) { return String(text) }
        var escaped = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "&": escaped += "&amp;"
            case "<": escaped += "&lt;"
            case ">": escaped += "&gt;"
            case "\"": escaped += "&quot;"
            case "'": escaped += "&#39;"
            case "\n", "\t": escaped.unicodeScalars.append(scalar)
            // XML does not allow these two.
            case "\u{fffe}", "\u{ffff}": escaped += "\u{fffd}"
            case _ where scalar.properties.generalCategory == .control: escaped += "\u{fffd}"
            default: escaped.unicodeScalars.append(scalar)
            }
        }
        return escaped
    }

    /// Replaces control characters with U+FFFD, except newline and tab.
    package static func withoutControls(_ text: String) -> String {
        func isControl(_ scalar: Unicode.Scalar) -> Bool {
            scalar.properties.generalCategory == .control && scalar != "\n" && scalar != "\t"
        }
        var last: UInt8 = 0
        // Whole pages pass here, so look at bytes. Control characters from U+0080 on have two bytes, and the first is 0xC2.
        let hasAny = text.utf8.contains { byte in
            defer { last = byte }
            return byte < 0x20 && byte != 0x0a && byte != 0x09 || byte == 0x7f || last == 0xc2 && byte < 0xa0
        }
        guard hasAny else { return text }
        let scalars = PostRules.plain(message: text).unicodeScalars.map { isControl($0) ? "\u{fffd}" : $0 }
        return String(String.UnicodeScalarView(scalars))
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "&"), UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "\""), UInt8(ascii: "'"): false
        default: byte >= 0x20 && byte < 0x7f
        }
    }

    /// Whether the message is laid out in columns, as drawings and tables are: several lines contain runs of spaces.
    package static func isVerbatim(_ message: String) -> Bool {
        // Nearly no message has so many lines.
        guard message.utf8.count(where: { $0 == UInt8(ascii: "\n") }) >= 2 else { return false }
        let lines = message.split(separator: "\n")
        let drawn = lines.filter { line in
            let inner = line.drop { $0 == " " || $0 == "\t" }
            return !inner.hasPrefix("--") && (inner.contains("    ") || (inner.contains("\t") && !inner.hasPrefix("—")))
        }
        return lines.count >= 3 && drawn.count * 2 >= lines.count
    }
}
