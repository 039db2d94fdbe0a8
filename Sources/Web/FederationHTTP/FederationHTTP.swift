import HTTPMessages
import MicroblogHTTP
import CVersion
import Federation
import HTTPServer
import ServerLogging
import Microblog
import OutgoingHTTP

/// ActivityPub over HTTP: documents for other instances, inboxes, and deliveries.
///
/// `Federation` decides, `BlogFederation` stores, and this module makes and serves the requests.
package final class FederationHTTP: Sendable {
    package struct Times: Sendable {
        /// The interval at which this server checks whether the site federates.
        package var look = Duration.seconds(3)
        /// The delay between the checks of two servers whether one of them is delivering.
        package var turn = Duration.seconds(5)
        /// How long an activity waits after one on which it depends.
        package var dependency = Duration.milliseconds(FederationLimits.dependencyMilliseconds)
        /// How often the delivering server checks the time. The next attempt, the next record and the end of the claim change with each
        /// event, so one timer serves them all.
        package var tick = Duration.milliseconds(250)
        /// How long the delivering server must be idle before it releases the work. More posts may follow, and an instance that is back
        /// may be reported a moment later.
        package var quiet = Duration.seconds(1)
        /// The longest time for which a server waits for deliveries without looking. The cluster's clock may be corrected meanwhile.
        package var idle = Duration.seconds(60)
        /// The time that an instance gets to store a new key, before a delivery uses it and before the site checks it.
        package var newKey = (delivery: Duration.seconds(1), confirmation: Duration.seconds(5))
        /// The time between two writes of the refusal counts.
        package var refusals = Duration.seconds(60)

        /// The pauses before an unreachable third instance is asked again for the post that an activity names. The first three
        /// add up to `FederationLimits.cacheMilliseconds`.
        package var thirdInstance: [Duration] = [
            .seconds(15), .seconds(60), .seconds(125), .seconds(600), .seconds(3_600),
        ]
        /// The pauses between two checks of the account domain's redirect.
        package var redirect = (working: Duration.seconds(3_600), broken: Duration.seconds(60))
        package var waits = RemoteWaits()

        package init() {}
    }

    static let release = STARLING_VERSION

    let microblog: Microblog
    let limits: RequestLimits
    let logger: Logger
    let times: Times
    /// The number of servers that look at a task before this one. It depends on the given number.
    let turn: @Sendable (UInt64) async -> Int
    let client: FederationClient
    let received: ReceivedActivities
    let checked = CheckedActivities()
    /// The activities whose first request to a third instance is running.
    let deferred = CheckedActivities()
    let refusals: Refusals
    let finder: RemoteResolver
    let signers: KnownSigners
    let keys: KeyAnnouncer
    /// Sends activities to inboxes.
    let inboxes: OutgoingHTTP
    /// Downloads shared blocklists. It refuses a response that is too long, because a part of a list must not count.
    let blocklists: OutgoingHTTP
    let deliveryTurns = HostTurns(
        perHost: DeliveryLimits.connections, inAll: DeliveryLimits.requests, overdue: DeliveryLimits.tasks)
    let media: RemoteMedia
    let loader: MediaLoader

    /// - Parameters:
    ///   - hosts: hosts in private networks that may be reached, too.
    ///   - directory: the place for copies of pictures; nil for a temporary one.
    ///   - turn: the number of servers that look at a task before this one. It depends on the given number.
    package init(
        microblog: Microblog, hosts: [OutgoingHost], limits: RequestLimits, logger: Logger, directory: String? = nil,
        times: Times = Times(), caches: CacheSizes, turn: @escaping @Sendable (UInt64) async -> Int
    ) {
        self.microblog = microblog
        self.limits = limits
        self.logger = logger
        self.times = times
        self.turn = turn
        var fetches = OutgoingHTTP.Limits()
        // The beginning of a page is enough to find its document. A truncated document does not parse, and is refused.
        fetches.connections = FederationClient.connections
        fetches.cutsReplies = true
        client = FederationClient(
            microblog: microblog, http: OutgoingHTTP(reach: .publicHosts(and: hosts), limits: fetches),
            cacheBytes: caches.fetchedDocuments)
        received = ReceivedActivities(microblog.inbox)
        refusals = Refusals(microblog, pause: times.refusals)
        finder = RemoteResolver(microblog: microblog, client: client)
        microblog.federation.use(finder, waits: times.waits)
        signers = KnownSigners(microblog: microblog, client: client, cacheBytes: caches.signers)
        media = RemoteMedia(hosts: hosts, directory: directory) { [federation = microblog.federation] in
            !federation.refusesPictures(from: $0)
        }
        loader = MediaLoader(media: media, stills: RemoteStills(media: media, pictures: microblog.pictures))
        var answers = OutgoingHTTP.Limits()
        // Only the status of an inbox's response matters.
        answers.replyBytes = 4 << 10
        answers.cutsReplies = true
        answers.connections = DeliveryLimits.connections
        inboxes = OutgoingHTTP(reach: .publicHosts(and: hosts), limits: answers)
        keys = KeyAnnouncer(microblog: microblog, http: inboxes, turns: deliveryTurns, pause: times.newKey.delivery)
        blocklists = OutgoingHTTP(reach: .publicHosts(and: hosts), limits: Self.blocklistLimits)
    }

    /// The state of federation on this server. While its index is incomplete, other instances must wait: they would
    /// conclude that a missing user or post does not exist, and never ask again.
    func state() async -> FederationState {
        let state = await microblog.federation.state()
        return microblog.view.isServing ? state : .paused(.starting)
    }

    /// Inboxes, collections, the instance actor, and remote pictures.
    package var routes: Routes {
        var routes = Routes(.information)
        addInboxes(to: &routes)
        addCollections(to: &routes)
        let proxy = MediaProxy(microblog: microblog, loader: loader)
        routes.on(.get, "/proxy/:url/:signature", .page) { try await proxy.respond(to: $0) }
        routes.on(.get, "/posters/:name", .page, by: .readers) { context in
            Response(
                status: .ok,
                headers: [
                    .contentType: "image/png", .cacheControl: "public, max-age=604800", .accessControlAllowOrigin: "*",
                ],
                body: ResponseBody(bytes: BlurredPoster.png(named: context.parameter("name"))))
        }
        return routes
    }
}
