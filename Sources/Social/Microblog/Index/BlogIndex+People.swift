import TupleSpace

/// The parts of each `BlogIndex.Person` that the index file keeps, by the person's number.
struct PersonTables {
    let posts = StoredLists()
    let boosts = StoredLists()
    let directs = StoredLists()
    let favourites = StoredLists()
    let bookmarks = StoredLists()
    let closedPosts = StoredIDTable<Int>()
    let notifications = StoredNotifications()

    /// - Parameter isNew: whether the tables have nothing under this number, so that they need not be read.
    func person(_ name: AccountName, numbered number: Int32, isNew: Bool) -> BlogIndex.Person {
        let key = UInt64(number)
        func list(_ lists: StoredLists) -> StoredList { isNew ? lists.newList(key) : lists.list(key) }
        return BlogIndex.Person(
            name: name, posts: list(posts), closedPosts: isNew ? 0 : closedPosts[key] ?? 0, boosts: list(boosts),
            directs: list(directs), favourites: list(favourites), bookmarks: list(bookmarks))
    }
}

extension BlogIndex.State {
    mutating func number(of name: AccountName) -> Int {
        if let number = numbers[name] { return Int(number) }
        let personNumber = facts.names.add(name)
        numbers[name] = personNumber
        let person = personTables.person(name, numbered: personNumber, isNew: true)
        if personNumber < people.count { people[Int(personNumber)] = person } else { people.append(person) }
        // A user can have followers before this entry exists.
        for follower in (followers[name] ?? [:]).keys {
            if let number = numbers[follower] { people[Int(number)].followed.append(personNumber) }
        }
        return Int(personNumber)
    }

    func person(_ name: AccountName) -> BlogIndex.Person? { numbers[name].map { people[Int($0)] } }

    /// Adds a post to its author's list, or removes it.
    mutating func list(post: UInt64, by person: Int32, isPresent: Bool) {
        if people[Int(person)].posts.set(post, isPresent: isPresent) { facts.names.use(person, isPresent: isPresent) }
    }

    mutating func countClosedPosts(_ step: Int, of person: Int32) {
        people[Int(person)].closedPosts += step
        personTables.closedPosts.add(step, to: UInt64(person))
    }

    func hasBookmarked(_ post: UInt64, _ name: AccountName) -> Bool {
        numbers[name].map { hasBookmarked(post, person: Int($0)) } ?? false
    }

    func hasBookmarked(_ post: UInt64, person: Int) -> Bool {
        !people[person].bookmarks.isEmpty && bookmarks.contains(post, by: Int32(person))
    }
}
