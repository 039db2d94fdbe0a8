import BlogModel
import TupleSpace

/// The previews, and the posts that show them.
///
/// The digest of a link joins the two, so all posts with the same link share one card, and either may arrive first.
package final class PreviewTable: IndexTable {
    package struct Entry: Sendable {
        /// The id of the card's tuple, and of its picture.
        package internal(set) var id: TupleID
        package internal(set) var card: PreviewCard
    }

    private static let latestLimit = 1_000

    /// The digest of the link whose preview a post shows, by post.
    private let links = StoredIDTable<TupleID, UInt64>()
    /// The number of posts with each digest.
    private let uses = StoredIDTable<UInt64, Int>()
    /// By the digest of the link.
    @exclusivity(unchecked) private var cards: [UInt64: Entry] = [:]
    /// The index file's copy of `cards`. Their number is limited, so they all stay in memory.
    private let storedCards = StoredValues<UInt64, Entry>()
    /// The latest posts with links, and these links, by the order of their arrival. Their previews may come a moment later.
    private let latestPosts = StoredIDTable<UInt64, FlatID>()
    private let latestLinks = StoredValues<UInt64, String>()
    private let arrivals = StoredTotal<UInt64>(0)
    @exclusivity(unchecked) package private(set) var choice = Latest<PreviewChoice>()

    /// A snapshot by digest, for work outside of the index's lock.
    package var entries: [UInt64: Entry] { cards }

    /// The digest of the link whose preview a post shows.
    package func link(of post: TupleID) -> UInt64? { links[post] }
    package func entry(for link: UInt64) -> Entry? { cards[link] }

    func set(_ link: PreviewedLink, of post: TupleID) {
        remove(post: post)
        links[post] = link.digest
        uses.add(1, to: link.digest)
        arrivals.value += 1
        latestPosts[arrivals.value] = FlatID(wrappedValue: post)
        latestLinks[arrivals.value] = link.address
        guard latestPosts.count > Self.latestLimit else { return }
        for arrival in latestPosts.oldest(Self.latestLimit / 2, above: 0) { forget(arrival) }
    }

    private func forget(_ arrival: UInt64) { (latestPosts[arrival], latestLinks[arrival]) = (nil, nil) }

    private func arrival(of post: TupleID) -> UInt64? {
        var found: UInt64?
        latestPosts.forEach { arrival, other in if other.wrappedValue == post { found = arrival } }
        return found
    }

    /// The latest posts with links, oldest first.
    package var latest: [TupleID] {
        latestPosts.newest(Self.latestLimit, above: nil, below: nil).reversed().map(\.value.wrappedValue)
    }

    /// The link of a post; nil unless it is one of the latest.
    package func latestLink(of post: TupleID) -> PreviewedLink? {
        arrival(of: post).flatMap { latestLinks[$0] }.flatMap { PreviewedLink($0[...]) }
    }

    func reopen() {
        var found: [UInt64: Entry] = [:]
        storedCards.forEach { digest, entry in
            found[digest] = entry
            return true
        }
        cards = found
    }

    func remove(post: TupleID) {
        guard let digest = links.removeValue(forKey: post) else { return }
        uses.add(-1, to: digest)
        if let arrival = arrival(of: post) { forget(arrival) }
    }

    /// Whether any post shows the preview of the link with this digest.
    package func isUsed(_ digest: UInt64) -> Bool { uses[digest] != nil }

    /// The id of the card's tuple.
    package func id(of card: PreviewCard) -> TupleID? { PreviewedLink(card.link[...]).flatMap { cards[$0.digest]?.id } }

    /// - Returns: the latest posts that show a new card.
    func set(_ card: PreviewCard, _ id: TupleID, isPresent: Bool) -> [TupleID] {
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

    func set(_ choice: PreviewChoice, _ id: TupleID, isPresent: Bool) {
        self.choice.apply(choice, id, isPresent: isPresent)
    }
}

extension PreviewTable.Entry: StorableValue {
    var stored: Value { .list([.id(id)] + card.fields(nil)) }

    init?(stored: Value) {
        guard case .list(let values) = stored, let id = values.first?.tupleID,
            let card = PreviewCard(Array(values.dropFirst()))
        else { return nil }
        self.init(id: id, card: card)
    }
}
