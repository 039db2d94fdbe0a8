import TupleSpace

/// How soon a notification is mailed. The quickest comes first, and the raw values are stored.
package enum MailPace: String, CaseIterable, Sendable {
    /// An event, its changes and its reminder each have a mail of their own, at once.
    case event
    case ownersPost = "owners"
    case mention = "mentions"
    case other = "others"

    package static let bundled: [MailPace] = [.ownersPost, .mention, .other]

    /// Nil for kinds that are not mailed.
    package init?(_ kind: NotificationKind, isOfEvent: Bool) {
        switch kind {
        case .eventChange, .eventReminder, .eventGone: self = .event
        case .groupNews: self = isOfEvent ? .event : .ownersPost
        case .mention: self = isOfEvent ? .event : .mention
        case .groupPost, .addedToGroup, .announcement: self = .other
        case .favourite, .boost, .follow, .followRequest, .status, .update, .quote, .quotedUpdate, .poll, .report,
            .severed, .undelivered, .accountNotice, .moderationWarning, .addedToCollection, .collectionUpdate:
            return nil
        }
    }

    /// How long a person has to read it on the site first.
    package var delay: TimeSpan {
        switch self {
        case .event, .ownersPost: .zero
        case .mention: .minutes(10)
        case .other: .hours(12)
        }
    }
}
