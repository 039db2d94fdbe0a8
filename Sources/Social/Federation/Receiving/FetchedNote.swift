/// A note that was fetched from its own instance, with its author.
package struct FetchedNote: Sendable {
    package var note: Note
    package var author: RemotePerson
    /// Whether a relay offered the note.
    package var isRelayed = false

    package init(_ note: Note, by author: RemotePerson) {
        self.note = note
        self.author = author
    }
}

/// The new account of an actor who has moved.
package enum Successor: Sendable {
    /// The user name of a local user.
    case local(String)
    case remote(RemotePerson)
}

/// A report from another instance (`Flag`). It does not say who complained.
package struct RemoteReport: Sendable {
    /// The user names of the reported local users.
    package var people: [String]
    package var posts: [KnownPost]
    package var comment: String

    package init(people: [String], posts: [KnownPost], comment: String) {
        self.people = people
        self.posts = posts
        self.comment = comment
    }
}
