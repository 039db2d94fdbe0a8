import CSodium

/// Encryption with a secret key by XSalsa20 and Poly1305. Only owners of the key can read or change the contents.
public enum SecretBox {
    /// - Parameter key: 32 bytes.
    /// - Returns: a random nonce of 24 bytes, then the encrypted bytes.
    public static func seal(_ bytes: [UInt8], key: [UInt8]) -> [UInt8] {
        precondition(key.count == Int(crypto_secretbox_keybytes()), "the key has 32 bytes")
        let nonce = RandomBytes.make(Int(crypto_secretbox_noncebytes()))
        var sealed = [UInt8](repeating: 0, count: bytes.count + Int(crypto_secretbox_macbytes()))
        crypto_secretbox_easy(&sealed, bytes, UInt64(bytes.count), nonce, key)
        return nonce + sealed
    }

    /// - Returns: nil if the bytes were not sealed with this key, or were changed.
    public static func open(_ sealed: [UInt8], key: [UInt8]) -> [UInt8]? {
        let (nonceBytes, codeBytes) = (Int(crypto_secretbox_noncebytes()), Int(crypto_secretbox_macbytes()))
        guard key.count == Int(crypto_secretbox_keybytes()), sealed.count >= nonceBytes + codeBytes else { return nil }
        let (nonce, box) = (Array(sealed[..<nonceBytes]), Array(sealed[nonceBytes...]))
        var bytes = [UInt8](repeating: 0, count: box.count - codeBytes)
        return crypto_secretbox_open_easy(&bytes, box, UInt64(box.count), nonce, key) == 0 ? bytes : nil
    }
}
