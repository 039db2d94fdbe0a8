/// The ways in which a notification reaches its user.
package struct Channels: OptionSet, Sendable {
    package let rawValue: UInt8
    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// The page *Notifications*, and its count.
    package static let page = Channels(rawValue: 1 << 0)
    /// The lists and streams of apps, and push messages. `AppTypes` then decides for each app.
    package static let apps = Channels(rawValue: 1 << 1)
    /// `MailPace` says when.
    package static let mail = Channels(rawValue: 1 << 2)
}

/// Says whether a person hears of something, and by which channels. `NotificationFeed` asks this for pages, apps, push and mail.
package struct Hearing: Sendable {
    package var kind: NotificationKind
    /// Whether the person may read the post, and no block or suspension stands between them and the sender.
    package var mayRead = true
    /// For a new post or a reminder to answer, whether the person's choice in its group, or for its author, asks for it.
    package var isChosen = true
    /// Whether the person has answered the event that this is about.
    package var isGuest = false
    package var mutesSender = false
    package var mutesThread = false
    /// Whether the person's `NotificationPolicy` holds it back.
    package var isFiltered = false
    /// Whether another notification, such as a mention, shows the same post.
    package var isRepeat = false
    /// Whether it is a private message. Those have a page of their own.
    package var isMessage = false

    package init(of kind: NotificationKind) { self.kind = kind }

    package var channels: Channels {
        // An appointment is no chatter: whoever has answered must not travel in vain.
        guard mayRead, isGuest || isChosen && !mutesSender && !mutesThread && !isFiltered else { return [] }
        let all: Channels =
            switch kind {
            case .groupNews, .eventChange, .eventReminder, .eventGone, .mention, .addedToGroup, .announcement:
                [.page, .apps, .mail]
            case .groupPost: [.apps, .mail]
            case .favourite, .boost, .follow, .followRequest, .status, .update, .quote, .quotedUpdate, .poll, .report,
                .severed, .undelivered, .accountNotice, .moderationWarning, .addedToCollection, .collectionUpdate:
                [.page, .apps]
            }
        if isRepeat { return all.intersection(.mail) }
        return isMessage ? all.subtracting(.page) : all
    }
}
