import ByteCoding

/// A waiting take, as bytes in a slab:
///
///     session u64 · sequence u64 · deadline u64 ms (all ones: none) · index key u64 · flags u8 · caller · [key · digest]
///     · [alternative u8 · ordinal u8 · siblings u8 · transaction] · [credential] · [reservation u64 ms]
///     · [ordinal u8 · siblings u8 · aside until u64 ms] · space · template
///
/// Each text has a varint length, except the template, which is the rest. Flags: 1: the take holds its tuple. 2: it has an idempotency key. 4: it is
/// a guard of a waiting transaction. The guards of a transaction have consecutive ids, and only the first has the deadline and counts as a waiter. 8:
/// it has a credential. 16: it reserves its tuple. 32: it is one of the templates of a queue's take, which are siblings like guards.
struct WaiterView {
    static let forever = UInt64.max
    static let holdsFlag: UInt8 = 1
    static let keyedFlag: UInt8 = 2
    static let transactionFlag: UInt8 = 4
    static let credentialFlag: UInt8 = 8
    static let reservesFlag: UInt8 = 16
    static let jobFlag: UInt8 = 32
    static let indexKeyOffset = 24

    var session: UInt64
    var sequence: UInt64
    var deadline: UInt64
    /// The waiter's key in the index of templates. It decides which writes examine the waiter, so it is replicated state from `FeatureLevels.workBudget` on.
    var indexKey: UInt64
    var flags: UInt8
    /// The user's name in UTF-8.
    var caller: UnsafeRawBufferPointer
    /// The credential that the name comes from; empty if there is none but the name.
    private(set) var credential = UnsafeRawBufferPointer(start: nil, count: 0)
    private var reservation: UInt64 = 0
    var key = UnsafeRawBufferPointer(start: nil, count: 0)
    var digest = UnsafeRawBufferPointer(start: nil, count: 0)
    private(set) var transaction = UnsafeRawBufferPointer(start: nil, count: 0)
    private(set) var alternative: UInt8 = 0
    private(set) var ordinal: UInt8 = 0
    private(set) var siblings: UInt8 = 1
    /// The lease time until which a queue's take sets a job aside.
    private(set) var asideUntil: UInt64 = 0
    var space: UnsafeRawBufferPointer
    var template: UnsafeRawBufferPointer

    var isTransaction: Bool { flags & Self.transactionFlag != 0 }
    var awaitsJob: Bool { flags & Self.jobFlag != 0 }
    /// The outcome if the waiter is cancelled, or its time is over.
    var emptyOutcome: Outcome { awaitsJob ? .job(.reply(.nothing)) : .noMatch }
    var isKeyed: Bool { flags & Self.keyedFlag != 0 }
    var isMarked: Bool { flags & Self.credentialFlag != 0 }
    /// Whether this is a plain take that holds its tuple for its session.
    var onlyHolds: Bool { flags == Self.holdsFlag }

    var hold: Hold {
        get {
            if flags & Self.reservesFlag != 0 { return .reservation(reservation) }
            return flags & Self.holdsFlag != 0 ? .session : .none
        }
        set {
            flags &= ~(Self.holdsFlag | Self.reservesFlag)
            switch newValue {
            case .none: break
            case .session: flags |= Self.holdsFlag
            case .reservation(let milliseconds):
                flags |= Self.reservesFlag
                reservation = milliseconds
            }
        }
    }

    init(
        _ command: CommandView, deadline: UInt64, key: (key: UnsafeRawBufferPointer, digest: UnsafeRawBufferPointer)?,
        space: UnsafeRawBufferPointer, template: UnsafeRawBufferPointer
    ) {
        session = command.session
        sequence = command.sequence
        self.deadline = deadline
        indexKey = 0
        flags = (key == nil ? 0 : Self.keyedFlag) | (command.isMarked ? Self.credentialFlag : 0)
        caller = command.caller
        if command.isMarked { credential = command.credential }
        if let key { (self.key, digest) = key }
        self.space = space
        self.template = template
    }

    /// Marks the waiter as a guard of a transaction.
    mutating func place(in transaction: UnsafeRawBufferPointer, alternative: UInt8, ordinal: UInt8, of siblings: UInt8)
    {
        flags |= Self.transactionFlag
        self.transaction = transaction
        self.alternative = alternative
        self.ordinal = ordinal
        self.siblings = siblings
    }

    /// Marks the waiter as a template of a queue's take.
    mutating func awaitJob(asideUntil: UInt64, ordinal: UInt8, of siblings: UInt8) {
        flags |= Self.jobFlag
        self.asideUntil = asideUntil
        self.ordinal = ordinal
        self.siblings = siblings
    }

    /// - Parameter record: a record from `encode`, or one that `check` has validated.
    init(_ record: UnsafeRawBufferPointer) {
        var scan = ByteScan(record)
        self.init(&scan)
    }

