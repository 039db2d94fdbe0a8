import Federation
import RecordCoding
import TupleSpace

/// Numbers people, and keeps their lists.
extension BlogIndex.State {
    /// Whether somebody has liked or boosted a post.
    func hasReacted(_ name: AccountName) -> Bool {
        numbers[name].map { !people[$0].favourites.isEmpty || !people[$0].boosts.isEmpty } ?? false
    }

    func number(of name: AccountName) -> PersonID {
        if let number = numbers[name] { return number }
        let personNumber = facts.names.add(name)
        numbers[name] = personNumber
        let person = personTables.person(name, numbered: personNumber, isNew: true)
        if personNumber.index < people.count { people[personNumber] = person } else { people.append(person) }
        // A user can have followers before this entry exists.
        for follower in (followers[name] ?? [:]).keys {
            if let number = numbers[follower] { people[number].followed.append(personNumber) }
        }
        return personNumber
    }

    /// Adds a post to its author's list, or removes it.
    func list(post: TupleID, by person: PersonID, isPresent: Bool) {
        if people[person].posts.set(post, isPresent: isPresent) { facts.names.use(person, isPresent: isPresent) }
    }

    func countClosedPosts(_ step: Int, of person: PersonID) {
        people[person].closedPosts += step
        personTables.closedPosts.add(step, to: person)
    }

    func hasBookmarked(_ post: TupleID, _ name: AccountName) -> Bool {
        numbers[name].map { hasBookmarked(post, person: $0) } ?? false
    }

    func hasBookmarked(_ post: TupleID, person: PersonID) -> Bool {
        !people[person].bookmarks.isEmpty && bookmarks.contains(post, by: person)
    }

    /// This reads a single property, because copying a whole `Person` is expensive.
    func hasPosts(by name: AccountName) -> Bool { numbers[name].map { !people[$0].posts.isEmpty } ?? false }

    /// Copies the changes of a person's notifications to the stored table.
    func saveNotifications(of person: PersonID) {
        guard let id = people[person].notifications.unsavedFrom else { return }
        people[person].notifications.unsavedFrom = nil
        let growth = personTables.notifications.copy(people[person].notifications, of: person, from: id)
        facts.names.use(person, times: growth)
    }

    func reopenNotifications() {
        let isKnown = people.ids.map { numbers[people[$0].name] == $0 }
        var outdated: Set<PersonID> = []
        let rows = personTables.notifications.rows
        rows.forEach { stored in
            let (person, id) = (stored.key.person, stored.key.id)
            if stored.key.tag == StoredNotifications.pollEnd {
                return people[person].notifications.setPollEnd(WallTime(milliseconds: stored.post.value), of: NotificationID(id.id))
            }
            let row = NotificationList.Row(id: id, post: stored.post, tag: stored.key.tag)
            // A sender without a name has no posts or marks left, so the notification is no longer true. The number will go to somebody else.
            if row.from.index < isKnown.count, isKnown[row.from.index] {
                people[person].notifications.append(row)
            } else {
                outdated.insert(person)
            }
        }
        for person in people.ids { people[person].notifications.unsavedFrom = outdated.contains(person) ? .zero : nil }
    }
}
