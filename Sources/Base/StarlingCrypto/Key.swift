internal import CStarlingOpenSSL

/// A public or private key of any algorithm, in OpenSSL's memory.
///
/// Threads may share it, because it never changes, and each operation has a context of its own.
final class Key: @unchecked Sendable {
    /// The largest key in DER. A private RSA key of the largest size has under 5,000 bytes.
    static let maximumBytes = 8_192
    static let rsaBits: ClosedRange<Int32> = 2_048...8_192
    /// The size of an odd exponent from 3 to 2^33.
    private static let rsaExponentBits: ClosedRange<Int32> = 2...33

    let pointer: OpaquePointer

    init(owning pointer: OpaquePointer?) throws(CryptoError) { self.pointer = try OpenSSL.require(pointer) }

    /// - Parameter read: one of the `d2i` functions.
    init(
        _ der: [UInt8], _ read: (UnsafeMutablePointer<UnsafePointer<UInt8>?>, Int) -> OpaquePointer?
    ) throws(CryptoError) {
        guard der.count <= Self.maximumBytes else {
            throw CryptoError("the key has more than \(Self.maximumBytes) bytes")
        }
        guard let pointer = OpenSSL.decode(der, read) else { throw CryptoError("the key is malformed") }
        self.pointer = pointer
    }

    deinit { EVP_PKEY_free(pointer) }

    var algorithm: Int32 { EVP_PKEY_get_base_id(pointer) }
    var bits: Int32 { EVP_PKEY_get_bits(pointer) }

    /// Ed25519 hashes by itself. All other signatures use SHA-256.
    var digest: OpaquePointer? { algorithm == EVP_PKEY_ED25519 ? nil : EVP_sha256() }

    /// OpenSSL would also verify with keys that can be factored, and with the exponent 1, for which anybody can sign.
    func requireSafeRSA() throws(CryptoError) {
        guard algorithm == EVP_PKEY_RSA else { throw CryptoError("the key is not an RSA key") }
        guard Self.rsaBits.contains(bits) else {
            throw CryptoError(
                "the RSA key has \(bits) bits, but needs \(Self.rsaBits.lowerBound) to \(Self.rsaBits.upperBound)")
        }
        var exponent: OpaquePointer?
        defer { BN_free(exponent) }
        try OpenSSL.require(EVP_PKEY_get_bn_param(pointer, OSSL_PKEY_PARAM_RSA_E, &exponent))
        guard Self.rsaExponentBits.contains(BN_num_bits(exponent)), BN_is_odd(exponent) == 1 else {
            throw CryptoError("the RSA key's exponent must be odd, and from 3 to 2^33")
        }
    }

    /// RSA signs by PKCS #1 v1.5, and ECDSA's signatures are in DER.
    func signature(of message: [UInt8]) throws(CryptoError) -> [UInt8] {
        let context = try OpenSSL.require(EVP_MD_CTX_new())
        defer { EVP_MD_CTX_free(context) }
        try OpenSSL.require(EVP_DigestSignInit(context, nil, digest, nil, pointer))
        var signature = [UInt8](repeating: 0, count: Int(EVP_PKEY_get_size(pointer)))
        var count = signature.count
        try OpenSSL.require(EVP_DigestSign(context, &signature, &count, message, message.count))
        signature.removeLast(signature.count - count)
        return signature
    }

    func isValid(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        let context = EVP_MD_CTX_new()
        defer { EVP_MD_CTX_free(context) }
        guard context != nil, EVP_DigestVerifyInit(context, nil, digest, nil, pointer) == 1 else { return false }
        // A malformed signature gives -1.
        return EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
    }

    /// The private key in PKCS #8.
    func pkcs8() throws(CryptoError) -> [UInt8] {
        let info = try OpenSSL.require(EVP_PKEY2PKCS8(pointer))
        defer { PKCS8_PRIV_KEY_INFO_free(info) }
        return try OpenSSL.encode { i2d_PKCS8_PRIV_KEY_INFO(info, $0) }
    }
}
