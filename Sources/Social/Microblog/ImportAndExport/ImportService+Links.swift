import BlogIndexing
import BlogStore
import Federation
import Localization
import TupleSpace

/// Links imported posts to the posts that they reply to or quote.
extension ImportService {
    /// The draft of a post, without its links.
    func draft(_ post: AccountExport.Post) -> Draft {
        var draft = Draft(message: post.message, topic: post.topic, inReplyTo: nil)
        draft.details = post.details
        // No file widens the site's usual audience. A message names its own readers, who may be remote.
        draft.choice = post.choice.keptOnSite(
            if: post.visibility != .direct && index.read { $0.members.access != .open })
        draft.isTopicFinal = true
        draft.isStored = true
        if !post.audience.isEmpty { draft.decided = Audience(post.visibility).naming(post.audience) }
        draft.quotePolicy = post.quotePolicy
        // A post with a time notifies nobody, so set one even if the file has none.
        draft.written = post.time ?? clock.now
        return draft
    }

    /// Writes a post with its links, and reports those that cannot be made.
    /// - Parameters:
    ///   - ids: the ids of posts that are here, by their ids in the file.
    ///   - write: called again without the links, if a post is gone, is hidden from the user, or takes no replies.
    func linking<Done>(
        _ draft: Draft, like post: AccountExport.Post, _ ids: [String: TupleID], _ leftOut: inout SkippedItems,
        _ write: (Draft) async throws -> Done
    ) async throws -> Done {
        var linked = draft
        linked.inReplyTo = post.answers.flatMap { ids[$0.id] ?? localPost($0) }
        if let quoted = post.quotes, let id = ids[quoted.id] { quote(id, knownAs: quoted.id, in: &linked) }
        let done: Done
        do {
            done = try await write(linked)
        } catch let problem as BlogError
            where [.notFound, .notAllowed].contains(problem.kind) && (linked.inReplyTo != nil || linked.quoted != nil)
        {
            linked = draft
            done = try await write(draft)
        }
        if post.answers != nil, linked.inReplyTo == nil { leftOut.add("Links from replies to posts that are not here") }
        if post.quotes != nil, linked.quoted == nil { leftOut.add("Quoted posts, whose addresses stay as text") }
        return done
    }

    /// A post of this site, which may belong to another person.
    private func localPost(_ post: AccountExport.Reference) -> TupleID? {
        if case .post(let id)? = federation.ownAddress?.target(of: post.id) { return id }
        return TupleID(post.id).flatMap { id in index.read { $0.author(ofPost: id) } == post.user ? id : nil }
    }

    /// Puts the new address of a quoted post in place of the old one, which has the same last segment as its old id.
    private func quote(_ id: TupleID, knownAs former: String, in draft: inout Draft) {
        guard let address = federation.ownAddress?.description ?? site.knownAddresses.last else { return }
        draft.quoted = QuotedAddress(id, url: "\(address)/posts/\(id)")
        let (words, old) = QuotedAddress.divide(draft.message)
        guard old.split(separator: "/").last == former.split(separator: "/").last else { return }
        draft.message = String(words.drop { $0 == "\n" })
    }
}
