import ByteCoding
import CMemory
import Testing

@testable import TupleSpace

/// The limit of memory is half of a server's, so tuples must not take twice as much as they count for.
@Suite("The memory that tuples really take")
struct RealMemoryTests {
    private static var allocated: Int {
        let figures = mallinfo2()
        return Int(figures.uordblks + figures.hblkhd)
    }

    /// Writes tuples of small numbers, whose memory is nearly all in the index. Then it removes most copies of each.
    /// - Returns: the allocated bytes for each byte that counts.
    private static func ratio(fields: Int, copies: Int, keeping isKept: (_ copy: Int) -> Bool) -> Double {
        let before = allocated
        var table = TupleTable()
        let name = Array("s".utf8)
        let space = name.withUnsafeBytes { table.addSpace($0) } ?? 0
        var id: UInt64 = 0
        for round in 0..<max(200, 100_000 / fields / copies) {
            var writer = ByteWriter()
            Tuple((0..<fields).map { .int(Int64(round * fields + $0)) }).encode(into: &writer)
            writer.bytes.withUnsafeBytes { tuple in
                name.withUnsafeBytes { name in
                    FieldKeys.with(tuple: tuple, space: name) { keys in
                        for copy in 1...UInt64(copies) {
                            table.insert(id + copy, space: space, tuple: tuple, keys: keys, held: false, owner: 1)
                        }
                    }
                }
            }
            for copy in 1...copies where !isKept(copy) { table.remove(id + UInt64(copy)) }
            id += UInt64(copies)
        }
        // The newest slab has room for further tuples, however many there are.
        let spareRoom = 80 << 10
        return Double(allocated - before - spareRoom) / Double(table.memory.total)
    }

    @Test("is less than twice the estimate, however they are written and taken")
    func shapes() async {
        // Other tests allocate memory, too, so this one has a process of its own.
        await #expect(processExitsWith: .success) {
            let histories: [(copies: Int, isKept: (Int) -> Bool)] = [
                (1, { _ in true }), (2, { _ in true }), (7, { _ in true }), (2, { $0 == 1 }), (7, { $0 == 1 }),
                (512, { $0 == 1 }), (512, { $0 <= 2 }), (512, { $0 <= 5 }), (512, { $0 > 505 }),
                (600, { $0.isMultiple(of: 100) }),
            ]
            for fields in [3, 8, 64] {
                for (number, history) in histories.enumerated() {
                    let ratio = RealMemoryTests.ratio(fields: fields, copies: history.copies, keeping: history.isKept)
                    #expect(ratio < 2, "\(fields) fields, history \(number): \(ratio)")
                }
            }
        }
    }
}
