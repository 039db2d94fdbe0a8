import ByteCoding
import TupleSpace

/// Values that many posts have in common, in the index file. Each is stored once, under the hash of its encoding.
struct StoredSharedValues<Element: StorableValue> {
    private let values = StoredValues<UInt64, Element>()
    /// How often each value was added.
    private let uses = StoredIDTable<UInt64, Int>()
    private let hash = StoredHash()

    /// Call `remove` when the value is no longer needed.
    /// - Returns: the value's number, which is never 0.
    @discardableResult
    func add(_ value: Element) -> UInt64 {
        let number = number(of: value)
        if uses.add(1, to: number) == 1 { values[number] = value }
        return number
    }

    /// Adds a value once more.
    func use(_ number: UInt64) { uses.add(1, to: number) }

    func remove(_ number: UInt64) { if uses.add(-1, to: number) == 0 { values[number] = nil } }

    /// The number that a value has, or would get.
    func number(of value: Element) -> UInt64 {
        var writer = ByteWriter()
        value.stored.encode(into: &writer)
        return max(1, writer.bytes.withUnsafeBytes(hash.of))
    }

    subscript(number: UInt64) -> Element? { values[number] }

    /// This reads the whole table from the file.
    var all: [Element] {
        var all: [Element] = []
        values.forEach { _, value in
            all.append(value)
            return true
        }
        return all
    }
}
