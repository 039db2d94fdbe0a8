import ByteCoding
import ClientProtocol
import TupleSpace
import ZeroMQ

/// The work of the client's only background thread. It owns the connection, the sessions and all unanswered requests.
///
/// Callers put submissions into `inbox`. Each turn of `run` takes them, reads the server's responses, handles the timers, and sends frames.
/// A request stays in `pending` until it is answered or given up. Its id waits in `sendQueue` until the connection takes it, or in
/// `backingOff` if the cluster could not do it yet. After a change of servers, unanswered requests are sent again. A command keeps its
/// session and sequence number, so the cluster executes it only once.
final class ClientLoop {
    let inbox: Inbox
    let settings: ClientSettings
    let context: Context
    let poller = Poller()

    /// The time in milliseconds, read once per turn.
    var now: UInt64
    var isDone = false

    var servers: ServerList
    var connection: Connection?
    /// The number of the current connection, counted from 1.
    var generation: UInt64 = 0
    var connectAt: UInt64 = 0
    /// The time of the next ping on an idle connection.
    var idlePingAt: UInt64 = 0
    /// The leader that this client last changed to, and when.
    var soughtLeader: (id: UInt64, at: UInt64) = (0, 0)
    /// The number of connections in a row without a `welcome`.
    var failedConnections = 0
    /// The number of servers in a row that have finally refused the client.
    var finalRefusals = 0

    var pending: [UInt64: PendingRequest] = [:]
    /// The new ids of requests that were sent again under another id, by the id that their caller knows.
    var renamed: [UInt64: UInt64] = [:]
    var outstandingBytes = 0
    /// Ids of requests to send as soon as the connection takes them, in this order.
    var sendQueue: [UInt64] = []
    /// Ids of requests that wait for their `resendAt`.
    var backingOff: [UInt64] = []
    var frame = ClientFrameWriter(reserving: 1 << 16)
    /// Whether `frame` is complete, and the socket has not taken it yet.
    var isBlocked = false
    /// Ids of queries and subscriptions that the next frame ends at the server.
    var wireCancels: [UInt64] = []

    var sessions: [SessionID: SessionState] = [:]
    var defaultSession: SessionID?
    /// The state of each subscription, by the id of its feed.
    var feeds: [UInt64: PausedOrRunning] = [:]

    var closeAt: UInt64?
    var closers: [CheckedContinuation<Void, Never>] = []
    var reviewAt: UInt64 = 0
    /// The generation of the connection to leave after the current frame; 0 if there is none.
    var leaveAfterFrame: UInt64 = 0
    /// When the client last left a server because it was busy.
    var leftBusyAt: UInt64 = 0
    /// The reason why the client left the last server. Operations that fail without a server report it.
    var lastTrouble = "no server has been tried yet"

    enum PausedOrRunning {
        case running(request: UInt64)
        case paused(Position?)
    }

    init(inbox: Inbox, settings: ClientSettings, servers: ServerList, context: Context) {
        self.inbox = inbox
        self.settings = settings
        self.servers = servers
        self.context = context
        now = MachineClock.monotonicNanoseconds / 1_000_000
    }

    // MARK: The loop

    func run() {
        let wake = poller.add(fileDescriptor: inbox.waker.fileDescriptor)
        var batch: [Submission] = []
        while !isDone {
            do throws(ZeroMQError) {
                try poller.wait(milliseconds: pollMilliseconds())
            } catch {
                // Polling fails only at the end of the process, or if a socket was lost. Stop here instead of spinning.
                leave("\(error)")
                finishClosing()
                break
            }
            now = MachineClock.monotonicNanoseconds / 1_000_000
            if poller.isReadable(wake) {
                inbox.waker.drain()
                inbox.take(into: &batch)
                for submission in batch { handle(submission) }
                batch.removeAll(keepingCapacity: true)
            }
            receive()
            keepTime()
            flush()
        }
        for submission in inbox.close() { refuse(submission) }
    }

    /// The time until the loop has something to do, in milliseconds, unless a socket wakes it.
    private func pollMilliseconds() -> Int {
        if isBlocked { return 2 }
        if connection == nil, isWanted { return Int(clamping: max(1, Int64(connectAt) - Int64(now))) }
        if !backingOff.isEmpty { return 5 }
        if closeAt != nil || connection.map({ !$0.isReady }) == true { return 20 }
        if !pending.isEmpty || !sessions.isEmpty { return 50 }
        return 1_000
    }

    private func keepTime() {
        wakeBackedOff()
        tendConnection()
        guard now >= reviewAt else { return }
        reviewAt = now + 20
        watchSilence()
        reviewPending()
        tendSessions()
        if let closeAt, now >= closeAt || pending.isEmpty { finishClosing() }
    }

    private func wakeBackedOff() {
        guard !backingOff.isEmpty else { return }
        var due: [UInt64] = []
        backingOff.removeAll { id in
            guard let entry = pending[id] else { return true }
            guard entry.resendAt <= now else { return false }
            due.append(id)
            return true
        }
        sendQueue.append(contentsOf: due.sorted())
    }

    /// Finds overdue requests. Looks at all pending ones, so it must not run on every turn.
    private func reviewPending() {
        var overdue: [UInt64] = []
        var cancelAgain: [UInt64] = []
        var unanswered: [UInt64] = []
        for (id, entry) in pending {
            if entry.isOverdue(at: now, timeout: settings.operationTimeout) {
                overdue.append(id)
            } else if entry.sentOn != 0, entry.troubleSince != nil, now >= entry.sentAt + 1_000 {
                pending[id]?.troubleSince = nil
            }
            if entry.sentOn != 0, let limit = entry.answerTimeout(silence: settings.silence),
                now >= max(entry.sentAt, connection?.busyAt ?? 0) + limit
            {
                unanswered.append(id)
            }
            // One `cancel` at a time is enough: the loop repeats it until it has an answer.
            if entry.isCancelled, now >= entry.cancelSentAt + 250, pending[entry.cancelID] == nil {
                cancelAgain.append(id)
            }
        }
        for id in overdue.sorted() { giveUp(id) }
        for id in unanswered.sorted() { sendAgain(id) }
        // The `cancel` may have overtaken its take on the way through the cluster, and found nothing to cancel.
        for id in cancelAgain.sorted() { sendCancel(of: id) }
    }

    // MARK: Ending

    /// Ends the sessions, so that the tuples that they hold return at once. Fails everything else.
    func beginClosing() {
        guard closeAt == nil else { return }
        closeAt = now + 1_000
        for id in pending.keys.sorted() {
            guard let entry = pending[id] else { continue }
            let sent = entry.mayBeDone || entry.sentOn != 0
            finish(
                id, .failure(sent ? Failure(.outcomeUnknown, "this client was closed before the answer came") : .closed)
            )
        }
        for state in sessions.values.sorted(by: { $0.id < $1.id }) {
            while let request = state.dequeue() { complete(request, .failure(.closed)) }
            if state.phase == .open { endSilently(state) }
        }
    }

    private func finishClosing() {
        closeAt = closeAt ?? now
        for state in sessions.values {
            while let request = state.dequeue() { complete(request, .failure(.closed)) }
            state.tellWatchers()
        }
        for id in pending.keys.sorted() { finish(id, .failure(.closed)) }
        for submission in inbox.close() { refuse(submission) }
        disconnect()
        for closer in closers { closer.resume() }
        closers = []
        isDone = true
    }
}
