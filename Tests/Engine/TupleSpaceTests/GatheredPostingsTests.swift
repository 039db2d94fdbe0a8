import ByteCoding
import Testing

@testable import TupleSpace

@Suite("Filling a large index")
struct GatheredPostingsTests {
    private func ids(_ posting: PostingIndex.Posting, descending: Bool = false) -> [UInt64] {
        var ids: [UInt64] = []
        posting.forEach(descending: descending) {
            ids.append($0)
            return true
        }
        return ids
    }

    @Test("gives each key its ids, however many they are, and the index can be changed afterwards", arguments: 1...3)
    func likeDictionary(seed: Int) {
        var chance = SplitMix(seed: UInt64(seed))
        var (gathered, index) = (GatheredPostings(), PostingIndex())
        var plain: [UInt64: [UInt64]] = [:]
        for id in 1...30_000 as ClosedRange<UInt64> {
            // Keys with thousands of ids, with dozens, and with about one. With seed 3, a key may get the same id twice.
            for (first, count) in [(0, 3), (seed == 3 ? 0 : 3, 400), (seed == 3 ? 0 : 403, 40_000)] {
                let key = UInt64(first + chance.below(count)) &* 0x9E37_79B9_7F4A_7C15
                gathered.add(key, id, for: &index)
                if plain[key]?.last != id { plain[key, default: []].append(id) }
            }
            if id % 11_000 == 0 { gathered.move(to: &index) }
        }
        gathered.move(to: &index)
        #expect(plain.allSatisfy { ids(index[$0]) == $1 && index.count($0) == $1.count })
        for (key, all) in plain {
            for id in all where id % 3 != 0 { index.remove(key, id) }
            index.insert(key, 40_000)
        }
        #expect(
            plain.allSatisfy { ids(index[$0], descending: true) == [40_000] + $1.filter { $0 % 3 == 0 }.reversed() })
    }

    @Test("moves a full part to the index, keeps the other parts, and loses nothing")
    func fullPart() {
        var (gathered, index) = (GatheredPostings(), PostingIndex())
        // Keys 0 and 1 are in the first part, and the third key is in the second one.
        for id in 1...100_000 as ClosedRange<UInt64> {
            gathered.add(id % 2, id, for: &index)
            if id % 1_000 == 0 { gathered.add(1 << 56, id, for: &index) }
        }
        #expect(index.count(0) + index.count(1) > 99_000 && index.count(1 << 56) < 100)
        gathered.move(to: &index)
        #expect(ids(index[1]) == Array(stride(from: 1, through: 100_000, by: 2)))
        #expect(ids(index[1 << 56]) == Array(stride(from: 1_000, through: 100_000, by: 1_000)))
    }

    @Test("needs no list for a key that gets one id twice")
    func twice() {
        var (gathered, index) = (GatheredPostings(), PostingIndex())
        gathered.add(1, 7, for: &index)
        gathered.add(1, 7, for: &index)
        gathered.move(to: &index)
        let only: UInt64? = if case .one(let id) = index[1] { id } else { nil }
        #expect(only == 7)
    }
}
