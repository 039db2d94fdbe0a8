/// A name for which a certificate is valid (RFC 5280, 4.2.1.6).
public enum AlternativeName: Equatable, Sendable {
    case host(String)
    case uri(String)
    /// An IP address of 4 or 16 bytes.
    case address([UInt8])

    private static let (hostTag, uriTag, addressTag) = (DERValue.Tag(0x82), DERValue.Tag(0x86), DERValue.Tag(0x87))

    /// Nil for other kinds of names, and for text that is not printable ASCII.
    init?(_ value: DERValue) {
        switch value.tag {
        case Self.addressTag: self = .address(Array(value.content))
        case _ where !Self.isPrintable(value.content): return nil
        case Self.hostTag: self = .host(String(decoding: value.content, as: UTF8.self))
        case Self.uriTag: self = .uri(String(decoding: value.content, as: UTF8.self))
        default: return nil
        }
    }

    private static func isPrintable(_ text: some Sequence<UInt8>) -> Bool {
        text.allSatisfy { (32..<127).contains($0) }
    }

    private func value() throws(CryptoError) -> DERValue {
        switch self {
        case .host(let text) where !Self.isPrintable(text.utf8), .uri(let text) where !Self.isPrintable(text.utf8):
            throw CryptoError("the name \(text.debugDescription) is not printable ASCII")
        case .host(let text): return DERValue(Self.hostTag, text.utf8)
        case .uri(let text): return DERValue(Self.uriTag, text.utf8)
        case .address(let bytes): return DERValue(Self.addressTag, bytes)
        }
    }

    /// The value of the extension with these names. It is made in DER, because in OpenSSL's text a comma in a name would add another name.
    static func extensionValue(of names: [AlternativeName]) throws(CryptoError) -> [UInt8] {
        DERValue(sequence: try names.map { name throws(CryptoError) in try name.value() }).encoded
    }
}
