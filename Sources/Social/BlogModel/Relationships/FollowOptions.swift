import Localization
import TupleSpace

/// A user's settings for one person whom they follow or mute, if these are not the usual ones. Kept as `("wishes", owner, user, map)`.
package struct FollowOptions: Equatable, Sendable {
    /// For a followed user: whether to notify the owner of each new post.
    package var wantsNotifications = false
    package var hidesBoosts = false
    /// Language codes. Posts in another language are not on the home timeline. Empty: all languages.
    package var languages: [String] = []
    /// For a muted user: whether the owner still gets notifications from them.
    package var hearsMuted = false
    /// The end of the mute. The tuple of the mute expires then.
    package var mutedUntil: WallTime?
    /// Whether the owner does not want this user as a suggestion.
    package var isNotSuggested = false

    package init() {}

    /// Unites the settings for somebody whom the user both follows and mutes.
    package func adding(_ other: FollowOptions) -> FollowOptions {
        var all = self
        all.wantsNotifications = wantsNotifications || other.wantsNotifications
        all.hidesBoosts = hidesBoosts || other.hidesBoosts
        if languages.isEmpty { all.languages = other.languages }
        all.hearsMuted = hearsMuted || other.hearsMuted
        all.mutedUntil = mutedUntil ?? other.mutedUntil
        return all
    }

    package static let languageLimit = 50

    package func check() throws(BlogError) {
        guard languages.count <= Self.languageLimit else {
            throw BlogError(.invalid, "You can choose up to \(Self.languageLimit) languages.")
        }
        for language in languages { try PostDetails.check(language: language) }
    }

    /// Nil if this is another kind of record.
    package init?(_ record: PersonalRecord) {
        guard record.kind == .followOptions, record.isWellFormed, let entries = record[.map].entries else {
            return nil
        }
        wantsNotifications = entries["notify"] == .bool(true)
        hidesBoosts = entries["no-boosts"] == .bool(true)
        if case .list(let list)? = entries["languages"] {
            languages = list.prefix(Self.languageLimit).compactMap(\.text)
        }
        hearsMuted = entries["hears-muted"] == .bool(true)
        mutedUntil = entries["muted-until"]?.time
        isNotSuggested = entries["not-suggested"] == .bool(true)
    }

    /// The id after which the owner wants notifications of posts; nil if the owner wants none.
    /// - Parameter id: the id of the record's tuple, which is the result unless notifications were turned on earlier.
    package static func notifiesSince(_ record: PersonalRecord, _ id: TupleID) -> TupleID? {
        guard let followOptions = FollowOptions(record), followOptions.wantsNotifications else { return nil }
        return record[.map].entries?["notify-since"]?.tupleID ?? id
    }

    /// - Parameter notifiesSince: the id after which the owner has wanted notifications of posts; nil: from now on.
    package func record(of other: AccountName, by name: AccountName, notifiesSince: TupleID?) -> PersonalRecord {
        func flag(_ isSet: Bool) -> Value? { isSet ? .bool(true) : nil }
        let map = Value.map([
            "notify": flag(wantsNotifications),
            "notify-since": wantsNotifications ? notifiesSince.map { .id($0) } : nil,
            "no-boosts": flag(hidesBoosts),
            "languages": languages.isEmpty ? nil : .list(languages.map { .string($0) }),
            "hears-muted": flag(hearsMuted), "muted-until": mutedUntil.map { .time($0) },
            "not-suggested": flag(isNotSuggested),
        ])
        return PersonalRecord.followOptions(by: name, user: .name(other), map: map)
    }

    /// Whether the owner wants posts in a language. Nil stands for posts without one.
    package func wants(language: String?) -> Bool {
        guard !languages.isEmpty, let language else { return true }
        // `en-GB` counts as `en`.
        func code(_ language: String) -> Substring { language.prefix { $0 != "-" } }
        return languages.contains { code($0).lowercased() == code(language).lowercased() }
    }
}
