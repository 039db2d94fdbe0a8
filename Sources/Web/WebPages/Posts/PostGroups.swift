import Microblog
import TupleSpace

/// Groups the posts of a page. Each post appears once, where it first came into the list. A reply joins its parent only if nothing is between them.
///
/// If a later boost or reply moved a post, it could move past the place of a reader, who would then miss it.
struct PostGroups {
    struct Entry {
        var status: Status
        var boosters: [Account] = []
        // These are of the original post.
        let id: TupleID
        let author: AccountName
        let parent: TupleID?
        let isParentGone: Bool

        init(_ status: Status) {
            self.status = status
            id = status.originalID
            (author, parent, isParentGone) = (status.author.name, status.parentID, status.readerState[.isParentGone])
        }
    }

    /// The group with the newest post comes first. Within a group, the oldest post does.
    private(set) var groups: [[Entry]] = []
    /// For each group, the next one that begins with a post by somebody else.
    private var changes: [Int] = []

    init(_ statuses: [Status]) {
        var entries: [Entry] = []
        entries.reserveCapacity(statuses.count)
        var places = [TupleID: Int](minimumCapacity: statuses.count)
        for status in statuses.reversed() {
            let entry = Entry(status)
            let place = places[entry.id] ?? entries.count
            if place == entries.count {
                places[entry.id] = place
                entries.append(entry)
            }
            if case .boost = status.content { entries[place].boosters.insert(status.account, at: 0) }
        }
        for place in entries.indices {
            // Boosted posts stay separate.
            if place > 0, entries[place].parent == entries[place - 1].id,
                entries[place].boosters.isEmpty, entries[place - 1].boosters.isEmpty
            {
                groups[groups.count - 1].append(entries[place])
            } else {
                groups.append([entries[place]])
            }
        }
        groups.reverse()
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

    /// Parent posts that do not stand above their replies.
    var missingParents: [TupleID] {
        groups.compactMap { $0[0].isParentGone ? nil : $0[0].parent }
    }
}
