import TupleSpace

/// The parts of each `BlogIndex.Person` that the index file keeps, by the person's number.
struct PersonTables {
    let posts = StoredLists()
    let boosts = StoredLists()
    let directs = StoredLists()
    let favourites = StoredLists()
    let bookmarks = StoredLists()
    let closedPosts = StoredIDTable<PersonID, Int>()
    let notifications = StoredNotifications()

    /// - Parameter isNew: whether the tables have nothing under this number, so that they need not be read.
    func person(_ name: AccountName, numbered number: PersonID, isNew: Bool) -> BlogIndex.Person {
        func list(_ lists: StoredLists) -> StoredList { isNew ? lists.newList(number) : lists.list(number) }
        return BlogIndex.Person(
            name: name, posts: list(posts), closedPosts: isNew ? 0 : closedPosts[number] ?? 0, boosts: list(boosts),
            directs: list(directs), favourites: list(favourites), bookmarks: list(bookmarks))
    }
}

extension BlogIndex.State {
    mutating func number(of name: AccountName) -> PersonID {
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

    func person(_ name: AccountName) -> BlogIndex.Person? { numbers[name].map { people[$0] } }

    /// Adds a post to its author's list, or removes it.
    mutating func list(post: TupleID, by person: PersonID, isPresent: Bool) {
        if people[person].posts.set(post, isPresent: isPresent) { facts.names.use(person, isPresent: isPresent) }
    }

    mutating func countClosedPosts(_ step: Int, of person: PersonID) {
        people[person].closedPosts += step
        personTables.closedPosts.add(step, to: person)
    }

    func hasBookmarked(_ post: TupleID, _ name: AccountName) -> Bool {
        numbers[name].map { hasBookmarked(post, person: $0) } ?? false
    }

    func hasBookmarked(_ post: TupleID, person: PersonID) -> Bool {
        !people[person].bookmarks.isEmpty && bookmarks.contains(post, by: person)
    }
}
