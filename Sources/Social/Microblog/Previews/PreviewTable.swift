import TupleSpace

/// The previews, and the posts that show them.
struct PreviewTable {
    struct Entry: Sendable {
        /// The id of the card's tuple, and of its picture.
        var id: UInt64
        var card: PreviewCard
    }

    private static let latestLimit = 1_000

    /// The digest of the link whose preview a post shows, by post.
    let links = StoredIDTable<UInt64>()
    /// The number of posts with each digest.
    private let uses = StoredIDTable<Int>()
    /// By the digest of the link.
    private(set) var cards: [UInt64: Entry] = [:]
    /// The index file's copy of `cards`. Their number is limited, so they all stay in memory.
    private let storedCards = StoredValues<Entry>()
    /// The latest posts with links, and these links, by the order of their arrival. Their previews may come a moment later.
    private let latestPosts = StoredIDTable<UInt64>()
    private let latestLinks = StoredValues<String>()
    private let arrivals = StoredTotal<UInt64>(0)
    private(set) var choice = Latest<PreviewChoice>()

    mutating func set(_ link: PreviewedLink, of post: UInt64) {
        remove(post: post)
        links[post] = link.digest
        uses.add(1, to: link.digest)
        arrivals.value += 1
        latestPosts[arrivals.value] = post
        latestLinks[arrivals.value] = link.address
        guard latestPosts.count > Self.latestLimit else { return }
        for arrival in latestPosts.oldest(Self.latestLimit / 2, above: 0) { forget(arrival) }
    }

    private func forget(_ arrival: UInt64) { (latestPosts[arrival], latestLinks[arrival]) = (nil, nil) }

    private func arrival(of post: UInt64) -> UInt64? {
        var found: UInt64?
        latestPosts.forEach { arrival, other in if other == post { found = arrival } }
        return found
    }

    /// The latest posts with links, oldest first.
    var latest: [UInt64] { latestPosts.newest(Self.latestLimit, above: nil, below: nil).reversed().map(\.value) }

    /// The link of a post; nil unless it is one of the latest.
    func latestLink(of post: UInt64) -> PreviewedLink? {
        arrival(of: post).flatMap { latestLinks[$0] }.flatMap { PreviewedLink($0[...]) }
    }

    mutating func reopen() {
        var found: [UInt64: Entry] = [:]
        storedCards.forEach { digest, entry in
            found[digest] = entry
            return true
        }
        cards = found
    }

    mutating func remove(post: UInt64) {
        guard let digest = links.removeValue(forKey: post) else { return }
        uses.add(-1, to: digest)
        if let arrival = arrival(of: post) { forget(arrival) }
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
            if cards[digest]?.id == id { (cards[digest], storedCards[digest]) = (nil, nil) }
            return []
        }
        cards[digest] = Entry(id: id, card: card)
        storedCards[digest] = cards[digest]
        return card.title.isEmpty ? [] : latest.filter { links[$0] == digest }
    }

    mutating func set(_ choice: PreviewChoice, _ id: UInt64, isPresent: Bool) {
        self.choice.apply(choice, id, isPresent: isPresent)
    }
}

extension PreviewTable.Entry: StorableValue {
    var stored: Value { .list([.id(id)] + card.fields(nil)) }

    init?(stored: Value) {
        guard case .list(let values) = stored, let id = values.first?.id,
            let card = PreviewCard(Array(values.dropFirst()))
        else { return nil }
        self.init(id: id, card: card)
    }
}
