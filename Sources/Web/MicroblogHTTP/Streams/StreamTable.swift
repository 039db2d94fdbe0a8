import Microblog
import Synchronization

/// All listeners of the same stream who may see the same posts.
package protocol StreamAudience: Hashable, Sendable {
    /// The member whose personal news the stream has, or nil if it has none.
    var member: AccountName? { get }
}

/// The listeners of open streams. A member's are found without a look at the others.
package final class StreamTable<Audience: StreamAudience, Listener: Sendable>: Sendable {
    package typealias Listeners = [Audience: [UInt64: Listener]]

    /// Identifies a listener, so that it can be removed.
    package struct Place: Sendable {
        fileprivate var audience: Audience
        fileprivate var number: UInt64
    }

    private struct State {
        var last: UInt64 = 0
        var listeners: Listeners = [:]
        var audiences: [AccountName: Set<Audience>] = [:]
    }

    private let state = Mutex(State())

    package init() {}

    package var all: Listeners { state.withLock { $0.listeners } }

    package var isEmpty: Bool { state.withLock { $0.listeners.isEmpty } }

    package subscript(member: AccountName) -> Listeners {
        state.withLock { state in
            var found = Listeners()
            for audience in state.audiences[member] ?? [] { found[audience] = state.listeners[audience] }
            return found
        }
    }

    package func add(_ listener: Listener, to audience: Audience) -> Place {
        state.withLock { state in
            state.last += 1
            state.listeners[audience, default: [:]][state.last] = listener
            if let member = audience.member { state.audiences[member, default: []].insert(audience) }
            return Place(audience: audience, number: state.last)
        }
    }

    package func remove(_ place: Place) {
        state.withLock { state in
            state.listeners[place.audience]?[place.number] = nil
            guard state.listeners[place.audience]?.isEmpty == true else { return }
            state.listeners[place.audience] = nil
            guard let member = place.audience.member else { return }
            state.audiences[member]?.remove(place.audience)
            if state.audiences[member]?.isEmpty == true { state.audiences[member] = nil }
        }
    }
}
