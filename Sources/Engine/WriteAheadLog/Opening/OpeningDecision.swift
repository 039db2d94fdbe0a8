import HexCoding

/// The treatment of a segment that was read. This table has all decisions. docs/formats/write-ahead-log.md has the same table with the reasons.
enum OpeningDecision: Equatable {
    /// The log continues in this segment, after its last batch.
    case goOnHere
    /// The segment is complete, and later ones follow.
    case complete
    /// The segment ends with an unfinished write. The log continues in a new segment, whose header says where this one ends.
    case cut
    /// Synced data is lost or damaged. Unless `LogRemains` shows that it is not needed, the part before it is kept, later segments are set
    /// aside, and the server must not vote until it is repaired.
    case damage(String)

    /// The segment that follows.
    enum Successor: Equatable {
        /// There is none: this segment is the newest.
        case none
        /// A segment that names this one as its predecessor, says that it ends at `end`, and begins with `firstBatch`.
        case segment(end: UInt64, firstBatch: UInt64)
        /// A segment that names another predecessor.
        case stranger(previousID: UInt64)
        /// A segment whose header is damaged.
        case unreadable
    }

    /// The rows of the table, in the order in which they are checked.
    enum Row: String, CaseIterable {
        case headerIsDamaged, contentsMakeNoSense
        case onlyZerosFollow, somethingFollows, laterBatchFollows
        case successorAgrees, successorDisagrees, successorIsMissing, successorIsDamaged

        /// The row's text in the documentation: the segment that follows, the bytes after the last good batch, and the decision.
        var cells: (followedBy: String, afterLastBatch: String, decision: String) {
            switch self {
            case .headerIsDamaged:
                (
                    "any (the oldest segment's own header is damaged)", "",
                    "**damage**: headers are synced before the name is given"
                )
            case .contentsMakeNoSense:
                (
                    "any",
                    "a batch whose checksums hold and whose contents make no sense, a file too short, or a place that the disk cannot read",
                    "**damage**"
                )
            case .onlyZerosFollow: ("nothing", "zeros", "**clean**: the log goes on here")
            case .somethingFollows:
                (
                    "nothing", "something, but no record of a later batch",
                    "**torn tail**: cut; the log goes on in a new segment"
                )
            case .laterBatchFollows:
                (
                    "nothing", "a valid record header with a number above the missing batch's",
                    "**damage**: batches are begun only after the one before was synced"
                )
            case .successorAgrees:
                (
                    "a segment that names it",
                    "the good batches end at the stated offset, and the next number is the successor's first",
                    "**complete**; whatever lies behind was cut before"
                )
            case .successorDisagrees: ("a segment that names it", "they end elsewhere", "**damage**")
            case .successorIsMissing: ("a segment that names another", "", "**damage**: a segment is missing")
            case .successorIsDamaged:
                ("a segment whose header is damaged", "", "**damage**: headers are synced before the name is given")
            }
        }
    }

    static func row(_ scan: SegmentScan, followedBy successor: Successor) -> Row {
        switch (successor, scan.nonsense, scan.rest) {
        // A batch with valid checksums was written by this program, so nonsense in it is no accident of the disk.
        case (_, .some, _): .contentsMakeNoSense
        case (.none, nil, .zeros): .onlyZerosFollow
        case (.none, nil, .unfinished): .somethingFollows
        // A batch is begun only after the one before it was synced.
        case (.none, nil, .laterBatch): .laterBatchFollows
        // An earlier start has cut everything after the end that the successor states, so ignore it.
        case (.segment(let end, let first), nil, _):
            UInt64(scan.end) == end && scan.nextBatch == first ? .successorAgrees : .successorDisagrees
        case (.stranger, nil, _): .successorIsMissing
        // A segment's header is synced before the segment gets its name, and is never written again.
        case (.unreadable, nil, _): .successorIsDamaged
        }
    }

    static func decide(_ scan: SegmentScan, followedBy successor: Successor) -> OpeningDecision {
        switch row(scan, followedBy: successor) {
        case .onlyZerosFollow: .goOnHere
        case .somethingFollows: .cut
        case .successorAgrees: .complete
        case .headerIsDamaged: .damage("its header is damaged")
        case .contentsMakeNoSense: .damage(scan.nonsense ?? "its contents are invalid")
        case .laterBatchFollows:
            .damage("batch \(scan.nextBatch) is unreadable, and a later one is \(scan.rest.place)")
        case .successorDisagrees, .successorIsMissing, .successorIsDamaged: .damage(successor.problem(scan))
        }
    }
}

extension OpeningDecision.Successor {
    fileprivate func problem(_ scan: SegmentScan) -> String {
        switch self {
        case .none: "it is the newest segment"
        case .segment(_, let first):
            "batch \(scan.nextBatch) is unreadable, and the next segment begins with batch \(first)"
        case .stranger(let id):
            "the segment that should follow is missing: the next one follows \(Hex.encode(id))"
        case .unreadable: "the header of the next segment is unreadable"
        }
    }
}

extension SegmentScan.Rest {
    fileprivate var place: String {
        if case .laterBatch(let offset) = self { "at offset \(offset)" } else { "behind it" }
    }
}
