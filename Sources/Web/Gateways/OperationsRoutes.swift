import ClusterStatus
import HTTPServer
import HTTPMessages
import MastodonAPI
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// Health and metrics, for orchestrators and Prometheus. Everybody gets the status of a health check, and only `Insiders` get its reasons.
struct OperationsRoutes: Sendable {
    let cluster: any ClusterView
    let microblog: Microblog
    let insiders: Insiders
    let metrics: HTTPMetrics
    let openRequests: OpenRequests
    let push: PushDelivery
    /// The certificate for browsers, or nil if this server does not encrypt.
    let certificate: WebCertificate?

    var routes: Routes {
        var routes = Routes(.information)
        let recent = RecentLiveness()
        routes.on(.get, "/livez", by: .shared) { context in
            let isVerbose = try Self.isVerbose(context)
            return await response([await recent.check(cluster.liveness)], isVerbose: isVerbose, context)
        }
        routes.on(.get, "/readyz", by: .shared) { try await report(.ready, $0) }
        routes.on(.get, "/writez", by: .shared) { try await report(.writes, $0) }
        routes.on(.get, "/stopz", by: .shared) { context in
            _ = try Self.isVerbose(context)
            let verdict = await cluster.stopVerdict()
            let check = HealthCheck(name: "may-stop", isOK: verdict.mayStop, detail: verdict.text)
            return await response([check], isVerbose: true, context)
        }
        routes.on(.get, "/health", by: .shared) { context in
            let (status, isInsider) = (await cluster.snapshot(), await isInsider(context))
            let failed = (await checks(for: .writes) + [stopping, Self.publicPort(status)]).first { !$0.isOK }
            var members: [JSON.Member] = [
                .init("health", .string(failed == nil ? "true" : "false")),
                .init("reason", .string(failed.flatMap { isInsider ? "\($0.name): \($0.detail)" : nil } ?? "")),
            ]
            let conditions = status.conditions
            if isInsider, !conditions.isEmpty {
                members.append(.init("conditions", .array(conditions.map { .string($0.rawValue) })))
            }
            return .json(JSON.object(members), status: failed == nil ? .ok : .serviceUnavailable)
        }
        routes.on(.get, "/metrics") { context in
            try await insiders.require(context)
            let counts = openRequests.counts
            let families =
                await cluster.metrics() + metrics.families(openStreams: counts.streams, waitingRequests: counts.waits)
                + [push.metrics] + certificateExpiry() + pictures() + [Self.searchMemory]
            let stored = await storedMetrics()
            return .text(PrometheusText.render(families + stored), type: PrometheusText.contentType)
        }
        return routes
    }

    /// Missing while this server starts, because each read of tuples would wait for a leader.
    private func storedMetrics() async -> [MetricFamily] {
        guard microblog.view.state != .starting else { return [] }
        let store = microblog.store
        let queues = await QueueMetrics.families(
            admin: store.acting(as: .operator), server: store.acting(as: .user(Credential.serverName)),
            clock: store.clock)
        return await lastBackup() + queues
    }

    /// Missing if this server cannot read it now.
    private func lastBackup() async -> [MetricFamily] {
        do {
            let health = try await microblog.backups.health(at: microblog.clock.now)
            return [
                .gauge(
                    "starling_last_backup_timestamp_seconds",
                    "When the last good backup was made, in seconds since 1970; 0: never.",
                    Double(health.last?.time.milliseconds ?? 0) / 1_000),
                .gauge(
                    "starling_last_trial_restore_timestamp_seconds",
                    "When a trial restore last succeeded, in seconds since 1970; 0: never.",
                    Double(health.tried?.milliseconds ?? 0) / 1_000),
            ]
        } catch { return [] }
    }

    private func certificateExpiry() -> [MetricFamily] {
        guard let certificate else { return [] }
        return [
            .gauge(
                "starling_web_certificate_expires_timestamp_seconds",
                "When the certificate for browsers expires, in seconds since 1970.", Double(certificate.expires))
        ]
    }

    private func pictures() -> [MetricFamily] {
        let usage = microblog.pictures.totalUsage
        return [
            .gauge("starling_pictures_bytes", "Bytes of all users' pictures.", Double(usage.all)),
            .gauge(
                "starling_pictures_largest_share_bytes", "Bytes of pictures of the user who stores most.",
                Double(usage.largest)),
        ]
    }

    private static var searchMemory: MetricFamily {
        .gauge(
            "starling_search_memory_bytes", "Memory of the search for posts on this server.", Double(SearchIndex.memory)
        )
    }

    private var stopping: HealthCheck {
        get async {
            var isStopping = openRequests.isStopping
            if !isStopping, openRequests.isStopAnnounced { isStopping = await hasOtherServers() }
            return HealthCheck(.notStopping, problem: isStopping ? "this server is stopping" : nil)
        }
    }

