import ByteCoding
import StarlingCollections

/// The kinds of blocks that a snapshot stream is made of; see docs/formats/tuples.md.
enum ImageBlock: UInt8 {
    case end = 0
    case header, spaces, tuples, waiters, keys, session, commands, events, endedSessions
    case policies, tokens, reservations, failureTuples
    case clockCorrections = 14
    case purges, diskLimit
    /// Only thin snapshots have these.
    case tupleFile, diskShares, changedTuples
    case workDebts, jobs
}

enum ImageFormat {
    static let magic: [UInt8] = Array("starling tuples\n".utf8)
    /// Begins a thin snapshot, which leaves out the tuples that are in the server's tuple file.
    static let thinMagic: [UInt8] = Array("starling memory\n".utf8)
    static let isThin =
        "a snapshot without the old posts, which its server keeps in a tuple file; `starling operator snapshot save` makes a whole one"
    static let version: UInt32 = 1
    /// A block is closed once it has this many bytes. Its last record may make it longer.
    static let blockBytes = 64 << 10
    /// The longest block that is accepted. It has room for a full block, a further record of 1 MiB, and that record's overhead.
    static let longestBlock = Limits.tupleBytes + 1 << 20
    static let pieceBytes = 256 << 10
    /// The flags of a tuple.
    static let heldFlag: UInt8 = 1
    static let leasedFlag: UInt8 = 2
    static let ownedFlag: UInt8 = 4
}

extension StateMachine {
    /// An image of the state, made in constant time and unaffected by later entries.
    ///
    /// It shares all memory with the state machine. The next change copies the lists of slabs and the table of sessions (a
    /// millisecond at their limits) and then each slab that it touches, 64 KiB at a time.
    public func capture() -> StateImage { StateImage(self) }
}

/// All of the replicated state, frozen. Another thread encodes it piece by piece while the state machine goes on.
public struct StateImage: Sendable {
    public let appliedIndex: UInt64
    let leaseTime: UInt64
    let wallStamp: UInt64
    let decisions: StableHash
    let lastTupleID: UInt64
    let lastWaiterID: UInt64
    let lastKeyID: UInt64
    var tuples: TupleTable
    let waiters: SlabStore
    let keys: SlabStore
    let sessions: SessionTable
    let ring: EventRing
    let featureLevel: UInt32
    let memoryLimit: UInt64
    let diskLimit: UInt64
    let rights: RightsTable
    let reservations: ReservationTable
    let lastWills: LastWillTable
    let corrections: ClockCorrections
    let purges: PurgeSchedule
    let workShares: WorkShares
    let jobs: JobTable

    init(_ machine: StateMachine) {
        appliedIndex = machine.appliedIndex
        leaseTime = machine.leaseTime
        wallStamp = machine.wallStamp
        decisions = machine.decisions
        lastTupleID = machine.lastTupleID
        lastWaiterID = machine.lastWaiterID
        lastKeyID = machine.keys.lastID
        tuples = machine.tuples.withoutIndexes
        waiters = machine.waiters.records
        keys = machine.keys.records
        sessions = machine.table
        ring = machine.ring
        featureLevel = machine.featureLevel
        memoryLimit = machine.memoryLimit
        diskLimit = machine.diskLimit
        rights = machine.rights
        reservations = machine.reservations
        lastWills = machine.lastWills
        corrections = machine.corrections
        purges = machine.purges
        workShares = machine.work.shares
        jobs = machine.jobs
    }

    /// The tuple file that has a part of the tuples; nil if memory has all.
    package var file: (any TupleSource)? { tuples.disk.file }

    /// The same image, which reads its tuple file through another source.
    package func reading(from source: any TupleSource) -> StateImage {
        var image = self
        if let reference = tuples.disk.reference {
            image.tuples.disk.attach(source, reference, lastTupleID: lastTupleID)
        }
        return image
    }

    /// Whether a snapshot that begins with these bytes is thin. Only the server that wrote it can use it.
    package static func isThin(_ start: [UInt8]) -> Bool { start.starts(with: ImageFormat.thinMagic) }

    /// Calls `emit` with consecutive pieces of at most about 256 KiB. A state machine that is restored from them equals this one in everything, and
    /// equal states give equal streams, wherever their tuples are.
    public func encode(_ emit: (UnsafeRawBufferPointer) throws -> Void) rethrows { try encode(isThin: false, emit) }

