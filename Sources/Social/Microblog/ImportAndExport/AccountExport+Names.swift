extension AccountExport {
    /// Changes the names of all people in the account's lists.
    mutating func mapNames(_ change: (AccountName) -> AccountName) {
        (following, muted, blocked) = (following.map(change), muted.map(change), blocked.map(change))
        followOptions = Dictionary(followOptions.sorted { $0.key < $1.key }.map { (change($0.key), $0.value) }) {
            first, _ in first
        }
        personal.endorsed = personal.endorsed.map(change)
        for place in personal.lists.indices { personal.lists[place].people = personal.lists[place].people.map(change) }
        for place in personal.collections.indices {
            personal.collections[place].people = personal.collections[place].people.map(change)
        }
        for place in personal.notes.indices { personal.notes[place].user = change(personal.notes[place].user) }
    }
}
