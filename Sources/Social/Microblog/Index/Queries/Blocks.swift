import Federation
import TupleSpace

/// Whether a block stands between two people. A block hides each from the other, whoever wrote it. The tests differ in
/// whether they exempt moderators, and in whether a blocked instance counts.
struct Blocks {
    let state: BlogIndex.State

    /// Whether one of two people blocks the other. This has no exception for moderators.
    func separate(_ name: AccountName, _ other: AccountName) -> Bool {
        func isBlocked(_ other: AccountName, by name: AccountName) -> Bool {
            guard let number = state.numbers[name] else { return false }
            return state.people[number].blocked[other] != nil || state.people[number].blockedHosts.contain(other, state.federation)
        }
        return isBlocked(other, by: name) || isBlocked(name, by: other)
    }

    /// Whether one of two users blocks the other. Any program may write that its user follows somebody who blocks them.
    func isBlocked(_ name: AccountName, _ reader: Reader) -> Bool {
        // People have no number until they do something.
        state.numbers[name].map { isBlocked($0, reader, state.numbers[reader.name]) }
            ?? (state.person(reader.name)?.blocked[name] != nil)
    }

    /// Whether one of the two users blocks the other. Moderators and admins still see the posts of users who block them.
    func isBlocked(_ other: PersonID, _ reader: Reader, _ person: PersonID?) -> Bool {
        guard other != person else { return false }
        if let person, state.people[person].blocked[state.people[other].name] != nil { return true }
        if let person, !state.people[person].blockedHosts.isEmpty,
            state.people[person].blockedHosts.contain(state.people[other].name, state.federation)
        {
            return true
        }
        return state.people[other].blocked[reader.name] != nil && !reader.isStaff
    }

    /// Whether one of two users blocks the other, whatever their roles.
    func areApart(_ one: AccountName, _ other: AccountName) -> Bool {
        [(one, other), (other, one)].contains { name, blocked in
            state.numbers[name].map { state.people[$0].blocked[blocked] != nil } ?? false
        }
    }
}
