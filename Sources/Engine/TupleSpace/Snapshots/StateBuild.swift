import ByteCoding

/// A state machine that is being rebuilt from blocks.
struct StateBuild {
    struct LastRecords {
        var tuple: UInt64 = 0
        var waiter: UInt64 = 0
        var session: UInt64 = 0
        /// The number of a policy's space plus 2; 1 for the policy of all spaces without their own.
        var policy: UInt64 = 0
        var token: TokenDigest?
        var reservation: UInt64 = 0
        var lastWill: UInt64 = 0
        var seat: UInt64 = 0
    }

    private struct Header {
        var lastKeyID: UInt64
        var tuples: UInt64
        var waiters: UInt64
        var keys: UInt64
        var sessions: UInt64
    }

    private var header: Header?
    var machine: StateMachine
    var file = FileParts()
    /// The tuples of the current block, or those since the last `takeUnindexed`.
    private var unindexed = UnindexedTuples()
    /// Nil until the header has been read, and if the caller builds the index.
    private var index: StateMachine.IndexBuild?
    private let indexesApart: Bool
    /// The slot of the session whose commands are being read.
    private var session: Int?
    private var lastSequence: UInt64?
    /// The ids of the last records that were read.
    var last = LastRecords()
    /// The ids of tuples that a command, a reservation or a session's seat holds. Only one of them may hold a tuple.
    var held: Set<UInt64> = []
    /// The guards of a waiting transaction that have been read; nil if there are no more to come.
    private var guards: (session: UInt64, sequence: UInt64, count: UInt8, of: UInt8)?
    private var pendingCommands = 0
    private var lastBlock = ImageBlock.header
    private var hasEnded = false

    init(indexesApart: Bool, machine: StateMachine) {
        self.indexesApart = indexesApart
        self.machine = machine
    }

    mutating func takeUnindexed() -> UnindexedTuples? {
        guard indexesApart, unindexed.count > 0 else { return nil }
        var taken = UnindexedTuples(like: unindexed)
        swap(&taken, &unindexed)
        return taken
    }

    mutating func add(_ block: ImageBlock, _ bytes: UnsafeRawBufferPointer) throws(MalformedBytes) {
        guard !hasEnded, (block == .header) == (header == nil) else {
            throw MalformedBytes("order of blocks in a snapshot", at: 0)
        }
        if block != .end {
            // Blocks must ascend by kind, because commands refer to waiters and tuples. Only sessions and their commands alternate.
            let inTurn = block == .session && lastBlock == .commands
            guard inTurn || block.rawValue >= lastBlock.rawValue else {
                throw MalformedBytes("order of blocks in a snapshot", at: 0)
            }
            lastBlock = block
        }
        var reader = ByteReader(bytes)
        switch block {
        case .end:
            hasEnded = true
            index?.finish()
        case .header: try readHeader(&reader)
        case .spaces: while !reader.isAtEnd { try readSpace(&reader) }
        case .tuples:
            while !reader.isAtEnd { try readTuple(&reader) }
            guard !indexesApart else { break }
            index?.add(unindexed)
            unindexed.removeAll()
        case .waiters: while !reader.isAtEnd { try readWaiter(&reader) }
        case .keys:
            while !reader.isAtEnd {
                try machine.keys.restore(try reader.readUInt64("key id"), try reader.readPrefixed("idempotency key"))
            }
        case .session: try readSession(&reader)
        case .endedSessions: while !reader.isAtEnd { try readEndedSession(&reader) }
        case .commands: while !reader.isAtEnd { try readCommand(&reader) }
        case .events:
            try machine.ring.restore(bytes)
            return
        case .policies: while !reader.isAtEnd { try readPolicy(&reader) }
        case .tokens: while !reader.isAtEnd { try readToken(&reader) }
        case .reservations: while !reader.isAtEnd { try readReservation(&reader) }
        case .failureTuples: while !reader.isAtEnd { try readFailureTuples(&reader) }
        case .clockCorrections: while !reader.isAtEnd { try readCorrection(&reader) }
        case .purges: machine.purges = try PurgeSchedule(from: &reader)
        case .diskLimit: machine.diskLimit = try reader.readUInt64("disk limit")
        case .tupleFile: try readTupleFile(&reader)
        case .diskShares: while !reader.isAtEnd { try readDiskShare(&reader) }
        case .changedTuples: while !reader.isAtEnd { try readChangedTuple(&reader) }
        case .jobs: while !reader.isAtEnd { try readSeat(&reader) }
        case .workDebts:
            while !reader.isAtEnd { try machine.work.shares.restoreDebt(from: &reader) }
            if machine.mutations.contains(.snapshotsForgetDebts) { machine.work.shares = WorkShares() }
        }
        try reader.requireEnd("block")
    }

