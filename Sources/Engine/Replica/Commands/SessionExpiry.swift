import Raft
import TupleSpace

/// When the leader last heard of each session. This is not replicated: a new leader grants every session its full time-out, and the log has only
/// their ends.
struct SessionExpiry: Sendable {
    private var heard: [SessionID: (at: MonotonicTime, timeoutMilliseconds: UInt64)] = [:]

    mutating func begin(_ sessions: [(id: SessionID, timeoutMilliseconds: UInt64)], at now: MonotonicTime) {
        heard.removeAll(keepingCapacity: true)
        for session in sessions { heard[session.id] = (now, session.timeoutMilliseconds) }
    }

    mutating func stop() {
        heard.removeAll()
    }

    mutating func opened(_ id: SessionID, timeoutMilliseconds: UInt64, at now: MonotonicTime) {
        heard[id] = (now, timeoutMilliseconds)
    }

    mutating func ended(_ id: SessionID) {
        heard[id] = nil
    }

    mutating func hear(_ id: SessionID, at now: MonotonicTime) {
        heard[id]?.at = now
    }

    /// The sessions that were silent for their full time-out, ascending, at most `limit`. They are returned again only after another time-out, by
    /// which the entry that ends them should be committed.
    mutating func expired(at now: MonotonicTime, limit: Int) -> [SessionID] {
        let due = heard.filter { now.since($0.value.at) / 1_000_000 >= $0.value.timeoutMilliseconds }.keys.sorted()
        let named = due.prefix(limit)
        for id in named { heard[id]?.at = now }
        return Array(named)
    }
}
