import Microblog

/// Writes the lists as Mastodon exports them, so that its importers take them.
extension AccountListFile {
    static let names: KeyValuePairs<String, Kind> = [
        "following_accounts.csv": .following, "lists.csv": .lists, "muted_accounts.csv": .muted,
        "blocked_accounts.csv": .blocked, "blocked_domains.csv": .domains, "bookmarks.csv": .bookmarks,
    ]

    /// - Parameters:
    ///   - handle: the full name of an account, with its host.
    ///   - address: the id by which other instances know a post.
    static func text(
        _ kind: Kind, of export: AccountExport, handle: (AccountName) -> String,
        address: (AccountExport.Reference) -> String
    ) -> String {
        func options(_ name: AccountName) -> FollowOptions { export.followOptions[name] ?? FollowOptions() }
        let rows: [[String]]
        switch kind {
        case .following:
            let people = export.following.map { name -> [String] in
                let options = options(name)
                return [
                    handle(name), "\(!options.hidesBoosts)", "\(options.wantsNotifications)",
                    options.languages.joined(separator: ", "),
                ]
            }
            rows = [[Column.account, .showsBoosts, .notifies, .languages].map(\.header)] + people
        case .muted:
            let people = export.muted.map { [handle($0), "\(!options($0).hearsMuted)"] }
            rows = [[Column.account, .hidesNotifications].map(\.header)] + people
        case .blocked: rows = export.blocked.map { [handle($0)] }
        case .lists: rows = export.personal.lists.flatMap { list in list.people.map { [list.title, handle($0)] } }
        case .bookmarks: rows = export.bookmarks.reversed().map { [address($0)] }
        case .domains: rows = export.personal.blockedHosts.map { [$0] }
        }
        return SeparatedText.csv(rows)
    }
}
