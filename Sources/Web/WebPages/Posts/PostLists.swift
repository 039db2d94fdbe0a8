import HTMLTemplates
import Microblog
import TupleSpace

/// Renders posts, alone or as a list. All pages share one cache of rendered posts.
struct PostLists: PagePart {
    let parts: PageParts

    /// Renders posts for a list, each group as HTML.
    func html(
        _ statuses: [Status], back: String, _ viewer: Viewer, in filters: PostFilter.Place?, isOnGroupPage: Bool = false
    ) async throws -> [HTML] {
        let groups = PostGroups(statuses)
        let parents = try await excerptedParents(groups.missingParents, known: statuses, viewer, in: filters)
        return groups.groups.enumerated().map { number, group in
            group.enumerated().map { index, entry in
                var source = PostSource(entry.status, clock, viewer: viewer, in: filters)
                source.surroundings = .init(
                    boosters: entry.boosters.map(PostView.link), hidesParent: index > 0,
                    parent: index > 0 ? nil : entry.parent.flatMap { parents[$0] }, isOnGroupPage: isOnGroupPage)
                let next = groups.next(after: number, notBy: entry.author)
                return parts.renderedPosts.html(
                    of: source, PostFormFields(token: viewer.formToken, back: back, next: next))
            }.joined()
        }
    }

    /// Renders a post that is in no group.
    func html(
        of status: Status, back: String, _ viewer: Viewer, in filters: PostFilter.Place?,
        as place: PostView.Place = .list,
        _ surroundings: PostSource.Surroundings = .init(), highlight: SearchHighlight? = nil
    ) -> HTML {
        var source = PostSource(status, clock, viewer: viewer, in: filters, as: place)
        source.surroundings = surroundings
        return parts.renderedPosts.html(
            of: source, PostFormFields(of: status, as: place, back: back, viewer), highlight: highlight)
    }

    /// Those of the parent posts whose beginning is shown above their replies.
    /// - Parameter known: posts that were already read for this viewer.
    func excerptedParents(_ ids: [TupleID], known: [Status] = [], _ viewer: Viewer, in filters: PostFilter.Place?)
        async throws -> [TupleID: PostSource.Excerpt]
    {
        guard !ids.isEmpty else { return [:] }
        var missing = Set(ids)
        var parents = known.filter { missing.remove($0.id) != nil }
        if !missing.isEmpty { parents += try await timelines.statuses(Array(missing), for: viewer.user?.reader) }
        var (quoted, mutes) = ([TupleID: PostSource.Excerpt](minimumCapacity: parents.count), [AccountName: Bool]())
        for parent in parents {
            // Replies do not quote a post if the reader has a filter for it, or mutes its author.
            if let filters, parent.filter(.hide, in: filters) ?? parent.filter(.warn, in: filters) != nil { continue }
            let author = parent.account.name
            if let user = viewer.user, mutes[author] == nil {
                mutes[author] = relationships.mutes(user.name, author)
            }
            if mutes[author] != true { quoted[parent.id] = .init(of: parent.original.post, viewer.say) }
        }
        return quoted
    }
}

extension PagePart {
    var postLists: PostLists { PostLists(parts: parts) }
}
