import RecordCoding
import TupleSpace

/// Stores `SeenPosts` as the marker of a timeline that apps do not know. The runs stand in place of the version, which release 0.4.0 ignores.
///
/// A list has several of these if two devices wrote at the same time. All of them count.
package struct SeenMarker: Sendable {
    /// Nil for the entries of Home that are in none of the user's groups.
    package let group: GroupID?
    package private(set) var seen: SeenPosts

    private static let groupPrefix = "group "
    private static let home = "seen"

    package init(_ seen: SeenPosts, in group: GroupID?) { (self.seen, self.group) = (seen, group) }

    package init?(_ record: PersonalRecord) {
        guard record.kind == .marker, record.isWellFormed, let timeline = record[.timeline].text,
            timeline == Self.home || timeline.hasPrefix(Self.groupPrefix), let floor = record[.lastRead].tupleID
        else { return nil }
        group = timeline == Self.home ? nil : GroupID(topic: String(timeline.dropFirst(Self.groupPrefix.count)))
        seen = SeenPosts(upTo: floor)
        let bytes = record[.version].bytes ?? []
        func id(at place: Int) -> TupleID {
            TupleID(bytes.dropFirst(8 * place).prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
        }
        seen.add((0..<bytes.count / 16).map { SeenPosts.Run(after: id(at: 2 * $0), last: id(at: 2 * $0 + 1)) })
    }

    package func record(of name: AccountName) -> PersonalRecord {
        let ids: [TupleID] = seen.runs.flatMap { [$0.after, $0.last] }
        let bytes: [UInt8] = ids.flatMap { withUnsafeBytes(of: $0.rawValue.bigEndian) { Array($0) } }
        return .marker(
            by: name, timeline: .string(group.map { Self.groupPrefix + $0.topic } ?? Self.home),
            lastRead: .id(seen.floor), version: bytes.isEmpty ? .int(0) : .bytes(bytes))
    }
}
