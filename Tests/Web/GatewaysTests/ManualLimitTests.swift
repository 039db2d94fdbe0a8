import Foundation
import Repository
import HTTPServer
import Microblog
import Pictures
import Testing
import TupleSpace

/// docs/administration/limits.md has the limits that servers keep.
@Suite("The manual's limits")
struct ManualLimitTests {
    private static let kept: [String: Int] = [
        "characters of a post": PostRules.messageLength.upperBound,
        "bytes of a post": PostRules.messageBytes,
        "characters of a user name: letters A to Z, digits and `_`": PostRules.userLength.upperBound,
        "characters of a topic: no spaces and no `/`": PostRules.topicLength.upperBound,
        "options of a poll": Poll.optionCount.upperBound,
        "characters of an option": Poll.optionLength,
        "seconds that a poll is open: about a month": Poll.seconds.upperBound,
        "posts for later that one person has": BlogLimits.scheduledPosts,
        "posts for later that one person has for one day": BlogLimits.scheduledPostsPerDay,
        "bytes of a picture": PictureFile.byteLimit,
        "pixels of a picture": ProcessedPicture.pixelLimit,
        "pixels of a picture, without libvips": PictureFile.pixelLimit,
        "apps of one person that get notifications by push": BlogLimits.pushSubscriptions,
        "links with a preview, of all people": BlogLimits.previews,
        "bytes of one's own data, as a file": GatewayLimits.ownDataBytes,
        "bytes of one's own data, as an archive with pictures": GatewayLimits.ownArchiveBytes,

        "people whom they follow": BlogLimits.follows,
        "topics that they follow": BlogLimits.followedTopics,
        "lists": BlogLimits.lists,
        "people on all lists": BlogLimits.listMembers,
        "filters": BlogLimits.filters,
        "words and phrases of all filters": BlogLimits.filterWords,
        "words and phrases of one filter": PostFilter.wordLimit,
        "posts of one filter": PostFilter.postLimit,
        "notifications": BlogLimits.notifications,
        "notifications of new followers": BlogLimits.followNotifications,
        "pinned posts": BlogLimits.pins,
        "featured hashtags": BlogLimits.featuredTopics,
        "people whom they recommend": BlogLimits.endorsements,
        "collections": BlogLimits.collections,
        "people of a collection": BlogLimits.collectedPeople,
        "people on whom they have notes": BlogLimits.notes,
        "characters of a note": BlogLimits.noteLength,
        "conversations that they mute": BlogLimits.mutedThreads,
        "invitations of a moderator or admin": Invitation.limit,
        "people of one invitation": Invitation.placeLimit,

        "fields of a tuple": Limits.fieldsPerTuple,
        "bytes of a tuple": Limits.tupleBytes,
        "lists and maps within each other": Limits.nestingDepth,
        "bytes of a space's name": Limits.spaceNameBytes,
        "spaces": Limits.spaces,
        "sessions": Limits.sessions,
        "replies that a session keeps until they are acknowledged": Limits.sessionWindow,
        "takes that wait": Limits.waiters,
        "takes with `reservation`": Limits.reservations,
        "tuples on one page of `read-all`": Limits.pageTuples,
        "bytes that one `take-all` takes": Limits.takeAllBytes,
        "tuples that one request looks at in vain": Limits.examinedCandidates,
        "alternatives of a transaction": Limits.alternatives,
        "steps of an alternative": Limits.steps,
        "variables of a transaction": Limits.formals,
        "bytes that a transaction finds, and that it writes": Limits.statementBytes,
        "last-will tuples of a session": Limits.failureTuplesPerSession,
        "events that are kept for subscribers": Limits.eventRingEvents,
        "bytes of these events": Limits.eventRingBytes,
        "corrections after wrong clocks": Limits.clockCorrections,
        "bytes of a policy": Limits.policyBytes,
        "tokens": Limits.tokens,
        "idempotency keys": Limits.idempotencyKeys,

        "bytes of a request's body": GatewayLimits.bodyBytes,
        "bytes of a form, and of a request to the Mastodon API": GatewayLimits.formBytes,
        "bytes of its headers": GatewayLimits.headerListBytes,
        "connections": GatewayLimits.connections,
        "connections of one address": GatewayLimits.addressConnections,
        "requests of one address that wait for their answers to be made": GatewayLimits.waitingReads,
        "bytes of answers that the clients of one address have not read": GatewayLimits.unreadBytes,
        "event streams, WebSockets among them": GatewayLimits.streams,
        "streams that one WebSocket follows": GatewayLimits.streamsPerSocket,
        "bytes of what a client says on a WebSocket at once": GatewayLimits.messageBytes,
        "requests that wait for a tuple": GatewayLimits.waitingRequests,
        "requests to the Mastodon API, with one token": GatewayLimits.requests,
        "requests to the Mastodon API, of one account": GatewayLimits.accountRequests,
        "searches on the page, of one account, or of one address without one": GatewayLimits.searches,
        "requests to `/v1`, with one token": GatewayLimits.programRequests,
        "requests to `/v1`, of one address without a token": GatewayLimits.strangerRequests,
        "pictures, and deletions": GatewayLimits.images,
        "sign-ups from one address without an invitation": GatewayLimits.signUps,
        "activities of one other [federated](federation.md) site": GatewayLimits.activities,
        "the same of a site whose people follow nobody here": GatewayLimits.strangeActivities,
        "refused activities from one address": GatewayLimits.refusedActivities,
        "people on other sites whom one person's posts mention and nobody here knows": GatewayLimits.unknownMentions,
    ]

    /// `1,000` or `16 MiB`; nil for words.
    private static func number(_ cell: String) -> Int? {
        let words = cell.split(separator: " ")
        guard let first = words.first, let number = Int(first.replacing(",", with: "")) else { return nil }
        return words.count == 1
            ? number : ["KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30][words[1]].map { number * $0 }
    }

    @Test("are those of the program, and all of them")
    func limits() throws {
        let page = try String(contentsOf: Repository.url("docs/administration/limits.md"), encoding: .utf8)
        var told: [String: Int] = [:]
        // `InputFileTests` looks at the limits of files.
        for line in page.components(separatedBy: "\n## Files")[0].split(separator: "\n") where line.hasPrefix("| ") {
            let cells = line.components(separatedBy: " | ")
            guard cells.count > 1 else { continue }
            told[String(cells[0].dropFirst(2))] = Self.number(cells[1].replacing(" |", with: ""))
        }
        for name in Set(Self.kept.keys).union(told.keys).sorted() {
            #expect(told[name] == Self.kept[name], "\(name)")
        }
    }
}
