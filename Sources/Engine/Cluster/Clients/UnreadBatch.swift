import Replica
import TupleSpace

/// Events on their way to a gateway's subscriber, who decodes them. The replica thread serves everybody.
struct UnreadBatch: Sendable {
    typealias Stream = AsyncThrowingStream<UnreadBatch, any Error>

    let delivery: ReplicaEffects.EventDelivery
    let ticket: UnreadBytes.Ticket

    /// Only one task at a time reads a stream, which makes this safe.
    private final class Cursor: @unchecked Sendable {
        var batches: Stream.Iterator
        /// The subscriber has this batch until it asks for the next one.
        var current: UnreadBatch?

        init(_ stream: Stream) { batches = stream.makeAsyncIterator() }
    }

    static func decoding(_ stream: Stream) -> EventStream {
        let cursor = Cursor(stream)
        return EventStream(unfolding: {
            cursor.current = nil
            cursor.current = try await cursor.batches.next()
            return cursor.current?.delivery.batch
        })
    }
}
