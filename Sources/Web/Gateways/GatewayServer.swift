import ClusterStatus
import StarlingSockets
import EventPages
import FederationHTTP
import HTTPServer
import MicroblogHTTP
import GroupPages
import HTTPMessages
import LegacyClients
import LinkPreviews
import ServerLogging
import MastodonAPI
import Microblog
import OutgoingHTTP
import StaffPages
import Timeouts
import TupleAPI
import TupleSpace
import WebPages

package struct GatewayConfiguration: Sendable {
    /// The address to listen at. It is loopback unless the operator sets another.
    package var host: String
    /// The port, or 0 for any free one.
    package var port: Int
    /// A socket that already listens. If nil, the server opens the port when it runs.
    package var socket: ListeningSocket?
    /// How long the server may wait to become ready before it accepts connections, which wait at the open port meanwhile.
    package var readyWithin = Duration.zero
    /// The unencrypted port, which redirects browsers to the public address and answers the challenges of certificate authorities.
    package var plainPort: (host: String, port: Int, socket: ListeningSocket?)?
    /// The time between two heartbeats on an event stream.
    package var heartbeat: Duration
    /// How long open requests may take to end once the server stops.
    package var stopTimeout: Duration
    /// The maximum number of open connections. Others wait to be accepted.
    package var connections = GatewayLimits.connections
    package var memory = GatewayMemory()
    /// The secret with which somebody can make the first account. If nil, it is random, and nobody knows it.
    package var setupSecret: String?
    /// Whether `starling demo` runs this server. Then visitors act as a guest until there are accounts, and hints name the demo's commands.
    package var isDemo = false
    package var microblog = Microblog.Settings(featureLevel: { nil })
    /// Whether everybody may read and write until the first account exists. Otherwise only requests from this machine may, and none if
    /// `microblog.needsAdmin` is set.
    package var anyoneCanWrite = false
    /// See `OriginResolver.isBehindProxy`.
    package var isBehindProxy = false
    /// Whether clients are limited in how often they may send requests. Off only for measuring.
    package var limitsRequests = true
    /// The address at which people reach the pages, whichever server answers. If nil, links use the name by which the client calls this server.
    package var publicAddress: PublicAddress?
    package var trustedProxies = TrustedProxies()
    /// Push services and other instances in private networks, besides those on the public Internet.
    package var outgoingHosts: [OutgoingHost] = []
    /// Sites in private networks that may have previews. There are none but in tests: a preview shows people what only this machine can read.
    package var previewHosts: [OutgoingHost] = []
    package var pushTimes = PushDelivery.Times()
    package var federationTimes = FederationHTTP.Times()
    /// How long a server waits before it makes a preview of a link in place of another one.
    package var previewTurn = Duration.seconds(5)
    /// How long `/request` may take. Its clients give up after a second. Longer only for tests.
    package var legacyTimeout = RequestRoute.timeout
    /// The certificate for browsers. If nil, the server does not encrypt.
    package var certificate: WebCertificateFiles?
    /// How the servers order that certificate. If nil, somebody else renews it.
    package var renewal: CertificateRenewal.Settings?

    package init(
        host: String = "127.0.0.1", port: Int = 7480, heartbeat: Duration = .seconds(GatewayLimits.heartbeatSeconds),
        stopTimeout: Duration = .seconds(5)
    ) {
        self.host = host
        self.port = port
        self.heartbeat = heartbeat
        self.stopTimeout = stopTimeout
    }
}

