import ByteCoding

/// The first byte of an encoded operation.
enum OperationCode: UInt8, CaseIterable {
    case openSession = 1
    case endSession = 2
    case expireSessions = 3
    case write = 4
    case take = 5
    case cancel = 6
    case release = 7
    case acknowledge = 8
    case keyed = 9
    case writeLeased = 10
    case renew = 11
    case takeByID = 12
    case takeAll = 13
    case replace = 14
    case statement = 15
    case setPolicy = 16
    case leave = 17
    case setToken = 18
    case removeToken = 19
    case reserve = 20
    case reservation = 21
    case raiseLevel = 22
    case dropHeld = 23
    case clear = 24
    case limitMemory = 25
    case extendedStatement = 26
    case releaseLater = 27
    case limitDisk = 28
    case dropHidden = 29
    case job = 30

    /// Nil if the operation is empty, or no release knows its code.
    init?(of operation: UnsafeRawBufferPointer) { self.init(rawValue: operation.first ?? 0) }

    /// The feature level from which apply knows the operation; 0 if every release does.
    var level: UInt32 {
        switch self {
        case .openSession, .endSession, .expireSessions, .write, .take, .cancel, .release, .acknowledge, .keyed,
            .writeLeased, .renew, .takeByID, .takeAll, .replace, .statement, .setPolicy, .leave, .setToken,
            .removeToken, .reserve, .reservation, .raiseLevel:
            0
        case .dropHeld: FeatureLevels.dropsHeld
        case .clear, .limitMemory: FeatureLevels.memory
        case .extendedStatement, .releaseLater: FeatureLevels.queues
        case .limitDisk: FeatureLevels.disk
        case .dropHidden: FeatureLevels.dropsHidden
        case .job: FeatureLevels.jobs
        }
    }
}

extension ByteWriter {
    @inline(__always)
    mutating func write(_ code: OperationCode) { write(code.rawValue) }
}

extension ByteScan {
    @inline(__always)
    mutating func skips(_ code: OperationCode) -> Bool { skips(code.rawValue) }
}
