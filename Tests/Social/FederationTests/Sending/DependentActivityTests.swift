import Testing

@testable import Federation

@Suite("Activities that depend on a post")
struct DependentActivityTests {
    private struct Thread: Recipients {
        let length: UInt64

        func hosts(for entry: OutboxEntry) -> Set<String> { ["b.example"] }
        func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool { true }
        func prerequisites(of entry: OutboxEntry) -> [UInt64] {
            (2...length).contains(entry.object) ? [entry.object - 1] : []
        }
    }

    /// The times at which the parts of a thread, and then one other post, are delivered.
    private func times(ofThreadOf length: UInt64) -> [UInt64: UInt64] {
        let entries = (1...length + 1).map { OutboxEntry(.post, by: "ada", isByServer: true, id: $0, object: $0) }
        var (scheduler, times) = (DeliveryScheduler(entries, [], []), [UInt64: UInt64]())
        for now in stride(from: UInt64(1_000), to: 120_000, by: 50) {
            for task in scheduler.begin(at: now, Thread(length: length)) {
                #expect(times.updateValue(now, forKey: task.entry.object) == nil)
                scheduler.finish(task, .answered(status: 202), at: now)
            }
        }
        return times
    }

    @Test("wait two seconds after it, however long the thread is", arguments: [3, 40] as [UInt64])
    func pauses(length: UInt64) throws {
        let times = times(ofThreadOf: length)
        for part in 2...length {
            let (earlier, later) = (try #require(times[part - 1]), try #require(times[part]))
            #expect((earlier + 2_000...earlier + 2_500).contains(later), "part \(part)")
        }
    }

    @Test("hold up no other activity")
    func others() { #expect(times(ofThreadOf: 10)[11] ?? .max < 1_200) }
}
