import Testing

@testable import StarlingCrypto

/// Python's `cryptography` and `hmac` computed the expected bytes.
@Suite("Derived keys, authentication codes and encryption")
struct SymmetricTests {
    private let nonce = [UInt8](0..<12)
    private let text = Array("text".utf8)
    private let owner = Array("owner".utf8)

    @Test("HKDF works with and without salt and info, within its limits")
    func hkdf() throws {
        let secret = Array("secret".utf8)
        #expect(
            try HKDF.derive(42, from: secret, salt: Array("salt".utf8), info: Array("info".utf8)).hex
                == "f6d2fcc47cb939deafe3853a1e641a27e6924aff7a63d09cb04ccfffbe4776efdda39ae362b1346092d8")
        #expect(try HKDF.derive(16, from: secret, info: []).hex == "2f34e5ff91ec85d53ca9b543683174d0")
        for count in [-1, 0, HKDF.maximumBytes + 1] {
            #expect(throws: CryptoError.self) { try HKDF.derive(count, from: secret, info: []) }
        }
        #expect(throws: CryptoError.self) { try HKDF.derive(16, from: [], info: []) }
    }

    @Test("HMAC with SHA-1 also takes empty input")
    func hmac() throws {
        #expect(
            try HMACSHA1.authenticationCode(of: text, key: Array("key".utf8)).hex
                == "369e2959eb49450338b212748f77d8ded74847bb")
        #expect(try HMACSHA1.authenticationCode(of: [], key: []).hex == "fbdb1d1b18aa6c08324b7d64b71fb76370690e1d")
    }

    @Test(
        "AES-GCM opens only what was sealed",
        arguments: [(16, "6c3fb5caccb1501501420466e1bff73c05c3b0cb"), (32, "cfc3ed52ca05bec7d56e83c48ba0d2e888601a5b")])
    func aes(keyBytes: Int, expected: String) throws {
        let key = [UInt8](repeating: 1, count: keyBytes)
        let sealed = try AESGCM.seal(text, key: key, nonce: nonce, associated: owner)
        #expect(sealed.hex == expected)
        #expect(try AESGCM.open(sealed, key: key, nonce: nonce, associated: owner) == text)
        #expect(throws: CryptoError.self) { try AESGCM.open(sealed, key: key, nonce: nonce) }
        for position in sealed.indices {
            var changed = sealed
            changed[position] ^= 1
            #expect(throws: CryptoError.self) { try AESGCM.open(changed, key: key, nonce: nonce, associated: owner) }
        }
        let tag = try AESGCM.seal([], key: key, nonce: nonce)
        #expect(try AESGCM.open(tag, key: key, nonce: nonce).isEmpty)
        #expect(throws: CryptoError.self) { try AESGCM.open(tag.dropLast(), key: key, nonce: nonce) }
    }

    @Test("AES-GCM refuses keys, nonces and texts of other sizes")
    func sizes() {
        for (key, nonce, text) in [(0, 12, 1), (24, 12, 1), (16, 11, 1), (16, 12, AESGCM.maximumBytes + 1)] {
            func zeros(_ count: Int) -> [UInt8] { Array(repeating: 0, count: count) }
            #expect(throws: CryptoError.self) { try AESGCM.seal(zeros(text), key: zeros(key), nonce: zeros(nonce)) }
        }
    }
}
