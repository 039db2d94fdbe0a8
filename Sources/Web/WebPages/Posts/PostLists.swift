import HTMLTemplates
import Microblog
import TupleSpace

/// Renders the posts of a list. All lists share one cache of rendered posts.
final class PostLists: Sendable {
    private let clock: BlogClock
    private let relationships: RelationshipService
    private let timelines: TimelineService
    private let renderedPosts: RenderedPosts

    init(clock: BlogClock, relationships: RelationshipService, timelines: TimelineService, cacheBytes: Int) {
        self.clock = clock
        self.relationships = relationships
        self.timelines = timelines
        renderedPosts = RenderedPosts(byteLimit: cacheBytes)
    }

    /// Renders posts for a list, each group as HTML.
    func html(
        _ statuses: [Status], back: String, _ viewer: Viewer, in filters: PostFilter.Place?
    ) async throws -> [HTML] {
        let groups = PostGroups(statuses)
        let parents = try await excerptedParents(groups.missingParents, viewer, in: filters)
        return groups.groups.enumerated().map { number, group in
            group.enumerated().map { index, entry in
                let (_, author, post) = entry.status.original
                var source = PostSource(entry.status, clock, viewer: viewer, in: filters)
                source.surroundings = .init(
                    boosters: entry.boosters.map(PostView.link), hidesParent: index > 0,
                    parent: index > 0 ? nil : post.parent.flatMap { parents[$0.post] })
                let next = groups.next(after: number, notBy: author.name)
                return renderedPosts.html(of: source, PostFormFields(token: viewer.formToken, back: back, next: next))
            }.joined()
        }
    }

    /// Those of the parent posts whose beginning is shown above their replies.
    func excerptedParents(_ ids: [TupleID], _ viewer: Viewer, in filters: PostFilter.Place?) async throws -> [TupleID:
        PostContent]
    {
        guard !ids.isEmpty else { return [:] }
        let parents = try await timelines.statuses(Array(Set(ids)), for: viewer.user?.reader)
        let quoted = parents.filter { isQuoted($0, to: viewer, in: filters) }
        return Dictionary(quoted.map { ($0.id, $0.original.post) }) { first, _ in first }
    }

    /// Whether replies quote the beginning of this post. They do not if the reader mutes its author, or has a filter
    /// for it.
    private func isQuoted(_ status: Status, to viewer: Viewer, in filters: PostFilter.Place?) -> Bool {
        let actions: [PostFilter.Action] = [.hide, .warn]
        if let filters, actions.contains(where: { status.filter($0, in: filters) != nil }) { return false }
        return viewer.user.map { !relationships.relationship(of: $0.name, to: status.account.name).isMuting }
            ?? true
    }
}
