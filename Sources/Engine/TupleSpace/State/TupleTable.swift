import ByteCoding

/// The tuples of all spaces, encoded and indexed. Held tuples are not in the index, so no search finds them.
///
/// `records` has the tuples in memory, by id, and `disk` has the others. The other parts hold ids or counts, and each change updates them together: `index` gives
/// a search its candidates, `leases` orders the tuples by their expiry, `spaces` turns names into two-byte numbers and counts their tuples, and
/// `memory` charges each tuple to its owner. The index is keyed by hashes, so a search still compares each candidate with its template.
struct TupleTable: Sendable {
    var records = SlabStore()
    var disk = DiskTuples()
    private(set) var spaces: SpaceTable
    private(set) var heldCount = 0
    private(set) var memory = MemoryUse()
    /// Like `memory`, for the tuples that the `DiskRule` includes and that are neither leased nor held, wherever they are.
    var diskUse = MemoryUse()
    private(set) var tally = RecordTally()
    /// Whether the feature level allows a tuple file.
    var mayHaveFile = false
    let mutations: TupleMutations
    /// How many tuples without a match a search may examine. It must be the same on every server, so nothing but tests may change it.
    var examinedCandidates = Limits.examinedCandidates
    var index = TupleIndex()
    /// The ends of leases, except those of held tuples whose lease has ended.
    private var leases = OrderedChunks<Deadline>()

    init(rule: DiskRule = .standard, mutations: TupleMutations = []) {
        spaces = SpaceTable(rule: rule)
        self.mutations = mutations
    }

    /// The number of all tuples, including held ones.
    var count: Int { records.count + disk.count }

    /// A copy for a snapshot. It cannot search, so later changes need not copy the indexes.
    var withoutIndexes: TupleTable {
        var table = self
        table.index = TupleIndex()
        table.leases = OrderedChunks()
        table.tally = RecordTally()
        return table
    }

    @inline(__always)
    private mutating func charge(_ tuple: UnsafeRawBufferPointer, in space: UInt16, isPinned: Bool, to owner: UInt64) {
        let cost = MemoryCost.of(tuple: tuple)
        if isForDisk(tuple, in: space, isPinned: isPinned) {
            diskUse.add(cost, to: owner)
        } else {
            memory.add(cost, to: owner)
            if spaces.hasRecords[Int(space)] { tally.add(1, of: tuple) }
        }
    }

    @inline(__always)
    private mutating func refund(_ place: SlabStore.Place) {
        let (space, owner) = (records.label(place), records.owner(place))
        let isPinned = records.isHeld(place) || records.trailer(place) != nil
        let cost = records.withBytes(place, MemoryCost.of)
        if records.withBytes(place, { isForDisk($0, in: space, isPinned: isPinned) }) {
            diskUse.remove(cost, from: owner)
        } else {
            memory.remove(cost, from: owner)
            if spaces.hasRecords[Int(space)] { records.withBytes(place) { tally.add(-1, of: $0) } }
        }
    }

