import Testing
import Zlib

@Suite("Compressed data")
struct ZlibTests {
    private struct Enough: Error {}

    private static let text = Array("one log, one order; ".utf8)

    /// Without zlib's head and checksum.
    private func plain(_ bytes: [UInt8]) -> [UInt8] { Array(deflated(bytes).dropFirst(2).dropLast(4)) }

    /// - Returns: nil if it is damaged, or not whole.
    private func unpacked(_ bytes: some Collection<UInt8>, _ format: Inflater.Format, by step: Int = .max) -> [UInt8]? {
        let inflater = Inflater(format)
        var (output, rest) = ([UInt8](), Array(bytes)[...])
        while !rest.isEmpty {
            guard inflater.add(rest.prefix(step), { output += $0 }) else { return nil }
            rest = rest.dropFirst(step)
        }
        return inflater.isOver ? output : nil
    }

    @Test("CRC-32 agrees with the standard's check value, also when computed in parts")
    func checksum() {
        #expect(CRC32(of: Array("123456789".utf8)).value == 0xCBF4_3926)
        var sum = CRC32()
        for part in ["1234", "", "56789"] { sum.add(Array(part.utf8)[...]) }
        #expect(sum.value == 0xCBF4_3926 && CRC32().value == 0)
    }

    @Test("survives a round trip in chunks of any size", arguments: [0, 1, 70_000, 65_536 * 3])
    func roundTrip(count: Int) {
        let bytes = (0..<count).map { Self.text[$0 % Self.text.count] }
        #expect(deflated(bytes).count < count / 50 + 20)
        for step in [1, 100, .max] {
            #expect(unpacked(plain(bytes), .deflate, by: step) == bytes)
            #expect(unpacked(gzipped(bytes), .gzip, by: step) == bytes)
        }
    }

    @Test("survives gzip although it cannot be made smaller", arguments: [false, true])
    func noise(isForMany: Bool) {
        let bytes = (0..<70_000).map { _ in UInt8.random(in: 0...255) }
        #expect(unpacked(gzipped(bytes, isForMany: isForMany), .gzip) == bytes)
    }

    @Test("may consist of several gzip members, followed by padding")
    func parts() {
        let packed = gzipped([1, 2]) + gzipped([]) + gzipped([3]) + [0, 0, 0]
        for step in [1, 7, .max] { #expect(unpacked(packed, .gzip, by: step) == [1, 2, 3]) }
    }

    @Test("is refused if it is damaged or truncated")
    func damaged() {
        let whole = gzipped(Self.text)
        #expect(unpacked(whole.dropLast(), .gzip) == nil && unpacked([], .gzip) == nil)
        // The checksum and the length are compared.
        for place in whole.count - 8..<whole.count {
            var changed = whole
            changed[place] ^= 1
            #expect(unpacked(changed, .gzip) == nil)
        }
        #expect(unpacked([0xFF, 0xFF], .deflate) == nil)
    }

    @Test("is decompressed only until the reader stops, however large it is")
    func enough() {
        var count = 0
        #expect(throws: Enough.self) {
            _ = try Inflater(.deflate).add(plain([UInt8](repeating: 0, count: 10 << 20))[...]) { piece throws(Enough) in
                count += piece.count
                if count > 100_000 { throw Enough() }
            }
        }
        #expect(count < 1 << 20)
    }
}
