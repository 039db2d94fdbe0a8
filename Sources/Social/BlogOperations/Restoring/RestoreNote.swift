import BlogModel
import ByteCoding
import TupleSpace

/// What a restore has found beside its backup. It comes to the restored server in the file `origin`.
package struct RestoreNote: Equatable, Sendable {
    private static let kind = Value.string("restore 1")

    /// Nil after a salvage or a recovery, and if a release before 0.5.0 began the restore.
    package var reach: RestoreReach?
    /// Whether the restored state is the end of the copied log, so that nothing is merged.
    package var isEndOfLog = false
    /// An encoded `LatestState` from after the restored one; may be empty.
    package var later: [UInt8] = []

    /// Whether the restored state is the last one that the site is known to have had. It then records which mails were sent.
    var isComplete: Bool { isEndOfLog && reach.map { $0.gap == nil && !$0.missesLaterHistory } == true }

    package init(reach: RestoreReach, isEndOfLog: Bool, later: [UInt8]) {
        self.reach = reach
        self.isEndOfLog = isEndOfLog
        self.later = later
    }

    /// Earlier releases wrote only a latest state.
    init(_ bytes: [UInt8]) {
        later = bytes
        bytes.withUnsafeBytes { raw in
            var reader = ByteReader(raw)
            guard var tuple = (try? reader.readPrefixed("tuple")).map({ ByteReader($0) }),
                let map = (try? Tuple(from: &tuple))?.fields.first?.entries, map["kind"] == Self.kind
            else { return }
            (reach, isEndOfLog) = (map["reach"].flatMap(RestoreReach.init), map["end"] == .bool(true))
            later = Array(bytes[reader.offset...])
        }
    }

    package var encoded: [UInt8] {
        var (tuple, writer) = (ByteWriter(), ByteWriter())
        Tuple([.map(["kind": Self.kind, "reach": reach?.value, "end": .bool(isEndOfLog)])]).encode(into: &tuple)
        writer.writePrefixed(tuple.take())
        return writer.take() + later
    }
}
