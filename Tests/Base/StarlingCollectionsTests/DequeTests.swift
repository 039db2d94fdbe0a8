import ByteCoding
import StarlingCollections
import Testing

@Suite("Deque") struct DequeTests {
    /// An element that counts its living instances.
    private final class Counted {
        final class Census { var living = 0 }

        let number: Int
        private let census: Census

        init(_ number: Int, _ census: Census) {
            self.number = number
            self.census = census
            census.living += 1
        }

        deinit { census.living -= 1 }
    }

    /// Makes the same random change to a deque and to an array of its numbers.
    private func change(
        _ deque: inout Deque<Counted>, _ model: inout [Int], _ census: Counted.Census, _ random: inout SplitMix
    ) {
        let number = Int.random(in: 0..<1_000, using: &random)
        let some = Int.random(in: 0...min(model.count, 6), using: &random)
        switch Int.random(in: 0..<100, using: &random) {
        case 0..<35:
            deque.append(Counted(number, census))
            model.append(number)
        case 35..<47:
            let more = number..<number + number % 11
            deque += more.map { Counted($0, census) }
            model += more
        case 47..<65:
            #expect(deque.popFirst()?.number == (model.isEmpty ? nil : model.removeFirst()))
        case 65..<72 where !model.isEmpty:
            #expect(deque.removeLast().number == model.removeLast())
        case 72..<82:
            deque.removeFirst(some)
            model.removeFirst(some)
        case 82..<87:
            deque.removeLast(some)
            model.removeLast(some)
        case 87..<98 where !model.isEmpty:
            deque[number % model.count] = Counted(number, census)
            model[number % model.count] = number
        case 98:
            deque.removeAll { $0.number % 3 == 0 }
            model.removeAll { $0 % 3 == 0 }
        default:
            deque.removeAll(keepingCapacity: number % 2 == 0)
            model = []
        }
    }

    @Test(
        "A deque behaves like an array, and releases each removed element at once", arguments: 0..<20 as Range<UInt64>)
    func model(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let census = Counted.Census()
        var (deque, model) = (Deque<Counted>(), [Int]())
        for _ in 0..<1_000 {
            change(&deque, &model, census, &random)
            try #require(census.living == model.count)
            try #require(deque.map(\.number) == model)
            #expect(deque.isEmpty == model.isEmpty && deque.last?.number == model.last)
        }
        deque = []
        #expect(census.living == 0)
    }

    @Test("A change leaves earlier copies as they were", arguments: 0..<20 as Range<UInt64>)
    func copies(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let census = Counted.Census()
        var (deque, model) = (Deque<Counted>(), [Int]())
        for _ in 0..<500 {
            let (copy, expected) = (deque, model)
            for _ in 0..<2 { change(&deque, &model, census, &random) }
            try #require(copy.map(\.number) == expected)
            try #require(deque.map(\.number) == model)
        }
        deque = []
        #expect(census.living == 0)
    }

    @Test("A deque keeps its order when it grows, wherever its first element is", arguments: 0..<16)
    func growth(head: Int) {
        var deque = Deque(0..<16)
        for _ in 0..<head { deque.append(deque.removeFirst() + 16) }
        deque += head + 16..<100
        #expect(Array(deque) == Array(head..<100))
        #expect(Array(deque[3..<6]) == Array(head + 3..<head + 6))
    }

    @Test("A deque can be appended to itself") func doubling() {
        var deque: Deque = [1, 2, 3]
        deque += deque
        #expect(Array(deque) == [1, 2, 3, 1, 2, 3])
    }

    @Test("An element changes in place") func inPlace() {
        struct Probe {
            var object = Counted.Census()
            mutating func isUnique() -> Bool { isKnownUniquelyReferenced(&object) }
        }
        var deque = Deque<Probe>()
        deque.append(Probe())
        let isUnique = deque[0].isUnique()
        #expect(isUnique)
    }
}
