import Federation
import Localization
import TupleSpace

/// The steps that the home page suggests to new users: choose an avatar, follow people and topics, add a way back into the account, and
/// turn on notifications.
package enum NewcomerStep: String, Sendable {
    case picture, follows, recovery, notifications
}

package enum ColourScheme: String, Sendable {
    case light, dark
}

/// A user's preferences for their own posts, for how others find them, and for reading.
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
    // How the pages show posts and notifications to this user. Apps have settings of their own.
    package var opensWarnings = false
    package var hidesBoosts = false
    package var hidesReplies = false
    package var stopsEmoji = false
    package var hidesNewLikes = false
    package var hidesNewBoosts = false
    package var hidesNewFollows = false
    /// Nil: as the user's device says.
    package var scheme: ColourScheme?
    /// The languages of the posts on Home; empty: all.
    package var readLanguages: [String] = []

    /// The stored entries that this release does not know, by record. They are written back, so that a rolling upgrade loses none.
    package var unknownEntries: [PersonalRecord.Kind: [Value.MapEntry]] = [:]

    package init() {}

    /// These preferences, but with the other ones' choice wherever that shows the user to fewer people.
    package func narrowed(by other: Preferences) -> Preferences {
        var narrowed = self
        narrowed.approvesFollowers = approvesFollowers || other.approvesFollowers
        narrowed.hidesFollows = hidesFollows || other.hidesFollows
        narrowed.isIndexable = isIndexable && other.isIndexable
        narrowed.isDiscoverable = isDiscoverable && other.isDiscoverable
        return narrowed
    }

    /// All yes-or-no preferences. Records, forms, exports, the API's profile and the page of preferences all follow this table.
    package static let flags: [PreferenceFlag] = [
        PreferenceFlag(
            \.isSensitive, storedAs: "sensitive", in: .preferences, parameter: "source[sensitive]",
            exportKey: "sensitive", label: (.posting, Phrase("Hide my pictures until somebody opens them"))),
        PreferenceFlag(
            \.isDiscoverable, storedAs: "discoverable", in: .preferences, parameter: "discoverable",
            exportKey: "discoverable", label: nil),
        PreferenceFlag(
            \.isIndexable, storedAs: "indexable", in: .preferences, parameter: "indexable",
            exportKey: "indexable", label: (.finding, Phrase("My posts can be found by search"))),
        PreferenceFlag(
            \.hidesFollows, storedAs: "hides-follows", in: .preferences, parameter: "hide_collections",
            exportKey: "hide_follows", label: (.finding, Phrase("Hide who I follow and who follows me"))),
        PreferenceFlag(
            \.showsMedia, storedAs: "shows-media", in: .furtherPreferences, parameter: "show_media",
            exportKey: "show_media", label: nil),
        PreferenceFlag(
            \.showsMediaInReplies, storedAs: "shows-media-in-replies", in: .furtherPreferences,
            parameter: "show_media_replies", exportKey: "show_media_in_replies", label: nil),
        PreferenceFlag(
            \.showsFeatured, storedAs: "shows-featured", in: .furtherPreferences, parameter: "show_featured",
            exportKey: "show_featured", label: nil),
        PreferenceFlag(
            \.opensWarnings, storedAs: "open-warnings", in: .furtherPreferences, parameter: "pages[open_warnings]",
            exportKey: "open_warnings", label: (.reading, Phrase("Always open content warnings"))),
        PreferenceFlag(
            \.hidesBoosts, storedAs: "hide-boosts", in: .furtherPreferences, parameter: "pages[hide_boosts]",
            exportKey: "hide_boosts", label: (.reading, Phrase("Hide boosts on Home"))),
        PreferenceFlag(
            \.hidesReplies, storedAs: "hide-replies", in: .furtherPreferences, parameter: "pages[hide_replies]",
            exportKey: "hide_replies", label: (.reading, Phrase("Hide replies to other people on Home"))),
        PreferenceFlag(
            \.stopsEmoji, storedAs: "stop-emoji", in: .furtherPreferences, parameter: "pages[stop_emoji]",
            exportKey: "stop_emoji", label: (.reading, Phrase("Stop animated emoji"))),
        PreferenceFlag(
            \.hidesNewLikes, storedAs: "hide-new-likes", in: .furtherPreferences, parameter: "pages[hide_new_likes]",
            exportKey: "hide_new_likes", label: (.notifying, Phrase("Do not tell me of likes"))),
        PreferenceFlag(
            \.hidesNewBoosts, storedAs: "hide-new-boosts", in: .furtherPreferences, parameter: "pages[hide_new_boosts]",
            exportKey: "hide_new_boosts", label: (.notifying, Phrase("Do not tell me of boosts"))),
        PreferenceFlag(
            \.hidesNewFollows, storedAs: "hide-new-follows", in: .furtherPreferences,
            parameter: "pages[hide_new_follows]",
            exportKey: "hide_new_follows", label: (.notifying, Phrase("Do not tell me of new followers"))),
    ]

    /// Replaces the preferences that belong to this kind of record.
    /// - Parameter entries: the record's map; empty for the defaults.
    package mutating func read(_ entries: [Value.MapEntry], of kind: PersonalRecord.Kind) {
        for flag in Self.flags where flag.record == kind {
            let isChanged = entries[flag.storedKey] == .bool(!flag.defaultValue)
            self[flag] = isChanged != flag.defaultValue
        }
        if kind == .preferences {
            visibility = entries["visibility"]?.text.flatMap(Visibility.init) ?? .public
            language = entries["language"]?.text
        } else {
            quotePolicy = entries["quote-policy"]?.text.flatMap(QuotePolicy.init) ?? .everybody
            scheme = entries["scheme"]?.text.flatMap(ColourScheme.init)
            readLanguages = []
            if case .list(let codes)? = entries["read-languages"] { readLanguages = codes.compactMap(\.text) }
            skippedSteps = []
            if case .list(let steps)? = entries["skipped"] {
                skippedSteps = Set(steps.compactMap { $0.text.flatMap(NewcomerStep.init) })
            }
        }
        let known = knownEntries(of: kind).map(\.key)
        let unknown = entries.filter { !known.contains($0.key) }
        unknownEntries[kind] = unknown.isEmpty ? nil : unknown
    }

    package func records(by name: AccountName) -> [PersonalRecord] {
        [PersonalRecord.Kind.preferences, .furtherPreferences].map { kind in
            let known = knownEntries(of: kind).compactMap { key, value in
                value.map { Value.MapEntry(key: key, value: $0) }
            }
            let entries = (known + (unknownEntries[kind] ?? [])).sorted {
                $0.key.utf8.lexicographicallyPrecedes($1.key.utf8)
            }
            return PersonalRecord(kind, by: name, [.map: .map(entries)])
        }
    }

    /// All keys of a record that this release knows. A default is not stored, so its value is nil.
    private func knownEntries(of kind: PersonalRecord.Kind) -> [(key: String, value: Value?)] {
        var entries: [(key: String, value: Value?)] = Self.flags.filter { $0.record == kind }.map { flag in
            (flag.storedKey, self[flag] == flag.defaultValue ? nil : Value.bool(self[flag]))
        }
        if kind == .preferences {
            entries.append(("visibility", visibility == .public ? nil : .string(visibility.rawValue)))
            entries.append(("language", language.map { .string($0) }))
        } else {
            let steps = skippedSteps.map(\.rawValue).sorted().map { Value.string($0) }
            entries.append(("quote-policy", quotePolicy == .everybody ? nil : .string(quotePolicy.rawValue)))
            entries.append(("skipped", steps.isEmpty ? nil : .list(steps)))
            entries.append(("scheme", scheme.map { .string($0.rawValue) }))
            entries.append(("read-languages", readLanguages.isEmpty ? nil : .list(readLanguages.map { .string($0) })))
        }
        return entries
    }
}
