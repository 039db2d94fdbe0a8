import BlogModel

/// Whether a block stands between two people. A block hides each from the other, whoever wrote it. The tests differ in
/// whether they exempt moderators, and in whether a blocked instance counts.
package struct Blocks {
    let state: BlogIndex.State

    /// Whether one of two people blocks the other, or the other's instance. This has no exception for moderators.
    package func areApartOrHostBlocked(_ name: AccountName, _ other: AccountName) -> Bool {
        func isBlocked(_ other: AccountName, by name: AccountName) -> Bool {
            guard let number = state.people.number(of: name) else { return false }
            return state.people.blocks(number, other)
                || state.people[number].blockedHosts.contain(other, state.federation)
        }
        return isBlocked(other, by: name) || isBlocked(name, by: other)
    }

    /// Whether one of two users blocks the other. Any program may write that its user follows somebody who blocks them.
    package func isBlocked(_ name: AccountName, _ reader: Reader) -> Bool {
        // People have no number until they do something.
        state.people.number(of: name).map { isBlocked($0, reader, state.people.number(of: reader.name)) }
            ?? state.people.blocks(reader.name, name)
    }

    /// Whether one of the two users blocks the other. Moderators and admins still see the posts of users who block them.
    func isBlocked(_ other: PersonID, _ reader: Reader, _ person: PersonID?) -> Bool {
        guard other != person else { return false }
        if let person, state.people.blocks(person, state.people.name(of: other)) { return true }
        if let person, !state.people[person].blockedHosts.isEmpty,
            state.people[person].blockedHosts.contain(state.people.name(of: other), state.federation)
        {
            return true
        }
        return state.people.blocks(other, reader.name) && !reader.isStaff
    }

    /// Whether one of two users blocks the other, whatever their roles. Blocked instances do not count.
    package func areApart(_ one: AccountName, _ other: AccountName) -> Bool {
        state.people.blocks(one, other) || state.people.blocks(other, one)
    }
}
