import ByteCoding
import TupleSpace

/// A set of ids in the form in which the `LatestState` stores them. Ids grow with time, so their distances take few bytes.
package struct PackedIDs: Equatable, Sendable {
    private static let idsPerValue = 4_096

    /// Each value has the distances of some ids, as varints. Its first distance is from the last id of the value before it, or from 0.
    package let values: [Value]

    /// - Parameter ids: in ascending order.
    package init(_ ids: [TupleID] = []) {
        var last: TupleID = .zero
        values = stride(from: 0, to: ids.count, by: Self.idsPerValue).map { start in
            var writer = ByteWriter()
            for id in ids[start...].prefix(Self.idsPerValue) {
                writer.writeVarint(id.rawValue &- last.rawValue)
                last = id
            }
            return .bytes(writer.take())
        }
    }

    /// In ascending order.
    package var ids: [TupleID] { values.reduce(into: []) { _ = Self.unpack($1, into: &$0) } }

    /// Adds the ids of one of the `values`.
    /// - Returns: false if the value is damaged.
    package static func unpack(_ value: Value, into ids: inout [TupleID]) -> Bool {
        (value.bytes ?? []).withUnsafeBytes { bytes -> Bool in
            var reader = ByteReader(bytes)
            while !reader.isAtEnd {
                guard let distance = try? reader.readVarint() else { return false }
                ids.append(TupleID((ids.last?.rawValue ?? 0) &+ distance))
            }
            return true
        }
    }
}