    /// Replaces the bytes, the lease or the owner of a tuple that the index does not need to know of.
    private mutating func rewrite(_ place: SlabStore.Place, _ tuple: [UInt8], leaseEnd: UInt64?, owner: UInt64) {
        refund(place)
        let (space, isPinned) = (records.label(place), records.isHeld(place) || leaseEnd != nil)
        tuple.withUnsafeBytes { charge($0, in: space, isPinned: isPinned, to: owner) }
        records.rewrite(place, tuple, trailer: leaseEnd, owner: owner)
    }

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
        charge(tuple, in: space, isPinned: held || leaseEnd != nil, to: owner)
        spaces.grow(Int(space))
        if let leaseEnd { leases.insert(Deadline(time: leaseEnd, id: id)) }
        if held { heldCount += 1 } else { index.insert(id, tuple, keys: keys, in: space, of: spaces) }
    }

    /// Restores a tuple from a snapshot. Ids must ascend. Searches find the tuple once an index with its batch is adopted.
    mutating func restore(
        _ id: UInt64, space: UInt16, tuple: UnsafeRawBufferPointer, held: Bool, leaseEnd: UInt64?, hasPassed: Bool,
        owner: UInt64, into batch: inout UnindexedTuples
    ) {
        records.append(id, label: space, held: held, tuple, trailer: leaseEnd, owner: owner)
        charge(tuple, in: space, isPinned: held || leaseEnd != nil, to: owner)
        spaces.grow(Int(space))
        if let leaseEnd, !hasPassed { leases.insert(Deadline(time: leaseEnd, id: id)) }
        guard !held else { return heldCount += 1 }
        let isMovable = spaces.rules[Int(space)].includes(tuple)
        spaces.names[Int(space)].withUnsafeBytes { name in
            guard !isMovable else { return FileKeys.forEach(of: tuple, in: name) { batch.keys.append($0) } }
            FieldKeys.with(tuple: tuple, space: name) { batch.keys.append(contentsOf: $0) }
        }
        batch.tuples.append((id, space, isMovable, batch.keys.count))
    }

    /// Counts tuples that a snapshot leaves to the file.
    mutating func restoreInFile(_ count: Int, of shape: ReservationTable.Shape, bytes: Int) {
        disk.add(count, of: shape, bytes: bytes)
        spaces.grow(Int(shape.space), by: UInt32(count))
    }

    /// - Parameter index: an index of all tuples that are not held.
    mutating func adopt(_ index: consuming TupleIndex) { self.index = index }

    func isHeld(_ id: UInt64) -> Bool { records.place(of: id).map(records.isHeld) ?? false }

    /// Hides a tuple.
    mutating func hold(_ id: UInt64) {
        guard let place = placeToChange(id), !records.isHeld(place) else { return }
        let space = records.label(place)
        records.withBytes(place) { index.remove(id, $0, in: space, of: spaces) }
        setHeld(place, true)
    }

    /// Makes a held tuple visible.
    mutating func unhold(_ id: UInt64, _ tuple: UnsafeRawBufferPointer, keys: UnsafeBufferPointer<UInt64>) {
        guard let place = placeToChange(id), records.isHeld(place) else { return }
        index.insert(id, tuple, keys: keys, in: records.label(place), of: spaces)
        setHeld(place, false)
    }

    /// A held tuple cannot move to the file, so it counts against the memory.
    @inline(__always)
    private mutating func setHeld(_ place: SlabStore.Place, _ isHeld: Bool) {
        records.setHeld(place, isHeld)
        heldCount += isHeld ? 1 : -1
        let space = records.label(place)
        guard !spaces.rules[Int(space)].isEmpty,
            records.withBytes(place, { isForDisk($0, in: space, isPinned: records.trailer(place) != nil) })
        else { return }
        let (cost, owner) = (records.withBytes(place, MemoryCost.of), records.owner(place))
        if spaces.hasRecords[Int(space)] { records.withBytes(place) { tally.add(isHeld ? 1 : -1, of: $0) } }
        if isHeld {
            diskUse.remove(cost, from: owner)
            memory.add(cost, to: owner)
        } else {
            memory.remove(cost, from: owner)
            diskUse.add(cost, to: owner)
        }
    }

    /// Sets whether a held tuple counts toward the limits of memory and records. Do not change a tuple while it does not count.
    mutating func setCounted(held id: UInt64, _ isCounted: Bool) {
        guard let place = records.place(of: id) else { return }
        guard isCounted else { return refund(place) }
        let records = records
        records.withBytes(place) { charge($0, in: records.label(place), isPinned: true, to: records.owner(place)) }
    }

    mutating func remove(_ id: UInt64, isCounted: Bool = true) {
        guard let place = placeToChange(id) else { return }
        spaces.shrink(Int(records.label(place)))
        if isCounted { refund(place) }
        if let end = records.trailer(place) { leases.remove(Deadline(time: end, id: id)) }
        if records.isHeld(place) {
            heldCount -= 1
        } else {
            let space = records.label(place)
            records.withBytes(place) { index.remove(id, $0, in: space, of: spaces) }
        }
        records.remove(place)
    }

    /// The number of visible tuples in a space.
    func count(inSpace space: UInt16) -> Int {
        (1...Limits.fieldsPerTuple).reduce(0) { $0 + count(inSpace: space, fields: $1) }
    }

    func count(inSpace space: UInt16, fields: Int) -> Int {
        index.count(space: space, arity: fields) + (disk.counts[.init(space: space, fields: UInt8(fields))] ?? 0)
    }

    /// - Returns: nil if there is no such tuple.
    func shape(of id: UInt64) -> ReservationTable.Shape? {
        guard let place = records.place(of: id) else {
            return inFile(id).map { row, space in row.bytes.withUnsafeBytes { .init(space: space, tuple: $0) } }
        }
        return records.withBytes(place) { .init(space: records.label(place), tuple: $0) }
    }

    /// Calls `body` with the space's name and the tuple's bytes; nil if there is no such tuple.
    func with<Result>(
        _ id: UInt64, _ body: (_ space: UnsafeRawBufferPointer, _ tuple: UnsafeRawBufferPointer) -> Result
    ) -> Result? {
        guard let place = records.place(of: id) else {
            guard let (row, space) = inFile(id) else { return nil }
            return spaces.names[Int(space)].withUnsafeBytes { name in row.bytes.withUnsafeBytes { body(name, $0) } }
        }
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
        var isVisible = false
        withVisible(id, inSpace: spaces.number(of: space)) { _ in isVisible = true }
        return isVisible
    }

    /// Calls `body` with a tuple's bytes if it is visible in that space.
    func withVisible(_ id: UInt64, inSpace space: UInt16?, _ body: (UnsafeRawBufferPointer) -> Void) {
        guard let space else { return }
        if let place = records.place(of: id) {
            if !records.isHeld(place), records.label(place) == space { records.withBytes(place, body) }
        } else if !spaces.rules[Int(space)].isEmpty, let row = inFile(id), row.space == space {
            row.tuple.bytes.withUnsafeBytes(body)
        }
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
        guard let place = placeToChange(id) else { return }
        let old = records.trailer(place)
        if let old { leases.remove(Deadline(time: old, id: id)) }
        if let end { leases.insert(Deadline(time: end, id: id)) }
        if old != nil, let end {
            records.setTrailer(place, end)
        } else if old != end {
            rewrite(place, records.withBytes(place) { [UInt8]($0) }, leaseEnd: end, owner: records.owner(place))
        }
    }

    /// Replaces a tuple under the same id. It keeps its lease.
    /// - Precondition: the tuple is held, so that it is not in the index.
    /// - Parameter owner: the owner of the new tuple.
    mutating func rewrite(_ id: UInt64, _ tuple: UnsafeRawBufferPointer, owner: UInt64) {
        guard let place = placeToChange(id), records.isHeld(place) else { return }
        rewrite(place, [UInt8](tuple), leaseEnd: records.trailer(place), owner: owner)
    }
}

