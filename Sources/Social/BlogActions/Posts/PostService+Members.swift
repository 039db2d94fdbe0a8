import BlogIndexing
import BlogModel
import BlogStore
import Localization

/// Members-only posts, which only signed-in local users can read, and which never leave the site.
extension PostService {
    /// Whether a draft is for members only if its author does not say. Replies to remote posts are not, because nobody there would get them.
    package func isForMembersByDefault(_ draft: Draft) -> Bool {
        guard !draft.visibility.isClosed else { return false }
        return index.read { state in
            guard state.members.access != .open else { return false }
            let parent = draft.answers.map { state.facts.original(of: $0) }
            return !state.federation.isOn || parent.flatMap(state.author(ofPost:))?.isRemote != true
        }
    }

    /// Makes a draft members-only if its parent is, or if the site is closed. So opening the site later does not publish it.
    func checkMembers(in draft: inout Draft, answering parent: Post?) throws {
        if parent?.isMembersOnly == true || !draft.visibility.isClosed && index.read({ $0.members.access == .closed }) {
            draft.details.isMembersOnly = true
        }
        guard draft.details.isMembersOnly else { return }
        try database.require(.membersOnlyPosts)
        // Imported posts are never sent to anybody.
        guard draft.written == nil else { return }
        try refuseRemote(among: [parent?.user].compactMap { $0 } + mentioned(in: draft.message, draft.details))
    }

    /// Refuses to address remote people in a members-only post. Its author would believe that they got it.
    func refuseRemote(among names: [AccountName]) throws(BlogError) {
        guard let name = names.first(where: \.isRemote), index.read({ $0.federation.isOn }) else { return }
        let handle = index.read { $0.federation.account(named: name)?.handle } ?? name
        throw BlogError(
            .invalid,
            "This post is for members only, so @\(handle) would not get it. Leave them out, or write a post that is not for members only."
        )
    }
}
