/// Finds where addresses end within a sentence.
extension MessagePart {
    /// The address at the beginning of the text, without the punctuation that belongs to the sentence around it.
    /// - Parameter isEmphasized: whether a `_` stands before the address. A `_` at its end then closes the emphasis.
    static func address(_ text: Substring, isEmphasized: Bool) -> Substring? {
        guard let scheme = schemes.first(where: { hasPrefix($0, text) }) else { return nil }
        let rest = text[text.utf8.index(text.startIndex, offsetBy: scheme.utf8.count)...]
        guard let first = rest.unicodeScalars.first, first.isWord || first == "[" else { return nil }
        var (isBehindHost, brackets) = (scheme == "magnet:?", [0, 0, 0])
        var found = run(rest) { scalar in
            // Maps have degrees in their paths.
            guard scalar.isASCII else { return scalar == "°" ? isBehindHost : !scalar.endsAddress }
            if let kind = scalar.position(among: "(", "[", "{") {
                brackets[kind] += 1
                return isBehindHost || scalar == "["
            }
            // Pairs of brackets belong to the address, as in Wikipedia's `/Mercury_(planet)`. A closing one without its other half ends it.
            if let kind = scalar.position(among: ")", "]", "}") {
                brackets[kind] -= 1
                return brackets[kind] >= 0
            }
            switch scalar {
            case "/", "?", "#":
                isBehindHost = true
                return true
            case "<", ">", "\"", "`": return false
            case "-", ".", "_", "~", "%", ":", "@", "+", "=": return true
            default: return scalar.isWord || isBehindHost && scalar.value > 0x20 && scalar.value < 0x7F
            }
        }.unicodeScalars
        while let last = found.last, ".,;:!?'’*|([{".unicodeScalars.contains(last) || isEmphasized && last == "_" {
            found.removeLast()
        }
        return found.isEmpty || scheme == "xmpp:" && !found.contains(".") ? nil : text[..<found.endIndex]
    }

    private static let schemes = [
        "https://", "http://", "gemini://", "gopher://", "ipfs://", "ipns://", "magnet:?", "xmpp:",
    ]

    /// The host of `@name@host`, with its port.
    static func host(_ text: Substring) -> Substring? {
        func belongs(_ scalar: Unicode.Scalar) -> Bool {
            scalar.isWord || scalar.isMark || scalar == "-" || scalar == "."
        }
        var host = text.unicodeScalars.prefix(while: belongs)
        if Substring(host).utf8.contains(where: { $0 >= 0x80 }) {
            // The sentence can go on only after the last label: `shop.abc日本.jpさん` is not `shop.abc`.
            let dot = host.indices.last {
                host[$0] == "." && ("a"..."z").contains(host[$0...].dropFirst().first ?? " ")
            }
            host = host[..<run(Substring(host[(dot ?? host.startIndex)...]), belongs).endIndex]
        }
        while host.last == "." || host.last == "-" { host.removeLast() }
        guard host.first?.isWord ?? false, host.contains(".") else { return nil }
        let rest = text[host.endIndex...].utf8
        let port = rest.dropFirst().prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        return text[..<(rest.first == UInt8(ascii: ":") && !port.isEmpty ? port.endIndex : host.endIndex)]
    }

    /// The beginning of the text whose characters all belong to an address. In scripts without spaces, the sentence can go on right after the
    /// address, as in `https://a.example/bを見て`. The address ends there, unless it has such letters itself, as in `https://a.example/東京`.
    private static func run(_ text: Substring, _ belongs: (Unicode.Scalar) -> Bool) -> Substring {
        var (last, hasSuchLetters) = (Unicode.Scalar(" "), false)
        let scalars = text.unicodeScalars
        var index = text.startIndex
        while index < text.endIndex, case let scalar = scalars[index], belongs(scalar) {
            if scalar.isOfScriptWithoutSpaces {
                if !hasSuchLetters, last.isASCIIWord { break }
                hasSuchLetters = true
            }
            last = scalar
            index = scalars.index(after: index)
        }
        return text[..<index]
    }

    /// Case is ignored, because phones write `Https://` at the beginning of a sentence.
    private static func hasPrefix(_ scheme: String, _ text: Substring) -> Bool {
        text.utf8.starts(with: scheme.utf8) { $0 | 0x20 == $1 | 0x20 }
    }
}

extension Unicode.Scalar {
    /// Whether a character outside ASCII ends an address: white space, brackets, quotation marks, full stops, emoji and direction marks, but none
    /// that titles of articles have.
    fileprivate var endsAddress: Bool {
        switch self {
        case "·", "・", "’", "\u{200C}", "\u{200D}": return false
        case "—", "―": return true
        case "\u{FF01}"..."\u{FF65}": return !isWord
        default: break
        }
        switch properties.generalCategory {
        case .openPunctuation, .closePunctuation, .initialPunctuation, .finalPunctuation, .otherPunctuation,
            .spaceSeparator, .lineSeparator, .paragraphSeparator, .control, .format, .otherSymbol, .mathSymbol,
            .currencySymbol:
            return true
        default: return false
        }
    }
}

extension Unicode.Scalar {
    fileprivate func position(among first: Self, _ second: Self, _ third: Self) -> Int? {
        self == first ? 0 : self == second ? 1 : self == third ? 2 : nil
    }
}
