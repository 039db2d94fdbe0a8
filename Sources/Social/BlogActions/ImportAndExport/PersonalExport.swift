import BlogModel

/// The lists, filters, notes and other things that a user has arranged, for the export.
package struct PersonalExport: Equatable, Sendable {
    package struct List: Equatable, Sendable {
        package var title: String
        package var replies = UserList.Replies.list
        package var isExclusive = false
        package var people: [AccountName] = []

        package init(
            title: String, replies: UserList.Replies = .list, isExclusive: Bool = false, people: [AccountName] = []
        ) {
            self.title = title
            self.replies = replies
            self.isExclusive = isExclusive
            self.people = people
        }
    }

    package struct Filter: Equatable, Sendable {
        package struct Word: Hashable, Sendable {
            package var text: String
            package var isWhole: Bool

            package init(text: String, isWhole: Bool) {
                self.text = text
                self.isWhole = isWhole
            }
        }

        package var title: String
        package var places: [PostFilter.Place] = []
        package var action = PostFilter.Action.warn
        package var end: WallTime?
        package var words: [Word] = []

        package init(
            title: String, places: [PostFilter.Place] = [], action: PostFilter.Action = .warn, end: WallTime? = nil,
            words: [Word] = []
        ) {
            self.title = title
            self.places = places
            self.action = action
            self.end = end
            self.words = words
        }
    }

    package struct Collection: Equatable, Sendable {
        package var name: String
        package var description = ""
        package var language: String?
        package var topic: String?
        package var isSensitive = false
        package var isDiscoverable = true
        package var people: [AccountName] = []

        package init(name: String) { self.name = name }
    }

    package struct Note: Equatable, Sendable {
        package var user: AccountName
        package var text: String

        package init(user: AccountName, text: String) {
            self.user = user
            self.text = text
        }
    }

    package var lists: [List] = []
    /// These filters do not contain single posts.
    package var filters: [Filter] = []
    package var notes: [Note] = []
    /// The moderators' decisions about the user. An import ignores them.
    package var decisions: [Decision] = []
    /// The post that was pinned first comes first.
    package var pins: [AccountExport.Reference] = []
    package var featuredTopics: [String] = []
    package var endorsed: [AccountName] = []
    /// The instances whose people the user does not want to see.
    package var blockedHosts: [String] = []
    package var collections: [Collection] = []
    package var preferences = Preferences()
    /// Imports ignore the rule, because it would delete posts without a confirmation.
    package var autoDeletion: AutoDeletionRule?

    package init() {}

    /// Adds somebody to the list with this title, which is made if there is none yet.
    package mutating func add(_ name: AccountName, toList title: String) {
        let position = lists.firstIndex { $0.title == title } ?? lists.count
        if position == lists.count { lists.append(List(title: title)) }
        lists[position].people.append(name)
    }
}

extension PersonalExport.Collection {
    package init(_ shown: ShownCollection) {
        let collection = shown.collection
        self.init(name: collection.name)
        description = collection.description
        language = collection.language
        topic = collection.topic
        isSensitive = collection.isSensitive
        isDiscoverable = collection.isDiscoverable
        people = shown.people.map(\.account.name)
    }

    /// The collection without its people.
    package var collection: PeopleCollection {
        var collection = PeopleCollection(name: name)
        collection.description = description
        collection.language = language
        collection.topic = topic
        collection.isSensitive = isSensitive
        collection.isDiscoverable = isDiscoverable
        return collection
    }
}

extension PersonalExport.Filter {
    package init(_ filter: PostFilter) {
        self.init(
            title: filter.title, places: filter.places, action: filter.action, end: filter.end,
            words: filter.words.map { .init(text: $0.text, isWhole: $0.isWhole) })
    }

    package var filter: PostFilter {
        var filter = PostFilter(title: title, places: places)
        filter.action = action
        filter.end = end
        filter.words = words.map { .init($0.text, isWhole: $0.isWhole) }
        return filter
    }
}
