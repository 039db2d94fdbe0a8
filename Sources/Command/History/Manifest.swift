import InputFiles
import Sodium
import TupleJSON
import TupleSpace

/// The result of a history: the tuples that exist at its end.
///
/// Histories can have gigabytes, so the file is read twice. The first pass keeps only a digest and the number of copies of each tuple.
/// The second pass reads the remaining tuples.
struct Manifest {
    struct Item {
        var tuple: Tuple
        var digest: TupleDigest
        /// The number of identical tuples.
        var copies: Int
        /// The number of the line that wrote the tuple.
        var line: Int
        /// The number of a later, unreadable line that may have taken the tuple.
        var suspect: Int?
    }

    private let source: InputLines
    private let isOnce: Bool
    private var traces: [TupleDigest: Trace] = [:]
    private var names: [String: Int] = [:]
    /// Tuples that invalid lines may have deleted. `lastOfAnything` is the last line that may have deleted any tuple.
    private var suspicions: [(line: Int, suspicion: Suspicion)] = []
    private var lastOfAnything = 0
    /// Each tuple is compared with all suspicions. If there are more than this, an invalid line counts as if it had
    /// deleted any tuple.
    private static let maximumSuspicions = 1_000

    /// The number of the last line that is not empty.
    private(set) var lines = 0
    /// The numbers of unreadable lines, and the reasons.
    private(set) var problems = Remarks()
    /// The numbers of fields that the tuples have.
    private(set) var fieldCounts: Set<Int> = []

    /// - Parameters:
    ///   - source: the history, which is read twice.
    ///   - skipped: names of tuplespaces that belong to no user.
    ///   - once: whether several copies of a tuple are one tuple that was replayed.
    init(_ source: InputLines, skipping skipped: Set<String> = [], once: Bool = false) throws(InputError) {
        self.source = source
        isOnce = once
        while let line = try source.next() {
            if line.bytes.allSatisfy({ $0 == 0x20 || $0 == 0x09 }) { continue }
            lines = line.number
            switch HistoryLine(line) {
            case .nothing: break
            case .event(let event, let name, let tuple): if !skipped.contains(name) { note(event, name, tuple) }
            case .unusable(let reason, let suspicion):
                problems.add("line \(lines): \(reason)")
                note(suspicion)
            }
        }
    }

    private mutating func note(_ event: HistoryLine.Event, _ name: String, _ tuple: Tuple) {
        let number = names[name] ?? names.count
        names[name] = number
        fieldCounts.insert(tuple.fields.count)
        traces[TupleDigest(tuple), default: Trace()].note(event, number, line: lines)
    }

    private mutating func note(_ suspicion: Suspicion) {
        if case .nothing = suspicion { return }
        if case .parts = suspicion, suspicions.count < Self.maximumSuspicions {
            suspicions.append((lines, suspicion))
        } else {
            lastOfAnything = lines
        }
    }

    func copies(of digest: TupleDigest) -> Int {
        let copies = traces[digest]?.copies ?? 0
        return isOnce ? min(copies, 1) : copies
    }

    /// The number of all tuples, including copies.
    var total: Int { traces.keys.reduce(0) { $0 + copies(of: $1) } }

    /// Calls the body with the remaining tuples, in the order in which they were written.
    func forEach(_ body: (Item) async throws -> Void) async throws {
        source.rewind()
        while let line = try source.next(), line.number <= lines {
            guard case .event(.write, _, let tuple) = HistoryLine(line) else { continue }
            let text = Array(PlainJSON.text(tuple).utf8)
            let digest = TupleDigest(text: text)
            // A tuple that was written again while it existed keeps its first position.
            guard traces[digest]?.since == line.number, copies(of: digest) > 0 else { continue }
            let suspect =
                lastOfAnything > line.number
                ? lastOfAnything : suspicions.first { $0.line > line.number && $0.suspicion.concerns(text) }?.line
            try await body(
                Item(tuple: tuple, digest: digest, copies: copies(of: digest), line: line.number, suspect: suspect))
        }
    }
}

/// Identifies a tuple by a hash of its JSON text.
struct TupleDigest: Hashable {
    /// The hash is stored in two halves, because async functions can damage a UInt128 (Swift 6.3).
    private let (high, low): (UInt64, UInt64)

    init(_ tuple: Tuple) { self.init(text: Array(PlainJSON.text(tuple).utf8)) }

    init(text: [UInt8]) { self.init(bytes: SHA256.hash(text).prefix(16)) }

    init(bytes: some Sequence<UInt8>) {
        (high, low) = bytes.reduce((0, 0)) { ($0.0 << 8 | $0.1 >> 56, $0.1 << 8 | UInt64($1)) }
    }

    var bytes: [UInt8] {
        [high, low].flatMap { half in (0..<8).map { UInt8(truncatingIfNeeded: half >> (56 - 8 * $0)) } }
    }
}

/// Messages about many problems: their number, and the first ones.
struct Remarks: Equatable {
    private(set) var count = 0
    private(set) var first: [String] = []

    mutating func add(_ text: @autoclosure () -> String) {
        count += 1
        if first.count < 20 { first.append(text()) }
    }
}

/// The history of one tuple.
///
/// The legacy platform wrote each post to the tuplespace of every user, and each tuplespace logged its copy. In such a history, the largest count of
/// one tuplespace is right. Starling has one space, and all adaptors log its changes, so the sum is right.
private struct Trace {
    private struct Place {
        /// The index of the tuplespace's name in `Manifest.names`.
        var name: Int32
        var copies: Int32 = 0
        var hasWritten = false
    }

    /// The number of the line since which the tuple has existed.
    var since = 0
    private var places: [Place] = []

    var copies: Int {
        var sum = 0
        var maximum = 0
        var writers = 0
        for place in places {
            sum += Int(place.copies)
            maximum = max(maximum, Int(place.copies))
            if place.hasWritten { writers += 1 }
        }
        return writers > 1 ? maximum : max(0, sum)
    }

    mutating func note(_ event: HistoryLine.Event, _ name: Int, line: Int) {
        let name = Int32(clamping: name)
        let index = places.firstIndex { $0.name == name } ?? places.count
        if index == places.count { places.append(Place(name: name)) }
        if event == .write {
            if copies == 0 { since = line }
            places[index].hasWritten = true
            places[index].copies += 1
        } else {
            places[index].copies -= 1
        }
    }
}
