import CVersion
import Federation
import HTTPServer
import HTTPTypes
import Logging
import Microblog
import OutgoingHTTP

/// Federation over HTTP: documents for other servers, inboxes, and deliveries.
///
/// `Federation` decides, `Microblog` stores, and this module sends and answers.
package final class FederationHTTP: Sendable {
    package struct Times: Sendable {
        /// The time between two looks at whether this site federates.
        package var look = Duration.seconds(3)
        /// The time between the looks of two servers at whether one of them sends.
        package var turn = Duration.seconds(5)
        /// The time between two writes about what was refused.
        package var refusals = Duration.seconds(60)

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
    let refusals: Refusals
    let finder: RemoteResolver
    let signers: KnownSigners
    /// Sends activities to inboxes.
    let inboxes: OutgoingHTTP
    let deliveryTurns = HostTurns(
        perHost: DeliveryLimits.connections, inAll: DeliveryLimits.requests, overdue: DeliveryLimits.tasks)
    private let pictures: PictureProxy

    /// - Parameters:
    ///   - hosts: hosts in private networks that may be reached, too.
    ///   - directory: the place for copies of pictures; nil for a temporary one.
    ///   - turn: the number of servers that look at a task before this one. It depends on the given number.
    package init(
        microblog: Microblog, hosts: [OutgoingHost], limits: RequestLimits, logger: Logger, directory: String? = nil,
        times: Times = Times(), turn: @escaping @Sendable (UInt64) async -> Int
    ) {
        (self.microblog, self.limits, self.logger, self.times) = (microblog, limits, logger, times)
        self.turn = turn
        var fetches = OutgoingHTTP.Limits()
        // The beginning of a page is enough to find its document. What is left of a long document is none, and is refused.
        (fetches.connections, fetches.cutsReplies) = (FederationClient.connections, true)
        client = FederationClient(
            microblog: microblog, http: OutgoingHTTP(reach: .publicHosts(and: hosts), limits: fetches))
        received = ReceivedActivities(microblog.inbox)
        refusals = Refusals(microblog, pause: times.refusals)
        finder = RemoteResolver(microblog: microblog, client: client)
        microblog.federation.use(finder)
        signers = KnownSigners(microblog: microblog, client: client)
        pictures = PictureProxy(
            microblog: microblog, http: OutgoingHTTP(reach: .publicHosts(and: hosts)),
            files: PictureFiles(
                directory: directory.map { "\($0)/remote-pictures" }, limit: FederationLimits.pictureBytes))
        var answers = OutgoingHTTP.Limits()
        // Nobody reads what an inbox answers besides the status.
        (answers.replyBytes, answers.cutsReplies) = (4 << 10, true)
        answers.connections = DeliveryLimits.connections
        inboxes = OutgoingHTTP(reach: .publicHosts(and: hosts), limits: answers)
    }

    /// What this server may do now. While its index lacks anything that the cluster has, others must wait: they would take a person or post that is
    /// missing for one that does not exist, and never ask again.
    func state() async -> FederationState {
        let state = await microblog.federation.state()
        return microblog.index.isComplete ? state : .paused(.starting)
    }

    /// Inboxes, collections, the site's own actor, and pictures from elsewhere.
    package var routes: Routes {
        var routes = Routes(.information)
        addInboxes(to: &routes)
        addCollections(to: &routes)
        routes.on(.get, "/proxy/:url/:signature", .page) { [pictures] in try await pictures.respond(to: $0) }
        return routes
    }
}
