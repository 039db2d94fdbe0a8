import ByteCoding
import Testing

@Suite("Text on the wire")
struct TextTests {
    @Test("Invalid UTF-8 is refused, even if repairing it would keep its length")
    func validity() {
        // Three bytes that are one broken character are repaired to the three bytes of U+FFFD.
        let broken: [[UInt8]] = [
            [0xF0, 0x90, 0x80], [0x61, 0xFF], [0xC0, 0x80], [0xED, 0xA0, 0x80], [0xF4, 0x90, 0x80, 0x80],
        ]
        for bytes in broken { #expect(read(bytes) == nil, "\(bytes)") }
        for text in ["", "a", "Grüße", "\u{FFFD}", "e\u{301}", "🕊️\0"] { #expect(read(Array(text.utf8)) == text) }
        var random = SplitMix(seed: 1)
        let alphabet: [UInt8] = [0x61, 0x80, 0xBF, 0xC3, 0xE2, 0xED, 0xA0, 0xF0, 0x90, 0xEF, 0xBD]
        for _ in 0..<20_000 {
            let count = Int.random(in: 1...6, using: &random)
            let bytes: [UInt8] = (0..<count).compactMap { _ in alphabet.randomElement(using: &random) }
            let expected = String(validating: bytes, as: UTF8.self)
            #expect(read(bytes).map { Array($0.utf8) } == expected.map { Array($0.utf8) }, "\(bytes)")
        }
    }

    private func read(_ bytes: [UInt8]) -> String? { bytes.withUnsafeBytes { String(utf8: $0) } }
}
