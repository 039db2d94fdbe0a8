import Raft
import Testing

/// Followers learn what is committed at once where a client waits for it there; else with the next entries, or a millisecond later.
@Suite("Telling what is committed")
struct CommitTellingTests {
    /// The leader's disk has the entry at once.
    private func propose(_ bench: inout Bench, isAwaitedByPeer: Bool) throws -> LogIndex {
        var effects = Effects()
        let place = try bench.node.propose([1], isAwaitedByPeer: isAwaitedByPeer, into: &effects)
        if let write = effects.write { bench.step(.stored(write.sequence)) }
        return place.index
    }

    /// The peers to which the last step announced this commit index.
    private func told(_ bench: Bench, _ commit: LogIndex) -> [UInt64] {
        bench.last.messages.compactMap { message in
            guard case .appendRequest(let request) = message.body, request.commit >= commit else { return nil }
            return message.to.rawValue
        }.sorted()
    }

    private func tick(_ bench: inout Bench, _ microseconds: UInt64) {
        bench.step(.tick(MonotonicTime(nanoseconds: 3_000_000_000 + microseconds * 1_000)))
    }

    @Test("A commit is announced at once if a client of another server waits, and otherwise after a millisecond")
    func timeout() throws {
        var bench = Bench.leader()
        let awaited = try propose(&bench, isAwaitedByPeer: true)
        bench.hearAnswer(.accepted(match: awaited), from: 2, term: 2)
        #expect(bench.node.commit == awaited)
        #expect(told(bench, awaited) == [2, 3])

        let unawaited = try propose(&bench, isAwaitedByPeer: false)
        bench.hearAnswer(.accepted(match: unawaited), from: 2, term: 2)
        #expect(bench.node.commit == unawaited)
        #expect(told(bench, unawaited) == [] && bench.node.owesCommit)
        tick(&bench, 500)
        #expect(told(bench, unawaited) == [])
        tick(&bench, 1_000)
        #expect(told(bench, unawaited) == [2, 3] && !bench.node.owesCommit)
    }

    @Test("A follower with a full pipeline still learns the commit index, however fast the others commit")
    func fullWindow() throws {
        var bench = Bench.leader {
            $0.maximumInflightRequests = 2
            $0.maximumRequestBytes = 1
        }
        var toldAt: [Int] = []
        for number in 1...20 {
            let index = try propose(&bench, isAwaitedByPeer: false)
            bench.hearAnswer(.accepted(match: index), from: 2, term: 2)
            #expect(bench.node.commit == index)
            tick(&bench, UInt64(number) * 400)
            if told(bench, LogIndex(4)).contains(3) { toldAt.append(number) }
        }
        // After 8 ms.
        #expect(toldAt.count >= 4, "told at \(toldAt)")
    }
}
