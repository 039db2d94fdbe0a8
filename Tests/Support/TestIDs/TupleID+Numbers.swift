import TupleSpace

/// Lets tests write ids as numbers, and count with them. The product must not, so that the compiler tells ids from times.
extension TupleID: ExpressibleByIntegerLiteral, Strideable {
    public init(integerLiteral value: UInt64) { self.init(value) }

    public func advanced(by distance: Int) -> TupleID { TupleID(rawValue &+ UInt64(truncatingIfNeeded: distance)) }
    public func distance(to other: TupleID) -> Int { Int(truncatingIfNeeded: other.rawValue &- rawValue) }

    package static func + (id: TupleID, distance: UInt64) -> TupleID { TupleID(id.rawValue + distance) }
    package static func - (id: TupleID, distance: UInt64) -> TupleID { TupleID(id.rawValue - distance) }
    package static func << (id: TupleID, bits: Int) -> TupleID { TupleID(id.rawValue << bits) }

    package static func random(in ids: ClosedRange<TupleID>, using random: inout some RandomNumberGenerator) -> TupleID
    {
        TupleID(UInt64.random(in: ids.lowerBound.rawValue...ids.upperBound.rawValue, using: &random))
    }
}
