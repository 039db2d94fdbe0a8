import Glibc

/// Turns the bytes of a page into UTF-8, with the C library's `iconv`. Many pages do not name their encoding, or name a wrong one.
enum PageEncoding {
    /// The encodings of the WHATWG Encoding Standard by their names in `iconv`, with the labels that browsers take for them. Labels are without
    /// punctuation. Other encodings of the library stay out of the reach of strangers' pages.
    private static let known: [String: String] = {
        var labels = [
            "UTF-8": "utf8 unicode11utf8 unicode20utf8 xunicode20utf8",
            "UTF-16LE": "utf16 utf16le unicode ucs2 csunicode unicodefeff iso10646ucs2",
            "UTF-16BE": "utf16be unicodefffe",
            "CP866": "866 cp866 ibm866 csibm866", "KOI8-R": "koi koi8 koi8r cskoi8r", "KOI8-U": "koi8u koi8ru",
            "MACINTOSH": "mac macintosh xmacroman csmacintosh", "MAC-CYRILLIC": "xmaccyrillic xmacukrainian",
            "CP874": "windows874 dos874 tis620 iso885911",
            "GB18030": "gb18030 gbk xgbk gb2312 gb231280 csgb2312 chinese isoir58 csiso58gb231280",
            "BIG5-HKSCS": "big5 big5hkscs cnbig5 csbig5 xxbig5", "EUC-JP-MS": "eucjp xeucjp cseucpkdfmtjapanese",
            "ISO-2022-JP": "iso2022jp csiso2022jp", "CP932": "shiftjis sjis xsjis ms932 mskanji windows31j csshiftjis",
            "CP949": "euckr cseuckr windows949 korean ksc5601 ksc56011987 ksc56011989 csksc56011987 isoir149",
            "CP1252": "iso88591 latin1 l1 ascii usascii cp819 ibm819 xuserdefined", "CP1254": "iso88599 latin5 l5",
            "ISO-8859-2": "latin2 l2", "ISO-8859-3": "latin3 l3", "ISO-8859-4": "latin4 l4", "ISO-8859-5": "cyrillic",
            "ISO-8859-6": "arabic asmo708 ecma114 iso88596e iso88596i", "ISO-8859-7": "greek greek8 elot928 ecma118",
            "ISO-8859-8": "hebrew visual logical iso88598e iso88598i", "ISO-8859-10": "latin6 l6", "ISO-8859-15": "l9",
        ]
        for number in 1250...1258 { labels["CP\(number)", default: ""] += " windows\(number) cp\(number) xcp\(number)" }
        for part in [2, 3, 4, 5, 6, 7, 8, 10, 13, 14, 15, 16] {
            labels["ISO-8859-\(part)", default: ""] += " iso8859\(part)"
        }
        let pairs = labels.flatMap { name, labels in labels.split(separator: " ").map { (String($0), name) } }
        return Dictionary(pairs) { first, _ in first }
    }()

    private static let byteOrderMarks: [(bytes: [UInt8], name: String)] = [
        ([0xEF, 0xBB, 0xBF], "UTF-8"), ([0xFF, 0xFE], "UTF-16LE"), ([0xFE, 0xFF], "UTF-16BE"),
    ]

    /// The name in a media type such as `text/html; charset="utf-8"`.
    static func name(in type: String) -> String? {
        guard let sign = type.firstRange(of: #/charset\s*=\s*["']?/#.ignoresCase()) else { return nil }
        let name = type[sign.upperBound...].prefix { $0.isLetter || $0.isNumber || "-_".contains($0) }
        return name.isEmpty ? nil : String(name)
    }

    /// The name in `<?xml version="1.0" encoding="ISO-8859-2"?>` at the beginning of a page.
    static func name(inXMLDeclarationOf page: [UInt8]) -> String? {
        let start = page.prefix(200).drop { $0 <= 0x20 }
        guard start.starts(with: "<?xml".utf8) else { return nil }
        let declaration = String(decoding: start.prefix { $0 != UInt8(ascii: ">") }, as: UTF8.self)
        return declaration.firstMatch(of: #/encoding\s*=\s*["']([\w-]+)/#).map { String($0.1) }
    }

    /// - Parameters:
    ///   - header: the encoding that the header names.
    ///   - declared: the encoding that the page names itself.
    /// - Returns: nil if the page is in UTF-8 already, or the library lacks its encoding.
    static func converted(_ page: [UInt8], header: String?, declared: String?) -> [UInt8]? {
        func name(_ label: String?) -> String? {
            label.flatMap { known[$0.lowercased().filter { $0.isLetter || $0.isNumber }] }
        }
        // A page whose declaration could be read is not in UTF-16.
        let name =
            byteOrderMarks.first { page.starts(with: $0.bytes) }?.name ?? name(header)
            ?? name(declared).map { $0.hasPrefix("UTF") ? "UTF-8" : $0 } ?? "CP1252"
        // Many pages in UTF-8 say nothing, or claim to be in the encoding of old pages. The last character may be cut.
        let whole = page.dropLast(page.reversed().prefix(4).prefix { $0 >= 0x80 }.count)
        if name == "UTF-8" || name == "CP1252" && String(validating: whole, as: UTF8.self) != nil { return nil }
        return convert(page, from: name)
    }

    /// Bytes that mean nothing become U+FFFD.
    private static func convert(_ page: [UInt8], from name: String) -> [UInt8]? {
        guard let converter = iconv_open("UTF-8", name), Int(bitPattern: converter) != -1 else { return nil }
        defer { iconv_close(converter) }
        var input = page.map { CChar(bitPattern: $0) }
        var buffer = [CChar](repeating: 0, count: 4_096)
        var text = [UInt8]()
        input.withUnsafeMutableBufferPointer { input in
            var (source, rest) = (input.baseAddress, input.count)
            while rest > 0 {
                var (room, problem) = (buffer.count, Int32(0))
                buffer.withUnsafeMutableBufferPointer { buffer in
                    var target = buffer.baseAddress
                    if iconv(converter, &source, &rest, &target, &room) == -1 { problem = errno }
                }
                text += buffer.dropLast(room).map { UInt8(bitPattern: $0) }
                guard problem != 0, problem != E2BIG, rest > 0 else { continue }
                text += "\u{FFFD}".utf8
                source = source?.successor()
                rest = rest - 1
            }
        }
        return text
    }
}
