import BlogModel
import TupleSpace

/// Decides which link of a post gets a preview, and whether the post shows it.
package struct PreviewCards {
    let state: BlogIndex.State

    /// The first link that leads to another site.
    func previewedLink(among addresses: [Substring]) -> PreviewedLink? {
        for address in addresses {
            guard let link = PreviewedLink(address) else { continue }
            if !state.settings.servedAddresses.contains(where: { PreviewedLink.host(of: $0.address) == link.host }) {
                return link
            }
        }
        return nil
    }

    /// The preview that a post shows; nil if it has none.
    func card(of post: TupleID) -> PreviewCard? {
        guard let link = state.previews.link(of: post),
            let (id, card) = state.previews.entry(for: link).map({ ($0.id, $0.card) }),
            !card.title.isEmpty, makesPreviews, !isQuote(post)
        else { return nil }
        return shown(card, id)
    }

    /// Whether the post quotes another one, whose address may be the post's first link. That preview would show the quoted post to everybody, also
    /// after its author has withdrawn it. So quotes have none.
    package func isQuote(_ post: TupleID) -> Bool { state.quoted(by: post) != nil }

    package func hasCard(of link: String) -> Bool {
        PreviewedLink(link[...]).flatMap { state.previews.entry(for: $0.digest) }.map { !$0.card.title.isEmpty }
            ?? false
    }

    /// Whether a new post may get a preview within seconds.
    func awaitsCard(_ post: TupleID) -> Bool {
        guard let link = state.previews.link(of: post), state.previews.entry(for: link) == nil, maySendLink(of: post)
        else { return false }
        return state.clock.time(of: post) + .seconds(20) > state.clock.now
    }

    /// The card with its picture.
    /// - Parameter id: the id of the card's tuple.
    package func shown(_ card: PreviewCard, _ id: TupleID) -> PreviewCard {
        guard let record = state.media[id] else { return card }
        var shown = card
        let picture = AttachedPicture(
            id: id, description: card.pictureDescription, width: record.width, height: record.height)
        shown.picture = state.pictureAccess.shown(preview: picture)
        return shown
    }

    /// Whether the page to which this post links may be fetched. Links in direct posts and private topics can be secrets, and imported posts may be
    /// thousands. Remote strangers must not make this site fetch pages.
    private func maySendLink(of post: TupleID) -> Bool {
        guard makesPreviews, !isQuote(post), let header = state.posts[post],
            state.federation.posts[post] == nil || state.follows.isWanted(state.people.name(of: header.author)),
            state.limited[post].map({ $0.visibility != .direct && !$0.isBackfilled }) ?? true
        else { return false }
        return state.topicRights.isEmpty
            || !state.topicRules.isPrivate(topic: state.limited[post]?.topic ?? state.topics.key(of: header.topic))
    }

    /// Whether the preview of a post's link has to be made.
    package func lacksPreview(_ post: TupleID, _ link: PreviewedLink) -> Bool {
        state.previews.link(of: post) == link.digest && maySendLink(of: post) && lacksPreview(link)
    }

    /// Whether the preview of a link is missing or old.
    package func lacksPreview(_ link: PreviewedLink) -> Bool {
        guard let id = state.previews.entry(for: link.digest)?.id else { return true }
        return state.clock.time(of: id) + PreviewCard.refreshInterval < state.clock.now
    }

    package var makesPreviews: Bool {
        PreviewChoice.makesPreviews(state.previews.choice.value, at: state.settings.servedAddresses.lazy.map(\.address))
    }
}
