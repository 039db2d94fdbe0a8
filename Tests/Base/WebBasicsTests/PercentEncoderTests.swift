import Testing
import WebBasics

@Suite("Percent-encoding with a choice of characters")
struct PercentEncoderTests {
    @Test("keeps only unreserved characters by default")
    func unreserved() {
        #expect(PercentCoding.encode("aZ09-._~") == "aZ09-._~")
        #expect(PercentCoding.encode("a/b c+%\n\u{e9}") == "a%2Fb%20c%2B%25%0A%C3%A9")
    }

    @Test("keeps the characters that the caller allows, but never a byte outside ASCII")
    func allowed() {
        #expect(PercentCoding.encode("/a b%20") { $0 != UInt8(ascii: " ") } == "/a%20b%20")
        #expect(PercentCoding.encode("/\u{e9}") { _ in true } == "/%C3%A9")
    }
}
