import Raft
import TupleSpace

/// The subscriptions at this server, each with the position up to which it has seen everything. An index finds the subscribers of an event.
struct Subscriptions: Sendable {
    struct Subscription: Sendable {
        var filter: EventFilter
        var space: String
        /// The credential of the subscriber, who gets only events that they may read.
        var credential: Credential
        /// The position up to which the subscriber has seen everything. If it is not catching up, it may have seen more: see `seen`.
        var position: Position
        /// Whether the subscriber still reads older events from the ring. New events follow later.
        var isCatchingUp: Bool
        var toldAt: MonotonicTime
    }

    private var subscriptions: [RequestToken: Subscription] = [:]
    private var index = TemplateIndex()
    /// Ascending, so that simulations with the same seed deliver in the same order.
    private(set) var tokens: [RequestToken] = []
    /// The subscribers that read older events from the ring.
    private var catchingUp: Set<RequestToken> = []
    /// When idle subscribers were last checked.
    var lookedAt = MonotonicTime.zero
    /// The position up to which events have been delivered to all subscribers that are not catching up.
    var dispatched = Position(index: 0, ordinal: 0)

    var isEmpty: Bool { tokens.isEmpty }
    var areCatchingUp: Bool { !catchingUp.isEmpty }
    var tokensCatchingUp: [RequestToken] { catchingUp.sorted() }
    var count: Int { tokens.count }

    subscript(token: RequestToken) -> Subscription? {
        get { subscriptions[token] }
        set {
            guard let newValue, subscriptions[token] != nil else { return }
            subscriptions[token] = newValue
            if newValue.isCatchingUp { catchingUp.insert(token) } else { catchingUp.remove(token) }
        }
    }

    func areConcerned(by news: SpacesWithNews) -> Bool { news.concern(index) }

    mutating func insert(_ token: RequestToken, _ subscription: Subscription) {
        guard subscriptions.updateValue(subscription, forKey: token) == nil else { return }
        tokens.insert(token, at: place(of: token))
        index.insert(token.rawValue, subscription.filter)
        if subscription.isCatchingUp { catchingUp.insert(token) }
    }

    mutating func end(_ token: RequestToken) {
        guard subscriptions.removeValue(forKey: token) != nil else { return }
        tokens.remove(at: place(of: token))
        index.remove(token.rawValue)
        catchingUp.remove(token)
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

    /// The subscribers whose filter matches an event, ascending. This includes those that are catching up, or have seen the event elsewhere.
    func matches(_ event: EventView) -> [RequestToken] { index.matches(event).map(RequestToken.init) }

    /// Whether to deliver a new event to a subscriber now. Not if it will read the event from the ring later, or has seen it at another server.
    func isNews(_ position: Position, for token: RequestToken) -> Bool {
        subscriptions[token].map { !$0.isCatchingUp && position > $0.position } ?? false
    }

    /// The position up to which a subscriber has seen everything, including the present delivery.
    func seen(_ subscription: Subscription) -> Position {
        subscription.isCatchingUp ? subscription.position : max(subscription.position, dispatched)
    }

    /// Handles that the state was replaced by another one at this position. All subscribers continue by reading the ring.
    mutating func restart(at position: Position) {
        for token in tokens {
            guard var subscription = subscriptions[token] else { continue }
            subscription.position = seen(subscription)
            subscription.isCatchingUp = true
            subscriptions[token] = subscription
        }
        catchingUp = Set(tokens)
        dispatched = position
    }
}
