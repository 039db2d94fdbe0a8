import Base64Coding
import Testing

@Suite("Base64 for URLs")
struct Base64URLTests {
    private let bytes: [UInt8] = [0xfb, 0xff]

    @Test("The text has the alphabet for URLs, and padding only on request")
    func encoding() {
        #expect(Base64URL.encode(bytes) == "-_8")
        #expect(Base64URL.encode(bytes, padded: true) == "-_8=")
    }

    @Test("Both alphabets are decoded, with and without padding")
    func decoding() {
        for text in ["-_8", "-_8=", "+/8", "+/8="] { #expect(Base64URL.decode(text) == bytes) }
    }

    @Test("Characters of neither alphabet are refused")
    func refusals() {
        for text in ["a bc", "ab.c", "abé"] { #expect(Base64URL.decode(text) == nil) }
    }
}
