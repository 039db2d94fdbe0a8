import Replica
import Synchronization
import TupleSpace

/// Limits the bytes that the replica has sent to the gateways' tasks, and that these have not read yet. Callable from any thread.
final class UnreadBytes: Sendable {
    /// Counts against the limit for as long as it exists.
    final class Ticket: Sendable {
        let reader: Requester
        private let bytes: Int
        private let owner: UnreadBytes

        fileprivate init(_ bytes: Int, _ reader: Requester, _ owner: UnreadBytes) {
            (self.bytes, self.reader, self.owner) = (bytes, reader, owner)
        }

        deinit { owner.held.withLock { $0.remove(bytes: bytes, for: reader) } }
    }

    /// The memory of a ticket and of its place in a queue, so that many small messages are limited, too.
    private static let overhead = 256

    private let held = Mutex(Holdings())
    private let limit: Int

    /// - Parameter limit: by default, one reader has room for all kept events.
    init(limit: Int = 3 * Limits.eventRingBytes) { self.limit = limit }

    /// - Throws: `busy` if the reader has too many unread bytes.
    func hold(_ bytes: Int, for reader: Requester) throws(Failure) -> Ticket {
        let bytes = bytes + Self.overhead
        let refusal = held.withLock { held in
            let refusal = held.refusal(ofBytes: bytes, for: reader, limit: (.max, limit), "unread events and replies")
            if refusal == nil { held.add(bytes: bytes, for: reader) }
            return refusal
        }
        if let refusal { throw refusal }
        return Ticket(bytes, reader, self)
    }
}
