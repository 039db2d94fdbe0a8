/// The readers of a post, in Mastodon's terms.
@usableFromInline package enum Visibility: String, Sendable, CaseIterable {
    case `public`
    /// Everybody may read the post, but no list of new posts shows it.
    case unlisted
    /// The followers of the author may read the post, and the users whom it names.
    case `private`
    /// The users whom the post names may read it.
    case direct

    /// Whether some people may not read the post.
    @inlinable package var isClosed: Bool { self == .private || self == .direct }

    /// The narrower of two visibilities.
    package func narrowed(to other: Visibility) -> Visibility {
        // The cases are sorted from the widest to the narrowest.
        Self.allCases.last { $0 == self || $0 == other } ?? self
    }
}
