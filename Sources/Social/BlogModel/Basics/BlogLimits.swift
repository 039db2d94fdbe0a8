import BlogText

/// The limits of what one person can have and send. They are numbers of things for each person, unless the name or the comment says otherwise.
///
/// Raw tuples may break most of them, up to their `RecordLimits`. So the index also obeys those that bound its memory.
@usableFromInline package enum BlogLimits {
    /// The average that a text may have, unless it has a limit in bytes of its own.
    @usableFromInline static let bytesPerCharacter = 16

    // MARK: - Posts

    /// As many as other instances and apps show.
    package static let picturesPerPost = 4
    /// For a post that stays on this site: see `ClubLimits`.
    package static let picturesPerClubPost = 20
    /// The descriptions of a post together. Earlier versions and scheduled posts must fit into their records.
    package static let descriptionBytesPerPost = picturesPerPost * pictureDescriptionLength * bytesPerCharacter
    /// Clients count the warning and the message together, so no warning that they accept is longer than a message may be.
    package static let warningLength = PostRules.messageLength.upperBound
    package static let pictureDescriptionLength = 1_500
    /// For programs, which may write tags such as `es-419`.
    static let languageBytes = 64
    /// The text of the posts in a program's command, if `PostScreen` must parse any of it.
    package static let screenedBytes = 256 << 10
    package static let pins = 5
    package static let notifications = 1_000
    /// So many notifications of one sender take room from other senders: see `NotificationRetention`.
    package static let notificationShare = 100
    /// The authors of so many of a post's newest quotes hear of its edits.
    package static let notifiedQuotes = 1_000
    /// Thousands follow at once when somebody moves here. They must not push out the mentions that the person has not read yet.
    package static let followNotifications = 500
    package static let scheduledPosts = 300
    /// The maximum for one day, UTC.
    package static let scheduledPostsPerDay = 25
    /// The longest delay after which an overdue post is still published.
    package static let latestPostDelay = TimeSpan.days(1)
    /// How long after a poll's end a server that starts still sends the final totals to other instances.
    package static let finalTotalsWindow = TimeSpan.days(30)

    /// The ages at which people can have their posts deleted.
    package static let autoDeletionDays = 7...3_650
    /// The maximum for the whole site.
    package static let autoDeletionsPerMinute = 50
    /// The time in which somebody can take a new rule back before it deletes anything.
    package static let autoDeletionDelayMinutes = 10

    // MARK: - Announcements

    /// The maximum for the whole site.
    package static let announcements = 10
    package static let announcementLength = 2_000
    /// The longest time after which an announcement can end.
    package static let announcementDays = 180
    /// The different emoji below one announcement.
    package static let announcementReactions = 8

    // MARK: - Mail

    /// Password links, and as many links that confirm an address.
    package static let mailedLinksPerDay = 5
    /// For the whole site. As many requests for password links can wait, too.
    package static let waitingMails = 1_000
    /// The same for mails with news. The second half is kept for people with a cancellation. Further news waits in the notifications.
    package static let waitingNewsMails = 20_000
    /// In a day, from one member who is no staff to one recipient. News of events that the recipient has answered may double it.
    package static let eventMailsPerSender = 20
    /// The posts in one mail.
    package static let bundledPosts = 100
    /// Older posts are not mailed.
    package static let bundledDays = 4
    /// The days after which a mail about an account, or one that was set aside, is given up.
    package static let mailDays = 7
    /// The mails that were given up, and that admins still see.
    package static let failedMails = 100
    /// The admins who are told of the site's problems. One transaction tells all of them.
    package static let toldAdmins = 100
    /// The accounts with one address that get a password link if somebody enters this address.
    package static let accountsPerReset = 10
    package static let mailQuoteLength = 5_000
    static let mailLoginBytes = 1_000
    static let mailAuthorityBytes = 16_384

    // MARK: - Second factors

    package static let passkeys = 10
    package static let passkeyLabelLength = 60
    /// The size of a public key. RSA with 8,192 bits fits.
    package static let passkeyBytes = 1_100
    package static let passkeyResponseBytes = 16_384
    package static let recoveryCodes = 10
    /// The wrong codes of an authenticator app, at all servers together.
    package static let wrongCodesPerDay = 20
    /// The time for the second step of a sign-in, and for adding a factor.
    package static let ticketLifetime = TimeSpan.minutes(10)
    /// How long a link works that signs in or sets a password.
    package static let linkLifetime = TimeSpan.days(1)

    // MARK: - Signing in

    /// How long a sign-in allows sensitive actions.
    package static let recentSignIn = TimeSpan.minutes(10)
    /// How long a form waits for its sender's proof of identity, a suspended person may appeal, and a round through the provider may take.
    package static let detourLifetime = TimeSpan.hours(1)
    package static let signInCodeLifetime = TimeSpan.minutes(30)
    /// For one mailed code, at all servers together.
    package static let signInCodeGuesses = 5
    /// How long the link and the code work that confirm an e-mail address.
    package static let confirmationLifetime = TimeSpan.days(7)
    package static let confirmationGuessesPerDay = 10

    // MARK: - People and topics

    package static let follows = 7_500
    package static let followedTopics = 1_000
    package static let featuredTopics = 10
    package static let endorsements = 100
    package static let collections = 10
    package static let collectedPeople = 25
    /// The instances whose people somebody does not want to see.
    package static let blockedHosts = 1_000
    /// The remote accounts that may move to one local user.
    package static let aliases = 10
    package static let lists = 50
    /// The people on all lists of one person together.
    package static let listMembers = 7_500
    /// Enough for 7,500 people whom the user follows, and more whom they mute.
    package static let followOptions = 15_000
    package static let notes = 5_000
    package static let noteLength = 2_000
    package static let mutedThreads = 5_000
    package static let filters = 50
    /// The words and phrases in all filters of one person together.
    package static let filterWords = 500

    // MARK: - Spam, for the whole site

    /// The refused words and links together.
    package static let refusedWords = 2_000
    package static let refusedWordBytes = 200
    /// The highest limit for mentions. It is below the number of mentions that are read from a remote post.
    package static let mentionLimit = 49
    package static let refusedPosts = 200
    package static let refusedPostLifetime = TimeSpan.days(7)
    package static let heldAccounts = 2_000
    package static let youngAccountDays = 30
    /// The accounts or posts that a moderator finds and changes at once.
    package static let selection = 500
    /// The posts of each space that a search for spam reads.
    package static let examinedPosts = 20_000
    package static let blocklists = 10

    // MARK: - Moderation

    /// Open reports. Nobody's reports get lost among those of another person.
    package static let reportsPerPerson = 20
    package static let postsPerReport = 20
    /// Open reports from all other instances together. Each of them also has the limit of one person.
    package static let remoteReports = 200
    /// The people of one report from another instance, which becomes a report about each of them.
    package static let peoplePerReport = 5
    /// The pictures that are kept because one person reported them. Further posts are kept without their pictures.
    package static let reportedPictureBytes = 1 << 30
    /// The earlier reports that a new one replaces. One transaction must hold them all.
    package static let joinedReports = 8
    /// The characters of a moderator's message: a warning, a reason, or the answer to an appeal.
    package static let suspensionReasonLength = 500
    package static let resolvedReportDays = 90
    /// The longest limit or suspension that ends by itself.
    package static let decisionDays = 365
    /// The finished decisions that are kept about one account.
    package static let decisionsPerAccount = 100
    /// The Unicode scalars of a deleted post that its author is shown.
    package static let deletedExcerptLength = 200
    /// The days to appeal a warning or the deletion of a post.
    package static let appealDays = 20
    package static let appealLength = 2_000
    /// The moderators' notes about one account.
    package static let moderatorNotes = 100
    package static let moderatorNoteLength = 2_000
    /// The sign-ups that wait for approval.
    package static let applicants = 200
    package static let applicantDays = 30
    package static let signUpReasonLength = 500
    /// The actions that a restore undid, of all people together.
    package static let undoneActions = 1_000
    /// A restored site opens by itself only if the restore knows it until this long ago.
    package static let unknownBeforeOpening = TimeSpan.hours(1)
    /// The deleted posts of one person that admins delete again by one button.
    package static let undonePosts = 500
    /// How long followers whom somebody blocked can report posts for followers from before.
    package static let formerFollowerWindow = TimeSpan.days(30)

    // MARK: - Applications

    /// Each notification goes to all of them.
    package static let pushSubscriptions = 16
    /// Notifications that push services want later. Any others are sent only once.
    package static let postponedPushes = 20_000
    /// The maximum for one person, whose devices may not answer for hours.
    package static let postponedPushesPerPerson = 1_000
    /// The time within which an application must exchange its code for a token.
    package static let codeLifetime = TimeSpan.minutes(10)
    /// The browsers in which one person is signed in. They may have as many apps, and as many keys.
    package static let sessionsPerKind = 1_000
    /// The sessions of each kind, and the log entries of each kind, that a person may have although their share of the memory is full.
    package static let recordsBeyondShare = 100
    /// The codes of one person that no application has exchanged yet.
    package static let openCodes = 100
    package static let applicationNameBytes = 800
    /// More than twice the length of all scopes that exist.
    package static let scopeBytes = 2_000

    // MARK: - Disks

    /// The previews of links, of all people together. The oldest ones are deleted first.
    package static let previews = 10_000
    /// The part of the space for pictures that only moderators and admins can use: they must be able to post and clean up when the rest is full.
    package static let pictureBytesForStaff: UInt64 = 256 << 20
}
