import HTTPMessages
import Synchronization
import Testing
import TupleSpace

@testable import TupleAPI

@Suite("The blocks of an event stream")
struct EventQueueTests {
    private final class Text: Sendable {
        let written = Mutex("")
    }

    private struct Writer: ResponseBodyWriter {
        let text: Text
        func write(_ buffer: [UInt8]) async throws {
            text.written.withLock { $0 += String(decoding: buffer, as: UTF8.self) }
        }
    }

    @Test("A heartbeat queued after events does not move the client's position back")
    func heartbeatBehindEvents() async throws {
        let queue = EventQueue(startingAt: Position(index: 5, ordinal: 0))
        let event = Event(
            position: Position(index: 9, ordinal: 0), kind: .write, space: "s",
            tuple: StoredTuple(id: TupleID(1), tuple: Tuple([.int(1)])), caller: "")
        queue.offer(EventBatch(events: [event], position: Position(index: 9, ordinal: 3)))
        queue.offerHeartbeat()
        queue.fail(CancellationError())
        let text = Text()
        let writer = Writer(text: text)
        try await queue.drain(into: writer)
        let ids = text.written.withLock { $0 }.split(separator: "\n").filter { $0.hasPrefix("id: ") }
        #expect(ids == ["id: 9.0", "id: 9.3"])
    }
}
