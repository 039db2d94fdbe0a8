import TupleSpace

/// A change of the microblog, for open pages and streams.
package enum BlogChange: Sendable {
    case posted(Post)
    case changed(Post)
    /// A post or boost was removed.
    /// - Parameter readers: the people who could see it.
    case removed(TupleID, by: AccountName, readers: PostReaders)
    case fact(Fact, id: TupleID)
    /// These posts got a preview of their link.
    case previewed([(post: TupleID, author: AccountName)])
    /// An announcement was published, edited or removed.
    case announcement(TupleID)
    /// A user has a new notification. Whether the user wants to see it is checked later: see `NotificationService.notices(causedBy:)`.
    case notified(AccountName, BlogNotification)
    /// A user reported something, or a moderator resolved a report.
    case reported
}

/// The people who may read a post, apart from blocks.
package enum PostReaders: Equatable, Sendable {
    case everybody, members
    case only(Set<AccountName>)

    package func contains(_ member: AccountName) -> Bool {
        if case .only(let names) = self { names.contains(member) } else { true }
    }
}
