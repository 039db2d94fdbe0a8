import HexCoding
import StarlingCrypto
import WebBasics
import ZeroMQ

/// Names the member of a certificate: its public key is a URI among the alternative names. So a member is known by one key with every transport, and
/// an authority certifies which TLS key belongs to it.
enum MemberKeyName {
    private static let prefix = "urn:starling:member:"

    static func uri(for key: CurvePublicKey) -> String { prefix + Hex.encode(key.bytes) }

    /// Nil unless the URI names a member.
    static func key(in uri: String) -> CurvePublicKey? {
        guard uri.hasPrefix(prefix) else { return nil }
        return Hex.decode(String(uri.dropFirst(prefix.count)), byteCount: 32).flatMap { CurvePublicKey(bytes: $0) }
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