// MARK: - Searching

extension TupleTable {
    struct Bounds {
        var above: UInt64?
        var below: UInt64?
        var descending = false

        /// The id after which a search begins.
        var start: UInt64 { descending ? below ?? .max : above ?? 0 }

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
        var allowance = WorkAllowance(misses: limit ?? examinedCandidates)
        return search(template, in: space, bounds, within: &allowance, rightsPrice: 0, where: isAllowed, visit)
    }

    /// The same search, which also gives up when its allowance of work is not enough. The tuple at which it does so may match.
    /// - Parameter rightsPrice: the price of one call of `isAllowed`.
    func search(
        _ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ bounds: Bounds,
        within allowance: inout WorkAllowance, rightsPrice: Int, where isAllowed: (UnsafeRawBufferPointer) -> Bool,
        _ visit: (UInt64, UnsafeRawBufferPointer) -> Bool
    ) -> UInt64? {
        guard let number = spaces.number(of: space) else { return nil }
        if spaces.rules[Int(number)].concerns(fields: EncodedTuple.arity(template)) {
            return searchWithFile(template, in: space, number, bounds, &allowance, rightsPrice, where: isAllowed, visit)
        }
        guard allowance.spend(WorkPrices.search) else { return bounds.start }
        var price = SearchPrice(template)
        var last: UInt64 = 0
        index.candidates(template, space: space, number).forEach(
            above: bounds.above, below: bounds.below, descending: bounds.descending
        ) { id in
            guard let place = records.place(of: id) else { return true }
            last = id
            return records.withBytes(place) { tuple in
                guard let isMatch = price.matches(tuple, base: WorkPrices.comparison, &allowance) else { return false }
                guard isMatch, records.label(place) == number else { return allowance.miss() }
                return allowance.spend(rightsPrice) && (isAllowed(tuple) ? visit(id, tuple) : allowance.miss())
            }
        }
        return allowance.shortage == nil ? nil : last
    }

    /// - Returns: how many tuples match a template that asks only for a number of fields; nil for any other template.
    func countOfAll(_ template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer) -> UInt64? {
        guard EncodedTemplate.isAllAny(template) else { return nil }
        guard let number = spaces.number(of: space) else { return 0 }
        return UInt64(count(inSpace: number, fields: EncodedTuple.arity(template)))
    }
}
