import TupleSpace

/// The sequence numbers of one session, from its client's side. The ledger knows which numbers are in use, which are acknowledged, and which
/// acknowledgements the next command has to carry. It is a pure value.
///
/// A number is *acknowledged* when the client no longer needs its reply. For most commands this is when the reply arrives, for a held take it is
/// later. Later commands tell the server: they carry "everything below N", and single numbers above that while an older command still waits. A single
/// number is sent once, by a command that certainly arrives or is sent again. It is sent a second time only if that command was given up.
package struct SessionLedger: Sendable {
    /// The maximum number of single acknowledgements in one command.
    package static let singlesPerCommand = 128

    package let session: SessionID
    /// All numbers below this one are acknowledged.
    package private(set) var floor: UInt64
    /// The number of the next command.
    package private(set) var nextSequence: UInt64
    /// Acknowledged numbers above the floor. The ranges are in ascending order, and do not touch each other or the floor.
    private var ranges: [Range<UInt64>] = []
    private var countInRanges = 0
    /// Acknowledged numbers from the floor on that no command carries yet.
    private var untold: [UInt64] = []
    /// The acknowledgements that each unanswered command carries.
    private var carried: [(by: UInt64, numbers: [UInt64])] = []

    /// - Parameter firstSequence: at least 1.
    package init(session: SessionID, firstSequence: UInt64 = 1) {
        self.session = session
        floor = firstSequence
        nextSequence = firstSequence
    }

    /// How many numbers are in use and not acknowledged. The server keeps their replies, or soon will.
    package var unacknowledgedCount: Int { Int(clamping: nextSequence - floor) - countInRanges }

    /// Whether no further number may be used until one is acknowledged.
    package var isFull: Bool { unacknowledgedCount >= Limits.sessionWindow }

    /// Whether the server does not know all acknowledgements above the floor yet.
    package var hasUntoldSingles: Bool { !untold.isEmpty }

    package func isAcknowledged(_ sequence: UInt64) -> Bool {
        sequence < floor || ranges.contains { $0.contains(sequence) }
    }

    /// Returns the header for the next number. Check `isFull` first, because the server refuses numbers beyond its window.
    /// - Parameter isLast: whether this is the last command of the session. It then carries all acknowledgements that may not have arrived. Servers accept only
    ///   a limited number of them, so those that no command has carried come first.
    /// - Parameter acknowledged: an acknowledged number that this command must carry, even if an earlier one carries it, too.
    package mutating func begin(isLast: Bool = false, telling acknowledged: UInt64? = nil) -> CommandHeader {
        let sequence = nextSequence
        nextSequence += 1
        if let acknowledged, acknowledged >= floor {
            untold.removeAll { $0 == acknowledged }
            untold.insert(acknowledged, at: 0)
        }
        if isLast {
            for (_, numbers) in carried { untold.append(contentsOf: numbers.filter { $0 >= floor }) }
            carried.removeAll()
        }
        let told = takeUntold(for: sequence, atMost: isLast ? Limits.sessionWindow : Self.singlesPerCommand)
        return CommandHeader(session: session, sequence: sequence, acknowledgedBelow: floor, acknowledged: told)
    }

    /// Notes that a command has a reply. The acknowledgements that it carried have then arrived, too.
    package mutating func answered(_ sequence: UInt64) {
        guard !carried.isEmpty else { return }
        carried.removeAll { $0.by == sequence }
    }

    /// Notes that a command was given up. The acknowledgements that it carried may not have arrived.
    package mutating func abandoned(_ sequence: UInt64) {
        guard let index = carried.firstIndex(where: { $0.by == sequence }) else { return }
        untold.append(contentsOf: carried.remove(at: index).numbers.filter { $0 >= floor })
    }

    /// Notes that the client no longer needs the reply of a command. Ignores numbers that are acknowledged already, or were never used.
    package mutating func acknowledge(_ sequence: UInt64) {
        guard sequence >= floor, sequence < nextSequence else { return }
        if sequence == floor {
            raiseFloor(to: sequence + 1)
        } else if insert(sequence) {
            untold.append(sequence)
        }
    }

    private mutating func raiseFloor(to sequence: UInt64) {
        floor = sequence
        if let first = ranges.first, first.lowerBound == floor {
            floor = first.upperBound
            countInRanges -= first.count
            ranges.removeFirst()
        }
        if !untold.isEmpty {
            let floor = floor
            untold.removeAll { $0 < floor }
        }
    }

    /// - Returns: false if the number was acknowledged already.
    private mutating func insert(_ sequence: UInt64) -> Bool {
        // Acknowledgements arrive nearly in order, so search from the end.
        var index = ranges.count
        while index > 0, ranges[index - 1].lowerBound > sequence { index -= 1 }
        if index > 0, ranges[index - 1].contains(sequence) { return false }
        countInRanges += 1
        let joinsLower = index > 0 && ranges[index - 1].upperBound == sequence
        let joinsUpper = index < ranges.count && ranges[index].lowerBound == sequence + 1
        switch (joinsLower, joinsUpper) {
        case (true, true):
            ranges[index - 1] = ranges[index - 1].lowerBound..<ranges[index].upperBound
            ranges.remove(at: index)
        case (true, false): ranges[index - 1] = ranges[index - 1].lowerBound..<sequence + 1
        case (false, true): ranges[index] = sequence..<ranges[index].upperBound
        case (false, false): ranges.insert(sequence..<sequence + 1, at: index)
        }
        return true
    }

    private mutating func takeUntold(for sequence: UInt64, atMost limit: Int) -> [UInt64] {
        guard !untold.isEmpty else { return [] }
        let count = min(untold.count, limit)
        let told = untold[..<count].sorted()
        untold.removeFirst(count)
        carried.append((by: sequence, numbers: told))
        return told
    }
}
