import Glibc

/// A part of a message as readers see it. Pages, clients, feeds, notifications and the character count all use these parts.
///
/// The boundaries of parts follow other microblogs (the tests of twitter-text, and Mastodon), so that people need not learn new rules.
package enum MessagePart: Equatable, Sendable {
    case text(Substring)
    /// `#word`: the word.
    case hashtag(Substring)
    /// `@name`: the name. There may be no such user.
    case mention(Substring)
    /// `@name@host`: a user of another instance.
    case handle(name: Substring, host: Substring)
    /// An address, such as `https://a.example` or `xmpp:ann@a.example`.
    case link(Substring)
}

extension MessagePart {
    /// The parts in order. Joined, with their signs, they are the message.
    /// - Parameter limit: the number of bytes that are searched. The rest becomes text: any program may write a megabyte, and every server reads it.
    /// - Parameter skipsCode: whether names between backticks are text.
    package static func parts(of message: String, upTo limit: Int = PostRules.messageBytes, skipsCode: Bool = true)
        -> [MessagePart]
    {
        guard mayHaveMore(message) else { return message.isEmpty ? [] : [.text(message[...])] }
        let scalars = message.unicodeScalars
        let end = message.utf8.index(message.startIndex, offsetBy: limit, limitedBy: message.endIndex)
        var parts: [MessagePart] = []
        var textStart = message.startIndex
        var index = firstWordWithSign(in: message)
        // The character before `index`. Accents and `_` are skipped, because they belong to the character before them.
        var before: Unicode.Scalar = " "
        var codeEnd = message.startIndex
        while index < end ?? message.endIndex {
            let scalar = scalars[index]
            if scalar == "`", skipsCode, index >= codeEnd, !before.isWord {
                codeEnd = endOfCode(Substring(scalars[index...]))
            }
            // Between backticks, `@media` is no mention, and `#include` no hashtag.
            if index >= codeEnd || scalar.isASCIIWord, let part = part(in: message, at: index, scalar, after: before) {
                if textStart < index { parts.append(.text(message[textStart..<index])) }
                parts.append(part)
                index = part.endIndex
                textStart = part.endIndex
                before = "a"
            } else {
                if scalar != "_", !scalar.isMark { before = scalar }
                // In `@bob/@cleo` and `@bob&@cleo`, the sign is no part of an address.
                let joinsNames = (scalar == "/" || scalar == "&") && index == textStart && parts.last?.isMention == true
                index = scalars.index(after: index)
                if joinsNames, scalars[index...].first?.isAtSign == true { before = " " }
            }
        }
        if textStart < message.endIndex { parts.append(.text(message[textStart...])) }
        return parts
    }

    /// The parts that are more than text, with their offsets in UTF-8. A range includes the sign.
    package static func references(in message: String, upTo limit: Int = PostRules.messageBytes, skipsCode: Bool = true)
        -> [(part: MessagePart, range: Range<Int>)]
    {
        guard mayHaveMore(message) else { return [] }
        var start = 0
        return parts(of: message, upTo: limit, skipsCode: skipsCode).compactMap { part in
            let end = message.utf8.distance(from: message.startIndex, to: part.endIndex)
            defer { start = end }
            if case .text = part { return nil }
            return (part, start..<end)
        }
    }

    /// The start of the first word that may be more than text. Bytes are much faster to skip than characters.
    private static func firstWordWithSign(in message: String) -> String.Index {
        let offset = message.utf8.withContiguousStorageIfAvailable { bytes in
            var start = 0
            for offset in bytes.indices {
                switch bytes[offset] {
                case UInt8(ascii: " "): start = offset + 1
                case UInt8(ascii: "#"), UInt8(ascii: "@"), UInt8(ascii: ":"), UInt8(ascii: "`"), 0xEF: return start
                default: continue
                }
            }
            return start
        }
        return message.utf8.index(message.startIndex, offsetBy: offset ?? 0)
    }

    /// The end of the code with which a text begins, or of its first backticks if nothing closes them. Only a fence may span lines.
    static func endOfCode(_ text: Substring) -> String.Index {
        let signs = text.utf8.prefix { $0 == UInt8(ascii: "`") }
        var (run, offset) = (0, signs.endIndex)
        while offset < text.endIndex, signs.count >= 3 || text.utf8[offset] != UInt8(ascii: "\n") {
            run = text.utf8[offset] == UInt8(ascii: "`") ? run + 1 : 0
            offset = text.utf8.index(after: offset)
            if run == min(signs.count, 3) { return offset }
        }
        return signs.endIndex
    }

    /// The end of the part in the message.
    package var endIndex: String.Index {
        switch self {
        case .text(let text), .hashtag(let text), .mention(let text), .link(let text): text.endIndex
        case .handle(_, let host): host.endIndex
        }
    }

