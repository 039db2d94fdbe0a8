import Microblog
import TupleSpace

/// Groups the posts of a page. Each post appears once, however many people boosted it, and below the post that it
/// replies to if the page has that, too.
struct PostGroups {
    struct Entry {
        var status: Status
        var boosters: [Account] = []
        // These are of the original post. Each call of `Status.original` copies all of it.
        let id: TupleID
        let author: AccountName
        let parent: TupleID?
        let isParentGone: Bool

        init(_ status: Status) {
            let (id, account, post) = status.original
            self.status = status
            self.id = id
            (author, parent, isParentGone) = (account.name, post.parent?.post, post.isParentGone)
        }
    }

    /// The group with the newest post comes first. Within a group, the oldest post does.
    private(set) var groups: [[Entry]] = []
    /// For each group, the next one that begins with a post by somebody else.
    private var changes: [Int] = []

    init(_ statuses: [Status]) {
        var entries = [TupleID: Entry](minimumCapacity: statuses.count)
        var order: [TupleID] = []
        for status in statuses {
            let entry = Entry(status)
            let id = entry.id
            if entries[id] == nil {
                order.append(id)
                entries[id] = entry
            }
            if case .boost = status.content { entries[id]?.boosters.append(status.account) }
        }
        for id in order {
            guard let newest = entries.removeValue(forKey: id) else { continue }
            var group = [newest]
            // Boosted posts stay separate.
            while let last = group.last, last.boosters.isEmpty, let parent = last.parent,
                let above = entries[parent], above.boosters.isEmpty
            {
                entries[parent] = nil
                group.append(above)
            }
            groups.append(group.reversed())
        }
        changes = groups.indices.map { $0 + 1 }
        for index in groups.indices.dropLast().reversed() where author(of: index) == author(of: index + 1) {
            changes[index] = changes[index + 1]
        }
    }

    private func author(of group: Int) -> AccountName? { groups[group][0].author }

    /// The first post below a group that is by somebody else. Readers go on there who mute or block the author.
    func next(after group: Int, notBy author: AccountName) -> String? {
        var next = group + 1
        if groups.indices.contains(next), self.author(of: next) == author { next = changes[next] }
        return groups.indices.contains(next) ? groups[next][0].id.description : nil
    }

    /// Parent posts that are not on the page.
    var missingParents: [TupleID] {
        groups.compactMap { $0[0].isParentGone ? nil : $0[0].parent }
    }
}
