/// The figures of a transport since it was made.
package struct TransportStatistics: Equatable, Sendable {
    /// When the certificate for other servers expires, in seconds since 1970; nil if there is none.
    package var certificateExpires: UInt64?
    private var drops = [Int](repeating: 0, count: DropReason.allCases.count)

    /// The number of frames that were dropped for this reason.
    package func dropped(_ reason: DropReason) -> Int { drops[reason.rawValue] }

    mutating func countDrop(_ reason: DropReason) { drops[reason.rawValue] += 1 }
}
