import BlogModel
import ByteCoding
import TupleSpace

/// Tells which of two encoded latest states is newer, by their first bytes.
package struct LatestStateStamp: Comparable, Sendable {
    /// A stamp is within so many bytes.
    package static let byteCount = 256

    /// 0 in a state from before feature level 11, which is older than all that have a log index.
    package private(set) var logIndex: UInt64 = 0
    package private(set) var time: WallTime = .epoch

    /// The index is there twice. Otherwise, one flipped bit could keep all later states from replacing this one.
    static func fields(logIndex: UInt64) -> [Value] {
        [.string("log index"), .unsigned(logIndex), .unsigned(logIndex)]
    }

    /// Whether a restore after this time began the state's history. Releases before 0.5.0 kept the file's name if the restore kept the plan.
    package func isOfHistory(after time: WallTime) -> Bool { logIndex >> 8 > time.milliseconds }

    /// Damaged bytes are older than any state.
    package init(_ bytes: [UInt8]) {
        let tuples = bytes.withUnsafeBytes { raw -> [[Value]] in
            var (reader, tuples) = (ByteReader(raw), [[Value]]())
            while tuples.count < 2, let encoded = try? reader.readPrefixed("tuple") {
                var tuple = ByteReader(encoded)
                tuples.append((try? Tuple(from: &tuple).fields) ?? [])
            }
            return tuples
        }
        guard let first = tuples.first, first.first?.text == LatestState.kind else { return }
        time = first.last?.time ?? .epoch
        if let index = tuples.last?.last?.unsigned, tuples.last == Self.fields(logIndex: index) { logIndex = index }
    }

    package static func < (a: Self, b: Self) -> Bool { (a.logIndex, a.time) < (b.logIndex, b.time) }
}
