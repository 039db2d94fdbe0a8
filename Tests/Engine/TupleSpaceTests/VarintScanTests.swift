import ByteCoding
import Testing

@testable import TupleSpace

@Suite("A scan of varints")
struct VarintScanTests {
    @Test("reads numbers of every length, whatever follows them")
    func numbers() {
        var chance = SplitMix(seed: 1)
        for round in 0..<2_000 {
            let number = chance.next() >> UInt64(round % 64)
            var writer = ByteWriter()
            writer.writeVarint(number)
            let length = writer.bytes.count
            (writer.bytes + (0..<round % 11).map { _ in UInt8(truncatingIfNeeded: chance.next()) }).withUnsafeBytes {
                var scan = ByteScan($0)
                #expect(scan.varint() == number && scan.offset == length)
            }
        }
    }
}
