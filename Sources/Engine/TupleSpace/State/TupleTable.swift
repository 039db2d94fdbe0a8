import ByteCoding

/// An index of the visible tuples by each field, and by the number of fields.
struct TupleIndex: Sendable {
    private var fields = PostingIndex()
    /// Keyed by (space, number of fields). The hash maps different pairs to different keys, so the counts are exact.
    private var shapes = PostingIndex()

    private static func shape(_ space: UInt16, _ arity: Int) -> UInt64 {
        var hash = StableHash()
        hash.mix(UInt64(space) << 8 | UInt64(truncatingIfNeeded: arity))
        return hash.value
    }

    /// - Parameter keys: of the tuple's fields and its shape, by `FieldKeys.with`.
    mutating func insert(_ id: UInt64, space: UInt16, keys: UnsafeBufferPointer<UInt64>) {
        for i in 0..<keys.count - 1 { fields.insert(keys[i], id) }
        shapes.insert(Self.shape(space, keys.count - 1), id)
    }

    /// Inserts many tuples. The keys of their fields are gathered: call `add` in the end.
    mutating func insert(_ batch: UnindexedTuples, gathering postings: inout GatheredPostings) {
        var start = 0
        var byShape: [PostingGroups.Entry] = []
        byShape.reserveCapacity(batch.count)
        for tuple in batch.tuples {
            // The last key is that of the shape.
            for place in start..<tuple.end - 1 { postings.add(batch.keys[place], tuple.id, for: &fields) }
            byShape.append(.init(key: Self.shape(tuple.space, tuple.end - start - 1), id: tuple.id))
            start = tuple.end
        }
        var groups = PostingGroups()
        byShape.withUnsafeMutableBufferPointer { groups.move($0, to: &shapes) }
    }

    mutating func add(_ postings: inout GatheredPostings) { postings.move(to: &fields) }

    mutating func remove(_ id: UInt64, space: UInt16, named name: [UInt8], tuple: UnsafeRawBufferPointer) {
        name.withUnsafeBytes { name in
            FieldKeys.with(tuple: tuple, space: name) { keys in
                for i in 0..<keys.count - 1 { fields.remove(keys[i], id) }
                shapes.remove(Self.shape(space, keys.count - 1), id)
            }
        }
    }

    func count(space: UInt16, arity: Int) -> Int { shapes.count(Self.shape(space, arity)) }

    /// The ids that may match: those under the literal with the fewest ids (the first such literal), or those of the shape if there is no literal.
    func candidates(
        _ template: UnsafeRawBufferPointer, space: UnsafeRawBufferPointer, _ number: UInt16
    ) -> PostingIndex.Posting {
        var best: (key: UInt64, count: Int)?
        EncodedTemplate.forEachLiteral(template, space: space) { key, _ in
            let count = fields.count(key)
            if best.map({ count < $0.count }) ?? true { best = (key, count) }
            // With at most one candidate, looking at other literals is useless.
            return count > 1
        }
        guard let best else { return shapes[Self.shape(number, EncodedTuple.arity(template))] }
        return best.count == 0 ? .none : fields[best.key]
    }
}

/// Restored tuples that still have to be indexed, with their keys.
public struct UnindexedTuples: Sendable {
    fileprivate var tuples: ContiguousArray<(id: UInt64, space: UInt16, end: Int)> = []
    fileprivate var keys: ContiguousArray<UInt64> = []

    var count: Int { tuples.count }

    init() {}

    /// Creates an empty batch with room for a little more than another one has.
    init(like other: Self) {
        tuples.reserveCapacity(other.tuples.count + other.tuples.count / 8)
        keys.reserveCapacity(other.keys.count + other.keys.count / 8)
    }

    /// Keeps the memory.
    mutating func removeAll() {
        tuples.removeAll(keepingCapacity: true)
        keys.removeAll(keepingCapacity: true)
    }
}

