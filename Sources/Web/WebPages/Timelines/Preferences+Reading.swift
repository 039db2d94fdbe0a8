import Microblog

/// A user's preferences hide some posts and notifications on the pages.
extension Preferences {
    var narrowsHome: Bool { hidesBoosts || hidesReplies || !readLanguages.isEmpty }

    /// A user's own posts always stay, and so do posts without a language.
    func showsOnHome(_ status: Status, to reader: AccountName?) -> Bool {
        guard hidesBoosts || hidesReplies || !readLanguages.isEmpty, status.account.name != reader else { return true }
        let (_, author, post) = status.original
        if case .boost = status.content {
            if hidesBoosts { return false }
        } else if hidesReplies, let parent = post.parent?.account.name, parent != author.name, parent != reader {
            return false
        }
        guard !readLanguages.isEmpty, let language = post.details.language else { return true }
        return readLanguages.contains { $0 == language.prefix { $0 != "-" } }
    }

    /// The notifications that the pages count and show.
    var notifications: NotificationSelection {
        var selection = NotificationSelection(for: .page)
        if hidesNewLikes { selection.kinds.remove(.favourite) }
        if hidesNewBoosts { selection.kinds.remove(.boost) }
        if hidesNewFollows { selection.kinds.remove(.follow) }
        return selection
    }
}
