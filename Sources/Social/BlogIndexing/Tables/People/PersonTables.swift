import BlogModel

/// The parts of each `BlogIndex.Person` that the index file keeps, by the person's number.
struct PersonTables {
    private let posts = StoredLists()
    private let boosts = StoredLists()
    private let directs = StoredLists()
    private let favourites = StoredLists()
    private let bookmarks = StoredLists()
    private let closedPosts = StoredIDTable<PersonID, Int>()
    private let unpublishedPosts = StoredIDTable<PersonID, Int>()
    let notifications = StoredNotifications()

    /// - Parameter isNew: whether the tables have nothing under this number, so that they need not be read.
    func person(_ name: AccountName, numbered number: PersonID, isNew: Bool) -> BlogIndex.Person {
        func list(_ lists: StoredLists) -> StoredList { isNew ? lists.newList(number) : lists.list(number) }
        return BlogIndex.Person(
            name: name, posts: list(posts), closedPosts: isNew ? 0 : closedPosts[number] ?? 0,
            unpublishedPosts: isNew ? 0 : unpublishedPosts[number] ?? 0, boosts: list(boosts),
            directs: list(directs), favourites: list(favourites), bookmarks: list(bookmarks))
    }

    func countClosedPosts(_ step: Int, of person: PersonID) { closedPosts.add(step, to: person) }
    func countUnpublishedPosts(_ step: Int, of person: PersonID) { unpublishedPosts.add(step, to: person) }
}
