import BlogIndexing
import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

extension BlogDatabase {
    /// - Throws: `invalid` with the rule that a local post breaks.
    func checkForSpam(_ post: Post) async throws(BlogError) {
        guard let reason = index.read({ $0.settings.spam })?.reason(toRefuse: post) else { return }
        await record(post, refusedFor: reason)
        throw BlogError(.invalid, reason.refusal)
    }

    /// Authors whom a local user follows may mention many people, as replies in long threads do.
    package func checkForSpam(remote post: Post) async throws(RefusedPost.Reason) {
        guard let filter = index.read({ $0.settings.spam }),
            let reason = filter.reason(
                toRefuse: post, countsMentions: !index.read { $0.follows.isWanted(post.user) })
        else { return }
        await record(post, refusedFor: reason)
        throw reason
    }

    func record(_ post: Post, refusedFor reason: RefusedPost.Reason) async {
        let isOpen =
            !post.visibility.isClosed && !index.read { $0.topicRules.isPrivate(topic: post.topic.key) }
        let fields = RefusedPost.layout.fields {
            switch $0 {
            case .author: .name(post.user)
            case .reason: .string(reason.stored.name)
            case .detail: reason.stored.detail
            case .excerpt: .string(isOpen ? post.spamExcerpt : "")
            }
        }
        let (space, all) = (BlogSpaces.settings, RefusedPost.template())
        await log.attempt(to: "record a refused post") {
            guard try await readAll(Template(exactly: fields), from: space).isEmpty else { return }
            _ = try await server.write(Tuple(fields), to: space, lease: BlogLimits.refusedPostLifetime.milliseconds)
            // Several servers may trim the list at once, so each takes by age and not by number.
            let newest = Page(limit: BlogLimits.refusedPosts, order: .newest)
            guard try await server.count(all, in: space, consistency: .local).count > BlogLimits.refusedPosts,
                let last = try await server.readAll(all, from: space, page: newest, consistency: .local).tuples.last
            else { return }
            _ = try await server.takeAll(all, from: space, page: Page(limit: Limits.pageTuples, before: last.id))
        }
    }
}
