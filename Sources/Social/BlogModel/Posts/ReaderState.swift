/// What one reader has done with a post, and what they may do with it.
///
/// Few readers have done anything with a given post, so most have the same value. The caches of pages and of apps keep one text for each post
/// and value. A new flag is part of their keys without further work. The empty value is that of a visitor.
@usableFromInline package struct ReaderState: Hashable, Sendable {
    @usableFromInline package enum Flag: UInt8, CaseIterable, Sendable {
        case isFavourite, isBoosted, isBookmarked
        /// The reader muted the conversation.
        case isMuted
        case isAuthorMuted
        /// The reader pinned this post on their own profile.
        case isPinned
        /// The reader owns the post's group.
        case isInOwnedGroup
        /// Only the group's owners are told this.
        case isPinnedInGroup
        /// The reader wrote this event, but its group has kept it: see `TopicState.keeps`.
        case isKeptByGroup
        /// The parent post is gone, or hidden from the reader.
        case isParentGone
        case mayQuote, mayNotReply, mayNotBoost
        /// The reader's quote or boost counts only once the remote author has approved it.
        case mustAskToQuote, mustAskToBoost
    }

    /// One bit for each flag.
    @usableFromInline package var bits: UInt32 = 0

    package init() {}

    @inlinable package subscript(flag: Flag) -> Bool {
        get { bits >> flag.rawValue & 1 == 1 }
        set { bits = newValue ? bits | 1 << flag.rawValue : bits & ~(1 << flag.rawValue) }
    }
}
