import TestIDs
import Testing
import TupleSpace

@testable import Federation

@Suite("Activities that depend on another one")
struct DependentActivityTests {
    private struct Thread: Recipients {
        let length: UInt64

        func hosts(for entry: OutboxEntry) -> Set<String> { ["b.example"] }
        func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool { true }
        func prerequisites(of entry: OutboxEntry) -> [Matter] {
            if entry.action == .move { return [.profile(entry.person)] }
            guard entry.action == .post else { return [entry.matter] }
            return (2...length).contains(entry.object.rawValue) ? [.object(entry.object - 1)] : []
        }
    }

    /// The times at which the parts of a thread, and then one other post, are delivered.
    private func times(ofThreadOf length: UInt64, down: Range<UInt64> = 0..<0) -> [UInt64: UInt64] {
        let entries = (1...length + 1).map {
            OutboxEntry(.post, by: "ada", isByServer: true, id: TupleID($0), object: TupleID($0))
        }
        return times(of: entries, Thread(length: length), down: down)
    }

    /// - Parameter down: the time in which the instance responds with 503.
    private func times(of entries: [OutboxEntry], _ thread: Thread, down: Range<UInt64> = 0..<0) -> [UInt64: UInt64] {
        var (scheduler, times) = (DeliveryScheduler(entries, [], []), [UInt64: UInt64]())
        for now in stride(from: UInt64(1_000), to: 180_000, by: 50) {
            for task in scheduler.begin(at: now, thread) {
                if !down.contains(now) { #expect(times.updateValue(now, forKey: task.entry.id.rawValue) == nil) }
                scheduler.finish(task, .answered(status: down.contains(now) ? 503 : 202), at: now)
            }
        }
        return times
    }

    @Test("wait two seconds after it, however long the thread is", arguments: [3, 80] as [UInt64])
    func pauses(length: UInt64) throws {
        let times = times(ofThreadOf: length)
        for part in 2...length {
            let (earlier, later) = (try #require(times[part - 1]), try #require(times[part]))
            #expect((earlier + 2_000...earlier + 2_500).contains(later), "part \(part)")
        }
    }

    @Test("hold up no other activity")
    func others() { #expect(times(ofThreadOf: 40)[41] ?? .max < 1_200) }

    @Test("wait for it if it has failed")
    func outage() throws {
        let times = times(ofThreadOf: 3, down: 2_000..<4_000)
        #expect(try #require(times[2]) + 2_000 <= #require(times[3]))
    }

    @Test("wait for it even as the first activity after an outage")
    func afterOutage() {
        let entries = [TupleID(1), TupleID(2)].map {
            OutboxEntry(.post, by: "ada", isByServer: true, id: $0, object: $0)
        }
        var host = HostRecord(host: "b.example")
        (host.sent, host.failures, host.silentSince, host.nextTry) = (TupleID(1), 1, 1, 1)
        let parent = LateRecord(host: "b.example", entry: TupleID(1), failures: 0, nextTry: 1)
        var scheduler = DeliveryScheduler(entries, [host], [parent])
        #expect(scheduler.begin(at: 1_000, Thread(length: 2)).map(\.entry.id) == [TupleID(1)])
    }

    @Test(
        "include those that undo or repeat it",
        arguments: [
            [.follow, .undoFollow, .follow], [.block, .undoBlock, .follow], [.like, .undoLike, .like],
            [.boost, .undoBoost, .boost], [.profile, .profile, .move],
        ] as [[OutboxEntry.Action]])
    func sequences(actions: [OutboxEntry.Action]) throws {
        let entries = zip(UInt64(1)..., actions).map { id, action in
            var entry = OutboxEntry(action, by: "ada", isByServer: true, id: TupleID(id), object: TupleID(id))
            entry.to = ["bea@b.example"]
            return entry
        }
        let times = times(of: entries, Thread(length: 2))
        for id: UInt64 in [2, 3] { #expect(try #require(times[id - 1]) + 2_000 <= #require(times[id])) }
    }
}
