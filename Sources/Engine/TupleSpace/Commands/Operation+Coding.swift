import ByteCoding

extension Operation {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .openSession(let timeout):
            writer.write(OperationCode.openSession)
            writer.writeVarint(timeout)
        case .endSession: writer.write(OperationCode.endSession)
        case .expireSessions(let sessions):
            writer.write(OperationCode.expireSessions)
            writer.writeVarint(UInt64(sessions.count))
            for session in sessions { writer.write(session.rawValue) }
        case .raiseLevel(let level):
            writer.write(OperationCode.raiseLevel)
            writer.write(level)
        case .write(let space, let tuple):
            writer.write(OperationCode.write)
            writer.write(space)
            tuple.encode(into: &writer)
        case .writeLeased(let space, let tuple, let lease):
            writer.write(OperationCode.writeLeased)
            writer.write(space)
            writer.writeVarint(lease)
            tuple.encode(into: &writer)
        case .renew(let space, let id, let lease):
            writer.write(OperationCode.renew)
            writer.write(space)
            writer.write(id.rawValue)
            lease.encode(into: &writer)
        case .takeByID(let space, let id):
            writer.write(OperationCode.takeByID)
            writer.write(space)
            writer.write(id.rawValue)
        case .takeAll(let space, let template, let page):
            writer.write(OperationCode.takeAll)
            writer.write(space)
            page.encode(into: &writer)
            template.encode(into: &writer)
        case .replace(let space, let id, let tuple):
            writer.write(OperationCode.replace)
            writer.write(space)
            writer.write(id.rawValue)
            tuple.encode(into: &writer)
        case .take(let space, let template, let timeout, let holds):
            writer.write(OperationCode.take)
            writer.write(space)
            timeout.encode(into: &writer)
            writer.write(holds)
            template.encode(into: &writer)
        case .cancel(let sequence):
            writer.write(OperationCode.cancel)
            writer.writeVarint(sequence)
        case .release(let sequence):
            writer.write(OperationCode.release)
            writer.writeVarint(sequence)
        case .releaseLater(let sequence, let milliseconds):
            writer.write(OperationCode.releaseLater)
            writer.writeVarint(sequence)
            writer.writeVarint(milliseconds)
        case .statement(let transaction):
            writer.write(transaction.isExtended ? OperationCode.extendedStatement : OperationCode.statement)
            transaction.encode(into: &writer)
        case .reserve(let space, let template, let timeout, let reservation):
            writer.write(OperationCode.reserve)
            writer.write(space)
            timeout.encode(into: &writer)
            writer.writeVarint(reservation)
            template.encode(into: &writer)
        case .reservation(let id, let action):
            writer.write(OperationCode.reservation)
            writer.write(id.rawValue)
            action.encode(into: &writer)
        case .leave(let tuples):
            writer.write(OperationCode.leave)
            writer.writeVarint(UInt64(tuples.count))
            for tuple in tuples { tuple.encode(into: &writer) }
        case .setPolicy(let space, let policy):
            writer.write(OperationCode.setPolicy)
            writer.write(space)
            writer.write(policy != nil)
            policy?.encode(into: &writer)
        case .setToken(let token):
            writer.write(OperationCode.setToken)
            token.encode(into: &writer)
        case .removeToken(let digest):
            writer.write(OperationCode.removeToken)
            writer.write(digest.text)
        case .job(let request):
            writer.write(OperationCode.job)
            request.encode(into: &writer)
        case .dropHidden(let user):
            writer.write(OperationCode.dropHidden)
            writer.write(user)
        case .clear(let user):
            writer.write(OperationCode.clear)
            writer.write(user)
        case .limitMemory(let bytes):
            writer.write(OperationCode.limitMemory)
            writer.write(bytes)
        case .limitDisk(let bytes):
            writer.write(OperationCode.limitDisk)
            writer.write(bytes)
        case .dropHeld(let space, let id):
            writer.write(OperationCode.dropHeld)
            writer.write(space)
            writer.write(id.rawValue)
        case .acknowledge: writer.write(OperationCode.acknowledge)
        case .keyed(let key, let digest, let operation):
            writer.write(OperationCode.keyed)
            writer.write(key)
            writer.writePrefixed(digest)
            operation.encode(into: &writer)
        }
    }

    public init(from reader: inout ByteReader) throws(MalformedBytes) {
        self = try Operation.decode(&reader, at: FeatureLevels.highest)
    }

    /// Decodes as the release of a feature level does, with the same errors.
    static func decode(_ reader: inout ByteReader, at level: UInt32, underKey: Bool = false) throws(MalformedBytes)
        -> Operation
    {
        let start = reader.offset
        guard let code = OperationCode(rawValue: try reader.readByte("operation")), code.level <= level else {
            throw MalformedBytes("unknown operation", at: start)
        }
        switch code {
        case .openSession: return .openSession(timeoutMilliseconds: try reader.readVarint("time-out"))
        case .endSession: return .endSession
        case .expireSessions:
            var sessions: [SessionID] = []
            for _ in 0..<(try reader.readCount(of: "sessions", minimumBytes: 8)) {
                sessions.append(SessionID(try reader.readUInt64("session")))
            }
            return .expireSessions(sessions)
        case .raiseLevel: return .raiseLevel(try reader.readUInt32("feature level"))
        case .write:
            return .write(space: try reader.readString("space"), tuple: try Tuple(from: &reader))
        case .take:
            let space = try reader.readString("space")
            let timeout = try Timeout(from: &reader)
            let holds = try reader.readBool("holds")
            return .take(space: space, template: try Template(from: &reader), timeout: timeout, holds: holds)
        case .writeLeased:
            let space = try reader.readString("space")
            let lease = try reader.readVarint("lease")
            return .writeLeased(space: space, tuple: try Tuple(from: &reader), leaseMilliseconds: lease)
        case .renew:
            let space = try reader.readString("space")
            let id = TupleID(try reader.readUInt64("tuple id"))
            return .renew(space: space, id: id, lease: try Timeout(from: &reader))
        case .takeByID:
            let space = try reader.readString("space")
            return .takeByID(space: space, id: TupleID(try reader.readUInt64("tuple id")))
        case .takeAll:
            let space = try reader.readString("space")
            let page = try Page(from: &reader)
            return .takeAll(space: space, template: try Template(from: &reader), page: page)
        case .replace:
            let space = try reader.readString("space")
            let id = TupleID(try reader.readUInt64("tuple id"))
            return .replace(space: space, id: id, tuple: try Tuple(from: &reader))
        case .cancel: return .cancel(sequence: try reader.readVarint("sequence number"))
        case .release: return .release(sequence: try reader.readVarint("sequence number"))
        case .releaseLater:
            let sequence = try reader.readVarint("sequence number")
            return .releaseLater(sequence: sequence, milliseconds: try reader.readVarint("delay"))
        case .statement: return .statement(try Transaction(from: &reader, extended: false))
        case .extendedStatement:
            let transaction = try Transaction(from: &reader, extended: true)
            guard transaction.isExtended else { throw MalformedBytes("a statement with nothing new", at: start) }
            return .statement(transaction)
        case .reserve:
            let space = try reader.readString("space")
            let timeout = try Timeout(from: &reader)
            let reservation = try reader.readVarint("reservation")
            return .reserve(
                space: space, template: try Template(from: &reader), timeout: timeout,
                reservationMilliseconds: reservation)
        case .reservation:
            let id = ReservationID(try reader.readUInt64("reservation"))
            return .reservation(id, try ReservationAction(from: &reader))
        case .leave:
            var tuples: [FailureTuple] = []
            for _ in 0..<(try reader.readCount(of: "failure tuples", minimumBytes: 4)) {
                tuples.append(try FailureTuple(from: &reader))
            }
            return .leave(tuples)
        case .setPolicy:
            let space = try reader.readString("space")
            return .setPolicy(space: space, try reader.readBool("policy") ? try Policy(from: &reader, at: level) : nil)
        case .setToken: return .setToken(try TokenRecord(from: &reader))
        case .removeToken: return .removeToken(try TokenDigest(from: &reader))
        case .job: return .job(try JobRequest(from: &reader, asQuery: false, at: level))
        case .dropHidden: return .dropHidden(user: try reader.readString("user"))
        case .clear: return .clear(user: try reader.readString("user"))
        case .limitMemory: return .limitMemory(try reader.readUInt64("memory limit"))
        case .limitDisk: return .limitDisk(try reader.readUInt64("disk limit"))
        case .dropHeld:
            let space = try reader.readString("space")
            return .dropHeld(space: space, before: TupleID(try reader.readUInt64("tuple id")))
        case .acknowledge: return .acknowledge
        case .keyed:
            guard !underKey else { throw MalformedBytes("an idempotency key under another", at: start) }
            let key = try reader.readString("idempotency key")
            let digest = try reader.readPrefixedArray("digest")
            return .keyed(key: key, digest: digest, try decode(&reader, at: level, underKey: true))
        }
    }
}

