import TupleSpace

/// What the deletion of a local account does to a kind of tuple. `AccountService.forget` carries these rules out.
package enum DeletionRule<Column: Sendable>: Sendable {
    /// The tuple never concerns a local account.
    case unaffected
    case keep(because: String)
    /// The tuple goes if one of these columns is the account's name.
    case remove(whereNamedIn: [Column])
    /// The tuple goes if this column is the account's key, which is its name in lower case.
    case removeByKey(in: Column)
    /// This runs before any tuple is removed by another rule, so the index still has the account's posts.
    case custom(CustomDeletion)

    func map<Other>(_ convert: (Column) -> Other) -> DeletionRule<Other> {
        switch self {
        case .unaffected: .unaffected
        case .keep(let reason): .keep(because: reason)
        case .remove(let columns): .remove(whereNamedIn: columns.map(convert))
        case .removeByKey(let column): .removeByKey(in: convert(column))
        case .custom(let deletion): .custom(deletion)
        }
    }
}

/// A deletion that no template can express. A record only names its case, and `AccountService` has the code, so
/// records depend on no service. The raw value describes the rule in the manual.
package enum CustomDeletion: String, Sendable {
    case bookmarks = "goes with `owner`, or the post's author"
    case votes = "goes with `owner`, or the poll's author"
    case postRemains = "goes with `author`, as do the tuples about its post"
    case signIns = "sign-ins go; other entries stay for their year"
    case openReports = "stays until it is resolved; `reporter` becomes a pseudonym"
    case resolvedReports = "goes with `user`; `reporter` becomes a pseudonym"
    case reportedPosts = "stays with its report; `reporter` becomes a pseudonym"
    case undoneActions = "goes with the account that it concerns"
}

/// What a restore from a backup does to a kind of tuple.
package enum RestoreRule: Equatable, Sendable {
    /// The site gets the tuples as the backup has them. Choose this only if they hold nobody's access, consent or protection.
    /// `RestoredChoicesTests` asks for the reason.
    case fromBackup
    /// `LatestState` records these tuples, so that the restore can repeat or report changes from after the backup.
    case fromLatestState
    /// The tuple grants something. It stays only if the site still had it last.
    case ifInLatestState
    /// The tuple restricts something. The site gets those of the backup, and those that it had last.
    case addedFromLatestState
    /// The tuple is a choice that may do either. The site gets those that it had last.
    case replacedFromLatestState
    /// The tuple is changed in place, so its id does not tell its content. It stays only if the site still had it last, and gets its last content.
    /// One from after the backup is added only if its kind restricts something.
    case updatedFromLatestState
    /// The tuple is a refusal if it ends with this value. The site gets the refusals that it had last. Each replaces the tuple whose first
    /// `keyFields` fields are the same.
    case refusalsFromLatestState(endingWith: Value, keyFields: Int)
    /// The tuple works once, or admits whoever knows a code. A restore removes it, and so does the replacement of the site's secrets.
    case dropped
    case custom(String)
}
