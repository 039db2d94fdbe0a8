internal import CStarlingOpenSSL

/// SHA-1, which the handshake of WebSockets demands. Its collisions are known, so nothing may rely on it for security.
public enum SHA1 {
    public static func hash(_ message: [UInt8]) throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in
            var digest = [UInt8](repeating: 0, count: 20)
            guard EVP_Q_digest(nil, "SHA1", nil, message, message.count, &digest, nil) == 1 else {
                throw OpenSSL.failure
            }
            return digest
        }
    }
}
