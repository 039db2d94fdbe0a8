import Raft
import TupleSpace

/// Linearizable reads. They are collected until the end of a pass, and the leader confirms them as one round (ReadIndex, dissertation 6.4). Then they
/// wait until this server has applied the round's index.
struct ReadRounds: Sendable {
    struct Read: Sendable {
        var token: RequestToken
        /// An encoded `Query`.
        var query: [UInt8]
        /// The credential of the client.
        var credential: Credential
        var reader = Requester()
        /// How long a read that finds nothing waits for a tuple.
        var timeout: Timeout
        /// The time by which the read must be confirmed. Otherwise it fails.
        var deadline: MonotonicTime
        /// The index for which the read waited in vain; nil if it was served, or never confirmed.
        var awaited: LogIndex?
        /// If this is not nil, the read stands for a command that this server would refuse now. It is judged again once the read is confirmed.
        var command: DoubtfulCommand?
    }

    /// A class, so that this rare part makes every read only one word larger.
    final class DoubtfulCommand: Sendable {
        let header: CommandHeader
        let operation: [UInt8]

        init(header: CommandHeader, operation: [UInt8]) {
            self.header = header
            self.operation = operation
        }
    }

    /// Reads that wait for the same index. A round keeps its array from the first read to the last answer, so that no read is copied on the way.
    private struct Batch: Sendable {
        var index: LogIndex
        var reads: [Read]
    }

    private var gathered: [Read] = []
    private var rounds: [UInt64: [Read]] = [:]
    /// The best estimate for the size of the next round.
    private var lastRoundSize = 0
    /// The number of the next round. It covers everything that is committed by now.
    private(set) var nextRound: UInt64 = 1
    /// Confirmed reads, in order of arrival.
    private var waiting: [Batch] = []
    /// A lower bound of the indices that reads wait for.
    private var lowestAwaited = LogIndex(.max)
    /// Reads that may wait for a tuple, and whose clients still wait. All other reads are answered soon in any case.
    private var wanted: Set<RequestToken> = []
    /// Whether some collected reads come from a failed round, and may be late.
    private var mayBeOverdue = false
    private(set) var held = Holdings()
    /// The size of doubtful commands.
    private(set) var commandBytes = 0

    var count: Int { held.total.count }
    var hasGathered: Bool { !gathered.isEmpty }
    /// Whether a round is in progress.
    var isAsking: Bool { !rounds.isEmpty }

    mutating func gather(_ read: consuming Read) {
        note(read)
        if gathered.isEmpty { gathered.reserveCapacity(lastRoundSize) }
        gathered.append(read)
    }

    mutating func wait(_ read: Read, for index: LogIndex) {
        note(read)
        enqueue([read], for: index)
    }

    private mutating func note(_ read: Read) {
        held.add(bytes: read.query.count, for: read.reader)
        commandBytes += read.command?.operation.count ?? 0
        if read.timeout != .none { wanted.insert(read.token) }
    }

    private mutating func enqueue(_ reads: [Read], for index: LogIndex) {
        lowestAwaited = min(lowestAwaited, index)
        waiting.append(Batch(index: index, reads: reads))
    }

    /// Makes one round of all collected reads.
    mutating func beginRound() -> UInt64 {
        let round = nextRound
        nextRound += 1
        rounds[round] = gathered
        lastRoundSize = gathered.count
        gathered = []
        return round
    }

    mutating func confirmed(_ confirmed: [(context: UInt64, index: LogIndex)]) {
        for (context, index) in confirmed {
            if let reads = rounds.removeValue(forKey: context), !reads.isEmpty { enqueue(reads, for: index) }
        }
    }

    /// Collects the reads of failed rounds again.
    mutating func failed(_ contexts: [UInt64]) {
        for context in contexts { gathered += rounds.removeValue(forKey: context) ?? [] }
        mayBeOverdue = !gathered.isEmpty
    }

    /// Reads that may be served at this applied index, in order of arrival.
    mutating func ready(at applied: LogIndex) -> [Read] {
        guard lowestAwaited <= applied else { return [] }
        var ready: [Read] = []
        var lowest = LogIndex(.max)
        waiting.removeAll { batch in
            guard batch.index <= applied else {
                lowest = min(lowest, batch.index)
                return false
            }
            if ready.isEmpty { ready = batch.reads } else { ready += batch.reads }
            return true
        }
        lowestAwaited = lowest
        return over(ready)
    }

    mutating func overdue(at lateness: Lateness) -> [Read] {
        let isLate = { (read: Read) in lateness.isLate(read.deadline, read.token) }
        var late = gathered.filter(isLate) + removeWaiting(where: isLate)
        // A leader that can commit nothing neither confirms nor fails a round.
        for round in rounds.keys.sorted() {
            guard let reads = rounds[round], let first = reads.first, first.deadline <= lateness.elsewhere else {
                continue
            }
            late += reads.filter(isLate)
            rounds[round]?.removeAll(where: isLate)
        }
        guard !late.isEmpty else { return [] }
        gathered.removeAll(where: isLate)
        return over(late)
    }

    /// Removes and returns reads that wait for an index.
    mutating func takeWaiting(_ tokens: Set<RequestToken>) -> [Read] {
        over(removeWaiting { tokens.contains($0.token) })
    }

    private mutating func removeWaiting(where isRemoved: (Read) -> Bool) -> [Read] {
        var removed: [Read] = []
        for place in waiting.indices where waiting[place].reads.contains(where: isRemoved) {
            for var read in waiting[place].reads where isRemoved(read) {
                read.awaited = waiting[place].index
                removed.append(read)
            }
            waiting[place].reads.removeAll(where: isRemoved)
        }
        if !removed.isEmpty { waiting.removeAll { $0.reads.isEmpty } }
        return removed
    }

    /// Call this before another round, so that reads do not wait for ever for a leader that confirms nothing.
    mutating func overdueAfterFailedRounds(at lateness: Lateness) -> [Read] {
        guard mayBeOverdue else { return [] }
        mayBeOverdue = false
        return overdue(at: lateness)
    }

    /// Removes finished reads from the counts, and returns those whose clients still wait.
    private mutating func over(_ reads: [Read]) -> [Read] {
        var mayWait = false
        for place in reads.indices {
            held.remove(bytes: reads[place].query.count, for: reads[place].reader)
            commandBytes -= reads[place].command?.operation.count ?? 0
            mayWait = mayWait || reads[place].timeout != .none
        }
        guard mayWait else { return reads }
        return reads.filter { $0.timeout == .none || wanted.remove($0.token) != nil }
    }

    /// Prevents a read from beginning to wait for a tuple after its client has gone.
    mutating func forget(_ token: RequestToken) {
        wanted.remove(token)
    }
}