    /// - Parameter isThin: whether to leave out the tuples that only the tuple file has. There must be such a file.
    package func encode(isThin: Bool, _ emit: (UnsafeRawBufferPointer) throws -> Void) rethrows {
        var blocks = BlockWriter(magic: isThin ? ImageFormat.thinMagic : ImageFormat.magic)
        blocks.begin(.header)
        for number in [
            appliedIndex, leaseTime, wallStamp, decisions.value, lastTupleID, lastWaiterID, lastKeyID,
            UInt64(tuples.count), UInt64(waiters.count), UInt64(keys.count), UInt64(sessions.count),
        ] { blocks.writer.write(number) }
        ring.firstResumable.encode(into: &blocks.writer)
        ring.last.encode(into: &blocks.writer)
        // Programs of lower feature levels expect nothing after the positions.
        if featureLevel >= FeatureLevels.released { blocks.writer.write(featureLevel) }
        if featureLevel >= FeatureLevels.memory { blocks.writer.write(memoryLimit) }
        for (name, owner) in zip(tuples.spaces.names, tuples.spaces.owners) {
            try blocks.begin(.spaces, emit)
            blocks.writer.writePrefixed(name)
            if featureLevel >= FeatureLevels.shares { blocks.writer.write(owner) }
        }
        if isThin {
            try tuples.records.forEach { try blocks.add($0, emit) }
        } else {
            try tuples.forEachRecord { try blocks.add($0, emit) }
        }
        for (records, block) in [(waiters, ImageBlock.waiters), (keys, .keys)] {
            try records.forEach { record in
                try blocks.begin(block, emit)
                blocks.writer.write(record.id)
                blocks.writer.writePrefixed(record.bytes)
                // Below this level, a restore chooses the waiter's index key again. So leave it out, or equal states could give different streams.
                if block == .waiters, featureLevel < FeatureLevels.workBudget {
                    blocks.clearWord(record.bytes.count - WaiterView.indexKeyOffset)
                }
                return true
            }
        }
        for id in sessions.ids { try encodeSession(id, into: &blocks, emit) }
        for chunk in ring.chunks {
            blocks.begin(.events)
            chunk.bytes.withUnsafeBytes { blocks.writer.write(raw: $0) }
            try blocks.flush(emit)
        }
        for id in sessions.ended.ids {
            try blocks.begin(.endedSessions, emit)
            blocks.writer.write(id)
        }
        try encodeRights(into: &blocks, emit)
        for entry in corrections.entries {
            try blocks.begin(.clockCorrections, emit)
            blocks.writer.write(entry.start)
            blocks.writer.write(entry.ahead)
        }
        if purges != PurgeSchedule() {
            try blocks.begin(.purges, emit)
            purges.encode(into: &blocks.writer)
        }
        if diskLimit > 0 {
            try blocks.begin(.diskLimit, emit)
            blocks.writer.write(diskLimit)
        }
        if isThin { try encodeTupleFile(into: &blocks, emit) }
        for debt in workShares.debts {
            try blocks.begin(.workDebts, emit)
            blocks.writer.write(debt.caller)
            blocks.writer.write(debt.paidAt)
        }
        for session in jobs.sessions {
            try blocks.begin(.jobs, emit)
            blocks.writer.write(session)
            jobs[session].encode(into: &blocks.writer)
        }
        blocks.begin(.end)
        try blocks.finish(emit)
    }

    private func encodeTupleFile(into blocks: inout BlockWriter, _ emit: (UnsafeRawBufferPointer) throws -> Void)
        rethrows
    {
        guard let file = tuples.disk.reference else { return }
        try blocks.begin(.tupleFile, emit)
        for number in [file.name, file.index, file.lastID, UInt64(tuples.diskUse.total)] { blocks.writer.write(number) }
        for (shape, count) in tuples.disk.counts.sorted(by: {
            ($0.key.space, $0.key.fields) < ($1.key.space, $1.key.fields)
        }) {
            blocks.writer.writeVarint(UInt64(shape.space))
            blocks.writer.write(shape.fields)
            blocks.writer.writeVarint(UInt64(count))
        }
        for (owner, bytes) in tuples.diskUse.shares.all {
            try blocks.begin(.diskShares, emit)
            blocks.writer.write(owner)
            blocks.writer.write(bytes)
        }
        for id in tuples.disk.changed.ascending {
            try blocks.begin(.changedTuples, emit)
            blocks.writer.write(id)
        }
    }