    private mutating func readHeader(_ reader: inout ByteReader) throws(MalformedBytes) {
        let appliedIndex = try reader.readUInt64()
        let leaseTime = try reader.readUInt64()
        let wallStamp = try reader.readUInt64()
        let digest = try reader.readUInt64()
        let lastTupleID = try reader.readUInt64()
        let lastWaiterID = try reader.readUInt64()
        let header = Header(
            lastKeyID: try reader.readUInt64(), tuples: try reader.readUInt64(), waiters: try reader.readUInt64(),
            keys: try reader.readUInt64(), sessions: try reader.readUInt64())
        guard lastTupleID < 1 << 63, lastWaiterID < 1 << 63, wallStamp <= StateMachine.highestWallStamp else {
            throw MalformedBytes("header of a snapshot", at: 0)
        }
        self.header = header
        if !indexesApart { index = StateMachine.IndexBuild() }
        machine.appliedIndex = appliedIndex
        machine.leaseTime = leaseTime
        machine.wallStamp = wallStamp
        machine.decisions = StableHash(digest)
        machine.lastTupleID = lastTupleID
        machine.lastWaiterID = lastWaiterID
        let firstResumable = try Position(from: &reader)
        machine.ring = EventRing(firstResumable: firstResumable, last: try Position(from: &reader))
        if !reader.isAtEnd { machine.featureLevel = try reader.readUInt32("feature level") }
        if machine.featureLevel >= FeatureLevels.memory { machine.memoryLimit = try reader.readUInt64("memory limit") }
    }

    static func requireAscending(
        _ id: UInt64, after last: inout UInt64, upTo limit: UInt64, at offset: Int
    ) throws(MalformedBytes) {
        guard id > last, id <= limit else { throw MalformedBytes("order of records in a snapshot", at: offset) }
        last = id
    }

    private mutating func readSpace(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let name = try reader.readPrefixed("space")
        let owner = machine.featureLevel >= FeatureLevels.shares ? try reader.readUInt64("owner of a space") : 0
        guard UTF8Check.isValid(name), SpaceName.isValid(name), machine.tuples.spaces.number(of: name) == nil,
            machine.tuples.addSpace(name, owner: owner) != nil
        else { throw MalformedBytes("space", at: start) }
    }

    private mutating func readTuple(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let id = try reader.readUInt64("tuple id")
        let space = try reader.readVarint("space")
        let flags = try reader.readByte("flags of a tuple")
        let tuple = try reader.readPrefixed("tuple")
        let held = flags & ImageFormat.heldFlag != 0
        var leaseEnd = flags & ImageFormat.leasedFlag != 0 ? try reader.readUInt64("end of a lease") : nil
        if machine.mutations.contains(.snapshotsForgetLeases) { leaseEnd = nil }
        let owner = flags & ImageFormat.ownedFlag != 0 ? try reader.readUInt64("owner of a tuple") : 0
        try Self.requireAscending(id, after: &last.tuple, upTo: machine.lastTupleID, at: start)
        guard flags <= ImageFormat.heldFlag | ImageFormat.leasedFlag | ImageFormat.ownedFlag,
            space < UInt64(machine.tuples.spaces.count),
            EncodedTuple.isValid(tuple)
        else {
            throw MalformedBytes("tuple", at: start)
        }
        if spill(.init(id: id, label: UInt16(space), isHeld: held, bytes: tuple, trailer: leaseEnd, owner: owner)) {
            return
        }
        // If a held tuple's lease has ended, the tuple is removed when it returns, and not before.
        machine.tuples.restore(
            id, space: UInt16(space), tuple: tuple, held: held, leaseEnd: leaseEnd,
            hasPassed: held && (leaseEnd ?? .max) <= machine.leaseTime, owner: owner, into: &unindexed)
    }

    private mutating func readCorrection(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let entry = ClockCorrections.Entry(
            start: try reader.readUInt64("start of a clock correction"),
            ahead: try reader.readUInt64("clock correction"))
        guard machine.corrections.restore(entry, lastID: machine.lastTupleID) else {
            throw MalformedBytes("clock correction", at: start)
        }
    }

