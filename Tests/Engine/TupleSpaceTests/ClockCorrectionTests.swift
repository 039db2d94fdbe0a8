import ByteCoding
import Testing

@testable import TupleSpace

@Suite("Tuples have the right time again after a wrong clock")
struct ClockCorrectionTests {
    private static let hour: UInt64 = 3_600_000
    private static let now: UInt64 = 1_700_000_000_000

    /// A machine whose ids are ahead of the time by so much, and that knows it.
    private func corrected(ahead: UInt64 = hour) -> (test: TestMachine, during: TupleID) {
        var test = TestMachine(level: FeatureLevels.clocks)
        test.harness.wallStamp = Self.now + ahead
        let during = test.write("while a wrong clock led")
        test.harness.wallStamp = Self.now
        return (test, during)
    }

    @Test(
        "If it was ahead by seconds, an hour, 400 days or 73 years, new ids ascend and give the right time",
        arguments: [3_000, hour, 400 * 24 * hour, 73 * 365 * 24 * hour])
    func correctsTime(ahead: UInt64) {
        var (test, last) = corrected(ahead: ahead)
        let during = last
        for second in 1...100 as ClosedRange<UInt64> {
            test.harness.wallStamp = Self.now + second * 1_000
            let id = test.write("later")
            #expect(id > last && test.machine.corrections.time(of: id) == Self.now + second * 1_000)
            last = id
        }
        #expect(test.machine.corrections.time(of: during) == Self.now + ahead)
    }

    @Test("Below feature level 7 the time never goes back, as earlier releases have it")
    func earlierLevels() {
        var test = TestMachine(level: FeatureLevels.shares)
        let first = test.write(1)
        test.harness.wallStamp -= Self.hour
        #expect(test.write(2).rawValue == first.rawValue + 1)
        // From then on what ran ahead before is corrected, too.
        test.harness.apply(0, 0, .raiseLevel(FeatureLevels.clocks))
        let id = test.write(3)
        #expect(test.machine.corrections.time(of: id) == test.harness.wallStamp)
    }

    @Test("Clocks that differ by less than a second make no correction")
    func smallDifferences() {
        var test = TestMachine(level: FeatureLevels.clocks)
        for difference in [900, 0, 400, 100] as [UInt64] {
            test.harness.wallStamp = Self.now + difference
            test.write(1)
        }
        #expect(test.machine.corrections == ClockCorrections())
    }

    @Test("Once the real time has caught up with the ids, they need no correction")
    func passesLastID() {
        var (test, _) = corrected()
        test.write(1)
        test.harness.wallStamp = Self.now + 2 * Self.hour
        #expect(test.write(2).milliseconds == Self.now + 2 * Self.hour)
        #expect(test.machine.corrections.ahead == 0)
    }

    @Test("A time maps to the first id written at that time, across corrections")
    func firstID() {
        var (test, during) = corrected()
        var ids: [(id: TupleID, time: UInt64)] = []
        for minute in 1...50 as ClosedRange<UInt64> {
            // Once more it runs ahead, and is corrected.
            let isWrong = (20..<25).contains(minute)
            test.harness.wallStamp = Self.now + minute * 60_000 + (isWrong ? Self.hour : 0)
            let id = test.write(1)
            if !isWrong { ids.append((id, test.harness.wallStamp)) }
        }
        let corrections = test.machine.corrections
        for (id, time) in ids {
            #expect(corrections.firstID(at: time) == id)
            #expect(corrections.firstID(at: time + 1) >= id)
        }
        #expect(corrections.firstID(at: Self.now - 1) < during)
    }

    @Test("A snapshot has the corrections, and one with impossible ones is refused")
    func snapshots() throws {
        let (first, _) = corrected()
        var test = first
        test.write(1)
        let restored = try test.harness.restored()
        #expect(restored.corrections == test.machine.corrections && restored.corrections.ahead > Self.hour)
        #expect(encoded(restored) == encoded(test.machine))
        let last = test.machine.lastTupleID >> 16
        let forged: [[UInt64]] = [
            // More ahead than the time itself; none; behind the last id; twice the same; not in order; cut short.
            [last, last + 1], [last, 0], [last + 2, 1], [last, 5, last, 6], [last, 5, last - 1, 6], [last],
        ]
        for numbers in forged {
            var blocks = SnapshotBlocks(test.machine)
            blocks[.clockCorrections] = bytes { writer in for number in numbers { writer.write(number) } }
            #expect(throws: MalformedBytes.self, "\(numbers)") { try blocks.restored() }
        }
    }

    @Test("Clocks that keep jumping cause a bounded number of corrections, and ids never overflow")
    func flapping() {
        var test = TestMachine(level: FeatureLevels.clocks)
        var chance = SplitMix(seed: 1)
        for _ in 0..<20_000 {
            // Within three weeks.
            test.harness.wallStamp = Self.now + chance.next() >> 33
            test.send(.write(1), session: 2, below: test.sequence)
        }
        #expect((1_000...Limits.clockCorrections).contains(test.machine.corrections.entries.count))
        #expect(test.machine.lastTupleID < 1 << 62)
        #expect((try? test.harness.restored()) != nil)
    }
}
