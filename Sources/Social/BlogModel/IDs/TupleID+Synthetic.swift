import TupleSpace

/// Some things need an id at a time when no tuple was written for them: imported posts, old remote posts and the ends
/// of polls. The upper 48 bits of an id are its millisecond. No tuple's own id reaches the next bit, so that bit marks
/// synthetic ids, and the lowest 15 bits tell them apart.
extension TupleID {
    private static var syntheticBit: UInt64 { 0x8000 }

    /// - Parameters:
    ///   - first: the lowest id of the millisecond.
    ///   - discriminator: only its lowest 15 bits count.
    package init(syntheticAt first: TupleID, discriminator: UInt64) {
        self.init(first.rawValue | Self.syntheticBit | discriminator & (Self.syntheticBit - 1))
    }

    package var isSynthetic: Bool { rawValue & Self.syntheticBit != 0 }
}
