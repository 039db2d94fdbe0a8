import ClientProtocol
import TupleSpace

/// A session in the client's loop.
final class SessionState {
    enum Phase {
        case opening
        case open
        /// `endSession` has been sent. The session accepts no more commands.
        case ending
    }

    let timeout: UInt64
    let isDefault: Bool
    var phase = Phase.opening
    var session: ClientSession
    /// Commands that wait until the session is open, or its window has room. The first `head` of them have been removed.
    private var queue: [Request] = []
    private var head = 0
    var keepAliveAt: UInt64 = .max
    /// The time when acknowledgements of held takes need a command of their own.
    var acknowledgeAt: UInt64?
    /// Callers that wait for the end of the session.
    var watchers: [CheckedContinuation<Void, Never>] = []

    init(id: SessionID, timeout: UInt64, isDefault: Bool) {
        self.timeout = timeout
        self.isDefault = isDefault
        session = ClientSession(id)
    }

    var id: SessionID { session.id }

    var hasQueued: Bool { head < queue.count }
    var queuedCount: Int { queue.count - head }

    func tellWatchers() {
        for watcher in watchers { watcher.resume() }
        watchers = []
    }

    func enqueue(_ request: Request) { queue.append(request) }

    func dequeue() -> Request? {
        guard head < queue.count else { return nil }
        let request = queue[head]
        head += 1
        if head == queue.count {
            queue.removeAll(keepingCapacity: true)
            head = 0
        } else if head >= 1_024 {
            queue.removeFirst(head)
            head = 0
        }
        return request
    }

    /// Removes a request from the queue.
    /// - Returns: the request, or nil if the queue does not contain it.
    func removeQueued(id: UInt64) -> Request? {
        guard let index = queue[head...].firstIndex(where: { $0.id == id }) else { return nil }
        return queue.remove(at: index)
    }
}
