internal import CStarlingOpenSSL

/// Derives keys by HKDF with SHA-256 (RFC 5869).
public enum HKDF {
    /// The most bytes of each input and of the result. Older versions of OpenSSL 3 take no longer `info`.
    static let maximumBytes = 1_024

    /// - Parameter material: a secret of at least one byte.
    public static func derive(
        _ count: Int, from material: [UInt8], salt: [UInt8] = [], info: [UInt8]
    ) throws(CryptoError) -> [UInt8] {
        guard count > 0, !material.isEmpty, max(count, material.count, salt.count, info.count) <= maximumBytes else {
            throw CryptoError("HKDF reads and writes 1 to \(maximumBytes) bytes")
        }
        return try OpenSSL.run { () throws(CryptoError) in
            let context = try OpenSSL.require(EVP_PKEY_CTX_new_from_name(nil, "HKDF", nil))
            defer { EVP_PKEY_CTX_free(context) }
            try OpenSSL.require(EVP_PKEY_derive_init(context))
            try OpenSSL.require(EVP_PKEY_CTX_set_hkdf_md(context, EVP_sha256()))
            try OpenSSL.require(EVP_PKEY_CTX_set1_hkdf_key(context, material, Int32(material.count)))
            if !salt.isEmpty { try OpenSSL.require(EVP_PKEY_CTX_set1_hkdf_salt(context, salt, Int32(salt.count))) }
            if !info.isEmpty { try OpenSSL.require(EVP_PKEY_CTX_add1_hkdf_info(context, info, Int32(info.count))) }
            var (key, count) = ([UInt8](repeating: 0, count: count), count)
            try OpenSSL.require(EVP_PKEY_derive(context, &key, &count))
            return key
        }
    }
}