    private mutating func readWaiter(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let id = try reader.readUInt64("waiter id")
        let record = try reader.readPrefixed("waiter")
        let previous = last.waiter
        try Self.requireAscending(id, after: &last.waiter, upTo: machine.lastWaiterID, at: start)
        guard var waiter = WaiterView.check(record) else { throw MalformedBytes("waiter", at: start) }
        if waiter.isTransaction, machine.mutations.contains(.snapshotsForgetStatements) {
            waiter.deadline = WaiterView.forever
        }
        // The guards of a transaction have consecutive ids, and each finds the first by its own ordinal.
        let isNext =
            if let guards {
                id == previous + 1 && waiter.ordinal == guards.count && waiter.siblings == guards.of
                    && waiter.session == guards.session && waiter.sequence == guards.sequence
            } else {
                waiter.ordinal == 0
            }
        guard isNext else { throw MalformedBytes("guards of a waiting statement", at: start) }
        let count = waiter.ordinal + 1
        guards = count == waiter.siblings ? nil : (waiter.session, waiter.sequence, count, waiter.siblings)
        guard waiter.indexKey == 0 || waiter.hasValidIndexKey else {
            throw MalformedBytes("index key of a waiter", at: start)
        }
        machine.waiters.insert(id, waiter)
        if waiter.isTransaction, waiter.ordinal == 0,
            let transaction = Transaction(encoded: waiter.transaction, extended: true)
        {
            machine.waiters.searching.insert(id, transaction, rule: machine.tuples.spaces.rule)
        }
        if waiter.isKeyed, waiter.ordinal == 0 { machine.keys.addPending(id, caller: waiter.caller, key: waiter.key) }
    }

    private mutating func readEndedSession(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let id = try reader.readUInt64("ended session")
        guard machine.table.slot(of: id) == nil, !machine.table.ended.contains(id),
            machine.table.ended.ids.count < Limits.endedSessions
        else {
            throw MalformedBytes("ended session", at: start)
        }
        machine.table.ended.add(id)
    }

    private mutating func readSession(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let id = try reader.readUInt64("session")
        try Self.requireAscending(id, after: &last.session, upTo: .max, at: start)
        let timeout = try reader.readUInt64("time-out")
        let caller = try reader.readPrefixed("caller")
        let floor = try reader.readUInt64("floor")
        var ranges: ContiguousArray<ClosedRange<UInt64>> = []
        for _ in 0..<(try reader.readCount(of: "acknowledged ranges", minimumBytes: 16)) {
            let lower = try reader.readUInt64()
            let upper = try reader.readUInt64()
            // Ranges must touch neither each other nor the floor. Otherwise they would have been merged.
            let (least, overflow) = (ranges.last?.upperBound ?? floor).addingReportingOverflow(1)
            guard lower <= upper, overflow ? ranges.isEmpty && lower == .max : lower > least - (ranges.isEmpty ? 1 : 0)
            else { throw MalformedBytes("acknowledged ranges", at: start) }
            ranges.append(lower...upper)
        }
        guard UTF8Check.isValid(caller) else { throw MalformedBytes("caller", at: start) }
        var session = Session(id: id, timeoutMilliseconds: timeout, caller: [UInt8](caller))
        session.restore(floor: floor, ranges: ranges)
        self.session = machine.table.open(session)
        lastSequence = nil
    }

    private mutating func readCommand(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let sequence = try reader.readUInt64("sequence number")
        let outcome = try Outcome(from: &reader)
        guard let session, !machine.table[session].isAcknowledged(sequence), lastSequence.map({ $0 < sequence }) ?? true
        else { throw MalformedBytes("command of a session", at: start) }
        lastSequence = sequence
        switch outcome {
        case .pending(let waiter):
            let id = machine.table[session].id
            let agrees = machine.waiters.with(waiter) { $0.session == id && $0.sequence == sequence }
            guard agrees == true else { throw MalformedBytes("waiter of a command", at: start) }
            machine.table[session].waiting += 1
            pendingCommands += 1
        case .held(let id, _), .holding(let id, _):
            guard machine.tuples.isHeld(id), held.insert(id).inserted else {
                throw MalformedBytes("held tuple of a command", at: start)
            }
        default: break
        }
        machine.table[session].add(sequence, outcome)
    }

    consuming func finish(_ apart: consuming StateMachine.IndexBuild?) throws(MalformedBytes) -> StateMachine {
        guard hasEnded, guards == nil, let header, let index = indexesApart ? apart : index else {
            throw MalformedBytes("the snapshot is cut short", at: 0)
        }
        guard index.count == machine.tuples.records.count - machine.tuples.heldCount else {
            throw MalformedBytes("\(index.count) tuples are indexed of a snapshot with others", at: 0)
        }
        machine.tuples.adopt(index.index)
        try machine.keys.restoreLastID(header.lastKeyID)
        let agrees =
            UInt64(machine.tuples.count) == header.tuples && UInt64(machine.waiters.records.count) == header.waiters
            && UInt64(machine.keys.records.count) == header.keys && UInt64(machine.table.count) == header.sessions
            && pendingCommands == machine.waiters.count
            && held.count == machine.tuples.heldCount
        guard agrees else { throw MalformedBytes("the snapshot's counts contradict its contents", at: 0) }
        return machine
    }
}
