import Raft
import StarlingCollections
import TupleSpace

/// An entry that may take long, and the state to apply it to, on any thread.
package final class EntryToApply: Sendable {
    package final class Result: Sendable {
        let index: LogIndex
        let machine: StateMachine
        let applied: Applied

        init(index: LogIndex, machine: StateMachine, applied: Applied) {
            self.index = index
            self.machine = machine
            self.applied = applied
        }
    }

    private let entry: Entry
    private let machine: StateMachine

    init(_ entry: Entry, to machine: StateMachine) {
        self.entry = entry
        self.machine = machine
    }

    /// This may take long.
    package func apply() -> Result {
        var (machine, applied) = (machine, Applied())
        entry.payload.withUnsafeBytes { machine.apply($0, at: entry.index.rawValue, into: &applied) }
        return Result(index: entry.index, machine: machine, applied: applied)
    }
}

/// Another thread applies long entries, to a copy of the state. Later entries wait, and the state here must not change. But consensus goes on, so
/// that no leader is lost, and reads are answered that do not need the entry.
extension Replica {
    /// A read of the tuple file takes as long as applying this many bytes, if the disk is slow.
    private static let bytesPerRead = 1 << 10
    /// Many entries go to the other thread only as a precaution, and are quicker than this. They extend no time limit.
    private static let shortestHoldUp: UInt64 = 10_000_000
    private static let longestAllowance: UInt64 = 60_000_000_000

    /// The nanoseconds by which long entries extend the time limits of the requests that wait for them.
    var longEntryAllowance: UInt64 {
        guard let (since, until) = applying.holdUp, applying.apart != nil || now < until else { return 0 }
        return min(now.since(since), Self.longestAllowance)
    }

    /// - Returns: whether another thread applies the entry.
    mutating func leavesToAnotherThread(_ entry: Entry) -> Bool {
        guard entry.kind == .command, let limit = settings.tupleFile?.readsPerEntry else {
            return false
        }
        if let reads = machine.fileReads(of: entry.payload, atMost: limit) {
            applying.bytesInPass += reads * Self.bytesPerRead
            return false
        }
        if applying.holdUp.map({ now >= $0.until }) ?? true { applying.holdUp = (now, now) }
        (applying.apart, applying.apartSince) = (entry.index, now)
        counters.longEntries += 1
        effects.entryToApply = EntryToApply(entry, to: machine)
        return true
    }

    /// Handles the result of `effects.entryToApply`.
    package mutating func applied(_ result: EntryToApply.Result) {
        // A snapshot from the leader may have replaced the entry.
        guard applying.apart == result.index, let entry = applying.entries.popFirst() else { return }
        applying.apart = nil
        if now.since(applying.apartSince) >= Self.shortestHoldUp {
            applying.holdUp?.until = now.advanced(byMilliseconds: settings.answerTimeoutMilliseconds)
        }
        if isLeader { confirmProposed(through: entry.index) }
        machine = result.machine
        applied = result.applied
        applying.offsetInEntry = entry.payload.count
        publishApplied(of: entry)
        reportMilestone()
        announceCommit()
        serveReads()
        // Otherwise a series of long entries would keep the move waiting.
        advanceMove()
        considerSnapshot()
    }
}
