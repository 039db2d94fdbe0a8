import Localization

/// A kind of notification, with everything that distinguishes it from the others.
///
/// No switch over the kinds has a `default`, so the compiler finds each place that must know a new one. The raw value is part of the keys of
/// groups, which apps store.
@usableFromInline package enum NotificationKind: String, Sendable, CaseIterable {
    /// Somebody named the user in a post, or replied to one of the user's posts.
    case mention
    case favourite, boost, follow
    /// Somebody wants to follow the user, who approves each follower.
    case followRequest = "follow_request"
    /// The user wants to hear of this author's posts.
    case status
    /// A post that the user boosted, or an event to which they may come, was edited.
    case update
    /// Somebody quoted a post of the user.
    case quote
    /// A post that the user quoted was edited.
    case quotedUpdate = "quoted_update"
    /// A poll ended that the user had started or voted in.
    case poll
    /// A post with `EventNews`.
    case eventChange = "event_change"
    /// An event to which the user is coming begins soon.
    case eventReminder = "event_reminder"
    /// Somebody reported something. This kind is for moderators.
    case report = "admin.report"
    /// See `AccountNotice`.
    case severed = "severed_relationships"
    case undelivered
    case accountNotice = "account_notice"
    /// Moderators made a `Decision` about the user, or answered an appeal.
    case moderationWarning = "moderation_warning"
    /// Somebody put the user into a collection.
    case addedToCollection = "added_to_collection"
    /// A collection with the user got another name, description, topic or warning.
    case collectionUpdate = "collection_update"
    /// See `GroupWelcome`.
    case addedToGroup = "added_to_group"
    /// The admins published an `Announcement`.
    case announcement
    /// An ordinary post in one of the user's groups.
    case groupPost = "group_post"
    /// An owner's post there, or an event.
    case groupNews = "group_news"
    /// An `AccountNotice` of a coming event that has vanished or returned, where no post can say so.
    case eventGone = "event_gone"

    package struct Traits: OptionSet, Sendable {
        package let rawValue: UInt16

        package init(rawValue: UInt16) { self.rawValue = rawValue }

        /// Apps show one entry if many people do the same thing.
        package static let isGrouped = Traits(rawValue: 1 << 0)
        /// Strangers can cause it, so the user's `NotificationPolicy` applies.
        package static let obeysPolicy = Traits(rawValue: 1 << 1)
        /// The user is notified even if the notification names them as its sender.
        package static let mayBeOwn = Traits(rawValue: 1 << 2)
        /// It may come long after the time in its id: polls end late, and new moderators hear of old reports.
        package static let isLate = Traits(rawValue: 1 << 3)
        /// Not all apps know it, so the API offers a text to show instead.
        package static let needsFallback = Traits(rawValue: 1 << 4)
        /// The site itself sends it, or the user has asked for it, so it is pushed whomever the user follows.
        package static let ignoresPushPolicy = Traits(rawValue: 1 << 5)
        /// No notification that other people can cause pushes it out of the list.
        package static let hasOwnRoom = Traits(rawValue: 1 << 6)
        /// Mastodon lacks its type.
        package static let isOurOwn = Traits(rawValue: 1 << 7)
        /// Its post is new to the user, so the page shows all of it.
        package static let showsWholePost = Traits(rawValue: 1 << 8)
        /// It is listed among the mentions, and opening its post reads it.
        package static let isMention = Traits(rawValue: 1 << 9)
        /// Moderators and admins get past the user's `NotificationPolicy` with it.
        package static let letsStaffPass = Traits(rawValue: 1 << 10)
        /// Its content is an `AccountNotice`.
        package static let isAccountNotice = Traits(rawValue: 1 << 11)
        /// `GroupNews.notice` has its content.
        package static let isGroupNotice = Traits(rawValue: 1 << 12)
        package static let isAboutCollection = Traits(rawValue: 1 << 13)
        package static let isAboutEvent = Traits(rawValue: 1 << 14)
        /// It tells of a new post that does not address the user.
        package static let isNewPost = Traits(rawValue: 1 << 15)
    }

    private var traits: Traits {
        switch self {
        case .favourite, .boost, .follow: [.isGrouped, .obeysPolicy]
        case .followRequest: .obeysPolicy
        case .mention: [.obeysPolicy, .showsWholePost, .isMention, .letsStaffPass]
        case .quote: [.obeysPolicy, .showsWholePost, .isMention]
        case .status, .groupPost, .groupNews: [.isNewPost, .showsWholePost, .letsStaffPass]
        case .update, .quotedUpdate: []
        case .addedToCollection, .collectionUpdate: [.obeysPolicy, .needsFallback, .isAboutCollection]
        case .addedToGroup: [.obeysPolicy, .needsFallback, .mayBeOwn, .isOurOwn, .letsStaffPass, .isGroupNotice]
        case .announcement: [.mayBeOwn, .needsFallback, .ignoresPushPolicy, .hasOwnRoom, .isOurOwn, .isGroupNotice]
        case .poll: [.mayBeOwn, .isLate]
        case .eventChange: [.isNewPost, .letsStaffPass, .ignoresPushPolicy, .showsWholePost, .isAboutEvent]
        case .eventReminder: [.mayBeOwn, .isLate, .ignoresPushPolicy, .showsWholePost, .isAboutEvent]
        case .report: [.isLate, .needsFallback]
        case .severed: [.mayBeOwn, .needsFallback, .ignoresPushPolicy, .isAccountNotice]
        case .undelivered: [.mayBeOwn, .needsFallback, .ignoresPushPolicy, .isAccountNotice, .isOurOwn]
        case .accountNotice: [.mayBeOwn, .needsFallback, .ignoresPushPolicy, .hasOwnRoom, .isAccountNotice, .isOurOwn]
        case .eventGone: [.mayBeOwn, .needsFallback, .ignoresPushPolicy, .isAccountNotice, .isOurOwn, .isAboutEvent]
        case .moderationWarning: [.mayBeOwn, .needsFallback, .ignoresPushPolicy, .hasOwnRoom]
        }
    }

    package func has(_ trait: Traits) -> Bool { traits.contains(trait) }
    package static func all(with trait: Traits) -> Set<Self> { Set(allCases.filter { $0.has(trait) }) }
    package static let grouped = all(with: .isGrouped)

    /// The name in the Mastodon API. Events borrow the one type that all apps ask for and show.
    package var apiName: String {
        if has(.isAboutEvent) { return self == .eventGone ? "account_notice" : "mention" }
        if has(.isNewPost) { return "status" }
        return self == .boost ? "reblog" : rawValue
    }

    /// The title of a push message.
    /// - Parameter name: the name of the sender.
    package func title(from name: String) -> Phrase {
        switch self {
        case .mention: Phrase("\(name) mentions you")
        case .favourite: Phrase("\(name) likes your post")
        case .boost: Phrase("\(name) boosted your post")
        case .follow: Phrase("\(name) followed you")
        case .followRequest: Phrase("\(name) wants to follow you")
        case .status, .groupPost, .groupNews: Phrase("\(name) posted")
        case .update, .quotedUpdate: Phrase("\(name) edited a post")
        case .quote: Phrase("\(name) quoted your post")
        case .addedToCollection: Phrase("\(name) added you to a collection")
        case .collectionUpdate: Phrase("\(name) changed a collection that includes you")
        case .poll: Phrase("A poll has ended")
        case .eventChange: Phrase("\(name) changed an event")
        case .eventReminder: Phrase("Reminder of an event")
        case .eventGone: Phrase("News of an event")
        case .report: Phrase("\(name) reported something")
        case .severed, .undelivered: Phrase("Federation")
        case .accountNotice: Phrase("Your account")
        case .moderationWarning: Phrase("Moderation")
        case .addedToGroup: Phrase("You were added to a group")
        case .announcement: Phrase("Announcement")
        }
    }

    /// The text for a name of the API. A server of a later release may have more kinds, whose names stand for themselves.
    package static func commandText(of apiName: String) -> String {
        (Self(rawValue: apiName) ?? allCases.first { $0.apiName == apiName })?.commandText ?? apiName
    }

    /// The text that `starling notifications` prints after the sender's name. Scripts read it, so it is not translated, and must not change.
    private var commandText: String {
        switch self {
        case .mention: "mentioned you"
        case .favourite: "liked this"
        case .boost: "boosted this"
        case .follow: "followed you"
        case .followRequest: "wants to follow you"
        case .status, .groupPost, .groupNews: "posted"
        case .update: "edited what you boosted"
        case .quote: "quoted you"
        case .quotedUpdate: "edited what you quoted"
        case .addedToCollection: "added you to a collection"
        case .collectionUpdate: "changed a collection that includes you"
        case .poll: "made a poll that has ended"
        case .eventChange: "changed an event"
        case .eventReminder: "has an event that begins soon"
        case .report: "reported something"
        case .severed: "lost follows, because this site blocked an instance or account: see the page /notifications"
        case .undelivered: "has a problem with another instance: see the page /notifications"
        case .accountNotice, .eventGone: "has a notice about their account: see the page /notifications"
        case .moderationWarning: "has a message from the moderators: see the page /account/moderation"
        case .addedToGroup: "added you to a group, or asked you back: see starling group list"
        case .announcement: "has an announcement to read: see the page /announcements"
        }
    }
}