    private init(_ scan: inout ByteScan) {
        session = scan.word()
        sequence = scan.word()
        deadline = scan.word()
        indexKey = scan.word()
        flags = scan.byte()
        caller = scan.text()
        if flags & Self.keyedFlag != 0 {
            key = scan.text()
            digest = scan.prefixed()
        }
        if flags & Self.transactionFlag != 0 {
            alternative = scan.byte()
            ordinal = scan.byte()
            siblings = scan.byte()
            transaction = scan.prefixed()
        }
        if flags & Self.credentialFlag != 0 { credential = scan.text() }
        if flags & Self.reservesFlag != 0 { reservation = scan.word() }
        if flags & Self.jobFlag != 0 { (ordinal, siblings, asideUntil) = (scan.byte(), scan.byte(), scan.word()) }
        space = scan.text()
        template = scan.rest
    }

    /// Validates a record from a snapshot. Returns nil if it is malformed.
    static func check(_ record: UnsafeRawBufferPointer) -> WaiterView? {
        var scan = ByteScan(record)
        let waiter = WaiterView(&scan)
        EncodedTemplate.check(&scan)
        guard scan.endedWell, waiter.flags < 64, SpaceName.isValid(waiter.space) else { return nil }
        let holds = waiter.flags & (holdsFlag | reservesFlag)
        guard holds != holdsFlag | reservesFlag else { return nil }
        let isPlaced = waiter.ordinal < waiter.siblings && waiter.siblings <= Limits.alternatives
        if waiter.awaitsJob { return isPlaced && waiter.flags & ~credentialFlag == jobFlag ? waiter : nil }
        guard waiter.isTransaction else { return waiter }
        let isKnown =
            Transaction(encoded: waiter.transaction, extended: true)
            .map { $0.alternatives.indices.contains(Int(waiter.alternative)) }
            ?? false
        return isKnown && isPlaced && holds == 0 ? waiter : nil
    }

    /// Whether every tuple that matches has the index key.
    var hasValidIndexKey: Bool {
        var isValid = indexKey == FieldKeys(space: space, arity: EncodedTuple.arity(template)).shape
        EncodedTemplate.forEachLiteral(template, space: space) { key, _ in
            isValid = isValid || key == indexKey
            return !isValid
        }
        return isValid
    }

    /// - Returns: nil if the allowance is not enough.
    fileprivate func matches(
        _ tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ allowance: inout WorkAllowance
    ) -> Bool? {
        var price = SearchPrice(template)
        guard allowance.spend(WorkPrices.comparison), let isMatch = price.matches(tuple, base: 0, &allowance) else {
            return nil
        }
        guard isMatch, self.space.isSame(as: space) else { return false }
        let copies = template.count / 8 + (isTransaction || awaitsJob ? 0 : allowance.priceOfCopies(bytes: tuple.count))
        return allowance.spend(WorkPrices.waking(transactionBytes: transaction.count) + copies) ? true : nil
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(session)
        writer.write(sequence)
        writer.write(deadline)
        writer.write(indexKey)
        writer.write(flags)
        writer.writePrefixed(caller)
        if isKeyed {
            writer.writePrefixed(key)
            writer.writePrefixed(digest)
        }
        if isTransaction {
            writer.write(alternative)
            writer.write(ordinal)
            writer.write(siblings)
            writer.writePrefixed(transaction)
        }
        if isMarked { writer.writePrefixed(credential) }
        if case .reservation(let milliseconds) = hold { writer.write(milliseconds) }
        if awaitsJob {
            writer.write(ordinal)
            writer.write(siblings)
            writer.write(asideUntil)
        }
        writer.writePrefixed(space)
        writer.write(raw: template)
    }
}

/// How a taken tuple is held until the take is final.
enum Hold: Equatable {
    /// The take is final at once.
    case none
    case session
    /// A reservation holds the tuple for this many milliseconds.
    case reservation(UInt64)
}

/// Waiting takes, in the order of arrival, and indexed by template and by deadline.
struct WaiterTable: Sendable {
    private(set) var records = SlabStore()
    private var index = PostingIndex()
    private var positions = WaiterPositions()
    private var deadlines = OrderedChunks<Deadline>()
    private var writer = ByteWriter()

    /// The number of waiting commands. A transaction counts once, however many guards it has.
    private(set) var count = 0
    private(set) var shares = CallerCounts()
    private(set) var memory = MemoryUse()
    var searching = SearchingWaiters()

    /// The earliest finite deadline.
    var firstDeadline: Deadline? { deadlines.first }

    /// - Parameter id: above all earlier ids.
    /// - Parameter waiter: gets an index key unless it has one.
    mutating func insert(_ id: UInt64, _ waiter: WaiterView) {
        var waiter = waiter
        if waiter.indexKey == 0 { waiter.indexKey = indexKey(waiter.template, space: waiter.space) }
        writer.reset()
        waiter.encode(into: &writer)
        writer.bytes.withUnsafeBytes { records.append(id, label: 0, $0) }
        memory.add(writer.count + MemoryCost.waiter, to: CallerCounts.owner(waiter.caller))
        if waiter.ordinal == 0 {
            count += 1
            shares.add(1, to: CallerCounts.key(waiter.caller))
        }
        index.insert(waiter.indexKey, id)
        positions.add(waiter)
        searching.insert(id, template: waiter.template)
        if waiter.deadline != WaiterView.forever { deadlines.insert(Deadline(time: waiter.deadline, id: id)) }
    }

