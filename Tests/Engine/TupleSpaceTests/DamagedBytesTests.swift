import ByteCoding
import Testing

@testable import TupleSpace

@Suite("Damaged bytes")
struct DamagedBytesTests {
    @Test("Damage to a batch's frame changes only the index and the digest")
    func malformedBatch() {
        var harness = Harness(sessions: 1)
        let before = harness.machine
        harness.apply([2, 0, 0])
        #expect(harness.machine.appliedIndex == before.appliedIndex + 1)
        #expect(harness.machine.leaseTime == before.leaseTime)
        #expect(harness.machine.digest != before.digest)
    }

    @Test("A malformed operation gets an error reply, also when it is repeated")
    func malformedOperation() {
        var harness = Harness(sessions: 1)
        for _ in 1...2 {
            var batch = BatchWriter()
            let header = CommandHeader(session: SessionID(1), sequence: 1)
            [UInt8(99)].withUnsafeBytes { batch.append(header, operation: $0) }
            let answers = harness.apply(batch.finish(leaseTime: 0, wallStamp: 0))
            guard case .failed(let failure)? = answers.first?.reply else {
                Issue.record("no failure")
                return
            }
            #expect(failure.code == .malformed)
        }
    }
}
