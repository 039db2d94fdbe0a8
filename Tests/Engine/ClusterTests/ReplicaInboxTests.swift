import Testing

@testable import Cluster

@Suite("The queue to the replica thread")
struct ReplicaInboxTests {
    @Test("both buffers give their memory back after a flood")
    func flood() throws {
        let inbox = try ReplicaInbox()
        var taken: [ReplicaInbox.Message] = []
        for _ in 0..<2 {
            for _ in 0..<5_000 { inbox.post(.takeSnapshot) }
            inbox.takeAll(into: &taken)
            #expect(taken.count == 5_000)
        }
        for _ in 0..<2 {
            inbox.takeAll(into: &taken)
            #expect(taken.capacity <= ReplicaInbox.idleCapacity)
        }
    }
}
