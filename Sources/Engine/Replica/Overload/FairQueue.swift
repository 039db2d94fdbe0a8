import StarlingCollections
import Raft
import TupleSpace

/// The commands of one caller that share a place in a `FairQueue`.
struct Flow: Hashable, Sendable {
    /// A command is small if it has fewer bytes than this, as nearly all posts have.
    static let smallBytes = 4 << 10
    /// The flow of probes. A probe shows that earlier commands are done or lost, so it must overtake none of them.
    static let probes = Flow(user: [], session: SessionID(0), isSmall: false)

    let user: [UInt8]
    /// Tells callers without an account apart. It is nil for a user, so more sessions or tokens give no larger share.
    let session: SessionID?
    /// Small commands have their own flow, because servers write for many people under one name.
    let isSmall: Bool
}

/// A queue in which all flows advance by equal numbers of bytes (self-clocked fair queueing). A caller that sends much delays only itself.
struct FairQueue: Sendable {
    struct Queued: Sendable {
        var key: CommandKey
        var command: [UInt8]
        var flow: Flow
        /// The server whose client waits for the command.
        var sender: NodeID
        var since: MonotonicTime
    }

    private struct QueueEntry: Comparable, Sendable {
        /// The virtual time, in bytes, at which the command would have left if all flows were served at once.
        var finish: UInt64
        var arrival: UInt64
        var queued: Queued

        static func < (a: QueueEntry, b: QueueEntry) -> Bool { (a.finish, a.arrival) < (b.finish, b.arrival) }
        static func == (a: QueueEntry, b: QueueEntry) -> Bool { a.arrival == b.arrival }
    }

    private var queueEntries = Heap<QueueEntry>()
    /// The queued bytes of each flow that has any, and the finish of its last command.
    private var flows: [Flow: (bytes: Int, finish: UInt64)] = [:]
    private var virtualTime: UInt64 = 0
    private var arrivals: UInt64 = 0
    /// No command has been queued since before this time.
    private var oldestSince = MonotonicTime(nanoseconds: .max)
    private(set) var bytes = 0

    var first: Queued? { queueEntries.min?.queued }

    func bytes(of flow: Flow) -> Int { flows[flow]?.bytes ?? 0 }

    /// The most bytes that would leave before a new command of this flow.
    func bytes(aheadOf flow: Flow) -> Int { flow == .probes ? bytes : min(bytes, bytes(of: flow) * flows.count) }

    mutating func append(_ queued: Queued) {
        let known = flows[queued.flow] ?? (0, 0)
        let start = max(virtualTime, queued.flow == .probes ? queueEntries.max?.finish ?? 0 : known.finish)
        let finish = start + UInt64(queued.command.count)
        flows[queued.flow] = (known.bytes + queued.command.count, finish)
        arrivals += 1
        queueEntries.insert(QueueEntry(finish: finish, arrival: arrivals, queued: queued))
        bytes += queued.command.count
        oldestSince = min(oldestSince, queued.since)
    }

    mutating func popFirst() -> Queued? {
        guard let queueEntry = queueEntries.popMin() else { return nil }
        virtualTime = queueEntry.finish
        forget(queueEntry.queued)
        return queueEntry.queued
    }

    /// Removes the commands that have waited for this many nanoseconds, and returns them in order of arrival.
    mutating func removeAll(waiting longest: UInt64, at now: MonotonicTime) -> [Queued] {
        guard bytes > 0, now.since(oldestSince) >= longest else { return [] }
        let all = queueEntries.unordered
        let staying = all.filter { now.since($0.queued.since) < longest }
        let overdue = all.filter { now.since($0.queued.since) >= longest }.sorted { $0.arrival < $1.arrival }
        queueEntries = Heap(staying)
        oldestSince = staying.lazy.map(\.queued.since).min() ?? MonotonicTime(nanoseconds: .max)
        for queueEntry in overdue { forget(queueEntry.queued) }
        return overdue.map(\.queued)
    }

    private mutating func forget(_ queued: Queued) {
        bytes -= queued.command.count
        flows[queued.flow]?.bytes -= queued.command.count
        if flows[queued.flow]?.bytes == 0 { flows[queued.flow] = nil }
    }
}
