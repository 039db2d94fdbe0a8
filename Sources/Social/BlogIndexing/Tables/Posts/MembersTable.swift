import BlogModel
import TupleSpace

/// The site's access, and the members-only posts that timelines show.
///
/// These posts have their own lists, so that visitors learn neither their ids nor the names of their topics.
package final class MembersTable: IndexTable {
    private let ids = StoredLists()
    /// A post's own topic is its first word here.
    let topics = TopicTable()
    @exclusivity(unchecked) private var choice = Latest<SiteAccess>()

    package var posts: StoredList { ids.list() }
    package var access: SiteAccess { choice.value ?? .open }

    func insert(_ post: TupleID, under words: [String]) {
        ids.set(post, isPresent: true)
        for word in words { topics.insert(post, underWord: word) }
    }

    func remove(_ post: TupleID) {
        ids.set(post, isPresent: false)
        topics.remove(wordsOf: post)
    }

    func set(_ new: SiteAccess, _ id: TupleID, isPresent: Bool) {
        choice.apply(new, id, isPresent: isPresent)
    }
}
