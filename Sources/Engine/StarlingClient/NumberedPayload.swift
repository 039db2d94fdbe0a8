/// Encoded writes that differ only in a number. They are made without encoding each one, because the load generator
/// shares the machine with the measured servers.
public struct NumberedPayload: Sendable {
    /// The valid numbers. In a tuple, all of them are encoded with the same length.
    public static let numbers = 1 << 20..<1 << 27

    private var bytes: [UInt8]
    /// The offset of the number, which is a varint of `width` bytes.
    private let place: Int
    private static let width = 4
    private var number: Int

    /// - Parameter encode: returns the write for a number, which it must contain once.
    /// - Throws: if the number is not in `numbers`, or the write does not contain it.
    init(from first: Int, encode: (Int) -> [UInt8]) throws(LoadFailure) {
        guard Self.numbers.contains(first) else {
            throw LoadFailure(
                description:
                    "tuples are numbered from \(Self.numbers.lowerBound) to \(Self.numbers.upperBound - 1), not from \(first)"
            )
        }
        let (one, other) = (encode(first), encode(first ^ 1))
        // Zigzag encoding doubles the number, so its lowest bit is in the first byte of the varint.
        guard other.count == one.count, let place = one.indices.first(where: { one[$0] != other[$0] }),
            place + Self.width <= one.count
        else { throw LoadFailure(description: "the tuples of this load have no number") }
        bytes = one
        number = first
        self.place = place
        var copy = self
        guard copy.next() == encode(first) else {
            throw LoadFailure(description: "the tuples of this load have something else in place of a number")
        }
    }

    /// Returns the write of the next number. After the last one in `numbers`, it begins with the first one again.
    mutating func next() -> [UInt8] {
        var rest = UInt64(number) << 1
        for i in 0..<Self.width {
            bytes[place + i] = UInt8(truncatingIfNeeded: rest & 0x7F) | (i < Self.width - 1 ? 0x80 : 0)
            rest >>= 7
        }
        number += 1
        if number == Self.numbers.upperBound { number = Self.numbers.lowerBound }
        return bytes
    }
}
