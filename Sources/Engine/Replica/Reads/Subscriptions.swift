import Raft
import TupleSpace

/// The subscriptions at this server, each with the position up to which it has seen everything. An index finds the subscribers of an event.
struct Subscriptions: Sendable {
    struct Subscription: Sendable {
        var filter: EventFilter
        var space: String
        /// The credential of the subscriber, who gets only events that they may read.
        var credential: Credential
        var reader = Requester()
        /// The position up to which the subscriber has seen everything. If it is not catching up, it may have seen more: see `seen`.
        var position: Position
        /// Whether the subscriber still reads older events from the ring. New events follow later.
        var isCatchingUp: Bool
        var toldAt: MonotonicTime
    }

    private var subscriptions: [RequestToken: Subscription] = [:]
    /// The subscribers that are not catching up.
    private var index = TemplateIndex()
    /// Ascending, so that simulations with the same seed deliver in the same order.
    private(set) var tokens: [RequestToken] = []
    private(set) var held = Holdings()
    /// When idle subscribers were last checked.
    var lookedAt = MonotonicTime.zero
    /// The position up to which events have been delivered to all subscribers that are not catching up.
    var dispatched = Position(index: 0, ordinal: 0)

    var isEmpty: Bool { tokens.isEmpty }
    var count: Int { tokens.count }

    subscript(token: RequestToken) -> Subscription? { subscriptions[token] }

    mutating func told(_ token: RequestToken, at now: MonotonicTime) { subscriptions[token]?.toldAt = now }

    /// Notes that a subscriber has seen everything up to a position.
    mutating func advance(_ token: RequestToken, to position: Position, isCatchingUp: Bool) {
        guard var subscription = subscriptions[token] else { return }
        (subscription.position, subscription.isCatchingUp) = (max(subscription.position, position), isCatchingUp)
        subscriptions[token] = subscription
        if isCatchingUp { index.remove(token.rawValue) } else { index.insert(token.rawValue, subscription.filter) }
    }

    func areConcerned(by news: SpacesWithNews) -> Bool { news.concern(index) }

    mutating func insert(_ token: RequestToken, _ subscription: Subscription) {
        guard subscriptions.updateValue(subscription, forKey: token) == nil else { return }
        tokens.insert(token, at: place(of: token))
        if !subscription.isCatchingUp { index.insert(token.rawValue, subscription.filter) }
        held.add(bytes: subscription.filter.byteCount, for: subscription.reader)
    }

    mutating func end(_ token: RequestToken) {
        guard let subscription = subscriptions.removeValue(forKey: token) else { return }
        tokens.remove(at: place(of: token))
        index.remove(token.rawValue)
        held.remove(bytes: subscription.filter.byteCount, for: subscription.reader)
    }

    /// The index at which the token is, or belongs.
    private func place(of token: RequestToken) -> Int {
        var (low, high) = (0, tokens.count)
        while low < high {
            let middle = (low + high) / 2
            if tokens[middle] < token { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// The subscribers whose filter may match a new event, ascending. This includes those that have seen the event elsewhere.
    func candidates(for event: EventView) -> [RequestToken] { index.candidates(for: event).map(RequestToken.init) }

    /// The position up to which a subscriber has seen everything, including the present delivery.
    func seen(_ subscription: Subscription) -> Position {
        subscription.isCatchingUp ? subscription.position : max(subscription.position, dispatched)
    }

    /// Handles that the state was replaced by another one at this position. All subscribers continue by reading the ring.
    /// - Returns: those that did not do so before.
    @discardableResult
    mutating func restart(at position: Position) -> [(token: RequestToken, reader: Requester)] {
        defer { dispatched = position }
        return tokens.compactMap { token in
            guard let subscription = subscriptions[token], !subscription.isCatchingUp else { return nil }
            advance(token, to: dispatched, isCatchingUp: true)
            return (token, subscription.reader)
        }
    }
}
