import ByteCoding

/// The frame of a batch: a version, two clocks, and commands with their lengths.
enum BatchFrame {
    /// The bytes before the first command.
    static let headBytes = 17

    static func isValid(_ batch: UnsafeRawBufferPointer) -> Bool {
        guard batch.count >= headBytes, batch[0] == 1 else { return false }
        var scan = ByteScan(batch, at: headBytes)
        while scan.remaining > 0 {
            guard scan.remaining >= 4 else { return false }
            let length = commandLength(&scan)
            guard length <= scan.remaining else { return false }
            scan.offset += length
        }
        return true
    }

    /// The highest feature level that the leader announces in a valid batch; 0 if it announces none.
    static func announcedLevel(in batch: UnsafeRawBufferPointer) -> UInt32 {
        var (scan, highest) = (ByteScan(batch, at: headBytes), UInt32(0))
        while scan.remaining > 0 {
            let length = commandLength(&scan)
            let command = CommandView(UnsafeRawBufferPointer(rebasing: batch[scan.offset..<scan.offset + length]))
            scan.offset += length
            guard !command.isMalformed, command.session == 0 else { continue }
            if case .raiseLevel(let level)? = Operation(encoded: command.operation) { highest = max(highest, level) }
        }
        return highest
    }

    /// - Precondition: the scan has at least 4 more bytes.
    static func commandLength(_ scan: inout ByteScan) -> Int {
        defer { scan.offset += 4 }
        return Int(UInt32(littleEndian: scan.bytes.loadUnaligned(fromByteOffset: scan.offset, as: UInt32.self)))
    }
}

/// A view of a command's bytes in its batch.
struct CommandView {
    var session: UInt64
    var sequence: UInt64
    var acknowledgedBelow: UInt64
    /// The single acknowledged numbers, as varints.
    var acknowledged: UnsafeRawBufferPointer
    /// The credential as it came: see `Credential`.
    var credential: UnsafeRawBufferPointer
    /// The caller that the credential stands for, from `StateMachine.identify`.
    var who: Caller
    var operation: UnsafeRawBufferPointer
    /// Whether the header is malformed. Then no other property may be used. (A failable initializer would copy the whole value once more.)
    let isMalformed: Bool

    var caller: UnsafeRawBufferPointer { who.name }
    var code: OperationCode? { OperationCode(of: operation) }

    /// Reads the header, but not the operation.
    init(_ bytes: UnsafeRawBufferPointer) {
        var scan = ByteScan(bytes)
        session = scan.word()
        sequence = scan.word()
        acknowledgedBelow = scan.varint()
        let count = scan.varint()
        if count > UInt64(scan.remaining) { scan.fail() }
        let start = scan.offset
        var left = scan.failed ? 0 : count
        while left > 0 {
            _ = scan.varint()
            left -= 1
        }
        acknowledged = UnsafeRawBufferPointer(rebasing: bytes[start..<scan.offset])
        credential = scan.text()
        who = Caller(name: credential)
        isMalformed = scan.failed
        operation = scan.rest
    }

    var hasPlainName: Bool { !credential.isEmpty && !isMarked }

    /// Whether the credential is a token or an operator's mark, and not just a name.
    var isMarked: Bool {
        credential.first == Credential.tokenMark || credential.first == Credential.operatorMark
    }

    var acknowledgesAny: Bool { acknowledgedBelow > 0 || !acknowledged.isEmpty }
}

/// A view of a client's encoded operation. It is small and owns no memory, so passing it on is cheap.
enum OperationView {
    struct Write {
        var space: UnsafeRawBufferPointer
        /// Nil for no lease.
        var lease: UInt64?
        /// Valid, unless it exceeds `Limits.tupleBytes`.
        var tuple: UnsafeRawBufferPointer
    }

    struct Renewal {
        var space: UnsafeRawBufferPointer
        var id: UInt64
        /// Nil for no lease.
        var lease: UInt64?
    }

    struct TakeAll {
        var space: UnsafeRawBufferPointer
        /// The page, which is valid, and the template.
        fileprivate var rest: UnsafeRawBufferPointer

        var parts: (page: Page, template: UnsafeRawBufferPointer)? {
            var reader = ByteReader(rest)
            guard let page = try? Page(from: &reader) else { return nil }
            return (page, UnsafeRawBufferPointer(rebasing: rest[reader.offset...]))
        }
    }

    struct Replacement {
        var space: UnsafeRawBufferPointer
        var id: UInt64
        /// Valid, unless it exceeds `Limits.tupleBytes`.
        var tuple: UnsafeRawBufferPointer
    }

