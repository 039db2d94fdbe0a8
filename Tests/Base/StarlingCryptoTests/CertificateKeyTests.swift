import Foundation
import Repository
import StarlingCrypto
import Testing

@Suite("Keys of certificates")
struct CertificateKeyTests {
    @Test(
        "are read from openssl, and issue certificates that it verifies",
        arguments: ["rsa:2048", "ed25519"] + ["256", "384", "521"].map { "ec -pkeyopt ec_paramgen_curve:P-\($0)" })
    func kinds(kind: String) throws {
        let folder = try OpenSSLFolder()
        try folder.run("req -x509 -newkey \(kind) -nodes -keyout key -subj /C=DE/O=Ours -outform DER -out authority")
        try folder.run("pkcs8 -topk8 -nocrypt -in key -outform DER -out pkcs8")
        // This is PKCS #1 for RSA, and SEC 1 for curves.
        try folder.run("pkey -in key -outform DER -out traditional")
        let (authority, key) = (
            try Certificate(der: folder.read("authority")), try CertificateKey(der: folder.read("pkcs8"))
        )
        #expect(try authority.belongs(to: CertificateKey(der: folder.read("traditional"))))
        #expect(try key.der() == folder.read("pkcs8") && Array(key.pem().utf8) == folder.read("key"))
        let leaf = try CertificateDraft(.server, named: "a", from: Date() - 60, to: Date() + 600)
            .issued(for: P256PrivateKey().publicKey, by: authority, with: key)
        #expect(leaf.issuerName == "O=Ours,C=DE" && !leaf.belongs(to: key))
        #expect(leaf.isIssued(byOneOf: [authority], through: [], at: Date()))
        try folder.write(authority.pem.utf8, to: "authority.pem")
        try folder.write(leaf.pem.utf8, to: "leaf.pem")
        try folder.run("verify -trusted authority.pem leaf.pem")
    }

    @Test(
        "are refused if they are weak, or of a kind that TLS does not use",
        arguments: [
            ("RSA -pkeyopt rsa_keygen_bits:1024", "has 1024 bits"), ("X25519", "is X25519, but"),
            ("EC -pkeyopt ec_paramgen_curve:secp256k1", "is secp256k1, but"), ("ED448", "is Ed448, but"),
        ])
    func weak(kind: String, reason: String) throws {
        let folder = try OpenSSLFolder()
        try folder.run("genpkey -algorithm \(kind) -outform DER -out key")
        let der = try folder.read("key")
        #expect(
            #expect(throws: CryptoError.self) { try CertificateKey(der: der) }?.description.contains(reason) == true)
    }

    @Test("are refused with a password, without asking for it")
    func password() throws {
        let folder = try OpenSSLFolder()
        try folder.write(CertificateKey(P256PrivateKey()).pem().utf8, to: "key")
        try folder.run("pkcs8 -topk8 -in key -passout pass:secret -outform DER -out locked")
        let der = try folder.read("locked")
        #expect(throws: CryptoError.self) { try CertificateKey(der: der) }
    }

    @Test("are refused with trailing bytes, or with the public point of another key")
    func damaged() throws {
        let (key, other) = (try P256PrivateKey(), try P256PrivateKey())
        let der = try CertificateKey(key).der()
        try #require(Array(der.suffix(65)) == key.publicKey.point)
        let mixed: [UInt8] = der.dropLast(65) + other.publicKey.point
        for wrong in [der + [0], mixed, key.publicKey.der] {
            #expect(throws: CryptoError.self) { try CertificateKey(der: wrong) }
        }
    }
}