    package var isMention: Bool {
        switch self {
        case .mention, .handle: true
        case .text, .hashtag, .link: false
        }
    }

    /// Whether this names a person or a topic.
    package var isName: Bool { if case .hashtag = self { true } else { isMention } }

    /// The number of characters that do not count towards the length of a post, as clients know it: most of a long address, and a handle's host.
    package var uncounted: Int {
        switch self {
        case .link(let address): max(0, address.count - PostRules.linkLength)
        case .handle(_, let host): host.count + 1
        case .text, .hashtag, .mention: 0
        }
    }

    /// A quick check by bytes, as most messages are only text. 0xEF begins the wide signs that Japanese keyboards write.
    package static func mayHaveMore(_ message: String) -> Bool {
        var message = message
        return message.withUTF8 { mayHaveMore(UnsafeRawBufferPointer($0)) }
    }

    /// A quick check for the sign that begins each mention.
    package static func mayHaveNames(_ message: String) -> Bool {
        message.withCString { memchr($0, Int32(UInt8(ascii: "@")), message.utf8.count) != nil }
    }

    /// - Parameter message: UTF-8.
    package static func mayHaveMore(_ message: UnsafeRawBufferPointer) -> Bool {
        guard let start = message.baseAddress else { return false }
        // `memchr` looks at many bytes at a time, so four searches are faster than a loop.
        let signs = (Int32(UInt8(ascii: "#")), Int32(UInt8(ascii: "@")), Int32(UInt8(ascii: ":")), Int32(0xEF))
        return memchr(start, signs.0, message.count) != nil || memchr(start, signs.1, message.count) != nil
            || memchr(start, signs.2, message.count) != nil || memchr(start, signs.3, message.count) != nil
    }

    private static func part(
        in message: String, at index: String.Index, _ scalar: Unicode.Scalar, after before: Unicode.Scalar
    ) -> MessagePart? {
        switch scalar {
        case "#", "\u{FF03}":
            // These exceptions keep `a#b`, `&#39;` and `/#x` as text.
            guard !before.isWord, before != "&", before != "/" else { return nil }
            return hashtag(message[message.unicodeScalars.index(after: index)...]).map { .hashtag($0) }
        case "@", "\u{FF20}":
            guard !before.isWord || before.isOfScriptWithoutSpaces, before != "&", before != "/", before != "\\" else {
                return nil
            }
            return name(message[message.unicodeScalars.index(after: index)...])
        case "h", "H", "g", "G", "i", "I", "m", "M", "x", "X":
            guard !(before.isASCII && before.isWord), before != "/" else { return nil }
            let isEmphasized = message[..<index].utf8.last == UInt8(ascii: "_")
            return address(message[index...], isEmphasized: isEmphasized).map { .link($0) }
        default: return nil
        }
    }

    // MARK: - Hashtags

    /// The word of a hashtag: letters, digits and `_`, and characters that join words within it. It must not have only digits.
    private static func hashtag(_ text: Substring) -> Substring? {
        if let word = simpleHashtag(text) { return word }
        var word = text.prefix(while: isOfHashtag)
        // A skin tone joins the letter before it to one character.
        if let tone = word.unicodeScalars.firstIndex(where: { !$0.isASCII && $0.properties.isEmojiModifier }) {
            word = Substring(word.unicodeScalars[..<tone])
        }
        while let last = word.last, joiners.contains(last) { word.removeLast() }
        guard let first = word.first, !joiners.contains(first), word.contains(where: { $0.isLetter || $0 == "_" }),
            !text.utf8[word.endIndex...].starts(with: "://".utf8), PostRules.problem(topic: String(word)) == nil
        else { return nil }
        // In plain text, `#board\_only` is not `#board`.
        let rest = text.unicodeScalars[word.endIndex...]
        return (rest.first == "\\" || rest.first == "&") && continuesName(rest) ? nil : word
    }

    /// Most hashtags are an ASCII word before a space, and need none of Unicode's tables.
    private static func simpleHashtag(_ text: Substring) -> Substring? {
        let length = text.utf8.withContiguousStorageIfAvailable { bytes in
            let word = bytes.prefix { Unicode.Scalar($0).isASCIIWord }
            let isWhole = word.count == bytes.count || bytes[word.count] == UInt8(ascii: " ")
            return isWhole && word.contains { $0 > UInt8(ascii: "9") } ? word.count : 0
        }
        guard let length, PostRules.topicLength.contains(length) else { return nil }
        return Substring(text.utf8.prefix(length))
    }

    private static func isOfHashtag(_ character: Character) -> Bool {
        if let byte = character.asciiValue {
            return byte == UInt8(ascii: "_") || byte == UInt8(ascii: "-") || Unicode.Scalar(byte).isWord
        }
        return character.unicodeScalars.first?.isWord == true || joiners.contains(character)
            || marks.contains(character)
    }

