import StarlingCrypto
import Testing

@Suite("Values in DER")
struct DERValueTests {
    @Test("are read as they were written", arguments: [0, 1, 127, 128, 255, 256, 65_535, 65_536])
    func lengths(count: Int) {
        let value = DERValue(.octetString, [UInt8](repeating: 7, count: count))
        #expect(DERValue(value.encoded) == value)
        #expect(DERValue(sequence: [value, value]).parts == [value, value])
        #expect(DERValue(value.encoded + [0]) == nil && DERValue(value.encoded.dropLast()) == nil)
    }

    @Test("write integers in the fewest bytes that keep them positive")
    func integers() {
        for (magnitude, content) in [([], [0]), ([0, 0], [0]), ([0, 0x7F], [0x7F]), ([0x80], [0, 0x80])]
            as [([UInt8], [UInt8])]
        {
            #expect(Array(DERValue(integer: magnitude).content) == content)
        }
    }

    @Test("are refused with an open or overlong length, or a long tag")
    func malformed() {
        let overlong = [0x30, 0x88] + [UInt8](repeating: 0xFF, count: 8)
        for bytes in [[], [0x30], [0x30, 0x80, 0, 0], [0x30, 0x82, 1], overlong, [0x1F, 1, 0]] {
            #expect(DERValue(bytes) == nil, "\(bytes)")
        }
        #expect(DERValue(.sequence, [2, 1, 0, 2]).parts.isEmpty)
    }

    @Test("have no empty line in PEM, even if the last line is full", arguments: [47, 48, 49, 96])
    func pem(count: Int) {
        let lines = PEMText.block("X", [UInt8](repeating: 0, count: count)).split(
            separator: "\n", omittingEmptySubsequences: false)
        #expect(lines.first == "-----BEGIN X-----" && lines.last == "-----END X-----")
        #expect(lines.count == 2 + (count + 47) / 48 && lines[1].count == 64)
    }
}