    /// A failover asks `/health` from the server's own machine, too, where no firewall is in the way.
    private static func publicPort(_ status: ClusterStatus) -> HealthCheck {
        let isClosed = NameCheck(status)?.mustWithdraw(status.server) ?? false
        return HealthCheck(
            name: "public-port", isOK: !isClosed, detail: "the other servers cannot reach this one's pages")
    }

    /// The only server of a site stays ready as long as it can serve, because a load balancer has no better one.
    private func hasOtherServers() async -> Bool { await cluster.snapshot().members.count > 1 }

    private func report(_ question: HealthCheck.Question, _ context: RequestContext) async throws -> Response {
        let isVerbose = try Self.isVerbose(context)
        let checks = await checks(for: question) + [stopping]
        return await response(
            checks, notes: isVerbose ? await notes(beside: question) : [], isVerbose: isVerbose, context)
    }

    /// Problems that are no reason to send requests to another server.
    private func notes(beside question: HealthCheck.Question) async -> [String] {
        var notes = await allChecks().filter { !$0.isOK && $0.only ?? question != question }.map {
            "[!]\($0.name): \($0.detail)"
        }
        if await cluster.snapshot().own?.report?.pictureStoreProblem != nil {
            notes.append("[!]object-store: the log and the page /cluster say what is wrong")
        }
        return await notes + cluster.snapshot().conditions.map { "[!]\($0.rawValue): \($0.text)" }
    }

    func failedChecks() async -> [HealthCheck] { (await allChecks() + [stopping]).filter { !$0.isOK } }

    func checks(for question: HealthCheck.Question) async -> [HealthCheck] {
        await allChecks().filter { $0.only ?? question == question }
    }

    /// Includes whether this server may serve its view of the site.
    private func allChecks() async -> [HealthCheck] {
        // Read this first: the server knows which files it needs only once the index is complete.
        let problem: String? =
            switch microblog.view.state {
            // The next server must be able to stop, or the upgrade would never end.
            case .serving, .upgrading, .forbidden: nil
            case .starting: "this server still reads what was written before it started, which needs a leader"
            case .loading: "this server is loading its index of posts"
            case .superseded(let server): "server \(server) has a newer history of this site"
            case .stopped: "this server is stopping"
            }
        return await cluster.readiness() + [HealthCheck(.indexBuilt, problem: problem)] + searchChecks()
            + choiceChecks()
    }

    /// Stops a rolling upgrade at its first server, while the others still serve the programs that this one refuses.
    private func choiceChecks() async -> [HealthCheck] {
        guard (try? await microblog.accounts.awaitsChoiceAboutStrangers()) == true else { return [] }
        let detail =
            "this release obeys no stranger. Create the first admin, or give programs tokens with `starling admin token create --user NAME`. Or start each server with --anyone-can-write"
        return [HealthCheck(.strangers, problem: detail)]
    }

    /// A health check must answer even if this server cannot check a token.
    private func isInsider(_ context: RequestContext) async -> Bool { (try? await insiders.include(context)) ?? false }

    /// Only an upgrade counts. After a restore, all servers build the file at once, and must serve meanwhile.
    private func searchChecks() async -> [HealthCheck] {
        guard microblog.timelines.words.isUpgrading, [.serving, .upgrading].contains(microblog.view.state),
            await hasOtherServers()
        else {
            return []
        }
        return [HealthCheck(.searchBuilt, problem: "this server is building its search file after an upgrade")]
    }

    private static func isVerbose(_ context: RequestContext) throws(APIError) -> Bool {
        switch try context.query(allowing: "verbose")["verbose"] {
        case nil, "false", "0": return false
        case "", "true", "1": return true
        case let other?: throw .malformed("verbose is true or false, not '\(other.prefix(64))'")
        }
    }

    /// Responds with `ok`, or with the checks that failed. With `verbose`, each check has a line: `[+]name ok` or
    /// `[-]name failed: why`.
    /// - Parameter notes: more lines for `verbose`, about problems that do not count.
    private func response(
        _ checks: [HealthCheck], notes: [String] = [], isVerbose: Bool, _ context: RequestContext
    ) async -> Response {
        let isOK = checks.allSatisfy(\.isOK)
        let shown = checks.filter { isVerbose || !$0.isOK }
        let explains = shown.isEmpty ? false : await isInsider(context)
        let lines = shown.map { check in
            let detail = check.detail.isEmpty ? "" : ": \(check.detail)"
            return check.isOK ? "[+]\(check.name) ok\(detail)\n" : "[-]\(check.name) failed\(detail)\n"
        }
        return .text(
            (explains ? lines + notes.map { $0 + "\n" } : []).joined() + (isOK ? "ok\n" : "not ok\n"),
            status: isOK ? .ok : .serviceUnavailable)
    }
}
