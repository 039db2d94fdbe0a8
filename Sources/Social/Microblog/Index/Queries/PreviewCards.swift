import TupleSpace

/// Previews of the pages to which posts link.
extension BlogIndex.State {
    /// The first link that leads to another site.
    func previewedLink(among addresses: [Substring]) -> PreviewedLink? {
        for address in addresses {
            guard let link = PreviewedLink(address) else { continue }
            if !settings.addresses.values.contains(where: { PreviewedLink.host(of: $0.address) == link.host }) {
                return link
            }
        }
        return nil
    }

    mutating func change(_ card: PreviewCard, _ id: TupleID, isPresent: Bool) -> BlogChange? {
        let posts = previews.set(card, id, isPresent: isPresent)
        let known = posts.compactMap { post in author(ofPost: post).map { (post: post, author: $0) } }
        return known.isEmpty || !makesPreviews ? nil : .previewed(known)
    }

    /// The preview that a post shows; nil if it has none.
    func card(of post: TupleID) -> PreviewCard? {
        guard let link = previews.links[post], let (id, card) = previews.cards[link].map({ ($0.id, $0.card) }),
            !card.title.isEmpty, makesPreviews, !isQuote(post)
        else { return nil }
        return shown(card, id)
    }

    /// Whether the post quotes another one, whose address may be the post's first link. That preview would show the quoted post to everybody, also
    /// after its author has withdrawn it. So quotes have none.
    func isQuote(_ post: TupleID) -> Bool { quoted(by: post) != nil }

    func hasCard(of link: String) -> Bool {
        PreviewedLink(link[...]).flatMap { previews.cards[$0.digest] }.map { !$0.card.title.isEmpty } ?? false
    }

    /// Whether a new post may get a preview within seconds.
    func awaitsCard(_ post: TupleID) -> Bool {
        guard let link = previews.links[post], previews.cards[link] == nil, maySendLink(of: post) else { return false }
        return clock.time(of: post) + .seconds(20) > clock.now
    }

    /// The card with its picture.
    /// - Parameter id: the id of the card's tuple.
    func shown(_ card: PreviewCard, _ id: TupleID) -> PreviewCard {
        guard let record = media.records[id] else { return card }
        var shown = card
        let picture = AttachedPicture(
            id: id, description: card.pictureDescription, width: record.width, height: record.height)
        // The address has a signature. Otherwise, guesses would reveal to which pages private posts link.
        shown.picture = self.shown(picture, of: PreviewCard.owner, for: PreviewCard.owner)
        return shown
    }

    /// Whether other sites may learn that this post links to them. Links in direct posts and private topics can be secrets, and imported posts may be
    /// thousands. Remote strangers must not make this site fetch pages.
    private func maySendLink(of post: TupleID) -> Bool {
        guard makesPreviews, !isQuote(post), let header = posts[post],
            federation.posts[post] == nil || isWanted(people[header.author].name),
            limited[post].map({ $0.visibility != .direct && !$0.isBackfilled }) ?? true
        else { return false }
        return topicRights.isEmpty || !isPrivate(topic: limited[post]?.topic ?? topics.key(of: header.topic))
    }

    /// Whether the preview of a post's link has to be made.
    func lacksPreview(_ post: TupleID, _ link: PreviewedLink) -> Bool {
        previews.links[post] == link.digest && maySendLink(of: post) && lacksPreview(link)
    }

    /// Whether the preview of a link is missing or old.
    func lacksPreview(_ link: PreviewedLink) -> Bool {
        guard let id = previews.cards[link.digest]?.id else { return true }
        return clock.time(of: id) + PreviewCard.refreshInterval < clock.now
    }
}
