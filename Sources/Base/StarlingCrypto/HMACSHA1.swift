internal import CStarlingOpenSSL

/// HMAC with SHA-1 (RFC 2104), which authenticator apps use. Everything else uses `Sodium.SHA256`.
public enum HMACSHA1 {
    private static let codeBytes = 20

    public static func authenticationCode(of message: [UInt8], key: [UInt8]) throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in
            var code = [UInt8](repeating: 0, count: codeBytes)
            let isMade =
                EVP_Q_mac(nil, "HMAC", nil, "SHA1", nil, key, key.count, message, message.count, &code, codeBytes, nil)
                != nil
            guard isMade else { throw OpenSSL.failure }
            return code
        }
    }
}
