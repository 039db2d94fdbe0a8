import Foundation
import StarlingCrypto

enum Samples {
    static let message = Array("a message".utf8)
    static let now = Date(timeIntervalSince1970: 1_800_000_000)
    /// RSA keys are slow to make, so all tests share this one.
    static let rsa = Result { try RSAPrivateKey() }

    static func draft(
        _ role: CertificateDraft.Role, _ name: String = "a", for names: [AlternativeName] = []
    ) -> CertificateDraft {
        CertificateDraft(role, named: name, for: names, from: now - 60, to: now + 60)
    }
}

extension Array<UInt8> {
    var hex: String { map { String(format: "%02x", $0) }.joined() }
}
