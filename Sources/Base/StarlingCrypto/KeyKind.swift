internal import CStarlingOpenSSL

/// Describes one of OpenSSL's keys.
enum KeyKind {
    private static let commonNames = [
        "prime256v1": "P-256", "secp384r1": "P-384", "secp521r1": "P-521", "ED25519": "Ed25519", "ED448": "Ed448",
    ]
    /// The room for the name of a curve or an encoding.
    private static let textBytes = 64

    /// The name of the key's curve, or else of its algorithm.
    static func name(of key: OpaquePointer) -> String {
        let name =
            switch EVP_PKEY_get_base_id(key) {
            case EVP_PKEY_EC: text(OSSL_PKEY_PARAM_GROUP_NAME, of: key)
            case EVP_PKEY_RSA: "RSA"
            case EVP_PKEY_RSA_PSS: "RSA-PSS"
            case NID_undef: EVP_PKEY_get0_type_name(key).map { String(cString: $0) }
            case let algorithm: OBJ_nid2sn(algorithm).map { String(cString: $0) }
            }
        return name.map { commonNames[$0] ?? $0 } ?? "of an unknown kind"
    }

    /// Whether the key has its curve's numbers instead of the curve's name. RFC 5480, 2.1.1, forbids that in certificates.
    static func hasExplicitCurve(_ key: OpaquePointer) -> Bool {
        text(OSSL_PKEY_PARAM_EC_ENCODING, of: key) == OSSL_PKEY_EC_ENCODING_EXPLICIT
    }

    private static func text(_ parameter: String, of key: OpaquePointer) -> String? {
        var (bytes, count) = ([UInt8](repeating: 0, count: textBytes), 0)
        guard EVP_PKEY_get_utf8_string_param(key, parameter, &bytes, textBytes, &count) == 1 else { return nil }
        return String(decoding: bytes.prefix(count), as: UTF8.self)
    }
}
