import Sodium
import Testing

/// Against the examples of the standards.
struct SodiumTests {
    private func hex(_ bytes: [UInt8]) -> String {
        bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    @Test("SHA-256 is that of FIPS 180-4")
    func sha256() {
        #expect(
            hex(SHA256.hash("abc")) == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")
        #expect(hex(SHA256.hash([])) == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855")
    }

    @Test("A hash of parts is the hash of the whole")
    func parts() {
        var hash = SHA256()
        for part in ["a", "", "bc"] { hash.update(Array(part.utf8)) }
        #expect(hash.finalize() == SHA256.hash("abc"))
    }

    @Test("HMAC is that of RFC 4231, with a key longer than a block too")
    func hmac() {
        let short = SHA256.authenticationCode(
            of: Array("what do ya want for nothing?".utf8), key: Array("Jefe".utf8))
        #expect(hex(short) == "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843")
        let long = SHA256.authenticationCode(
            of: Array("Test Using Larger Than Block-Size Key - Hash Key First".utf8),
            key: [UInt8](repeating: 0xaa, count: 131))
        #expect(hex(long) == "60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54")
    }

    @Test("scrypt is that of RFC 7914")
    func scrypt() throws {
        let key = try Scrypt.key(
            from: Array("password".utf8), salt: Array("NaCl".utf8), byteCount: 64, rounds: 1024, blockSize: 8,
            parallelism: 16)
        #expect(
            hex(key)
                == "fdbabe1c9d3472007856e7190d01e9fe7c6ad7cbc8237830e77376634b3731622eaf30d92e22a3886ff109279d9830dac727afb94a83ee6d8360cbdfa2cc0640"
        )
    }

    @Test("A cost that scrypt does not take is refused")
    func cost() {
        #expect(throws: Scrypt.Failure.self) {
            try Scrypt.key(from: [1], salt: [2], byteCount: 32, rounds: 3, blockSize: 8, parallelism: 1)
        }
    }

    @Test("Two calls return different random bytes")
    func random() {
        #expect(RandomBytes.make(32).count == 32)
        #expect(RandomBytes.make(32) != RandomBytes.make(32))
    }
}
