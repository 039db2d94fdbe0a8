import Raft
import TupleSpace

/// Reads that found nothing and wait for a tuple. Each sees every later write, even one that a waiting take consumes in the same entry.
struct Watches: Sendable {
    struct Watch: Sendable {
        var read: ReadRounds.Read
        var filter: EventFilter
        var deadline: MonotonicTime
        /// The position up to which the read has seen everything, while it is in the `Backlog`.
        var behindAt: Position?

        fileprivate var byteCount: Int { read.query.count + filter.byteCount }
    }

    static let never = MonotonicTime(nanoseconds: .max)

    private(set) var held = Holdings()
    /// The reads that are not behind.
    private var index = TemplateIndex()
    private var watches: [RequestToken: Watch] = [:]
    /// A lower bound of all deadlines.
    private(set) var nextDeadline = Watches.never

    subscript(token: RequestToken) -> Watch? { watches[token] }
    var isEmpty: Bool { watches.isEmpty }
    var count: Int { watches.count }

    func areConcerned(by news: SpacesWithNews) -> Bool { news.concern(index) }

    mutating func insert(_ token: RequestToken, _ watch: Watch) {
        watches[token] = watch
        nextDeadline = min(nextDeadline, watch.deadline)
        index.insert(token.rawValue, watch.filter)
        held.add(bytes: watch.byteCount, for: watch.read.reader)
    }

    /// - Returns: whether there was such a read.
    @discardableResult
    mutating func forget(_ token: RequestToken) -> Bool {
        guard let watch = watches.removeValue(forKey: token) else { return false }
        held.remove(bytes: watch.byteCount, for: watch.read.reader)
        index.remove(token.rawValue)
        return true
    }

    mutating func setDeadline(of token: RequestToken, _ deadline: MonotonicTime) {
        watches[token]?.deadline = deadline
        nextDeadline = min(nextDeadline, deadline)
    }

    /// - Parameter position: nil if the read has caught up.
    mutating func setBehind(_ token: RequestToken, at position: Position?) {
        guard let filter = watches[token]?.filter else { return }
        watches[token]?.behindAt = position
        if position == nil { index.insert(token.rawValue, filter) } else { index.remove(token.rawValue) }
    }

    /// The reads whose template may match the event's tuple, in order of arrival. Empty if the event does not make the tuple visible.
    func candidates(for event: EventView) -> [RequestToken] {
        event.kind.makesVisible ? index.candidates(for: event).map(RequestToken.init) : []
    }

    /// - Parameter grace: the further milliseconds that a read gets if it is behind.
    mutating func takeExpired(at now: MonotonicTime, grace: UInt64) -> [Watch] {
        guard nextDeadline <= now else { return [] }
        nextDeadline = Watches.never
        var expired: [Watch] = []
        for watch in watches.values {
            if watch.deadline <= now, watch.behindAt == nil || watch.deadline.advanced(byMilliseconds: grace) <= now {
                expired.append(watch)
            } else {
                nextDeadline = min(nextDeadline, watch.deadline)
            }
        }
        for watch in expired { forget(watch.read.token) }
        return expired.sorted { $0.read.token < $1.read.token }
    }

    /// All reads, in order of arrival.
    var all: [Watch] { watches.keys.sorted().compactMap { watches[$0] } }
}
