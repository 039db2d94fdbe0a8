import Foundation
import Repository
import StarlingCrypto
import Testing

@Suite("RSA keys")
struct RSATests {
    private let key: RSAPrivateKey

    init() throws { key = try Samples.rsa.get() }

    private func modulus(bits: Int) -> [UInt8] {
        (bits % 8 == 0 ? [] : [0xFF >> (8 - bits % 8)]) + [UInt8](repeating: 0xFF, count: bits / 8)
    }

    @Test("have the forms and the signatures of openssl")
    func forms() throws {
        let folder = try OpenSSLFolder()
        try folder.write(key.der(), to: "key")
        try folder.write(Samples.message, to: "message")
        try folder.run("rsa -in key -traditional -outform DER -out pkcs1")
        try folder.run("pkcs8 -topk8 -nocrypt -inform DER -in key -outform DER -out pkcs8")
        try folder.run("rsa -in key -pubout -out public.pem")
        try folder.run("rsa -in key -RSAPublicKey_out -outform DER -out public.pkcs1")
        try folder.run("dgst -sha256 -sign key -out signature message")
        #expect(try folder.read("pkcs1") == key.der())
        #expect(try RSAPrivateKey(der: folder.read("pkcs8")).der() == key.der())
        #expect(try folder.read("public.pem") == Array((PEMText.block("PUBLIC KEY", key.publicKey.der) + "\n").utf8))
        #expect(try folder.read("signature") == key.signature(of: Samples.message))
        for der in [try folder.read("public.pkcs1"), key.publicKey.der] {
            let read = try RSAPublicKey(der: der)
            #expect(try read.der == key.publicKey.der && read.isValid(folder.read("signature"), of: Samples.message))
        }
    }

    @Test("refuse wrong and malformed signatures")
    func signatures() throws {
        let signature = try key.signature(of: Samples.message)
        #expect(!key.publicKey.isValid(signature, of: []))
        for wrong in [[], [0x30, 3, 2, 1], signature + [0], Array(signature.dropLast()), modulus(bits: 2_048)] {
            #expect(!key.publicKey.isValid(wrong, of: Samples.message))
        }
    }

    @Test("have 2,048 to 8,192 bits", arguments: [0, 1_024, 2_047, 2_048, 8_192, 8_193, 100_000])
    func sizes(bits: Int) {
        let key = try? RSAPublicKey(modulus: modulus(bits: bits), exponent: [1, 0, 1])
        #expect((key != nil) == (2_048...8_192).contains(bits))
    }

    @Test("have an odd exponent from 3 to 2^33, because anybody can sign for the exponent 1")
    func exponents() throws {
        for exponent in [[], [0], [1], [2], [1, 0, 0], [2, 0, 0, 0, 1]] as [[UInt8]] {
            #expect(throws: CryptoError.self) { try RSAPublicKey(modulus: modulus(bits: 2_048), exponent: exponent) }
        }
        for exponent in [[3], [0, 1, 0, 1], [1, 0xFF, 0xFF, 0xFF, 0xFF]] as [[UInt8]] {
            _ = try RSAPublicKey(modulus: modulus(bits: 2_048), exponent: exponent)
        }
    }

    @Test("are refused with trailing bytes, and if they are of another kind")
    func others() throws {
        let other = try P256PrivateKey()
        for der in [[], key.publicKey.der + [0], other.publicKey.der, try key.der()] {
            #expect(throws: CryptoError.self) { try RSAPublicKey(der: der) }
        }
        for der in [[], try key.der() + [0], try CertificateKey(other).der(), key.publicKey.der] {
            #expect(throws: CryptoError.self) { try RSAPrivateKey(der: der) }
        }
    }
}
