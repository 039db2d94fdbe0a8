import Raft
import TupleSpace

/// Reads that found nothing and wait for a tuple. Each sees every later write, even one that a waiting take consumes in the same entry.
struct Watches: Sendable {
    struct Watch: Sendable {
        var space: String
        var template: Template
        /// The credential of the client.
        var credential: Credential
        var deadline: MonotonicTime
    }

    private var index = TemplateIndex()
    private var watches: [RequestToken: Watch] = [:]
    /// A lower bound of all deadlines.
    private(set) var nextDeadline = MonotonicTime(nanoseconds: .max)

    subscript(token: RequestToken) -> Watch? { watches[token] }
    var isEmpty: Bool { watches.isEmpty }
    var count: Int { watches.count }

    func areConcerned(by news: SpacesWithNews) -> Bool { news.concern(index) }

    mutating func insert(_ token: RequestToken, _ watch: Watch) {
        watches[token] = watch
        nextDeadline = min(nextDeadline, watch.deadline)
        index.insert(token.rawValue, EventFilter(space: watch.space, template: watch.template))
    }

    /// - Returns: whether there was such a read.
    @discardableResult
    mutating func forget(_ token: RequestToken) -> Bool {
        guard watches.removeValue(forKey: token) != nil else { return false }
        index.remove(token.rawValue)
        return true
    }

    mutating func setDeadline(of token: RequestToken, _ deadline: MonotonicTime) {
        watches[token]?.deadline = deadline
        nextDeadline = min(nextDeadline, deadline)
    }

    /// The reads whose template matches the event's tuple, in order of arrival. Empty if the event does not make the tuple visible.
    func matches(_ event: EventView) -> [RequestToken] {
        event.kind.makesVisible ? index.matches(event).map(RequestToken.init) : []
    }

    /// Removes these reads, and returns those that were still there.
    mutating func take(_ tokens: [RequestToken]) -> [RequestToken] {
        // Remove the newest first, because the index finds them fastest, and there may be very many.
        tokens.reversed().filter { forget($0) }.reversed()
    }

    mutating func takeExpired(at now: MonotonicTime) -> [RequestToken] {
        guard nextDeadline <= now else { return [] }
        nextDeadline = MonotonicTime(nanoseconds: .max)
        var expired: [RequestToken] = []
        for (token, watch) in watches {
            if watch.deadline <= now { expired.append(token) } else { nextDeadline = min(nextDeadline, watch.deadline) }
        }
        expired.sort()
        for token in expired.reversed() { forget(token) }
        return expired
    }

    /// All reads, in order of arrival.
    var all: [(token: RequestToken, watch: Watch)] {
        watches.keys.sorted().compactMap { token in watches[token].map { (token, $0) } }
    }
}