/// The tuples of all spaces, encoded and indexed. Held tuples are not in the index, so no search finds them.
///
/// `records` has the only copy of each tuple, by id. The other parts hold ids or counts, and each change updates them together: `index` gives
/// a search its candidates, `leases` orders the tuples by their expiry, `spaces` turns names into two-byte numbers and counts their tuples, and
/// `memory` charges each tuple to its owner. The index is keyed by hashes, so a search still compares each candidate with its template.
struct TupleTable: Sendable {
    private(set) var records = SlabStore()
    private(set) var spaces = SpaceTable()
    private(set) var heldCount = 0
    private(set) var memory = MemoryUse()
    /// How many tuples without a match a search may examine. It must be the same on every server, so nothing but tests may change it.
    var examinedCandidates = Limits.examinedCandidates
    private var index = TupleIndex()
    /// The ends of leases, except those of held tuples whose lease has ended.
    private var leases = OrderedChunks<Deadline>()

    /// The number of all tuples, including held ones.
    var count: Int { records.count }

    /// - Parameter owner: the new owner of the space, unless it has tuples.
    /// - Parameter mayGo: whether a space without tuples may lose its number to the new space.
    /// - Returns: nil if the table is full.
    mutating func addSpace(
        _ name: UnsafeRawBufferPointer, owner: UInt64, orInPlaceOf mayGo: (UInt16) -> Bool
    ) -> UInt16? {
        if let known = spaces.number(of: name) {
            spaces.own(Int(known), by: owner)
            return known
        }
        // Use the last numbers only if no other is free: they are reserved for the servers.
        if spaces.count < Limits.spaces - Limits.placesKept { return spaces.add(name, owner: owner) }
        guard let number = spaces.sizes.indices.first(where: { spaces.sizes[$0] == 0 && mayGo(UInt16($0)) }) else {
            return spaces.add(name, owner: owner)
        }
        spaces.replace(number, with: name, owner: owner)
        return UInt16(number)
    }

    /// Adds a space without reusing a number, as in a restore, or below feature level 6.
    mutating func addSpace(_ name: UnsafeRawBufferPointer, owner: UInt64 = 0) -> UInt16? {
        spaces.number(of: name) ?? spaces.add(name, owner: owner)
    }

    /// - Parameter keys: of the tuple's fields and its shape, by `FieldKeys.with`.
    /// - Parameter owner: the user whose share of the memory the tuple takes; 0 if it counts for no user.
    mutating func insert(
        _ id: UInt64, space: UInt16, tuple: UnsafeRawBufferPointer, keys: UnsafeBufferPointer<UInt64>, held: Bool,
        leaseEnd: UInt64? = nil, owner: UInt64
    ) {
        records.append(id, label: space, held: held, tuple, trailer: leaseEnd, owner: owner)
        memory.add(MemoryCost.of(tuple: tuple), to: owner)
        spaces.grow(Int(space))
        if let leaseEnd { leases.insert(Deadline(time: leaseEnd, id: id)) }
        if held { heldCount += 1 } else { index.insert(id, space: space, keys: keys) }
    }

    /// Restores a tuple from a snapshot. Ids must ascend. Searches find the tuple once an index with its batch is adopted.
    mutating func restore(
        _ id: UInt64, space: UInt16, tuple: UnsafeRawBufferPointer, held: Bool, leaseEnd: UInt64?, hasPassed: Bool,
        owner: UInt64, into batch: inout UnindexedTuples
    ) {
        records.append(id, label: space, held: held, tuple, trailer: leaseEnd, owner: owner)
        memory.add(MemoryCost.of(tuple: tuple), to: owner)
        spaces.grow(Int(space))
        if let leaseEnd, !hasPassed { leases.insert(Deadline(time: leaseEnd, id: id)) }
        guard !held else { return heldCount += 1 }
        spaces.names[Int(space)].withUnsafeBytes { name in
            FieldKeys.with(tuple: tuple, space: name) { batch.keys.append(contentsOf: $0) }
        }
        batch.tuples.append((id, space, batch.keys.count))
    }

