import Foundation
import StarlingCrypto
import StarlingSockets

/// A key with its certificate and that of its authority.
struct Identity {
    let chain: [[UInt8]]
    let key: [UInt8]

    init() throws {
        let (authorityKey, ownKey) = (try P256PrivateKey(), try P256PrivateKey())
        let (start, end) = (Date() - 60, Date() + 3_600)
        let authority = try CertificateDraft(.authority, named: "authority", from: start, to: end).selfSigned(
            with: authorityKey)
        let own = try CertificateDraft(.server, named: "own", from: start, to: end)
            .issued(for: ownKey.publicKey, by: authority, with: CertificateKey(authorityKey))
        chain = [own.der, authority.der]
        key = try CertificateKey(ownKey).der()
    }

    func settings(_ role: TLSSettings.Role) throws -> TLSSettings { try TLSSettings(role, chain: chain, key: key) }
}
