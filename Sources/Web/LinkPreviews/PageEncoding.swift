import Foundation

/// Turns the bytes of a page into text. Many pages do not name their encoding, or name a wrong one.
struct PageEncoding {
    /// By their names in pages. The numbers are those of Core Foundation, for encodings without a constant.
    private static let known: [String: String.Encoding] = {
        let named: [(String, String.Encoding)] = [
            ("utf-8 utf8", .utf8), ("shift_jis shift-jis sjis x-sjis windows-31j", .shiftJIS),
            ("euc-jp x-euc-jp", .japaneseEUC), ("iso-2022-jp", .iso2022JP), ("iso-8859-2", .isoLatin2),
            ("iso-8859-1 latin1 us-ascii ascii windows-1252 cp1252", .windowsCP1252),
            ("windows-1250 cp1250", .windowsCP1250), ("windows-1251 cp1251", .windowsCP1251),
            ("windows-1253 cp1253", .windowsCP1253), ("windows-1254 cp1254 iso-8859-9", .windowsCP1254),
        ]
        let numbered: [(String, UInt)] = [
            ("iso-8859-5", 0x205), ("iso-8859-6", 0x206), ("iso-8859-7", 0x207), ("iso-8859-8", 0x208),
            ("iso-8859-15", 0x20F), ("windows-874 tis-620 iso-8859-11", 0x41D), ("windows-1255", 0x505),
            ("windows-1256", 0x506), ("windows-1257", 0x507), ("windows-1258", 0x508), ("gb2312 gbk gb18030", 0x632),
            ("euc-kr ks_c_5601-1987", 0x940), ("koi8-r", 0xA02), ("big5 big5-hkscs", 0xA03), ("koi8-u", 0xA08),
        ]
        let all = named + numbered.map { ($0.0, String.Encoding(rawValue: 0x8000_0000 | $0.1)) }
        let pairs = all.flatMap { names, encoding in names.split(separator: " ").map { (String($0), encoding) } }
        return Dictionary(pairs) { first, _ in first }
    }()

    private let encoding: String.Encoding?

    /// - Parameter name: as the page or its header has it; nil if neither names one.
    init(_ name: String?) { encoding = name.flatMap { Self.known[$0.lowercased()] } }

    /// The name in a media type such as `text/html; charset="utf-8"`.
    static func name(in type: String) -> String? {
        guard let sign = type.firstRange(of: #/charset\s*=\s*["']?/#.ignoresCase()) else { return nil }
        let name = type[sign.upperBound...].prefix { $0.isLetter || $0.isNumber || "-_".contains($0) }
        return name.isEmpty ? nil : String(name)
    }

    func text(_ bytes: ArraySlice<UInt8>) -> String {
        switch encoding {
        // Many pages in UTF-8 say nothing, or claim to be in the encoding of old pages.
        case nil, .windowsCP1252:
            String(validating: bytes, as: UTF8.self) ?? String(data: Data(bytes), encoding: .windowsCP1252)
                ?? String(decoding: bytes, as: UTF8.self)
        case .utf8: String(decoding: bytes, as: UTF8.self)
        case let encoding?: String(data: Data(bytes), encoding: encoding) ?? String(decoding: bytes, as: UTF8.self)
        }
    }
}
