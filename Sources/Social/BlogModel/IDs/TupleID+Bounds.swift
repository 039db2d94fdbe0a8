import TupleSpace

extension TupleID {
    /// Below the id of every tuple. Stored bytes use it for "none".
    @inlinable package static var zero: TupleID { TupleID(0) }
    /// Above the id of every tuple.
    @inlinable package static var max: TupleID { TupleID(UInt64.max) }

    /// The lowest id above this one, which must not be `max`. There may be no such tuple.
    @inlinable package var next: TupleID { TupleID(rawValue + 1) }
    /// The highest id below this one, which must not be `zero`. There may be no such tuple.
    @inlinable package var previous: TupleID { TupleID(rawValue - 1) }

    /// Parses the format of `description`.
    package init?(_ text: some StringProtocol) {
        guard let number = UInt64(text) else { return nil }
        self.init(number)
    }

    /// The id halfway to a higher one, rounded up.
    package func midpoint(to higher: TupleID) -> TupleID { TupleID(rawValue + (higher.rawValue - rawValue + 1) / 2) }
}
