internal import CStarlingOpenSSL

/// MD5, which object stores demand as a checksum. Its collisions are known, so nothing may rely on it for security.
package enum MD5 {
    package static func hash(_ message: [UInt8]) throws(CryptoError) -> [UInt8] {
        try OpenSSL.run { () throws(CryptoError) in
            var digest = [UInt8](repeating: 0, count: 16)
            guard EVP_Q_digest(nil, "MD5", nil, message, message.count, &digest, nil) == 1 else {
                throw OpenSSL.failure
            }
            return digest
        }
    }
}
