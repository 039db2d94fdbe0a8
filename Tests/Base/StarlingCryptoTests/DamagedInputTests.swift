import ByteCoding
import CStarlingOpenSSL
import StarlingCrypto
import Testing

@Suite("Damaged keys and certificates")
struct DamagedInputTests {
    /// An error in the queue would break the next TLS connection of this thread.
    @Test("never crash, and leave no error in OpenSSL's queue", arguments: UInt64(1)...4)
    func damage(seed: UInt64) throws {
        let (key, rsa) = (try P256PrivateKey(), try Samples.rsa.get())
        let own = CertificateKey(key)
        let authority = try Samples.draft(.authority, for: [.host("a.example")]).selfSigned(with: key)
        let (secret, nonce) = ([UInt8](0..<16), [UInt8](0..<12))
        let readers: [(sample: [UInt8], read: ([UInt8]) throws -> Any)] = [
            (rsa.publicKey.der, { try RSAPublicKey(der: $0) }), (try rsa.der(), { try RSAPrivateKey(der: $0) }),
            (key.publicKey.der, { try P256PublicKey(der: $0) }), (try own.der(), { try CertificateKey(der: $0) }),
            (try rsa.signature(of: []), { rsa.publicKey.isValid($0, of: []) }),
            (try key.signature(of: []), { key.publicKey.isValid($0, of: []) }),
            (try AESGCM.seal([1], key: secret, nonce: nonce), { try AESGCM.open($0, key: secret, nonce: nonce) }),
            (
                authority.der,
                {
                    let read = try Certificate(der: $0)
                    return (
                        read.alternativeNames, read.subjectName, read.issuerName, read.isAuthority,
                        read.belongs(to: own), read.keyKind, read.weakness, read.isSigned(by: authority),
                        authority.isSigned(by: read),
                        read.namesAsIssuer(authority), read.isIssued(byOneOf: [authority], through: [], at: Samples.now)
                    )
                }
            ),
        ]
        var random = SplitMix(seed: seed)
        for (sample, read) in readers {
            for _ in 0..<50 {
                var bytes = sample
                bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: 0...255, using: &random)
                if random.next() % 8 == 0 { bytes.removeLast(Int.random(in: bytes.indices, using: &random)) }
                _ = try? read(bytes)
                try #require(ERR_peek_error() == 0, "\(bytes.hex)")
            }
        }
    }
}
