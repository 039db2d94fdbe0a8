/// The name of a field after the owner of a `Fact` or a `PersonalRecord`. Each kind's `OwnedLayout` says which ones it has, and in which order.
@usableFromInline package enum OwnedColumn: Int, CaseIterable, Sendable {
    case actor, after, announcement, author, batch, choices, collection, counts, detail, emoji, event, formerMessage
    case handle, hashtag, host, key, lastRead, lastRemoved, list, map, month, name, notification, number, parent
    case parentAuthor, policy, post, proof, question, quota, quoted, rule, session, target, text, time, timeline
    case title, topic, user, version
    /// A field that is always `true`.
    case isSet

    /// The name in a `RecordShape`.
    var label: String { Self.labels[rawValue] }
    private static let labels = allCases.map { $0 == .isSet ? "true" : "\($0)" }
}