    /// Characters that join words, as in `dist-sys`, `il·lusió` and `レオナルド・ダ・ヴィンチ`, and invisible ones in pasted words.
    private static let joiners: Set<Character> = ["-", "·", "・", "〜", "～", "\u{AD}", "\u{2060}"]
    /// Signs within words: those of Hebrew and Tibetan, Japanese signs of repetition and voice, and the wide `_`.
    private static let marks: Set<Character> = [
        "\u{5BE}", "\u{5F3}", "\u{5F4}", "\u{F0B}", "\u{F0C}", "\u{3003}", "\u{309B}", "\u{309C}", "\u{FF3F}",
    ]

    // MARK: - Names

    /// A name counts only if it is whole, because its beginning may be the name of somebody else.
    private static func name(_ text: Substring) -> MessagePart? {
        let long = Substring(text.utf8.prefix(while: \.isOfRemoteName))
        let following = text.unicodeScalars[long.endIndex...]
        if long.utf8.last?.isOfName == true, following.first?.isAtSign == true {
            guard let host = host(Substring(following.dropFirst())) else { return nil }
            // Underscores after a host may close an emphasis.
            let rest = text.unicodeScalars[host.endIndex...].drop { $0 == "_" }
            return continuesName(rest) ? nil : .handle(name: long, host: host)
        }
        let name = Substring(text.utf8.prefix(while: \.isOfName))
        guard PostRules.userLength.contains(name.utf8.count) else { return nil }
        let rest = text.unicodeScalars[name.endIndex...]
        guard let next = rest.first, next != " " else { return .mention(name) }
        // `@bob:a.example` is a user of Matrix.
        if next == ":", rest.starts(with: "://".unicodeScalars) || host(Substring(rest.dropFirst())) != nil {
            return nil
        }
        // Apps may post a copy of Markdown as plain text. The label in `[@bob](address)` must not become a mention then.
        if rest.starts(with: "](".unicodeScalars) { return nil }
        return continuesName(rest) || endsWithHost(rest) ? nil : .mention(name)
    }

    /// Whether people read this text as more of the name before it, as in `@aliceìnheiro`, `@bob-lee`, `@bob\_lee` and `@bob.example`.
    private static func continuesName(_ text: Substring.UnicodeScalarView) -> Bool {
        func isLetter(_ scalar: Unicode.Scalar) -> Bool {
            scalar.isMark || scalar.isWord && !scalar.isOfScriptWithoutSpaces || scalar == "_" || scalar == "\u{FF3F}"
        }
        var rest = text.drop { $0.isInvisible || $0 == "*" || $0 == "~" }
        if rest.first == "\\", rest.dropFirst().first?.isWord == false { rest = rest.dropFirst() }
        guard let next = rest.first else { return false }
        let second = rest.dropFirst().first { !$0.isInvisible } ?? " "
        switch next {
        case "-" where second == "-": return rest.first { $0 != "-" }.map(isLetter) ?? false
        case "-", "\u{2010}", "\u{2011}", "@", "\u{FF20}": return isLetter(second)
        // A capital begins the next sentence.
        case ".": return second.isWord && isLetter(second) && !second.properties.isUppercase
        // Copied from an address, as in `@bob%40b.example`.
        case "%": return second.properties.isASCIIHexDigit
        // An entity, as in `@bob&#95;lee`.
        case "&": return rest.dropFirst().first { !$0.isASCIIWord && $0 != "#" } == ";"
        // This may only close an emphasis, as in `_**@bob**_`.
        case "_" where text.first == "*" || text.first == "~": return second.isWord
        default: return isLetter(next)
        }
    }

    /// Whether the first word of a text ends like a handle. `@bob+lee@b.example` is no valid handle, but does not mean the local bob.
    private static func endsWithHost(_ text: Substring.UnicodeScalarView) -> Bool {
        let word = text.prefix(Handle.userBytes).prefix {
            !$0.isAtSign && !$0.properties.isWhitespace && !",:/(<\"、。，：（".unicodeScalars.contains($0)
        }
        let rest = text[word.endIndex...]
        guard rest.first?.isAtSign == true, let host = host(Substring(rest.dropFirst())) else { return false }
        // In `@bob+@jo.doe@b.example`, the second sign begins a handle.
        return text[host.endIndex...].first?.isAtSign != true
    }
}

extension Unicode.Scalar {
    var isASCIIWord: Bool { isASCII && isWord }
    fileprivate var isAtSign: Bool { self == "@" || self == "\u{FF20}" }
    fileprivate var isInvisible: Bool { !isASCII && properties.isDefaultIgnorableCodePoint }
}
