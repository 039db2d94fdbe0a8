import ByteCoding
import TupleSpace

/// A state machine with one client, which acknowledges every reply.
struct Driver {
    var machine = StateMachine()
    /// Whether the client acknowledges replies. It must not while takes wait, because an acknowledgement would abandon them.
    var acknowledges = true
    private(set) var applied = Applied()
    private var writer = BatchWriter()
    private var session: UInt64 = 0
    private var sequence: UInt64 = 0
    private var stamp: UInt64 = 1_700_000_000_000

    init(level: UInt32) {
        apply(command(Self.encode(.raiseLevel(level))))
        openSession()
    }

    mutating func openSession() {
        session += 1
        sequence = 0
        apply(command(Self.encode(.openSession(timeoutMilliseconds: 60_000))))
        sequence = 0
    }

    static func encode(_ operation: Operation) -> [UInt8] {
        var writer = ByteWriter()
        operation.encode(into: &writer)
        return writer.bytes
    }

    mutating func command(_ operation: [UInt8]) -> [UInt8] { batch([operation]) }

    mutating func batch(_ operations: [[UInt8]]) -> [UInt8] {
        stamp += 1
        let floor = acknowledges ? sequence + 1 : 0
        for operation in operations {
            sequence += 1
            let header = CommandHeader(
                session: SessionID(session), sequence: sequence, acknowledgedBelow: floor, caller: "bench")
            operation.withUnsafeBytes { writer.append(header, operation: $0) }
        }
        return writer.finish(leaseTime: stamp, wallStamp: stamp)
    }

    mutating func apply(_ batch: [UInt8]) {
        applied.reset()
        batch.withUnsafeBytes { machine.apply($0, at: machine.appliedIndex + 1, into: &applied) }
    }
}
