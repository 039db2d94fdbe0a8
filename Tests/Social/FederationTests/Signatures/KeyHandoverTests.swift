import TestIDs
import Testing
import TupleSpace

@testable import Federation

@Suite("An instance's progress with a new key")
struct KeyHandoverTests {
    private let actors = (0..<200).map { TupleID(UInt64($0)) }

    /// Sends one batch when it is due, and reads the record back as the next server would.
    private func advance(_ record: inout KeyHandover, refusing refused: Set<TupleID> = []) throws -> [TupleID] {
        let batch = record.batch(of: actors)
        var result = KeyHandover.Result()
        result.actors = batch.map { ($0, !refused.contains($0)) }
        record.finish(result, of: actors, at: record.nextTry)
        record = try #require(KeyHandover(record.fields))
        return batch
    }

    @Test("Each actor from before the key has one turn, at ten a minute")
    func pace() throws {
        var record = KeyHandover(host: "b.example", key: TupleID(100))
        let sent = try (1...4).flatMap { _ in try advance(&record) }
        #expect(sent == Array(actors.prefix(100)))
        #expect(record.state == .done && record.nextTry == 600_000)
    }

    @Test("A refused actor holds up no others, and is tried again")
    func refused() throws {
        var record = KeyHandover(host: "b.example", key: TupleID(100))
        for _ in 1...6 { _ = try advance(&record, refusing: [actors[3]]) }
        #expect(record.state == .refused && record.isConfirmed(actors[99]) && !record.isConfirmed(actors[3]))
        #expect(try advance(&record) == [actors[3]])
        #expect(record.state == .done)
        record.reopen(for: actors[7])
        #expect(record.state == .waiting && record.batch(of: actors) == [actors[7]])
    }

    @Test("A busy instance gets the pause that it asks for, and then one actor")
    func busy() {
        var (record, result) = (KeyHandover(host: "b.example", key: TupleID(100)), KeyHandover.Result())
        result.obstacle = (.waiting, 290_000)
        record.finish(result, of: actors, at: 0)
        #expect(record.nextTry == 290_000 && record.batch(of: actors) == [KeyHandover.instanceActor])
    }
}