    struct Take {
        var space: UnsafeRawBufferPointer
        /// Nil for no time-out.
        var timeout: UInt64?
        var holds: Bool
        var template: UnsafeRawBufferPointer
    }

    struct Reserve {
        var take: Take
        /// How long to reserve the tuple, in milliseconds.
        var reservation: UInt64
    }

    struct Keyed {
        var key: UnsafeRawBufferPointer
        var digest: UnsafeRawBufferPointer
        /// A valid operation other than `keyed`.
        var operation: UnsafeRawBufferPointer
    }

    case openSession(timeout: UInt64)
    case endSession
    /// Sent only by the leader.
    case expireSessions
    case write(Write)
    case take(Take)
    case renew(Renewal)
    case takeByID(space: UnsafeRawBufferPointer, id: UInt64)
    case takeAll(TakeAll)
    case replace(Replacement)
    /// The bytes of a valid transaction.
    case statement(Transaction, bytes: UnsafeRawBufferPointer)
    indirect case job(JobRequest)
    case reserve(Reserve)
    case reservation(id: UInt64, Operation.ReservationAction)
    /// The bytes of a valid operation of a rare kind, which is decoded in full when it is done.
    case rare(UnsafeRawBufferPointer)
    case cancel(sequence: UInt64)
    /// - Parameter delay: milliseconds until the tuple returns.
    case release(sequence: UInt64, delay: UInt64)
    case acknowledge
    case keyed(Keyed)

    /// Returns nil if the operation is malformed. This is exactly the case if `Operation.init(from:)` throws or leaves bytes unread, except for
    /// tuples above the limit.
    init?(_ bytes: UnsafeRawBufferPointer) {
        var scan = ByteScan(bytes)
        guard let operation = OperationView.scan(&scan, underKey: false), scan.endedWell else { return nil }
        self = operation
    }

    /// Reads a plain write. Nearly all operations are writes and takes, so these two have faster functions without the enumeration.
    /// - Returns: nil if the operation is of another kind, or malformed.
    static func write(_ bytes: UnsafeRawBufferPointer) -> Write? {
        var scan = ByteScan(bytes)
        guard scan.skips(OperationCode.write) else { return nil }
        let space = scan.text()
        let write = Write(space: space, lease: nil, tuple: scanTuple(&scan))
        return scan.endedWell ? write : nil
    }

    /// Like `write`, for a take.
    static func take(_ bytes: UnsafeRawBufferPointer) -> Take? {
        var scan = ByteScan(bytes)
        guard scan.skips(OperationCode.take) else { return nil }
        let take = scanTake(&scan)
        return scan.endedWell ? take : nil
    }

