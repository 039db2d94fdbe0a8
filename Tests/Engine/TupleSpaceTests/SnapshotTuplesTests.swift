import Testing

@testable import TupleSpace

@Suite("One space's tuples out of a snapshot")
struct SnapshotTuplesTests {
    @Test("are found in order, however the snapshot is cut", arguments: [997, 70_000, 1 << 20])
    func read(pieceBytes: Int) throws {
        for level in [FeatureLevels.released, FeatureLevels.shares] {
            var test = TestMachine(level: level)
            for number in 1...40 {
                let space = ["jobs", "media", "posts"][number % 3]
                let tuple = Tuple([.int(Int64(number)), .bytes([UInt8](repeating: 7, count: 5_000))])
                let operation: Operation =
                    number % 2 == 0
                    ? .write(space: space, tuple: tuple)
                    : .writeLeased(space: space, tuple: tuple, leaseMilliseconds: 60_000)
                test.send(operation)
            }
            var image: [UInt8] = []
            test.machine.capture().encode { image.append(contentsOf: $0) }
            var tuples = SnapshotTuples(of: "media")
            var found: [Int64] = []
            for start in stride(from: 0, to: image.count, by: pieceBytes) {
                try tuples.consume(Array(image[start..<min(image.count, start + pieceBytes)])) { tuple in
                    if case .int(let number) = tuple.fields[0] { found.append(number) }
                }
            }
            #expect(found == Array(stride(from: Int64(1), through: 40, by: 3)))
            var none = SnapshotTuples(of: "nothing")
            try none.consume(image) { _ in Issue.record("a tuple of another space") }
        }
    }
}
