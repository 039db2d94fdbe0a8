extension AccountExport {
    /// Changes the names of all people in the account's lists.
    mutating func mapNames(_ change: (AccountName) -> AccountName) {
        (following, muted, blocked) = (following.map(change), muted.map(change), blocked.map(change))
        followOptions = Dictionary(followOptions.sorted { $0.key < $1.key }.map { (change($0.key), $0.value) }) {
            first, _ in first
        }
        personal.endorsed = personal.endorsed.map(change)
        for index in personal.lists.indices { personal.lists[index].people = personal.lists[index].people.map(change) }
        for index in personal.collections.indices {
            personal.collections[index].people = personal.collections[index].people.map(change)
        }
        for index in personal.notes.indices { personal.notes[index].user = change(personal.notes[index].user) }
    }
}
