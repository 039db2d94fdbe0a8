import Microblog
import Synchronization
import TupleSpace

/// All listeners of the same stream who may see the same posts.
package protocol StreamAudience: Hashable, Sendable {
    /// The member whose personal news the stream has, or nil if it has none.
    var member: AccountName? { get }

    /// Whether the stream can have posts that do not come to its member, as the public timeline does.
    var hasStrangersPosts: Bool { get }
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
        var withStrangersPosts: Set<Audience> = []

        func listeners(of members: some Sequence<AccountName>) -> Listeners {
            var found = Listeners()
            for member in members {
                for audience in audiences[member] ?? [] { found[audience] = listeners[audience] }
            }
            return found
        }
    }

    private let state = Mutex(State())

    package init() {}

    package var all: Listeners { state.withLock { $0.listeners } }

    package var isEmpty: Bool { state.withLock { $0.listeners.isEmpty } }

    package subscript(member: AccountName) -> Listeners {
        state.withLock { $0.listeners(of: CollectionOfOne(member)) }
    }

    /// The listeners of these members, and of all streams that have strangers' posts.
    package func listeners(among members: some Collection<AccountName>) -> Listeners {
        state.withLock { state in
            guard members.count <= state.listeners.count else { return state.listeners }
            var found = state.listeners(of: members)
            for audience in state.withStrangersPosts { found[audience] = state.listeners[audience] }
            return found
        }
    }

    /// The listeners whom a post or boost may concern. The caller must still check who may read it.
    /// - Parameter publisher: the person who wrote or boosted the post.
    package func candidates(for id: TupleID, by publisher: AccountName, in blog: ReadOnlyBlog) -> Listeners {
        // With more names than this, it is quicker to ask every stream.
        let limit = state.withLock { $0.listeners.count - $0.withStrangersPosts.count }
        guard let names = blog.ask({ $0.timelines.candidates(for: id, by: publisher, upTo: limit) }) else { return all }
        return listeners(among: names)
    }

    /// The listeners whom the removal of a post may concern. The caller must still check who could read it.
    package func candidates(among readers: PostReaders) -> Listeners {
        if case .only(let names) = readers { listeners(among: names) } else { all }
    }

    package func add(_ listener: Listener, to audience: Audience) -> Place {
        state.withLock { state in
            state.last += 1
            state.listeners[audience, default: [:]][state.last] = listener
            if let member = audience.member { state.audiences[member, default: []].insert(audience) }
            if audience.hasStrangersPosts { state.withStrangersPosts.insert(audience) }
            return Place(audience: audience, number: state.last)
        }
    }

    package func remove(_ place: Place) {
        state.withLock { state in
            state.listeners[place.audience]?[place.number] = nil
            guard state.listeners[place.audience]?.isEmpty == true else { return }
            state.listeners[place.audience] = nil
            state.withStrangersPosts.remove(place.audience)
            guard let member = place.audience.member else { return }
            state.audiences[member]?.remove(place.audience)
            if state.audiences[member]?.isEmpty == true { state.audiences[member] = nil }
        }
    }
}