    /// - Parameter index: an index of all tuples that are not held.
    mutating func adopt(_ index: consuming TupleIndex) { self.index = index }

    func isHeld(_ id: UInt64) -> Bool { records.place(of: id).map(records.isHeld) ?? false }

    /// Hides a tuple.
    mutating func hold(_ id: UInt64) {
        guard let place = records.place(of: id), !records.isHeld(place) else { return }
        let space = records.label(place)
        records.withBytes(place) { index.remove(id, space: space, named: spaces.names[Int(space)], tuple: $0) }
        records.setHeld(place, true)
        heldCount += 1
    }

    /// Makes a held tuple visible.
    mutating func unhold(_ id: UInt64, keys: UnsafeBufferPointer<UInt64>) {
        guard let place = records.place(of: id), records.isHeld(place) else { return }
        index.insert(id, space: records.label(place), keys: keys)
        records.setHeld(place, false)
        heldCount -= 1
    }

    mutating func remove(_ id: UInt64) {
        guard let place = records.place(of: id) else { return }
        spaces.shrink(Int(records.label(place)))
        memory.remove(records.withBytes(place, MemoryCost.of), from: records.owner(place))
        if let end = records.trailer(place) { leases.remove(Deadline(time: end, id: id)) }
        if records.isHeld(place) {
            heldCount -= 1
        } else {
            let space = records.label(place)
            records.withBytes(place) { index.remove(id, space: space, named: spaces.names[Int(space)], tuple: $0) }
        }
        records.remove(place)
    }

    /// The number of visible tuples in a space.
    func count(inSpace space: UInt16) -> Int {
        (1...Limits.fieldsPerTuple).reduce(0) { $0 + index.count(space: space, arity: $1) }
    }

    func count(inSpace space: UInt16, fields: Int) -> Int { index.count(space: space, arity: fields) }

    /// - Returns: nil if there is no such tuple.
    func shape(of id: UInt64) -> ReservationTable.Shape? {
        guard let place = records.place(of: id) else { return nil }
        let fields = records.withBytes(place) { EncodedTuple.arity($0) }
        return .init(space: records.label(place), fields: UInt8(truncatingIfNeeded: fields))
    }

    /// Calls `body` with the space's name and the tuple's bytes; nil if there is no such tuple.
    func with<Result>(
        _ id: UInt64, _ body: (_ space: UnsafeRawBufferPointer, _ tuple: UnsafeRawBufferPointer) -> Result
    ) -> Result? {
        guard let place = records.place(of: id) else { return nil }
        return spaces.names[Int(records.label(place))].withUnsafeBytes { name in
            records.withBytes(place) { body(name, $0) }
        }
    }
}

// MARK: - Leases and replacements

extension TupleTable {
    /// The end of a lease that never ends.
    static let noLease = UInt64.max

    /// The earliest end of a lease, with the tuple's id. Leaves out held tuples whose lease has ended.
    var firstLeaseEnd: Deadline? { leases.first }

    var leaseCount: Int { leases.count }

    func leaseEnd(of id: UInt64) -> UInt64? { records.place(of: id).flatMap(records.trailer) }

    func isVisible(_ id: UInt64, in space: UnsafeRawBufferPointer) -> Bool {
        guard let place = records.place(of: id), !records.isHeld(place) else { return false }
        return spaces.number(of: space) == records.label(place)
    }

    /// Calls `body` with a tuple's bytes if it is visible in that space.
    func withVisible(_ id: UInt64, inSpace space: UInt16?, _ body: (UnsafeRawBufferPointer) -> Void) {
        guard let place = records.place(of: id), !records.isHeld(place), records.label(place) == space else { return }
        records.withBytes(place, body)
    }

