internal import CStarlingOpenSSL

/// Authenticated encryption by AES-GCM, with keys of 16 or 32 bytes. Never use a nonce twice with the same key.
public enum AESGCM {
    public static let nonceBytes = 12
    private static let tagBytes = 16
    /// The most bytes of a text, and of the associated data. OpenSSL counts them in an `int`.
    static let maximumBytes = 1 << 24

    /// - Parameter associated: data that is not encrypted, but without which the text cannot be opened.
    /// - Returns: the ciphertext, followed by the tag of 16 bytes.
    public static func seal(
        _ text: [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8] = []
    ) throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in
            let context = try OpenSSL.require(EVP_CIPHER_CTX_new())
            defer { EVP_CIPHER_CTX_free(context) }
            let ciphertext = try transform(text, in: context, key, nonce, associated, isSealing: true)
            try OpenSSL.require(finish(context))
            var tag = [UInt8](repeating: 0, count: tagBytes)
            try OpenSSL.require(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, Int32(tagBytes), &tag))
            return ciphertext + tag
        }
    }

    /// - Throws: unless `seal` made these bytes with the same key, nonce and associated data.
    public static func open(
        _ sealed: [UInt8], key: [UInt8], nonce: [UInt8], associated: [UInt8] = []
    ) throws(CryptoError) -> [UInt8] {
        // OpenSSL would accept a shorter tag, which can be guessed.
        guard sealed.count >= tagBytes else { throw CryptoError("the ciphertext has no tag") }
        return try OpenSSL.run { () throws(CryptoError) in
            let context = try OpenSSL.require(EVP_CIPHER_CTX_new())
            defer { EVP_CIPHER_CTX_free(context) }
            let text = try transform(sealed.dropLast(tagBytes), in: context, key, nonce, associated, isSealing: false)
            var tag = Array(sealed.suffix(tagBytes))
            try OpenSSL.require(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, Int32(tagBytes), &tag))
            guard finish(context) == 1 else { throw CryptoError("the ciphertext was changed, or has another key") }
            return text
        }
    }

    private static func transform(
        _ input: [UInt8], in context: OpaquePointer, _ key: [UInt8], _ nonce: [UInt8], _ associated: [UInt8],
        isSealing: Bool
    ) throws(CryptoError) -> [UInt8] {
        // OpenSSL is not told these lengths, and would read beyond shorter arrays.
        guard key.count == 16 || key.count == 32, nonce.count == nonceBytes else {
            throw CryptoError("AES-GCM needs a key of 16 or 32 bytes, and a nonce of \(nonceBytes)")
        }
        guard max(input.count, associated.count) <= maximumBytes else {
            throw CryptoError("AES-GCM takes at most \(maximumBytes) bytes")
        }
        let cipher = key.count == 16 ? EVP_aes_128_gcm() : EVP_aes_256_gcm()
        try OpenSSL.require(EVP_CipherInit_ex(context, cipher, nil, key, nonce, isSealing ? 1 : 0))
        var (output, count) = ([UInt8](repeating: 0, count: input.count), Int32(0))
        if !associated.isEmpty {
            try OpenSSL.require(EVP_CipherUpdate(context, nil, &count, associated, Int32(associated.count)))
        }
        if !input.isEmpty { try OpenSSL.require(EVP_CipherUpdate(context, &output, &count, input, Int32(input.count))) }
        return output
    }

    /// Computes the tag, or compares it. GCM writes no last block.
    private static func finish(_ context: OpaquePointer) -> Int32 {
        var (block, count) = ([UInt8](repeating: 0, count: Int(EVP_MAX_BLOCK_LENGTH)), Int32(0))
        return EVP_CipherFinal_ex(context, &block, &count)
    }
}
