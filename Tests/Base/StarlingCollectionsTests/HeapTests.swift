import ByteCoding
import StarlingCollections
import Testing

@Suite("Heap") struct HeapTests {
    @Test("A heap behaves like a sorted array", arguments: 0..<30 as Range<UInt64>)
    func model(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        // A small range makes many elements equal.
        let numbers = seed % 3 == 0 ? 0..<5 : 0..<10_000
        var model = (0..<seed * seed / 3).map { _ in Int.random(in: numbers, using: &random) }
        var heap = Heap(model)
        model.sort()
        for _ in 0..<1_000 {
            try #require(heap.min == model.first && heap.max == model.last && heap.isEmpty == model.isEmpty)
            switch Int.random(in: 0..<4, using: &random) {
            case 0: try #require(heap.popMin() == (model.isEmpty ? nil : model.removeFirst()))
            case 1: try #require(heap.popMax() == model.popLast())
            default:
                let number = Int.random(in: numbers, using: &random)
                heap.insert(number)
                model.insert(number, at: model.firstIndex { $0 > number } ?? model.count)
            }
        }
        #expect(heap.unordered.sorted() == model)
    }

    @Test("A heap of any size gives its elements in order from either end", arguments: 0..<70)
    func draining(count: Int) {
        var random = SplitMix(seed: UInt64(count))
        for _ in 0..<10 {
            var ascending = Heap((0..<count).shuffled(using: &random))
            var descending = ascending
            #expect(Array(AnyIterator { ascending.popMin() }) == Array(0..<count))
            #expect(Array(AnyIterator { descending.popMax() }) == (0..<count).reversed())
        }
    }

    @Test("An empty heap has no least or greatest element") func empty() {
        var heap = Heap<Int>()
        #expect(heap.isEmpty && heap.min == nil && heap.max == nil)
        #expect(heap.popMin() == nil)
        #expect(heap.popMax() == nil)
    }
}