    private func encodeRights(
        into blocks: inout BlockWriter, _ emit: (UnsafeRawBufferPointer) throws -> Void
    ) rethrows {
        if let policy = rights.fallback {
            try blocks.begin(.policies, emit)
            blocks.writer.write("")
            policy.encode(into: &blocks.writer)
        }
        for (space, policy) in rights.policies.sorted(by: { $0.key < $1.key }) {
            try blocks.begin(.policies, emit)
            blocks.writer.writePrefixed(tuples.spaces.names[Int(space)])
            policy.encode(into: &blocks.writer)
        }
        for token in rights.tokens.values.sorted(by: { $0.digest < $1.digest }) {
            try blocks.begin(.tokens, emit)
            token.encode(into: &blocks.writer)
        }
        for id in reservations.ids {
            guard let reservation = reservations[id] else { continue }
            try blocks.begin(.reservations, emit)
            blocks.writer.write(id)
            blocks.writer.write(reservation.tuple)
            blocks.writer.write(reservation.end)
            blocks.writer.writePrefixed(reservation.caller)
        }
        for session in lastWills.sessions {
            guard let lastWill = lastWills[session] else { continue }
            try blocks.begin(.failureTuples, emit)
            blocks.writer.write(session)
            blocks.writer.writePrefixed(lastWill.credential)
            blocks.writer.writeVarint(UInt64(lastWill.tuples.count))
            for tuple in lastWill.tuples { tuple.encode(into: &blocks.writer) }
        }
    }

    private func encodeSession(
        _ id: UInt64, into blocks: inout BlockWriter, _ emit: (UnsafeRawBufferPointer) throws -> Void
    ) rethrows {
        guard let slot = sessions.slot(of: id) else { return }
        let session = sessions[slot]
        try blocks.flush(emit)
        blocks.begin(.session)
        blocks.writer.write(id)
        blocks.writer.write(session.timeoutMilliseconds)
        blocks.writer.writePrefixed(session.caller)
        blocks.writer.write(session.floor)
        blocks.writer.writeVarint(UInt64(session.ranges.count))
        for range in session.ranges {
            blocks.writer.write(range.lowerBound)
            blocks.writer.write(range.upperBound)
        }
        for command in session.window {
            try blocks.begin(.commands, emit)
            blocks.writer.write(command.sequence)
            command.outcome.encode(into: &blocks.writer)
        }
    }
}

extension Outcome {
    private enum Code {
        static let pending: UInt8 = 0
        static let done: UInt8 = 1
        static let noMatch: UInt8 = 2
        static let written: UInt8 = 3
        static let held: UInt8 = 4
        static let encoded: UInt8 = 5
        static let holding: UInt8 = 6
    }

    func encode(into writer: inout ByteWriter) {
        switch self {
        case .pending(let waiter):
            writer.write(Code.pending)
            writer.write(waiter)
        case .done: writer.write(Code.done)
        case .noMatch: writer.write(Code.noMatch)
        case .written(let id, let position):
            writer.write(Code.written)
            writer.write(id)
            position.encode(into: &writer)
        case .held(let id, let position):
            writer.write(Code.held)
            writer.write(id)
            position.encode(into: &writer)
        case .holding(let id, let bytes):
            writer.write(Code.holding)
            writer.write(id)
            writer.writePrefixed(bytes)
        case .encoded(let bytes):
            writer.write(Code.encoded)
            writer.writePrefixed(bytes)
        }
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        switch try reader.readByte("outcome") {
        case Code.pending: self = .pending(waiter: try reader.readUInt64("waiter"))
        case Code.done: self = .done
        case Code.noMatch: self = .noMatch
        case Code.written: self = .written(id: try reader.readUInt64("tuple id"), try Position(from: &reader))
        case Code.held: self = .held(id: try reader.readUInt64("tuple id"), try Position(from: &reader))
        case Code.holding:
            self = .holding(id: try reader.readUInt64("tuple id"), reply: try Self.reply(&reader))
        case Code.encoded: self = .encoded(try Self.reply(&reader))
        default: throw MalformedBytes("unknown outcome", at: start)
        }
    }

    private static func reply(_ reader: inout ByteReader) throws(MalformedBytes) -> [UInt8] {
        let raw = try reader.readPrefixed("reply")
        var inner = ByteReader(raw)
        _ = try Reply(from: &inner)
        try inner.requireEnd("reply")
        return [UInt8](raw)
    }
}