/// All HTTP interfaces of one server: the tuplespace for programs, the web page, health and metrics.
package struct GatewayServer: Sendable {
    package let configuration: GatewayConfiguration
    let routes: Routes
    private let listener: HTTPListener
    /// Nil if pages are served at one port only.
    private let plainListener: HTTPListener?
    private let operations: OperationsRoutes
    private let cluster: any ClusterView
    private let openRequests: OpenRequests
    private let microblog: Microblog
    private let streams: StreamDispatcher
    private let heartbeats: PageHeartbeats
    private let push: PushDelivery
    private let previews: PreviewFetcher
    private let federation: FederationHTTP
    private let certificate: WebCertificate?
    private let readThreads = ReadThreads()
    private let logger: Logger

    package init(
        store: any SharedTupleStore, cluster: any ClusterView, configuration: GatewayConfiguration = .init(),
        logger: Logger = Logger(label: "starling.http")
    ) throws {
        self.cluster = cluster
        // Neither streams nor waiting requests may take more than half of the connections.
        let openRequests = OpenRequests(
            streams: min(GatewayLimits.streams, configuration.connections / 2),
            waits: min(GatewayLimits.waitingRequests, configuration.connections / 2))
        self.openRequests = openRequests
        let positions = LatestPosition()
        let metrics = HTTPMetrics()
        var settings = configuration.microblog
        settings.endpoint = { [address = configuration.publicAddress?.description] in
            await FederationEndpoint(address: address, cluster: "\(cluster.snapshot().id)")
        }
        settings.memberKeys = { await cluster.snapshot().memberKeys }
        settings.isDemo = configuration.isDemo
        settings.largeResponses = configuration.memory.largeResponses
        settings.exportBytes = configuration.memory.exportBytes
        microblog = Microblog(store: store, settings: settings)
        let caches = configuration.memory.caches
        push = PushDelivery(
            microblog: microblog, http: OutgoingHTTP(reach: .publicHosts(and: configuration.outgoingHosts)),
            times: configuration.pushTimes, logger: logger, server: { await cluster.snapshot().server },
            rank: { await cluster.snapshot().place(for: $0) })
        previews = PreviewFetcher(
            microblog: microblog,
            pages: LinkedPages(hosts: configuration.previewHosts, address: configuration.publicAddress?.description),
            turn: configuration.previewTurn, logger: logger, rank: { await cluster.snapshot().place(for: $0) })
        let limits = RequestLimits(isOn: configuration.limitsRequests)
        federation = FederationHTTP(
            microblog: microblog, hosts: configuration.outgoingHosts, limits: limits, logger: logger,
            directory: configuration.microblog.directory, times: configuration.federationTimes, caches: caches,
            turn: { await cluster.snapshot().place(for: $0) })
        let certificate = try configuration.certificate.map {
            try WebCertificate($0, logger: logger)
        }
        self.certificate = certificate
        self.logger = logger
        let knownAddresses = { @Sendable [microblog] in
            microblog.site.knownAddresses.compactMap { PublicAddress($0) }
        }
        var originResolver = OriginResolver(
            publicAddress: configuration.publicAddress, proxies: configuration.trustedProxies,
            hasCertificate: certificate != nil, knownAddresses: knownAddresses,
            accountDomain: { [microblog] in microblog.federation.setting?.accountDomain })
        originResolver.isBehindProxy = configuration.isBehindProxy
        let accounts = AccountPresence(microblog)
        let sessions = WebSessions(
            microblog: microblog, cluster: cluster, push: PushSubscriber(microblog: microblog),
            isDemo: configuration.isDemo)
        let insiders = Insiders(microblog: microblog, sessions: sessions, anyoneCanWrite: configuration.anyoneCanWrite)
        let passwords = PasswordGuard(microblog: microblog, limits: limits)
        var tuples = TupleRoutes(
            store: store, cluster: cluster, openRequests: openRequests, positions: positions,
            heartbeat: configuration.heartbeat)
        tuples.seesCluster = insiders.include
        tuples.sealed = (BlogSpaces.credentials, { [microblog] in try await microblog.accounts.hasAccounts() })
        let parts = PageParts(
            microblog: microblog, cluster: cluster, positions: positions, limits: limits, webSessions: sessions,
            passwords: passwords, insiders: insiders, tuples: tuples,
            setupSecret: configuration.setupSecret ?? Secret().text,
            caches: caches)
        heartbeats = parts.heartbeats
        operations = OperationsRoutes(
            cluster: cluster, microblog: microblog, insiders: insiders, metrics: metrics, openRequests: openRequests,
            push: push,
            certificate: certificate)
        let request = RequestRoute(store: store, timeout: configuration.legacyTimeout)
        let apiParts = APIParts(
            microblog: microblog, limits: limits, passwords: passwords, webSessions: sessions,
            openRequests: openRequests,
            heartbeat: configuration.heartbeat, caches: caches)
        streams = StreamDispatcher(view: microblog.view, recipients: [parts.streams, apiParts.streams])
        var routes = Routes()
        for table in [
            tuples.routes, operations.routes, request.routes, WebPages.routes(parts), GroupPages.routes(parts),
            EventPages.routes(parts), StaffPages.routes(parts), MastodonAPI.routes(apiParts), federation.routes,
        ] {
            routes.add(table)
        }
        federation.addDocuments(to: &routes)
        let challenge = { @Sendable [microblog] (token: String) async throws -> String? in
            token == PlainPort.probeToken
                ? await cluster.clusterID() : try await microblog.site.answer(toChallenge: token)
        }
        // Challenges of certificate authorities arrive at this port if there is a proxy.
        routes.on(.get, "\(PlainPort.challengePath):token", .discovery, by: .shared) { context in
            guard let answer = try await challenge(context.parameter("token")) else {
                throw APIError(.notFound, "not-found", "there is no such challenge")
            }
            return .text(answer)
        }
        self.routes = routes
        self.configuration = configuration
        // Until this server has caught up, the question would wait for a leader.
        let hasAccounts = { @Sendable [microblog] () async -> Bool in
            guard microblog.view.state != .starting else { return false }
            return await accounts.hasAny()
        }
        let names = HostNames(
            publicAddress: configuration.publicAddress, hasCertificate: certificate != nil, host: configuration.host,
            servers: { await cluster.snapshot().members.flatMap { [$0.httpAddress, $0.peerAddress] } },
            hasAccounts: hasAccounts,
            knownAddresses: { await hasAccounts() ? knownAddresses() : [] },
            formerAddresses: { [microblog, own = configuration.publicAddress] in
                guard await hasAccounts() else { return [] }
                let status = await cluster.snapshot()
                let others = status.members.map(\.name).filter { $0 != status.server }
                return microblog.site.formerAddresses(of: others).compactMap { PublicAddress($0) }.filter { $0 != own }
            })
        let responder = GatewayResponder(
            routes: routes, metrics: metrics, positions: positions, logger: logger, originResolver: originResolver,
            admission: RequestAdmission(
                microblog: microblog, sessions: sessions, limits: limits, accounts: accounts
            ).admit, limits: limits,
            readThreads: readThreads, memory: RequestMemory(limit: configuration.memory.requestBytes),
            entrance: Entrance(
                microblog: microblog, names: names, routes: routes,
                setup: SetupGate(microblog: microblog, anyoneCanWrite: configuration.anyoneCanWrite)
            ).check,
            errorPage: { await parts.errorPages.errorPage($0, $1) })
        let connections = OpenConnections(
            limit: configuration.connections, proxies: configuration.trustedProxies,
            bufferBytes: configuration.memory.bufferBytes)
        listener = HTTPListener(
            host: configuration.host, port: configuration.port, socket: configuration.socket,
            connections: connections, stopTimeout: configuration.stopTimeout,
            responder: { request, connection in
                try await RequestScope.run { try await responder.respond(to: request, on: connection) }
            }, certificate: certificate,
            plainResponder: PlainPort(leadingTo: nil, routes, challenge: challenge).respond,
            openRequests: openRequests, logger: logger)
        plainListener = configuration.plainPort.flatMap { [routes] place in
            guard let address = configuration.publicAddress else { return nil }
            let answers = PlainPort(leadingTo: address, routes, challenge: challenge)
            return HTTPListener(
                host: place.host, port: place.port, socket: place.socket, connections: connections,
                stopTimeout: configuration.stopTimeout, responder: answers.respond, openRequests: openRequests,
                logger: logger)
        }
    }

    /// See `BlogView.state`.
    package var view: ViewState { microblog.view.state }

    /// See `BlogView.withhold(as:)`.
    package func withhold(as state: ViewState?) { microblog.view.withhold(as: state) }

    /// Whether somebody has made the first account. Waits until the cluster can answer.
    package func hasAccounts() async -> Bool {
        await untilAnswered {
            if (try? await microblog.accounts.hasAccounts()) == true { return true }
            // This server may be behind, so ask the whole cluster.
            return try await microblog.accounts.confirmNoAccounts() ? false : nil
        } ?? true
    }

    /// Whether the site is empty, has found backups, and serves only the setup pages.
    package func awaitsRestore() async -> Bool { await microblog.restoreChoice.isPending() }

    /// Why the site is closed; nil if it is open.
    /// - Throws: if this server cannot tell now.
    package func closure() async throws -> SiteCondition? {
        // A new cluster with an older founder begins below any release's level, which rises in a moment.
        if view == .upgrading, await cluster.snapshot().featureLevel ?? 0 >= FeatureLevels.released {
            return .upgrading
        }
        if await awaitsRestore() { return .awaitsRestore }
        guard let stage = try await microblog.restoring.stage(), try await microblog.accounts.hasAccounts() else {
            return nil
        }
        return stage == .awaitsAdmin ? .closedAfterRestore : .restoring
    }

    /// The checks of `/readyz` and `/writez` that fail.
    package func failedChecks() async -> [HealthCheck] { await operations.failedChecks() }

    /// Calls `done` once a reader's thread has read the index, as for a page.
    package func passThroughReaders(_ done: @escaping @Sendable () -> Void) {
        Task {
            await readThreads.runAdmitted(for: "probe") { microblog.view.passThroughIndex() }
            done()
        }
    }

    package var problems: ProblemService { microblog.problems }

    /// Makes this server's setup secret valid at every server, because a proxy may lead people to any of them.
    /// - Parameter server: this server's name.
    package func shareSetupSecret(of server: String) async {
        guard let secret = configuration.setupSecret else { return }
        await untilAnswered(attempts: 20) {
            try await microblog.accounts.share(setupSecret: secret, of: server)
            return true
        }
    }

    /// Repeats a request until it returns a value. The cluster may have no leader yet, and does not tell when it has one. An election takes about as
    /// long as the pause between two attempts.
    /// - Returns: nil if no attempt returned a value, or the task was cancelled.
    @discardableResult
    private func untilAnswered<Answer>(
        attempts: Int = .max, _ request: () async throws -> Answer?
    ) async -> Answer? {
        for _ in 0..<attempts {
            if let answer = try? await request() { return answer }
            do { try await Task.sleep(for: .milliseconds(250)) } catch { return nil }
        }
        return nil
    }

    /// Serves until the task is cancelled, then lets requests in progress end and returns.
    /// - Parameter onReady: called once with the port on which it listens.
    /// - Throws: `GatewayError` if it cannot listen.
    package func run(onReady: @escaping @Sendable (_ port: Int) async -> Void = { _ in }) async throws {
        let deriving = Task { [microblog, streams, heartbeats, previews] in
            async let looking: Void = lookWhetherCutOff()
            async let remembering: Void = rememberAddress()
            async let telling: Void = streams.run()
            async let beating: Void = heartbeats.run()
            async let previewing: Void = microblog.view.awaitUpgrade() ? previews.run() : ()
            await microblog.run()
            await telling
            await beating
            await previewing
            await looking
            await remembering
        }
        let pushing = Task { [microblog, push, federation] in
            guard await microblog.view.awaitUpgrade() else { return }
            async let delivering: Void = federation.run()
            await push.run()
            await delivering
        }
        let renewing = Task { await keepCertificate() }
        defer {
            renewing.cancel()
            pushing.cancel()
            deriving.cancel()
        }
        await becomeReady()
        try await listen(onReady)
        // The other servers must learn of notifications and activities that were sent just now, or they would send them again.
        pushing.cancel()
        renewing.cancel()
        await pushing.value
        // This task is cancelled, and so could not wait for a time by itself.
        _ = await Task { await renewing.result(within: CertificateRenewal.releaseTime) }.value
        await microblog.saveBeforeStop()
    }

    /// See `HTTPListener.finishTransfers()`.
    package func finishTransfers() async { await listener.finishTransfers() }

    private func listen(_ onReady: @escaping @Sendable (_ port: Int) async -> Void) async throws {
        guard let plainListener else { return try await listener.run(onReady: onReady) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await plainListener.run { _ in } }
            group.addTask { try await listener.run(onReady: onReady) }
            // If one listener fails, its error ends the other.
            while try await group.next() != nil {}
        }
    }

    /// Checks at each heartbeat whether this server is cut off from the leader.
    private func lookWhetherCutOff() async {
        while (try? await Task.sleep(for: configuration.heartbeat)) != nil {
            openRequests.note(isCutOff: await cluster.snapshot().isCutOff || view.isSuperseded)
        }
    }

    /// Warns before the certificate for browsers expires, and renews it if no operator does.
    private func keepCertificate() async {
        guard let certificate else { return }
        let watch = CertificateWatch(
            certificate: certificate, microblog: microblog, cluster: cluster,
            directory: configuration.renewal?.directory)
        async let watching: Void = watch.run(every: configuration.heartbeat)
        if let settings = configuration.renewal {
            var renewal = CertificateRenewal(settings, microblog, cluster, logger: logger)
            await renewal.run()
        }
        await watching
    }

    /// Records the public address, so that it leads to the next one after a move.
    private func rememberAddress() async {
        guard let address = configuration.publicAddress?.description else { return }
        await untilAnswered {
            let name = await cluster.snapshot().server
            // This is false until there is an account.
            return try await microblog.site.remember(address: address, of: name) ? true : nil
        }
    }

    /// Waits until this server can write, but not longer than `readyWithin`. The build of an index, as after an upgrade, gets three times as long.
    private func becomeReady() async {
        let began = ContinuousClock.now
        while began.duration(to: .now) < configuration.readyWithin * (view == .loading ? 3 : 1), !Task.isCancelled {
            // Only searches need to wait for the search file.
            let checks = await operations.checks(for: .writes).filter { $0.name != CheckName.searchBuilt.rawValue }
            if checks.allSatisfy(\.isOK) { return }
            // This pause is short, because connections wait at the open port meanwhile.
            try? await Task.sleep(for: .milliseconds(20))
        }
    }
}
