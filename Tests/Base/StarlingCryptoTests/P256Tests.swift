import Repository
import StarlingCrypto
import Testing

@Suite("P-256 keys")
struct P256Tests {
    private let key: P256PrivateKey

    init() throws { key = try P256PrivateKey(scalar: [UInt8](repeating: 7, count: 32)) }

    @Test("get their public point from the scalar")
    func point() {
        #expect(
            key.publicKey.point.hex == "041e18532fd4754c02f3041d9c75ceb33b83ffd81ac7ce4fe882ccb1c98bc5896e"
                + "a46c311c4e2ff40dd96a3653e6e45445d32dfe486eced75c7a90c6a18881c0a3")
    }

    @Test("have a scalar above 0 and below the curve's order")
    func range() throws {
        let start: [UInt8] = [
            0xFF, 0xFF, 0xFF, 0xFF, 0, 0, 0, 0, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xBC, 0xE6, 0xFA, 0xAD,
            0xA7, 0x17, 0x9E, 0x84, 0xF3, 0xB9, 0xCA, 0xC2, 0xFC, 0x63, 0x25,
        ]
        let zeros = [UInt8](repeating: 0, count: 31)
        for scalar in [[], [1], zeros + [0], zeros + [0, 1], start + [0x51], start + [0x52]] {
            #expect(throws: CryptoError.self) { try P256PrivateKey(scalar: scalar) }
        }
        // The first and the last point are mirror images.
        let (first, last) = (try P256PrivateKey(scalar: zeros + [1]), try P256PrivateKey(scalar: start + [0x50]))
        #expect(first.publicKey.point[..<33] == last.publicKey.point[..<33])
    }

    @Test("accept only whole points on the curve that begin with 4")
    func points() throws {
        let point = key.publicKey.point
        let parity = point[64] & 1
        let (compressed, hybrid) = ([2 + parity] + point[1...32], [6 + parity] + point[1...])
        let (offCurve, origin) = (point[..<64] + [point[64] ^ 1], [4] + [UInt8](repeating: 0, count: 64))
        for wrong in [[], [0], compressed, hybrid, Array(offCurve), origin, point + [0]] {
            #expect(throws: CryptoError.self) { try P256PublicKey(point: wrong) }
        }
        #expect(try P256PublicKey(der: key.publicKey.der).point == point)
        for wrong in [[], point, key.publicKey.der + [0], try Samples.rsa.get().publicKey.der] {
            #expect(throws: CryptoError.self) { try P256PublicKey(der: wrong) }
        }
    }

    @Test("refuse wrong signatures, and malformed ones, for which OpenSSL returns -1")
    func signatures() throws {
        let signature = try key.signature(of: Samples.message)
        #expect(key.publicKey.isValid(signature, of: Samples.message) && !key.publicKey.isValid(signature, of: []))
        for wrong in [[], [0x30, 3, 2, 1], [0x30, 6, 2, 1, 0, 2, 1, 0], signature + [0]] {
            #expect(!key.publicKey.isValid(wrong, of: Samples.message))
        }
    }

    @Test("pad short numbers in web signatures")
    func webSignatures() throws {
        // One signature in 128 has a number that begins with a zero byte.
        var padded = 0
        while padded < 3 {
            let signature = try key.webSignature(of: Samples.message)
            try #require(signature.count == 64)
            guard signature[0] == 0 || signature[32] == 0 else { continue }
            let der = DERValue(sequence: [DERValue(integer: signature[..<32]), DERValue(integer: signature[32...])])
            #expect(key.publicKey.isValid(der.encoded, of: Samples.message))
            padded += 1
        }
    }

    @Test("agree with openssl on signatures and shared secrets")
    func program() throws {
        let folder = try OpenSSLFolder()
        try folder.write(key.publicKey.der, to: "ours")
        try folder.write(Samples.message, to: "message")
        try folder.write(key.signature(of: Samples.message), to: "signature")
        try folder.run("dgst -sha256 -verify ours -signature signature message")
        try folder.run("ecparam -genkey -noout -name prime256v1 -out key")
        try folder.run("pkey -in key -pubout -outform DER -out theirs")
        try folder.run("pkeyutl -derive -inkey key -peerkey ours -out secret")
        #expect(try key.sharedSecret(with: P256PublicKey(der: folder.read("theirs"))) == folder.read("secret"))
    }
}
