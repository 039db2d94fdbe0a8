/// The characters that HTML can write by their names or numbers, as in `&eacute;` and `&#233;`.
enum HTMLEntities {
    /// The names of the characters from U+00A0 to U+00FF, in their order.
    private static let latin = """
        nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn sup2 sup3 acute micro para middot cedil sup1 \
        ordm raquo frac14 frac12 frac34 iquest Agrave Aacute Acirc Atilde Auml Aring AElig Ccedil Egrave Eacute Ecirc Euml Igrave Iacute Icirc \
        Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave Uacute Ucirc Uuml Yacute THORN szlig agrave aacute acirc atilde auml \
        aring aelig ccedil egrave eacute ecirc euml igrave iacute icirc iuml eth ntilde ograve oacute ocirc otilde ouml divide oslash ugrave \
        uacute ucirc uuml yacute thorn yuml
        """

    /// The names of the characters from U+03B1 on.
    private static let greek = """
        alpha beta gamma delta epsilon zeta eta theta iota kappa lambda mu nu xi omicron pi rho sigmaf sigma tau upsilon phi chi psi omega
        """
    private static let others: KeyValuePairs = [
        "hearts": "♥", "spades": "♠", "clubs": "♣", "diams": "♦", "uarr": "↑", "darr": "↓", "harr": "↔", "rArr": "⇒",
        "ne": "≠", "le": "≤", "ge": "≥", "asymp": "≈", "infin": "∞", "dagger": "†", "permil": "‰", "check": "✓",
        "amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'", "hellip": "…", "ndash": "–", "mdash": "—",
        "lsquo": "‘", "rsquo": "’", "sbquo": "‚", "ldquo": "“", "rdquo": "”", "bdquo": "„", "lsaquo": "‹",
        "rsaquo": "›", "bull": "•", "euro": "€", "trade": "™", "minus": "−", "prime": "′", "larr": "←", "rarr": "→",
        "OElig": "Œ", "oelig": "œ", "Scaron": "Š", "scaron": "š", "Yuml": "Ÿ", "zwj": "\u{200D}", "zwnj": "\u{200C}",
        "lrm": "\u{200E}", "rlm": "\u{200F}", "ensp": "\u{2002}", "emsp": "\u{2003}", "thinsp": "\u{2009}",
    ]

    private static let named: [Substring: String] = {
        var named = Dictionary(uniqueKeysWithValues: others.map { (Substring($0.key), $0.value) })
        for (number, name) in latin.split(separator: " ").enumerated() {
            named[name] = Unicode.Scalar(0xA0 + UInt32(number)).map { String($0) }
        }
        for (number, name) in greek.split(separator: " ").enumerated() {
            named[name] = Unicode.Scalar(0x3B1 + UInt32(number)).map { String($0) }
            named[name.prefix(1).uppercased() + name.dropFirst()] = named[name]?.uppercased()
        }
        return named
    }()

    /// Old pages number the characters from 128 to 159 as Windows does. In Unicode, these are control characters.
    private static let windows = Array(
        "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ".unicodeScalars)

    /// - Parameter name: the part between `&` and `;`.
    static func character(_ name: Substring) -> String? {
        guard name.hasPrefix("#") else { return named[name] }
        let digits = name.dropFirst()
        let number = digits.lowercased().hasPrefix("x") ? UInt32(digits.dropFirst(), radix: 16) : UInt32(digits)
        guard let number else { return nil }
        let scalar = (128..<160).contains(number) ? windows[Int(number) - 128] : Unicode.Scalar(number)
        return scalar.map { String($0) }
    }
}
