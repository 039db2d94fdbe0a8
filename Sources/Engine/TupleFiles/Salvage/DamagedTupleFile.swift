import ByteCoding
import Storage
import TupleSpace

/// Finds the readable rows of a tuple file, and decides which of them are current. An outdated row may be a post that was deleted or edited since.
struct DamagedTupleFile {
    /// What the table `postings` has about a tuple, even if its row is lost.
    struct Trace {
        var postingSum: UInt64 = 0
        /// An index into `DiskRule.shapes`.
        var shape: UInt8?
    }

    /// How a row is known to be current.
    private enum Proof {
        /// The rows add up to their sum.
        case sum
        /// The postings add up to their sum, and have a hash of each field.
        case postings
        /// Its pages have at most this age.
        case pages(DamagedDatabase.Age)
        case impossible
    }

    private(set) var unreadablePages = 0
    private(set) var traces: [UInt64: Trace] = [:]
    private let database: DamagedDatabase
    private let rule: DiskRule
    private var proof = Proof.impossible

    /// Reads the whole file.
    /// - Parameter show: is told how many pages are done.
    init(_ database: DamagedDatabase, for reference: TupleFileReference, rule: DiskRule, show: (Int) -> Void)
        throws(StorageError)
    {
        self.database = database
        self.rule = rule
        let shapes = Self.keysOfShapes(rule)
        var (tupleSum, postingSum, hasOutdatedPages) = (UInt64(0), UInt64(0), false)
        var stored: (progress: FileProgress, age: DamagedDatabase.Age)?
        for number in stride(from: 1, through: database.pageCount, by: 1) {
            let page = try database.rows(onPage: number)
            if page == nil { unreadablePages += 1 }
            if page?.age == .outdated { hasOutdatedPages = true }
            for row in page?.rows ?? [] {
                if let tuple = row.tuple {
                    tupleSum &+= FileProgress.checksum(of: tuple)
                } else if let (key, id) = row.posting {
                    let sum = FileProgress.checksum(key: key, id: id)
                    postingSum &+= sum
                    traces[id, default: Trace()].postingSum &+= sum
                    if let shape = shapes[key] { traces[id]?.shape = shape }
                } else if let progress = row.progress {
                    stored = (progress, row.age)
                }
            }
            show(number)
        }
        if let stored, stored.progress.isOlder(than: reference) {
            // If even this page passes for current, the pages' sums are an older copy, too.
            proof = stored.age == .outdated ? .pages(.current) : .impossible
        } else if stored?.progress.tupleSum == tupleSum {
            proof = .sum
        } else if stored?.progress.postingSum == postingSum {
            proof = .postings
        } else {
            // Pages of release 0.3.0 have no known age. They count as current only if other pages explain the wrong sums.
            proof = .pages(unreadablePages > 0 || hasOutdatedPages ? .unknown : .current)
        }
    }

    /// The readable tuples of a page. Outdated pages can repeat those of others.
    func tuples(onPage number: Int) throws(StorageError) -> [(tuple: FileTuple, isCurrent: Bool)] {
        (try database.rows(onPage: number)?.rows ?? []).compactMap { row in
            var keys: Set<UInt64> = []
            guard let tuple = row.tuple, FileKeys.forEach(of: tuple, by: rule, { keys.insert($0) }) else { return nil }
            switch proof {
            case .sum: return (tuple, true)
            case .postings:
                // Without postings, the tuple was certainly deleted.
                guard let trace = traces[tuple.id] else { return nil }
                return (
                    tuple, trace.postingSum == keys.reduce(0) { $0 &+ FileProgress.checksum(key: $1, id: tuple.id) }
                )
            case .pages(let age): return (tuple, row.age <= age)
            case .impossible: return (tuple, false)
            }
        }
    }

    private static func keysOfShapes(_ rule: DiskRule) -> [UInt64: UInt8] {
        var (shapes, spaces) = ([UInt64: UInt8](), [String]())
        for (number, shape) in rule.shapes.enumerated() {
            if !spaces.contains(shape.space) { spaces.append(shape.space) }
            var (writer, last) = (ByteWriter(), UInt64(0))
            Tuple([Value](repeating: .int(0), count: shape.fields)).encode(into: &writer)
            let sample = FileTuple(id: 0, space: spaces.firstIndex(of: shape.space) ?? 0, owner: 0, bytes: writer.bytes)
            if FileKeys.forEach(of: sample, by: rule, { last = $0 }) { shapes[last] = UInt8(number) }
        }
        return shapes
    }
}

/// A page does not name its table, but the three tables have different columns.
extension DamagedDatabase.Row {
    fileprivate var tuple: FileTuple? {
        guard let id, let columns, columns.count == 4, case .int(let space) = columns[1],
            case .int(let owner) = columns[2],
            case .blob(let bytes) = columns[3]
        else { return nil }
        return FileTuple(id: UInt64(bitPattern: id), space: Int(space), owner: UInt64(bitPattern: owner), bytes: bytes)
    }

    fileprivate var posting: (key: UInt64, id: UInt64)? {
        guard id == nil, let columns, columns.count == 2, case .int(let key) = columns[0],
            case .int(let tuple) = columns[1]
        else { return nil }
        return (UInt64(bitPattern: key), UInt64(bitPattern: tuple))
    }

    fileprivate var progress: FileProgress? {
        var words: [UInt64] = []
        for case .int(let number) in columns ?? [] { words.append(UInt64(bitPattern: number)) }
        guard words.count == 8, words[0] == FileProgress.format else { return nil }
        return FileProgress(
            deleting: words[1], finished: words[2], lastID: words[3], tupleSum: words[5], postingSum: words[6])
    }
}
