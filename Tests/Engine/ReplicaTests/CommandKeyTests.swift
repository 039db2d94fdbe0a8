import Testing
import TupleSpace

@testable import Replica

@Suite struct CommandKeyTests {
    /// A hash table uses only the lowest bits of a hash.
    @Test("Keys that differ only in their highest bits spread over a hash table", arguments: [0, 48])
    func spread(shift: UInt64) {
        var slots = Set<Int>()
        for session in 1...64 as ClosedRange<UInt64> {
            for sequence in 1...64 as ClosedRange<UInt64> {
                let key = CommandKey(session: SessionID(session << shift), sequence: sequence << shift)
                slots.insert(key._rawHashValue(seed: 1) & 0xFFFF)
            }
        }
        // Random hashes would fill about 3,970 slots.
        #expect(slots.count > 3_800)
    }
}
