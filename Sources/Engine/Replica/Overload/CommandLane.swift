import Raft

/// The way of short or of long commands to their next stop, which is the log at the leader, and the leader at a follower.
///
/// Commands that do not fit into the window wait in a queue. Nothing has been done with them yet, so they can still be refused.
struct CommandLane: Sendable {
    enum Kind: Int, CaseIterable, Sendable {
        case short, long

        init(ofBytes count: Int) { self = count < LongCommands.length ? .short : .long }
    }

    /// A caller counts as heavy if more bytes than these are queued for it.
    private static let lightBytes = 2 * Flow.smallBytes

    var window = CommandWindow()
    var queue = FairQueue()
    /// The nanoseconds after which a queued command is refused.
    var longestWait = UInt64.max
    let maximumBytes: Int
    /// When a follower last sent a probe on this lane.
    var probedAt = MonotonicTime.zero
    /// Whether only callers who send little may go on, so that a follower can catch up.
    var pausesHeavyCallers = false

    init(maximumBytes: Int) { self.maximumBytes = maximumBytes }

    /// Whether a new command may go on at once.
    func isClear(for count: Int) -> Bool { queue.bytes == 0 && !pausesHeavyCallers && window.hasRoom(for: count) }

    /// Whether a new command may use the window's reserve. Otherwise it would wait until the flights of a heavier caller have ended.
    func hasReserve(for count: Int, of flow: Flow) -> Bool {
        flow.isSmall && queue.bytes(of: flow) == 0 && window.hasReserve(for: count, of: flow)
    }

    /// Whether the flow has used up its share of the queue, or of the time that a command may wait.
    func isFull(for flow: Flow, at now: MonotonicTime) -> Bool {
        let ahead = queue.bytes(aheadOf: flow)
        // Callers without an account can make up any number of flows. They must not take the first place of each user.
        if queue.bytes > 2 * maximumBytes, ahead > 0 || flow.session != nil { return true }
        return ahead > maximumBytes || window.time(for: ahead, at: now) > longestWait
    }

    /// Whether the first queued command may go on.
    var canAdvance: Bool {
        guard queue.bytes > 0, let first = queue.first else { return false }
        guard pausesHeavyCallers else { return window.hasRoom(for: first.command.count) }
        // With the whole window, a steady flood of short commands would never wait, and so never count as heavy.
        return queue.bytes(of: first.flow) <= Self.lightBytes
            && window.hasRoom(for: first.command.count, within: CommandWindow.leastRoom)
    }
}
