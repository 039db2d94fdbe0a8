import ByteCoding
import ReferenceModel
import Testing
import TupleSpace

/// The simulator trusts the model's results and its reports of violations, so these tests check them against fixed expectations.
/// `TupleSpaceTests` compares the model with the state machine.
@Suite("The reference model")
struct NaiveModelTests {
    /// A model with one open session, which applies each command as one log entry.
    private struct Run {
        var model = NaiveModel()

        init() { apply(0, .openSession(timeoutMilliseconds: 10_000)) }

        mutating func apply(_ sequence: UInt64, _ operation: Operation) {
            var writer = ByteWriter()
            operation.encode(into: &writer)
            let header = CommandHeader(
                session: SessionID(1), sequence: sequence, acknowledgedBelow: 0, acknowledged: [], caller: "")
            var batch = BatchWriter()
            writer.bytes.withUnsafeBytes { batch.append(header, operation: $0) }
            model.apply(batch.finish(leaseTime: 1_000, wallStamp: 1_700_000_000_000), at: model.index + 1)
        }

        func reply(to sequence: UInt64) -> Reply? {
            model.answers[NaiveModel.CommandName(session: SessionID(1), sequence: sequence)]?.reply
        }

        func taken(by sequence: UInt64) -> Tuple? {
            if case .found(let stored, _)? = reply(to: sequence) { stored.tuple } else { nil }
        }
    }

    private func job(_ number: Int64) -> Tuple { Tuple([.int(number)]) }
    private func write(_ number: Int64) -> Operation { .write(space: "jobs", tuple: job(number)) }
    private func take(timeout: Timeout = .none) -> Operation {
        .take(space: "jobs", template: Template([.any]), timeout: timeout, holds: false)
    }

    @Test("takes return the oldest tuple first, and each tuple once")
    func order() {
        var run = Run()
        for (sequence, operation) in zip(1..., [write(1), write(2), take(), take(), take()]) {
            run.apply(UInt64(sequence), operation)
        }
        #expect(run.taken(by: 3) == job(1))
        #expect(run.taken(by: 4) == job(2))
        #expect(run.reply(to: 5) == .noMatch)
    }

    @Test("a waiting take gets the next write")
    func waiting() {
        var run = Run()
        run.apply(1, take(timeout: .forever))
        #expect(run.reply(to: 1) == nil)
        run.apply(2, write(1))
        #expect(run.taken(by: 1) == job(1))
    }

    @Test("a retried write is applied once, but the same tuple under a new sequence number is reported as a duplicate")
    func duplicates() {
        var run = Run()
        run.apply(1, write(1))
        run.apply(1, write(1))
        #expect(run.model.events.count == 1)
        #expect(run.model.writtenTwice == nil)
        run.apply(2, write(1))
        #expect(run.model.writtenTwice == job(1))
    }
}