extension Operation.ReservationAction {
    private enum Code {
        static let complete: UInt8 = 0
        static let extend: UInt8 = 1
        static let release: UInt8 = 2
    }

    fileprivate func encode(into writer: inout ByteWriter) {
        switch self {
        case .complete: writer.write(Code.complete)
        case .extend(let milliseconds):
            writer.write(Code.extend)
            writer.writeVarint(milliseconds)
        case .release: writer.write(Code.release)
        }
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        switch try reader.readByte("action") {
        case Code.complete: self = .complete
        case Code.extend: self = .extend(milliseconds: try reader.readVarint("reservation"))
        case Code.release: self = .release
        default: throw MalformedBytes("unknown action on a reservation", at: start)
        }
    }
}

extension FailureTuple {
    func encode(into writer: inout ByteWriter) {
        writer.write(space)
        lease.encode(into: &writer)
        tuple.encode(into: &writer)
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        space = try reader.readString("space")
        lease = try Timeout(from: &reader)
        tuple = try Tuple(from: &reader)
    }
}

extension Timeout {
    /// The format is: 0 and a varint of milliseconds, or 1 for `forever`.
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .milliseconds(let milliseconds):
            writer.write(UInt8(0))
            writer.writeVarint(milliseconds)
        case .forever: writer.write(UInt8(1))
        }
    }

    public init(from reader: inout ByteReader) throws(MalformedBytes) {
        self = try reader.readBool("time-out") ? .forever : .milliseconds(try reader.readVarint("time-out"))
    }
}