    /// Chooses all index keys again. Below `FeatureLevels.workBudget`, they depend on when each server has last loaded a snapshot.
    mutating func reindex() {
        var table = WaiterTable()
        table.searching = searching
        records.forEach { record in
            var waiter = WaiterView(record.bytes)
            waiter.indexKey = 0
            table.insert(record.id, waiter)
            return true
        }
        self = table
    }

    /// The key of the literal with the fewest waiters now, or of the shape if there is no literal.
    private func indexKey(_ template: UnsafeRawBufferPointer, space: UnsafeRawBufferPointer) -> UInt64 {
        var best: (key: UInt64, count: Int)?
        EncodedTemplate.forEachLiteral(template, space: space) { key, _ in
            let count = index.count(key)
            if best.map({ count < $0.count }) ?? true { best = (key, count) }
            return count > 0
        }
        return best?.key ?? FieldKeys(space: space, arity: EncodedTuple.arity(template)).shape
    }

    func with<Result>(_ id: UInt64, _ body: (WaiterView) -> Result) -> Result? {
        records.place(of: id).map { records.withBytes($0) { body(WaiterView($0)) } }
    }

    /// A copy of a waiter's record, which stays readable when the waiter is removed.
    func record(_ id: UInt64) -> [UInt8]? {
        records.place(of: id).map { records.withBytes($0) { [UInt8]($0) } }
    }

    mutating func remove(_ id: UInt64) {
        guard let place = records.place(of: id) else { return }
        let (key, deadline) = records.withBytes(place) { record in
            let waiter = WaiterView(record)
            memory.remove(record.count + MemoryCost.waiter, from: CallerCounts.owner(waiter.caller))
            positions.remove(waiter)
            if waiter.ordinal == 0 {
                count -= 1
                shares.remove(1, from: CallerCounts.key(waiter.caller))
            }
            return (waiter.indexKey, waiter.deadline)
        }
        index.remove(key, id)
        searching.remove(id)
        if deadline != WaiterView.forever { deadlines.remove(Deadline(time: deadline, id: id)) }
        records.remove(place)
    }

    /// Makes another command wait in place of this one.
    mutating func setOwner(_ id: UInt64, session: UInt64, sequence: UInt64) {
        for sibling in 0..<UInt64(with(id) { $0.siblings } ?? 0) {
            guard let place = records.place(of: id + sibling) else { continue }
            records.overwrite(place, at: 0, session)
            records.overwrite(place, at: 8, sequence)
        }
    }

    /// The oldest waiter after `last` whose template matches. Each waiter pays for its comparison, and for being woken.
    /// - Parameter keys: the tuple's keys, from `FieldKeys.with`.
    func oldest(
        matching tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, keys: UnsafeBufferPointer<UInt64>,
        after last: UInt64, _ work: inout WorkBudget, refusing refused: inout [(waiter: UInt64, failure: Failure)]
    ) -> UInt64? {
        var best = UInt64.max
        for position in keys.indices where positions.contains(position, shape: keys[keys.count - 1]) {
            index[keys[position]].forEach(above: last > 0 ? last : nil, below: best) { id in
                let matches = with(id) { waiter in
                    var allowance = work.allowance(for: .init(waiter))
                    let matches = waiter.matches(tuple, in: space, &allowance)
                    work.charge(allowance, to: .init(waiter))
                    if matches == nil { refused.append((id, allowance.failure)) }
                    return matches == true
                }
                guard matches == true else { return true }
                best = id
                return false
            }
        }
        return best == .max ? nil : best
    }
}

/// The template positions of the literals under which waiters are indexed. Checking this small table first saves useless lookups in the large index.
private struct WaiterPositions: Sendable {
    /// The number of waiters, by the key of (space, number of fields) plus the position. Waiters without a literal have the position after the last.
    private var counts = KeyTable()

    func contains(_ position: Int, shape: UInt64) -> Bool { counts[shape &+ UInt64(position)] != 0 }

    mutating func add(_ waiter: WaiterView) {
        let key = Self.key(waiter)
        counts.set(key, counts[key] + 1)
    }

    mutating func remove(_ waiter: WaiterView) {
        let key = Self.key(waiter)
        let count = counts[key]
        if count > 1 { counts.set(key, count - 1) } else { counts.remove(key) }
    }

    private static func key(_ waiter: WaiterView) -> UInt64 {
        let arity = EncodedTuple.arity(waiter.template)
        var found = arity
        EncodedTemplate.forEachLiteral(waiter.template, space: waiter.space) { key, position in
            if key == waiter.indexKey { found = position }
            return found == arity
        }
        return FieldKeys(space: waiter.space, arity: arity).shape &+ UInt64(found)
    }
}
