import DequeModule
import Raft

/// The way of short or of long commands to their next stop, which is the log at the leader, and the leader at a follower.
///
/// Commands that do not fit into the window wait in a queue. Nothing has been done with them yet, so they can still be refused.
struct CommandLane: Sendable {
    enum Kind: Int, CaseIterable, Sendable {
        case short, long

        init(ofBytes count: Int) { self = count < LongCommands.length ? .short : .long }
    }

    struct Queued: Sendable {
        var key: CommandKey
        var command: [UInt8]
        /// The server whose client waits for the command.
        var sender: NodeID
        var since: MonotonicTime
    }

    var window = CommandWindow()
    /// The nanoseconds after which a queued command is refused.
    let longestWait: UInt64
    let maximumBytes: Int
    private var queue: Deque<Queued> = []
    private(set) var queuedBytes = 0
    /// When a follower last sent a probe on this lane.
    var probedAt = MonotonicTime.zero

    init(longestWait: UInt64, maximumBytes: Int) { (self.longestWait, self.maximumBytes) = (longestWait, maximumBytes) }

    /// Whether a new command may go on at once.
    func isClear(for count: Int) -> Bool { queuedBytes == 0 && window.hasRoom(for: count) }

    /// Whether the queue is full, or so slow that a new command would wait in vain.
    func isFull(at now: MonotonicTime) -> Bool {
        queuedBytes > maximumBytes || window.time(for: queuedBytes, at: now) > longestWait
    }

    /// Whether the window has room for the first queued command.
    var canAdvance: Bool { queuedBytes > 0 && window.hasRoom(for: queue[0].command.count) }

    func isFirstOverdue(at now: MonotonicTime) -> Bool { queuedBytes > 0 && now.since(queue[0].since) >= longestWait }

    mutating func append(_ queued: Queued) {
        queue.append(queued)
        queuedBytes += queued.command.count
    }

    mutating func popFirst() -> Queued? {
        guard let first = queue.popFirst() else { return nil }
        queuedBytes -= first.command.count
        return first
    }
}
