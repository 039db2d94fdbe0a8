import Foundation
import StarlingCrypto

/// The keys and certificates in the seeds. The authority's key is fixed, so certificates in a kept corpus stay valid.
struct KeySamples: Sendable {
    static let shared = Result { try KeySamples() }
    static let now = Date(timeIntervalSince1970: 1_800_000_000)
    static let names: [AlternativeName] = [
        .host("*.a.example"), .address([192, 0, 2, 1]),
        .uri("urn:starling:member:" + String(repeating: "3c", count: 32)),
    ]

    let key: P256PrivateKey
    let authority: Certificate
    /// The only contents that the authority has signed, apart from its own.
    let server: Certificate

    private init() throws {
        let (start, end) = (Self.now - 86_400, Self.now + 86_400)
        let authorityKey = try P256PrivateKey(scalar: [UInt8](repeating: 5, count: 32))
        key = try P256PrivateKey(scalar: [UInt8](repeating: 7, count: 32))
        authority = try CertificateDraft(.authority, named: "authority", from: start, to: end)
            .selfSigned(with: authorityKey)
        server = try CertificateDraft(.server, named: "server", for: Self.names, from: start, to: end)
            .issued(for: key.publicKey, by: authority, with: CertificateKey(authorityKey))
    }

    /// A key of each kind, in PKCS #8, PKCS #1 and SEC 1.
    static let privateKeys: [[UInt8]] = {
        func secret(_ count: Int) -> DERValue { DERValue(.octetString, [UInt8](repeating: 1, count: count)) }
        func sec1(bytes: Int, curve: [UInt8]) -> DERValue {
            let parameters = DERValue(DERValue.Tag(0xA0), DERValue(.objectIdentifier, curve).encoded)
            return DERValue(sequence: [DERValue(integer: [1]), secret(bytes), parameters])
        }
        let ed25519 = DERValue(sequence: [
            DERValue(integer: [0]), DERValue(sequence: [DERValue(.objectIdentifier, [0x2B, 0x65, 0x70])]),
            DERValue(.octetString, secret(32).encoded),
        ])
        let (p384, p521) = (
            sec1(bytes: 48, curve: [0x2B, 0x81, 4, 0, 34]), sec1(bytes: 66, curve: [0x2B, 0x81, 4, 0, 35])
        )
        let made = [try? CertificateKey(shared.get().key).der(), try? RSAPrivateKey().der()]
        return [ed25519, p384, p521].map(\.encoded) + made.compactMap { $0 }
    }()
}
