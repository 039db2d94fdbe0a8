import StarlingCrypto
import WebBasics
import ZeroMQ

/// Names the member of a certificate: its public key is a URI among the alternative names. So a member is known by one key with every transport, and
/// an authority certifies which TLS key belongs to it.
enum MemberKeyName {
    private static let prefix = "urn:starling:member:"

    static func uri(for key: CurvePublicKey) -> String {
        let digits = Array("0123456789abcdef".utf8)
        var text = Array(prefix.utf8)
        for byte in key.bytes {
            text.append(digits[Int(byte >> 4)])
            text.append(digits[Int(byte & 15)])
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// Nil unless the URI names a member.
    static func key(in uri: String) -> CurvePublicKey? {
        guard uri.hasPrefix(prefix) else { return nil }
        let digits = Array(uri.utf8.dropFirst(prefix.utf8.count))
        guard digits.count == 64 else { return nil }
        var bytes: [UInt8] = []
        for i in stride(from: 0, to: 64, by: 2) {
            guard let high = value(digits[i]), let low = value(digits[i + 1]) else { return nil }
            bytes.append(high << 4 | low)
        }
        return CurvePublicKey(bytes: bytes)
    }

    private static func value(_ digit: UInt8) -> UInt8? {
        switch digit {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
        default: nil
        }
    }
}

extension Certificate {
    /// The public key of the member to which this certificate belongs. Nil if it names no member, or more than one.
    public var memberKey: CurvePublicKey? {
        let keys = alternativeNames.compactMap { name -> CurvePublicKey? in
            guard case .uri(let uri) = name else { return nil }
            return MemberKeyName.key(in: uri)
        }
        return keys.count == 1 ? keys[0] : nil
    }

    /// The names and addresses of the certificate's hosts.
    public var hosts: [String] {
        alternativeNames.compactMap { name in
            switch name {
            case .host(let host): host
            case .address(let bytes): IPAddress(bytes: bytes)?.description
            case .uri: nil
            }
        }
    }
}
