import Blobs
import Microblog
import Raft
import TupleSpace

extension Entry {
    /// The cluster's time when a command was proposed; nil for other entries.
    var time: WallTime? {
        kind == .command ? BatchWriter.wallStamp(of: payload).map(WallTime.init(milliseconds:)) : nil
    }

    private var operations: [TupleSpace.Operation] { kind == .command ? BatchWriter.operations(in: payload) : [] }

    /// The files of media that the entry may add to the site.
    var media: Set<BlobID> {
        let tuples = operations.flatMap { $0.writes(to: BlogSpaces.withPictures.contains) }
        return tuples.reduce(into: []) { $0.formUnion($1.blobs) }
    }

    private static let upkeepSpaces = Set(Records.all.map(\.space)).subtracting([BlogSpaces.posts, BlogSpaces.limited])

    /// Whether it writes a post, or a tuple or job of a program. A site that nobody uses writes other tuples, too.
    var isByUsers: Bool {
        operations.contains { operation in
            if case .job = operation { return true }
            return !operation.writes { !Self.upkeepSpaces.contains($0) }.isEmpty
        }
    }
}

extension TupleSpace.Operation {
    /// The tuples that it may write to some spaces, without the fields that an earlier entry wrote.
    fileprivate func writes(to isWanted: (String) -> Bool) -> [Tuple] {
        switch self {
        case .write(let space, let tuple), .writeLeased(let space, let tuple, _), .replace(let space, _, let tuple):
            isWanted(space) ? [tuple] : []
        case .statement(let transaction): transaction.alternatives.flatMap { $0.writes(to: isWanted) }
        case .keyed(_, _, let inner): inner.writes(to: isWanted)
        default: []
        }
    }
}

extension Transaction.Alternative {
    fileprivate func writes(to isWanted: (String) -> Bool) -> [Tuple] {
        steps.compactMap { step in
            let written: (space: String?, tuple: Transaction.TupleExpression)
            switch step {
            case .write(let space, let tuple, _), .writeHidden(let space, let tuple, _, _): written = (space, tuple)
            case .replace(let number, let tuple): written = (space(readBy: number), tuple)
            case .take, .takeIfAny, .read, .absent: return nil
            }
            guard written.space.map(isWanted) == true else { return nil }
            return Tuple(written.tuple.fields.compactMap { if case .value(let value) = $0 { value } else { nil } })
        }
    }
}
