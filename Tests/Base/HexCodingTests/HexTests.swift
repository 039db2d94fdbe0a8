import HexCoding
import Testing

@Suite("Hexadecimal text")
struct HexTests {
    @Test("Bytes and numbers keep their leading zeros")
    func encoding() {
        #expect(Hex.encode([]) == "")
        #expect(Hex.encode([0x00, 0x9a, 0xff]) == "009aff")
        #expect(Hex.encode(0x1ab) == "00000000000001ab")
    }

    @Test("Every byte is decoded as it was encoded")
    func roundTrip() {
        let bytes = Array(UInt8.min...UInt8.max)
        #expect(Hex.decode(Hex.encode(bytes), byteCount: 256) == bytes)
    }

    @Test("Upper case, other characters and other lengths are refused")
    func refusals() {
        for text in ["AB", "0g", "+1", "é", "", "a", "abc", "abcd"] { #expect(Hex.decode(text, byteCount: 1) == nil) }
    }
}
