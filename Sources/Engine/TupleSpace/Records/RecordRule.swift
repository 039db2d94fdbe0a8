import ByteCoding

/// The limits of one kind of record that the microblog's members own: a tuple `(tag, owner, …)` of three to five fields in `own` or `relations`.
///
/// The microblog's layouts declare these limits, and a test compares the two. `apply` enforces them, so changing one requires a new feature level.
package struct RecordRule: Equatable, Sendable {
    package enum Count: Equatable, Sendable {
        /// Members may write none.
        case serversOnly
        case perOwner(Int)
        /// For one owner and the number in the third field.
        case perPost(Int)
    }

    package let tag: String
    /// The most bytes of the encoded tuple.
    package let bytes: Int
    package let count: Count

    package static let standard: [RecordRule] = [
        rules(kibibytes: 2, .serversOnly, "closed-boost"),
        rules(kibibytes: 16, .serversOnly, "severed", "undelivered", "over-quota", "notice"),
        rules(kibibytes: 2, .perPost(20), "boost", "favourite", "reply", "bookmark", "vote"),
        rules(kibibytes: 2, .perPost(20), "quote", "quote-policy", "withdrawn-quote"),
        rules(kibibytes: 256, .perPost(20), "details"),
        rules(kibibytes: 256, .perPost(1_000), "edit"),
        rules(kibibytes: 2, .perOwner(1_000), "pin", "featured-topic", "endorsement", "collected", "marker"),
        rules(kibibytes: 2, .perOwner(1_000), "approves-followers", "accepting-followers"),
        rules(kibibytes: 2, .perOwner(20_000), "cleared", "topic", "follow", "muted-thread", "list-member"),
        rules(kibibytes: 2, .perOwner(20_000), "blocked-host", "announcement-read", "announcement-reaction"),
        rules(kibibytes: 2, .perOwner(100_000), "mute", "block", "dismissed", "former-follower", "conversation"),
        rules(kibibytes: 2, .perOwner(100_000), "accepted-notifications", "refused-notifications"),
        rules(kibibytes: 2, .perOwner(100_000), "picture shown", "picture removed"),
        rules(kibibytes: 2, .perOwner(1_000_000), "approved-follower", "held-follower"),
        rules(kibibytes: 16, .perOwner(200), "collection", "list", "alias", "successor", "push", "auto-deletion"),
        rules(kibibytes: 16, .perOwner(20_000), "wishes"),
        rules(kibibytes: 16, .perOwner(100_000), "approval", "granted"),
        rules(kibibytes: 64, .perOwner(100), "notification-policy", "preferences", "further-preferences"),
        rules(kibibytes: 64, .perOwner(20_000), "note"),
        rules(kibibytes: 256, .perOwner(200), "filter"),
        rules(kibibytes: 256, .perOwner(1_000), "scheduled"),
        rules(kibibytes: 256, .perOwner(20_000), "notification-numbers"),
    ].flatMap { $0 }

    private static func rules(kibibytes: Int, _ count: Count, _ tags: String...) -> [RecordRule] {
        tags.map { RecordRule(tag: $0, bytes: kibibytes << 10, count: count) }
    }

    static func concerns(_ space: some Sequence<UInt8>) -> Bool {
        space.elementsEqual("own".utf8) || space.elementsEqual("relations".utf8)
    }

    /// The index of a tag's rule in `standard`.
    static func number(ofTag tag: UnsafeRawBufferPointer) -> Int? {
        let number = Int(numbers[CallerCounts.key(tag)]) - 1
        return number >= 0 && tag.elementsEqual(standard[number].tag.utf8) ? number : nil
    }

    /// Each rule's index plus 1, by the hash of its tag.
    private static let numbers = standard.enumerated().reduce(into: KeyTable()) { table, rule in
        table.set(CallerCounts.key(Array(rule.element.tag.utf8)), UInt64(rule.offset + 1))
    }
}
