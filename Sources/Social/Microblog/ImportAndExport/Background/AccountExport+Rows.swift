/// Converts between an export and its entries about single people and posts.
extension AccountExport {
    mutating func removeRows(where isRemoved: (ImportRow) -> Bool) {
        let options = followOptions
        func removes(_ kind: ImportRow.Kind, _ name: AccountName, _ detail: String = "") -> Bool {
            var row = ImportRow(kind, name.plain.text, detail: detail)
            if let all = options[name], kind == .follow {
                row.options = all
                (row.options.hearsMuted, row.options.mutedUntil) = (false, nil)
            } else if let all = options[name], kind == .mute {
                (row.options.hearsMuted, row.options.mutedUntil) = (all.hearsMuted, all.mutedUntil)
            }
            return isRemoved(row)
        }
        blocked = blocked.filter { !removes(.block, $0) }
        muted = muted.filter { !removes(.mute, $0) }
        following = following.filter { !removes(.follow, $0) }
        for (position, list) in personal.lists.enumerated() {
            personal.lists[position].people = list.people.filter { !removes(.list, $0, list.title) }
        }
        personal.notes = personal.notes.filter { !removes(.note, $0.user, $0.text) }
        personal.endorsed = personal.endorsed.filter { !removes(.recommendation, $0) }
        // An id with an author may be another site's, and a row could not tell.
        bookmarks = bookmarks.filter {
            $0.user != "" && !$0.id.hasPrefix("https://") || !isRemoved(ImportRow(.bookmark, $0.id))
        }
    }

    package mutating func add(_ row: ImportRow) {
        let name = AccountName(row.address)
        switch row.kind {
        case .block: blocked.append(name)
        case .mute: muted.append(name)
        case .follow: following.append(name)
        case .list: personal.add(name, toList: row.detail)
        case .note: personal.notes.append(.init(user: name, text: row.detail))
        case .recommendation: personal.endorsed.append(name)
        case .bookmark: bookmarks.append(.init(id: row.address, user: ""))
        case .other: return
        }
        if row.options != FollowOptions() {
            followOptions[name] = row.options.adding(followOptions[name] ?? row.options)
        }
    }
}
