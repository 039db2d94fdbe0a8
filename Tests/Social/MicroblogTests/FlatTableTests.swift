@testable import Microblog
import Testing

@Suite("Tables of rows side by side")
struct FlatTableTests {
    private struct Pair: FlatRow, Equatable {
        struct Key: FlatKey {
            var id: UInt64
            var second: Int32

            static func < (one: Self, other: Self) -> Bool { (one.id, one.second) < (other.id, other.second) }
        }

        var key: Key
        var value: Int32
    }

    @Test("have the same rows as a sorted dictionary", arguments: UInt64(1)...6)
    func compared(seed: UInt64) {
        var (random, table, model) = (SeededGenerator(state: seed), FlatTable<Pair>(), [UInt64: Int32]())
        // Small keys meet often, and large ones fill many chunks.
        let highest = [20, 3_000, 100_000][Int(seed) % 3] as UInt64
        func key(_ number: UInt64) -> Pair.Key { .init(id: number / 8, second: Int32(number % 8)) }
        for step in 0..<20_000 {
            // Most are added at the end. The table grows first, and becomes empty in the end.
            let isNext = seed.isMultiple(of: 2) && Int.random(in: 0..<4, using: &random) > 0
            let number = isNext ? UInt64(step) : .random(in: 0...highest, using: &random)
            if Int.random(in: 0..<20_000, using: &random) > step / 2 {
                table.set(Pair(key: key(number), value: Int32(step)))
                model[number] = Int32(step)
            } else {
                #expect(table.remove(key(number))?.value == model.removeValue(forKey: number))
            }
            guard step.isMultiple(of: 500) else { continue }
            // The cursor is anywhere, also behind the last row.
            let sought = UInt64.random(in: 0...highest + 100, using: &random)
            #expect(table.seek(key(sought))?.value == model[sought])
            compare(table, model, key, &random, upTo: highest)
        }
        for number in model.keys.sorted() { #expect(table.remove(key(number))?.value == model[number]) }
        #expect(table.isEmpty && table.last == nil)
    }

    @Test("find each row and each gap, wherever the cursor is")
    func cursor() {
        var table = IDTable<UInt64>()
        for id in UInt64(1)...6_000 { table[2 * id] = id }
        for cursor in stride(from: UInt64(0), through: 12_600, by: 500) {
            _ = table.seek(cursor)
            #expect((0...12_002).allSatisfy { table[$0] == ($0 % 2 == 0 && (2...12_000).contains($0) ? $0 / 2 : nil) })
        }
    }

    private func compare(
        _ table: FlatTable<Pair>, _ model: [UInt64: Int32], _ key: (UInt64) -> Pair.Key,
        _ random: inout SeededGenerator, upTo highest: UInt64
    ) {
        let sorted = model.sorted { $0.key < $1.key }.map { Pair(key: key($0.key), value: $0.value) }
        var all: [Pair] = []
        table.forEach { all.append($0) }
        #expect(all == sorted && table.count == sorted.count && table.last == sorted.last)
        for _ in 0..<10 {
            let bounds = (0..<2).map { _ in UInt64.random(in: 0...highest, using: &random) }.sorted().map(key)
            let between = sorted.filter { $0.key >= bounds[0] && $0.key <= bounds[1] }
            #expect(table.count(from: bounds[0], to: bounds[1]) == between.count)
            #expect(table[bounds[0]] == sorted.first { $0.key == bounds[0] })
            for isDescending in [false, true] {
                let limit = Int.random(in: 1...2_000, using: &random)
                var found: [Pair] = []
                table.forEach(from: bounds[0], to: bounds[1], descending: isDescending) { row in
                    found.append(row)
                    return found.count < limit
                }
                #expect(found == Array((isDescending ? between.reversed() : between).prefix(limit)))
            }
        }
    }
}
