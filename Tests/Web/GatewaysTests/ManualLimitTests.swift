import BlogIndexing
import Federation
import Foundation
import Repository
import HTTPServer
import Microblog
import Pictures
import Testing
@testable import TupleSpace
import WebBasics

/// The pages in docs/administration/limits have the limits that servers keep.
@Suite("The manual's limits")
struct ManualLimitTests {
    private static let kept: [String: Int] = [
        "characters of a post": PostRules.messageLength.upperBound,
        "bytes of a post": PostRules.messageBytes,
        "characters of a post, on a new site for members or if an admin allows it": Site.postLengths.upperBound,
        "characters of a content warning": BlogLimits.warningLength,
        "bytes of a post that its page shows": ResponseLimits.messageBytes,
        "bytes of a response that does not wait for its turn": ResponseLimits.smallBytes,
        "bytes of the long posts in one list; further ones are shortened": ResponseLimits.longPostsBytes,
        "bytes of each text of a shortened post": ResponseLimits.excerptBytes,
        "bytes of a thread for an app; its end is left out": ResponseLimits.threadBytes,
        "bytes of a post's earlier versions; the oldest are left out": ResponseLimits.historyBytes,
        "bytes of the accounts in a response's lists without pages; their ends are left out": GatewayLimits
            .unpagedAccountBytes,
        "bytes of events that an app has not read; then its stream ends": GatewayLimits.unreadEventBytes,
        "bytes of a post that a list shows": GatewayLimits.listedBytes,
        "announcements of the site": BlogLimits.announcements,
        "characters of an announcement": BlogLimits.announcementLength,
        "different reactions to an announcement": BlogLimits.announcementReactions,
        "characters of the privacy text": Site.privacyLength,
        "old posts that the site deletes in a minute": BlogLimits.autoDeletionsPerMinute,
        "custom emoji of the site": PictureService.emojiLimit,
        "bytes of a custom emoji": PictureService.emojiBytes,
        "characters of a user name: letters A to Z, digits and `_`": PostRules.userLength.upperBound,
        "characters of a topic: no spaces and no `/`": PostRules.topicLength.upperBound,
        "owners who hear that somebody has joined by a link, over all its groups": GroupLimits.toldOfJoining,
        "seconds between two notifications of an event's quick changes": Int(NewsPause.length.wholeSeconds),
        "options of a poll": Poll.optionCount.upperBound,
        "options of a poll that stays on the site": Poll.clubOptionCount.upperBound,
        "attachments of a post": BlogLimits.picturesPerPost,
        "attachments of a post that stays on the site": BlogLimits.picturesPerClubPost,
        "bytes of a post's descriptions together": BlogLimits.descriptionBytesPerPost,
        "characters of an option": Poll.optionLength,
        "seconds that a poll is open: about a month": Poll.seconds.upperBound,
        "waiting and failed entries of one person's imports": ImportRecords.rowLimit,
        "days for which an import tries an unreachable instance": ImportRecords.retryDays,
        "days after an import until its failures are deleted": ImportRecords.keptDays,
        "scheduled posts of one person": BlogLimits.scheduledPosts,
        "scheduled posts of one person for one day": BlogLimits.scheduledPostsPerDay,
        "bytes of a picture": PictureFile.byteLimit,
        "characters of a moderator's message": BlogLimits.suspensionReasonLength,
        "days of a timed limit or suspension": BlogLimits.decisionDays,
        "finished decisions that are kept about one account, each for a year": BlogLimits.decisionsPerAccount,
        "days to appeal a warning or a deletion": BlogLimits.appealDays,
        "minutes that a sign-in allows sensitive actions": Int(BlogLimits.recentSignIn.wholeMinutes),
        "minutes for a held form, a round through the provider, or the link of somebody who is suspended or has left":
            Int(
                BlogLimits.detourLifetime.wholeMinutes),
        "minutes that a mailed code signs in": Int(BlogLimits.signInCodeLifetime.wholeMinutes),
        "guesses of that code": BlogLimits.signInCodeGuesses,
        "days to confirm an address by one mail": Int(BlogLimits.confirmationLifetime.wholeMinutes) / 1_440,
        "guesses of its code in a day": BlogLimits.confirmationGuessesPerDay,
        "days until a pause": ProviderSettings.dayRange.upperBound,
        "characters of an appeal": BlogLimits.appealLength,
        "moderators' notes about one account": BlogLimits.moderatorNotes,
        "characters of a moderator's note": BlogLimits.moderatorNoteLength,
        "days that a resolved report is kept": BlogLimits.resolvedReportDays,
        "sign-ups that wait for approval": BlogLimits.applicants,
        "days that a sign-up waits": BlogLimits.applicantDays,
        "characters of the reason for a sign-up": BlogLimits.signUpReasonLength,
        "bytes of a video or audio file": VideoLimits.bytes,
        "pixels of a frame: 4K": VideoLimits.pixels,
        "frames of a video that must be converted": VideoLimits.frames,
        "minutes of a video": VideoLimits.videoMinutes,
        "minutes of audio": VideoLimits.audioMinutes,
        "files of one person that wait for conversion": VideoLimits.waiting,
        "attempts to convert a file": VideoLimits.attempts,
        "minutes that a file waits if no server can convert it any more; then its author is told": VideoLimits
            .strandedMinutes,
        "pixels of a picture": ProcessedPicture.pixelLimit,
        "pixels of a picture, without libvips": PictureFile.pixelLimit,
        "apps of one person that get push notifications": BlogLimits.pushSubscriptions,
        "link previews of the whole site": BlogLimits.previews,
        "bytes of an account's data, as a file": GatewayLimits.ownDataBytes,
        "bytes of an account's data, as an archive with pictures": GatewayLimits.ownArchiveBytes,

        "characters of a group's title": GroupLimits.titleLength,
        "characters of a group's description": GroupLimits.descriptionLength,
        "titles that a group has over time": GroupLimits.names,
        "pinned posts of a group": GroupLimits.pins,
        "members of a group other than *All members*": GroupLimits.members,
        "people whom an owner adds at once": GroupLimits.addedAtOnce,
        "groups of one member": GroupLimits.groupsPerMember,
        "groups that one member creates, including deleted ones": GroupLimits.foundedPerMember,
        "groups of the site": GroupLimits.groups,
        "groups in one invitation": Invitation.groupLimit,
        "unread posts that are counted for a group": GroupNews.unreadLimit,
        "characters of an event's place; a link counts as 23": Occasion.placeLength,
        "bytes of an event's place": Occasion.placeBytes,
        "days until an event begins or ends: about five years": Occasion.daysAhead,
        "days that a weekly event lasts": Occasion.weeklyDays,
        "coming events in an agenda, and past ones in its calendar": EventService.listed,
        "weeks of a weekly event in an agenda or a calendar": EventPlan.shownWeeks,
        "later dates of all weekly events in one agenda or calendar": AgendaDate.mostCalculated,
        "characters of a cancellation's reason": DaysOff.reasonLength,
        "bytes of a cancellation's reason": DaysOff.reasonBytes,
        "events of one group that an agenda examines": Agendas.examined,
        "days that a calendar's address keeps past events": Calendars.pastDays,

        "followed people": BlogLimits.follows,
        "followed topics": BlogLimits.followedTopics,
        "lists": BlogLimits.lists,
        "signed-in browsers, and as many apps and keys": BlogLimits.sessionsPerKind,
        "browsers, apps and keys, each, with a full share of the memory": BlogLimits.recordsBeyondShare,
        "unused codes for apps; a further one ends the oldest": BlogLimits.openCodes,
        "bytes that are kept of a browser's or program's name": BlogLimits.applicationNameBytes,
        "bytes of an app's scopes": BlogLimits.scopeBytes,
        "passkeys": BlogLimits.passkeys,
        "characters of a passkey's name": BlogLimits.passkeyLabelLength,
        "recovery codes": BlogLimits.recoveryCodes,
        "wrong codes of an authenticator app in a day": BlogLimits.wrongCodesPerDay,
        "minutes to enter or add a second factor": Int(BlogLimits.ticketLifetime.wholeMinutes),
        "people on all lists": BlogLimits.listMembers,
        "filters": BlogLimits.filters,
        "words and phrases of all filters": BlogLimits.filterWords,
        "words and phrases of one filter": PostFilter.wordLimit,
        "posts of one filter": PostFilter.postLimit,
        "notifications": BlogLimits.notifications,
        "notifications of new followers": BlogLimits.followNotifications,
        "pinned posts": BlogLimits.pins,
        "featured hashtags": BlogLimits.featuredTopics,
        "recommended people": BlogLimits.endorsements,
        "collections": BlogLimits.collections,
        "people in a collection": BlogLimits.collectedPeople,
        "private notes about people": BlogLimits.notes,
        "characters of a note": BlogLimits.noteLength,
        "muted conversations": BlogLimits.mutedThreads,
        "invitations of a moderator or admin": Invitation.limit,
        "sign-ups with one invitation": Invitation.placeLimit,

        "fields of a tuple": Limits.fieldsPerTuple,
        "bytes of a tuple": Limits.tupleBytes,
        "nesting depth of lists and maps": Limits.nestingDepth,
        "bytes of a space's name": Limits.spaceNameBytes,
        "spaces": Limits.spaces,
        "sessions": Limits.sessions,
        "replies that a session keeps until they are acknowledged": Limits.sessionWindow,
        "waiting takes": Limits.waiters,

        "tuples on one page of `read-all`": Limits.pageTuples,
        "bytes that one `take-all` takes": Limits.takeAllBytes,
        "tuples that one request examines without a match": Limits.examinedCandidates,
        "examining a job, or another tuple in memory": WorkPrices.comparison,
        "examining a post, or another tuple that counts against the disk": WorkPrices.tupleOnDisk(bytes: 0),
        "each byte of such a tuple": WorkPrices.tupleOnDisk(bytes: 1) - WorkPrices.tupleOnDisk(bytes: 0),
        "passing over a post that has only some of the template's values": WorkPrices.leap,
        "passing over a value in a list or map": WorkPrices.nestedValue,
        "each byte that a regex reads": WorkPrices.regexByte,
        "each tuple that a transaction finds or writes": WorkPrices.step,
        "each further byte of such a tuple, or of a taken one": 1 / WorkPrices.cheapCopies.perNanosecond,
        "the same after 8 MiB of them in one log entry": WorkPrices.copiedByte,
        "each byte of its first 4 KiB": WorkPrices.stepByte,
        "alternatives of a transaction": Limits.alternatives,
        "steps of an alternative": Limits.steps,
        "variables of a transaction": Limits.formals,
        "bytes that a transaction finds, and that it writes": Limits.statementBytes,
        "last-will tuples of a session": Limits.failureTuplesPerSession,
        "events that are kept for subscribers": Limits.eventRingEvents,
        "bytes of the events that are kept": Limits.eventRingBytes,
        "corrections after wrong clocks": Limits.clockCorrections,
        "bytes of a policy": Limits.policyBytes,
        "tokens": Limits.tokens,
        "idempotency keys": Limits.idempotencyKeys,

        "bytes of a request's body": GatewayLimits.bodyBytes,
        "bytes of a form, and of a request to the Mastodon API": GatewayLimits.formBytes,
        "bytes of its headers": GatewayLimits.headerListBytes,
        "its headers": GatewayLimits.headerFields,
        "bytes of its target, or of one header": GatewayLimits.headerFieldBytes,
        "connections": GatewayLimits.connections,
        "connections from one address": GatewayLimits.addressConnections(of: GatewayLimits.connections),
        "pending requests from one address": GatewayLimits.waitingReads,
        "bytes of unread responses to one address": GatewayLimits.unreadBytes,
        "event streams, including WebSockets": GatewayLimits.streams,
        "seconds for which a stop waits for uploads and downloads": GatewayLimits
            .stopTransferSeconds,
        "seconds for which it waits for a transfer's first progress": GatewayLimits.stopStallSeconds,
        "seconds for which a transfer may pause after that": GatewayLimits.stopPauseSeconds,
        "streams that one WebSocket follows": GatewayLimits.streamsPerSocket,
        "values of `Accept-Language` or `Accept-Encoding`; later ones are ignored": WeightedValue.limit,
        "bytes of a client's WebSocket message": GatewayLimits.messageBytes,
        "requests that wait for a tuple": GatewayLimits.waitingRequests,
        "requests to the Mastodon API, with one token": GatewayLimits.requests,
        "requests to the Mastodon API, from one account": GatewayLimits.accountRequests,
        "searches in the web interface, from one account or, if not signed in, one address": GatewayLimits.searches,
        "requests to `/v1`, with all keys of a member, or with one other token": GatewayLimits.programRequests,
        "requests to `/v1`, from one address without a token": GatewayLimits.strangerRequests,
        "uploaded pictures": GatewayLimits.images,
        "deletions": GatewayLimits.deletions,
        "sign-ups from one address without an invitation": GatewayLimits.signUps,
        "requests for a mailed password link from one address": GatewayLimits.passwordLinks,
        "mailed password links for one account, and as many confirmations": BlogLimits.mailedLinksPerDay,
        "mails in the queue": BlogLimits.waitingMails,
        "mails with news in the queue": BlogLimits.waitingNewsMails,
        "mails about events in a day, from one member to another": BlogLimits.eventMailsPerSender,
        "mails about events in a day, from all members to one": MailedNews.remembered,
        "posts in one mail; it counts the rest": BlogLimits.bundledPosts,
        "days after which a post is no longer queued for mail": BlogLimits.bundledDays,
        "days that a mail about an account waits": BlogLimits.mailDays,
        "characters of a post in a mail": BlogLimits.mailQuoteLength,
        "listed mails that were given up": BlogLimits.failedMails,
        "admins who are told of a problem, the oldest accounts first": BlogLimits.toldAdmins,
        "accounts that get a password link when their shared address is entered": BlogLimits.accountsPerReset,
        "activities from one remote instance": GatewayLimits.activities,
        "the same from an instance without follows in either direction": GatewayLimits.strangeActivities,
        "refused activities from one address": GatewayLimits.refusedActivities,
        "unknown remote users whom one person mentions": GatewayLimits.unknownMentions,

        "remote posts that expire": FederationLimits.posts,
        "bytes of those posts, or a quarter of the limit for posts if that is less": FederationLimits
            .postMemory,
        "days that they stay after their last reply or boost": days(FederationLimits.postMilliseconds),
        "remote accounts that at most liked or boosted something": FederationLimits.people,
        "days that an unused remote account stays": days(FederationLimits.personMilliseconds),
        "days until the data of a blocked instance or a suspended remote account is deleted": days(
            FederationLimits.suspensionMilliseconds),
        "days in which a remote like, boost or block can be undone by its id alone": days(
            FederationLimits.undoMilliseconds),
        "ids that are kept for this": FederationLimits.marks,
        "bytes of an incoming activity": FederationLimits.documentBytes,
        "days for which a delivery is retried": days(FederationLimits.outboxMilliseconds),
        "activities that wait for a retry or for others at one instance, while later ones go on": FederationLimits
            .latePerHost,
        "the same for all instances, in equal shares": FederationLimits.sharedLate,
        "the smallest such share": FederationLimits.assuredLatePerHost,
        "outgoing activities that one person's programs write as tuples in an hour": FederationLimits.entriesPerHour,
        "the same for follows": FederationLimits.followsPerHour,
        "days that a post stays if only a relay brought it": days(FederationLimits.relayedPostMilliseconds),
        "instances that one person blocks": BlogLimits.blockedHosts,
        "relays": FederationLimits.relays,
        "bytes of the posts in a program's command, if any of them needs a check": BlogLimits.screenedBytes,
        "refused words and links": BlogLimits.refusedWords,
        "bytes of a refused word or link": BlogLimits.refusedWordBytes,
        "the highest limit for mentions": BlogLimits.mentionLimit,
        "refused posts that admins see, for a week": BlogLimits.refusedPosts,
        "held remote accounts": BlogLimits.heldAccounts,
        "accounts or posts that a moderator selects at once": BlogLimits.selection,
        "newest public local posts that a search for spam reads, and as many others": BlogLimits.examinedPosts,
        "shared blocklists": BlogLimits.blocklists,
        "bytes of a shared blocklist": Blocklist.maximumBytes,
        "bytes of texts in such a tuple, with 64 more for each recipient; a larger one is not delivered":
            FederationLimits.entryBytes,
        "bytes of outgoing documents that are kept for further recipients": GatewayLimits.outgoingDocumentBytes,
        "bytes of a stored remote post": FederationLimits.postBytes,
        "its attachments": FederationLimits.attachments,
        "options of its poll": FederationLimits.pollOptions,
        "its mentions, hashtags and emoji, each": FederationLimits.tags,
        "bytes of a stored remote profile": FederationLimits.personBytes,
        "its pinned posts": FederationLimits.pins,
    ]

