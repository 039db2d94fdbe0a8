import TupleSpace

/// The steps that the home page suggests to new users: choose an avatar, and follow people and topics.
package enum NewcomerStep: String, Sendable {
    case picture, follows
}

/// A user's preferences for their own posts, and for how others find them.
///
/// Kept as `("preferences", owner, map)` and `("further-preferences", owner, map)`. The first map has what servers of the first releases know. They
/// write it anew whenever a preference changes there, and would reset all others.
package struct Preferences: Equatable, Sendable {
    // Defaults for posts that do not state these themselves.
    package var visibility = Visibility.public
    package var isSensitive = false
    package var language: String?
    package var quotePolicy = QuotePolicy.everybody
    /// Whether the user appears in the directory, in suggestions and among popular posts.
    package var isDiscoverable = true
    /// Whether others can find the user's posts by a search.
    package var isIndexable = true
    /// Whether nobody else sees whom the user follows, and who follows the user.
    package var hidesFollows = false
    /// Whether the user approves each new follower. Then posts for followers also go to other instances. This is a
    /// record of its own, because its id tells from when on follows must wait.
    package var approvesFollowers = false
    /// The steps that the home page no longer suggests to this user.
    package var skippedSteps: Set<NewcomerStep> = []
    // Whether apps show the user's pictures, also those in replies, and the user's recommendations on the profile.
    package var showsMedia = true
    package var showsMediaInReplies = true
    package var showsFeatured = true

    package init() {}

    /// Replaces the preferences that belong to this kind of record.
    /// - Parameter entries: the record's map; empty for the usual preferences.
    mutating func read(_ entries: [Value.MapEntry], of kind: PersonalRecord.Kind) {
        guard kind == .furtherPreferences else {
            visibility = entries["visibility"]?.text.flatMap(Visibility.init) ?? .public
            isSensitive = entries["sensitive"] == .bool(true)
            language = entries["language"]?.text
            isDiscoverable = entries["discoverable"] != .bool(false)
            isIndexable = entries["indexable"] != .bool(false)
            hidesFollows = entries["hides-follows"] == .bool(true)
            return
        }
        quotePolicy = entries["quote-policy"]?.text.flatMap(QuotePolicy.init) ?? .everybody
        skippedSteps = []
        if case .list(let steps)? = entries["skipped"] {
            skippedSteps = Set(steps.compactMap { $0.text.flatMap(NewcomerStep.init) })
        }
        showsMedia = entries["shows-media"] != .bool(false)
        showsMediaInReplies = entries["shows-media-in-replies"] != .bool(false)
        showsFeatured = entries["shows-featured"] != .bool(false)
    }

    func records(by name: AccountName) -> [PersonalRecord] {
        let first = Value.map([
            "visibility": visibility == .public ? nil : .string(visibility.rawValue),
            "sensitive": isSensitive ? .bool(true) : nil, "language": language.map { .string($0) },
            "discoverable": isDiscoverable ? nil : .bool(false), "indexable": isIndexable ? nil : .bool(false),
            "hides-follows": hidesFollows ? .bool(true) : nil,
        ])
        let further = Value.map([
            "shows-media": showsMedia ? nil : .bool(false),
            "shows-media-in-replies": showsMediaInReplies ? nil : .bool(false),
            "shows-featured": showsFeatured ? nil : .bool(false),
            "quote-policy": quotePolicy == .everybody ? nil : .string(quotePolicy.rawValue),
            "skipped": skippedSteps.isEmpty ? nil : .list(skippedSteps.map(\.rawValue).sorted().map { .string($0) }),
        ])
        return [
            PersonalRecord(.preferences, by: name, [first]), PersonalRecord(.furtherPreferences, by: name, [further]),
        ]
    }
}
