import TupleSpace

/// The previews, and the posts that show them.
struct PreviewTable: Sendable {
    struct Entry: Sendable {
        /// The id of the card's tuple, and of its picture.
        var id: UInt64
        var card: PreviewCard
    }

    private static let latestLimit = 1_000

    /// The digest of the link whose preview a post shows, by post.
    private(set) var links = IDTable<UInt64>()
    /// The number of posts with each digest.
    private var uses = IDTable<Int>()
    /// By the digest of the link.
    private(set) var cards: [UInt64: Entry] = [:]
    /// The links of the latest posts, oldest first. Their previews may come a moment later.
    private(set) var latest: [(post: UInt64, link: PreviewedLink)] = []
    private(set) var choice = Latest<PreviewChoice>()

    mutating func set(_ link: PreviewedLink, of post: UInt64) {
        remove(post: post)
        links[post] = link.digest
        uses[link.digest] = (uses[link.digest] ?? 0) + 1
        latest.append((post, link))
        if latest.count > Self.latestLimit { latest.removeFirst(Self.latestLimit / 2) }
    }

    mutating func remove(post: UInt64) {
        guard let digest = links.removeValue(forKey: post) else { return }
        uses[digest] = uses[digest].flatMap { $0 > 1 ? $0 - 1 : nil }
    }

    /// Whether any post shows the preview of the link with this digest.
    func isUsed(_ digest: UInt64) -> Bool { uses[digest] != nil }

    /// The id of the card's tuple.
    func id(of card: PreviewCard) -> UInt64? { PreviewedLink(card.link[...]).flatMap { cards[$0.digest]?.id } }

    /// - Returns: the latest posts that show a new card.
    mutating func set(_ card: PreviewCard, _ id: UInt64, isPresent: Bool) -> [UInt64] {
        guard let digest = PreviewedLink(card.link[...])?.digest else { return [] }
        // A newer tuple may have replaced the card that is removed.
        guard isPresent else {
            if cards[digest]?.id == id { cards[digest] = nil }
            return []
        }
        cards[digest] = Entry(id: id, card: card)
        return card.title.isEmpty ? [] : latest.map(\.post).filter { links[$0] == digest }
    }

    mutating func set(_ choice: PreviewChoice, _ id: UInt64, isPresent: Bool) {
        self.choice.apply(choice, id, isPresent: isPresent)
    }
}