    private static func days(_ milliseconds: UInt64) -> Int { Int(milliseconds / FederationLimits.day) }

    /// `1,000` or `16 MiB`; nil for words.
    private static func number(_ cell: String) -> Int? {
        let words = cell.split(separator: " ")
        guard let first = words.first, let number = Int(first.replacing(",", with: "")) else { return nil }
        return words.count == 1
            ? number : ["KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30][words[1]].map { number * $0 }
    }

    /// The rows whose second cell is a number. A link in a row's name is replaced by its words.
    private static func rows(of page: String) -> [(name: String, limit: Int)] {
        page.split(separator: "\n").filter { $0.hasPrefix("| ") }.compactMap { line in
            let cells = line.dropFirst(2).dropLast(2).components(separatedBy: " | ")
            guard cells.count > 1, let limit = number(cells[1]) else { return nil }
            return (cells[0].replacing(#/\[([^\]]+)\]\([^)]+\)/#) { $0.output.1 }, limit)
        }
    }

    @Test("match the program's limits, and none is missing")
    func limits() throws {
        let folder = "docs/administration/limits"
        let files = try FileManager.default.contentsOfDirectory(atPath: Repository.url(folder).path)
        var missing = Set(Self.kept.keys)
        // `InputFileTests` and `CopiedLogLimitTests` check these pages, whose limits are in other modules.
        let checkedElsewhere = ["files.md", "backups.md"]
        for file in files where file.hasSuffix(".md") && !checkedElsewhere.contains(file) {
            let page = try String(contentsOf: Repository.url("\(folder)/\(file)"), encoding: .utf8)
            for row in Self.rows(of: page) {
                #expect(row.limit == Self.kept[row.name], "\(file): \(row.name)")
                missing.remove(row.name)
            }
        }
        #expect(missing.isEmpty, "\(missing.sorted())")
    }
}
