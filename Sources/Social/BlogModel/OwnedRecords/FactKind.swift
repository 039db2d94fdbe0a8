/// The layouts of the cases of `Fact`. `IndexLoader` reads the commonest ones from their bytes, for fast restarts.
@usableFromInline package enum FactKind: String, OwnedKind {
    case boost, favourite, follow, reply, details, edit, quote
    case quotePolicy = "quote-policy"
    case withdrawnQuote = "withdrawn-quote"
    case bookmark, mute, block, topic, cleared, dismissed

    package var layout: OwnedLayout {
        let (shared, own) = (BlogSpaces.relations, BlogSpaces.own)
        return switch self {
        case .boost, .favourite: OwnedLayout(shared, [.post, .author], .withOwner(or: .author), .fromBackup)
        case .follow: OwnedLayout(shared, [.user], .withOwner(or: .user), .ifInLatestState)
        case .reply: OwnedLayout(shared, [.post, .parent, .parentAuthor], .withOwner, .fromBackup)
        case .details: OwnedLayout(shared, [.post, .map], .withOwner, .fromBackup)
        case .edit: OwnedLayout(shared, [.post, .formerMessage, .map], .withOwner, .fromBackup)
        case .quote: OwnedLayout(shared, [.post, .quoted], .withOwner, .fromBackup)
        case .withdrawnQuote: OwnedLayout(shared, [.post, .quoted], .withOwner, .addedFromLatestState)
        case .quotePolicy: OwnedLayout(shared, [.post, .policy], .withOwner, .replacedFromLatestState)
        case .bookmark: OwnedLayout(own, [.post], .custom(.bookmarks), .fromBackup)
        case .mute, .block: OwnedLayout(own, [.user], .withOwner(or: .user), .fromLatestState)
        case .topic: OwnedLayout(own, [.topic], .withOwner, .fromBackup)
        case .cleared, .dismissed: OwnedLayout(own, [.notification], .withOwner, .fromBackup)
        }
    }

    package var limits: RecordLimits {
        switch self {
        case .boost, .favourite, .reply, .quote, .quotePolicy, .withdrawnQuote, .bookmark: .owner(.tiny, .perPost(20))
        case .details: .owner(.large, .perPost(20))
        case .edit: .owner(.large, .perPost(1_000))
        case .cleared, .topic, .follow: .owner(.tiny, .perOwner(20_000))
        case .mute, .block, .dismissed: .owner(.tiny, .perOwner(100_000))
        }
    }
}