    /// Notes that a held tuple's lease has ended. The tuple stays with its holder, and is removed if the holder gives it back.
    /// - Returns: false if the tuple is not held.
    mutating func passLeaseEnd(ofHeld id: UInt64) -> Bool {
        guard let place = records.place(of: id), records.isHeld(place), let end = records.trailer(place) else {
            return false
        }
        return leases.remove(Deadline(time: end, id: id))
    }

    /// - Parameter end: nil for no lease.
    mutating func setLeaseEnd(of id: UInt64, _ end: UInt64?) {
        guard let place = records.place(of: id) else { return }
        let old = records.trailer(place)
        if let old { leases.remove(Deadline(time: old, id: id)) }
        if let end { leases.insert(Deadline(time: end, id: id)) }
        if old != nil, let end {
            records.setTrailer(place, end)
        } else if old != end {
            records.rewrite(
                place, records.withBytes(place) { [UInt8]($0) }, trailer: end, owner: records.owner(place))
        }
    }

    /// Replaces a tuple under the same id. It keeps its lease.
    /// - Precondition: the tuple is held, so that it is not in the index.
    /// - Parameter owner: the owner of the new tuple.
    mutating func rewrite(_ id: UInt64, _ tuple: UnsafeRawBufferPointer, owner: UInt64) {
        guard let place = records.place(of: id), records.isHeld(place) else { return }
        memory.remove(records.withBytes(place, MemoryCost.of), from: records.owner(place))
        memory.add(MemoryCost.of(tuple: tuple), to: owner)
        records.rewrite(place, [UInt8](tuple), trailer: records.trailer(place), owner: owner)
    }
}

// MARK: - Searching

extension TupleTable {
    struct Bounds {
        var above: UInt64?
        var below: UInt64?
        var descending = false

        init() {}

        init(_ page: Page) {
            above = page.after?.rawValue
            below = page.before?.rawValue
            descending = page.order == .newest
        }
    }

    /// Calls `visit` with the visible tuples that match, oldest first (or newest first), until it returns false.
    ///
    /// The tuples alone determine which candidates are examined, so that the search reaches its limit at the same tuple on every server.
    /// - Parameter isAllowed: whether the caller may have a tuple. Other tuples do not match.
    /// - Parameter limit: nil for `examinedCandidates`.
    /// - Returns: the id at which the search gave up, because more than `limit` tuples did not match; nil if it did not give up.
    func search(
        _ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ bounds: Bounds = Bounds(),
        examining limit: Int? = nil,
        where isAllowed: (UnsafeRawBufferPointer) -> Bool = { _ in true },
        _ visit: (UInt64, UnsafeRawBufferPointer) -> Bool
    ) -> UInt64? {
        guard let number = spaces.number(of: space) else { return nil }
        let limit = limit ?? examinedCandidates
        var misses = 0
        var gaveUp: UInt64?
        index.candidates(template, space: space, number).forEach(
            above: bounds.above, below: bounds.below, descending: bounds.descending
        ) { id in
            guard let place = records.place(of: id) else { return true }
            return records.withBytes(place) { tuple in
                if records.label(place) == number, EncodedTemplate.matches(template, tuple), isAllowed(tuple) {
                    return visit(id, tuple)
                }
                misses += 1
                if misses > limit { gaveUp = id }
                return gaveUp == nil
            }
        }
        return gaveUp
    }

    /// - Returns: the lowest id of a matching tuple; 0 if there is none; nil if the template is too broad.
    func oldest(_ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer) -> UInt64? {
        var found: UInt64 = 0
        let gaveUp = search(template, in: space) { id, _ in
            found = id
            return false
        }
        return gaveUp == nil ? found : nil
    }

    /// - Returns: how many tuples match a template that asks only for a number of fields; nil for any other template.
    func countOfAll(_ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer) -> UInt64? {
        guard EncodedTemplate.isAllAny(template) else { return nil }
        guard let number = spaces.number(of: space) else { return 0 }
        return UInt64(index.count(space: number, arity: EncodedTuple.arity(template)))
    }
}
