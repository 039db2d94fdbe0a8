import BlogModel
import TupleSpace

/// Keeps in `Person.muted` only the mutes whose end has not come. It removes no tuple, so a wrong clock deletes no mute.
struct MuteIndexer {
    let state: BlogIndex.State

    func change(mute other: AccountName, _ id: TupleID, by user: AccountName, isPresent: Bool) {
        update(.init(user: user, other: other)) { state.people.change(mute: other, id, by: $0, isPresent: isPresent) }
    }

    /// Compares a mute with its end, which is in the user's `FollowOptions`.
    /// - Parameter change: runs first, while the person has the mute whether or not it has ended.
    func update(_ key: TimedMutes.Key, change: (PersonID) -> Void = { _ in }) {
        guard let person = state.people.number(of: key.user) else { return }
        let wasMuted = state.people.mutes(person, key.other)
        defer { if state.people.mutes(person, key.other) != wasMuted { state.knownConversations.forget([key.user]) } }
        if let former = state.timedMutes.remove(key) { state.people.set(mute: key.other, former.id, by: person) }
        change(person)
        // The options keep the end of an earlier mute, which does not apply to a tuple that a program has written since.
        guard let end = state.personal.followOptions(of: key.user, about: key.other)?.mutedUntil,
            let id = state.people[person].muted[key.other], state.clock.time(of: id) < end
        else { return }
        let hasEnded = end <= state.clock.now
        state.timedMutes.add(.init(id: id, end: end, hasEnded: hasEnded), key)
        if hasEnded { state.people.set(mute: key.other, nil, by: person) }
    }
}

extension BlogIndex {
    /// Call this every second: no event comes when a mute's end does.
    package func endMutes() {
        let outdated = read { $0.timedMutes.outdated(at: clock.now) }
        // A change would have to wait for readers of the disk.
        guard !outdated.isEmpty else { return }
        revise { state in
            for key in outdated { MuteIndexer(state: state).update(key) }
        }
    }
}
