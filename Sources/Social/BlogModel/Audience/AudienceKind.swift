import Localization

/// The five audiences that a post can have.
package enum AudienceKind: Hashable, Sendable, CaseIterable {
    case `public`, members, group, followers, people

    /// No language may have the same words for two of these.
    package var label: Phrase {
        switch self {
        case .public: Phrase("Public")
        case .members: Phrase("All members")
        case .group: Phrase("Group")
        case .followers: Phrase("Followers only")
        case .people: Phrase("Mentioned people only")
        }
    }
}