    private static func scan(_ scan: inout ByteScan, underKey: Bool) -> OperationView? {
        switch OperationCode(rawValue: scan.byte()) {
        case .openSession: return .openSession(timeout: scan.varint())
        case .endSession: return .endSession
        case .expireSessions:
            let count = scan.varint()
            guard count <= UInt64(scan.remaining / 8) else { return nil }
            for _ in 0..<count { _ = scan.word() }
            return .expireSessions
        case .write:
            let space = scan.text()
            return .write(Write(space: space, lease: nil, tuple: scanTuple(&scan)))
        case .writeLeased:
            let space = scan.text()
            let lease = scan.varint()
            return .write(Write(space: space, lease: lease, tuple: scanTuple(&scan)))
        case .renew:
            let space = scan.text()
            let id = scan.word()
            return .renew(Renewal(space: space, id: id, lease: scanTimeout(&scan)))
        case .takeByID:
            let space = scan.text()
            return .takeByID(space: space, id: scan.word())
        case .takeAll:
            let space = scan.text()
            let rest = scan.rest
            var reader = ByteReader(scan.bytes, from: min(scan.offset, scan.bytes.count))
            guard !scan.failed, (try? Page(from: &reader)) != nil else { return nil }
            scan.offset = reader.offset
            EncodedTemplate.check(&scan)
            return .takeAll(TakeAll(space: space, rest: rest))
        case .replace:
            let space = scan.text()
            let id = scan.word()
            return .replace(Replacement(space: space, id: id, tuple: scanTuple(&scan)))
        case .take: return .take(scanTake(&scan))
        case .reserve:
            let space = scan.text()
            let timeout = scanTimeout(&scan)
            let reservation = scan.varint()
            let template = scan.rest
            EncodedTemplate.check(&scan)
            return .reserve(
                Reserve(
                    take: Take(space: space, timeout: timeout, holds: true, template: template),
                    reservation: reservation))
        case .reservation:
            let id = scan.word()
            var reader = ByteReader(scan.bytes, from: min(scan.offset, scan.bytes.count))
            guard !scan.failed, let action = try? Operation.ReservationAction(from: &reader) else { return nil }
            scan.offset = reader.offset
            return .reservation(id: id, action)
        case .setPolicy, .leave, .setToken, .removeToken,
            .raiseLevel, .dropHeld, .clear, .limitMemory,
            .limitDisk, .dropHidden:
            var reader = ByteReader(scan.bytes, from: scan.offset - 1)
            guard (try? Operation(from: &reader)) != nil else { return nil }
            defer { scan.offset = reader.offset }
            return .rare(UnsafeRawBufferPointer(rebasing: scan.bytes[(scan.offset - 1)..<reader.offset]))
        case .statement:
            let bytes = scan.rest
            guard let transaction = Transaction(encoded: bytes, extended: false) else { return nil }
            scan.offset = scan.bytes.count
            return .statement(transaction, bytes: bytes)
        case .extendedStatement:
            let bytes = scan.rest
            guard let transaction = Transaction(encoded: bytes, extended: true), transaction.isExtended else {
                return nil
            }
            scan.offset = scan.bytes.count
            return .statement(transaction, bytes: bytes)
        case .job:
            var reader = ByteReader(scan.bytes, from: scan.offset)
            guard let request = try? JobRequest(from: &reader, asQuery: false) else { return nil }
            scan.offset = reader.offset
            return .job(request)
        case .cancel: return .cancel(sequence: scan.varint())
        case .release: return .release(sequence: scan.varint(), delay: 0)
        case .releaseLater:
            let sequence = scan.varint()
            return .release(sequence: sequence, delay: scan.varint())
        case .acknowledge: return .acknowledge
        case .keyed where !underKey:
            let key = scan.text()
            let digest = scan.prefixed()
            let operation = scan.rest
            guard self.scan(&scan, underKey: true) != nil else { return nil }
            return .keyed(Keyed(key: key, digest: digest, operation: operation))
        case .keyed, nil: return nil
        }
    }

    private static func scanTuple(_ scan: inout ByteScan) -> UnsafeRawBufferPointer {
        let tuple = scan.rest
        if tuple.count <= Limits.tupleBytes { EncodedTuple.check(&scan) } else { scan.offset = scan.bytes.count }
        return tuple
    }

    /// Reads a time-out or lease. Returns nil for `forever`.
    private static func scanTimeout(_ scan: inout ByteScan) -> UInt64? {
        let kind = scan.byte()
        if kind > 1 { scan.fail() }
        return kind == 0 ? scan.varint() : nil
    }

    private static func scanTake(_ scan: inout ByteScan) -> Take {
        let space = scan.text()
        let timeout = scanTimeout(&scan)
        let holds = scan.byte()
        if holds > 1 { scan.fail() }
        let template = scan.rest
        EncodedTemplate.check(&scan)
        return Take(space: space, timeout: timeout, holds: holds == 1, template: template)
    }

    /// Whether the operation may have an idempotency key.
    var isKeyable: Bool {
        switch self {
        case .take(let take): !take.holds
        case .rare(let bytes):
            ![.leave, .raiseLevel, .limitMemory, .limitDisk].contains(OperationCode(of: bytes))
        case .statement(let transaction, _): !transaction.holds
        case .job(let request): !request.needsSession
        case .openSession, .endSession, .expireSessions, .cancel, .release,
            .acknowledge, .keyed:
            false
        default: true
        }
    }
}

extension Operation {
    /// Returns nil unless the bytes are exactly one operation.
    init?(encoded bytes: UnsafeRawBufferPointer) {
        var reader = ByteReader(bytes)
        guard let operation = try? Operation(from: &reader), reader.isAtEnd else { return nil }
        self = operation
    }
}

extension Failure {
    /// Why these bytes are not a valid operation at a feature level.
    static func malformed(_ operation: UnsafeRawBufferPointer, at level: UInt32 = FeatureLevels.highest) -> Failure {
        var reader = ByteReader(operation)
        do {
            _ = try Operation.decode(&reader, at: level)
            try reader.requireEnd("operation")
        } catch {
            return Failure(.malformed, error.description)
        }
        return Failure(.malformed, "malformed operation")
    }
}
