import ClusterStatus
import HTTPServer
import HTTPTypes
import HummingbirdCore
import MastodonAPI
import Microblog
import TupleJSON
import TupleSpace

/// Health and metrics, for orchestrators and Prometheus.
struct OperationsRoutes: Sendable {
    let cluster: any ClusterView
    let microblog: Microblog
    let metrics: HTTPMetrics
    let openRequests: OpenRequests
    let push: PushDelivery
    /// The certificate for browsers, or nil if this server does not encrypt.
    let certificate: WebCertificate?

    var routes: Routes {
        var routes = Routes(.information)
        routes.on(.get, "/livez", by: .shared) { context in
            let isVerbose = try Self.isVerbose(context)
            return Self.response([await cluster.liveness()], isVerbose: isVerbose)
        }
        routes.on(.get, "/readyz", by: .shared) { context in
            let isVerbose = try Self.isVerbose(context)
            var checks = await readiness()
            checks.append(
                HealthCheck(
                    name: "not-stopping", isOK: !openRequests.isStopping,
                    detail: openRequests.isStopping ? "this server is stopping" : ""))
            // Without its object store, a server still answers most requests. So this is no reason to send them to
            // another server.
            let hasProblem = await cluster.snapshot().pictureStoreProblem != nil
            let notes = hasProblem ? ["[!]object-store: the log and the page /cluster say what is wrong"] : []
            return Self.response(checks, notes: notes, isVerbose: isVerbose)
        }
        routes.on(.get, "/health", by: .shared) { _ in
            let failed = (await readiness()).first { !$0.isOK }
            let json = JSON.object([
                .init("health", .string(failed == nil ? "true" : "false")),
                .init("reason", .string(failed.map { "\($0.name): \($0.detail)" } ?? "")),
            ])
            return .json(json, status: failed == nil ? .ok : .serviceUnavailable)
        }
        routes.on(.get, "/metrics") { _ in
            let counts = openRequests.counts
            let store = microblog.database.store
            let queues = await QueueMetrics.families(
                admin: store.acting(as: .operator), server: store.acting(as: .user(Credential.serverName)))
            let families =
                await cluster.metrics() + metrics.families(openStreams: counts.streams, waitingRequests: counts.waits)
                + [push.metrics] + certificateExpiry() + pictures() + [Self.searchMemory]
                + (await lastBackup())
            return .text(PrometheusText.render(families + queues), type: PrometheusText.contentType)
        }
        return routes
    }

    /// Missing if this server cannot read it now.
    private func lastBackup() async -> [MetricFamily] {
        do {
            let time = try await microblog.site.lastBackup()?.time ?? 0
            return [
                .gauge(
                    "starling_last_backup_timestamp_seconds",
                    "When the last good backup was made, in seconds since 1970; 0: never.", Double(time) / 1_000)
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
        let usage = microblog.index.pictureUsage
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

    /// Includes whether the index has everything that was written before this server started. Until then, acknowledged posts may be missing here.
    func readiness() async -> [HealthCheck] {
        let isComplete = microblog.index.isComplete
        return await cluster.readiness() + [
            HealthCheck(
                name: "index-built", isOK: isComplete,
                detail: isComplete ? "" : "this server still reads what was written before it started")
        ]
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
    private static func response(_ checks: [HealthCheck], notes: [String] = [], isVerbose: Bool) -> Response {
        let isOK = checks.allSatisfy(\.isOK)
        let shown = checks.filter { isVerbose || !$0.isOK }
        let lines = shown.map { check in
            let detail = check.detail.isEmpty ? "" : ": \(check.detail)"
            return check.isOK ? "[+]\(check.name) ok\(detail)\n" : "[-]\(check.name) failed\(detail)\n"
        }
        return .text(
            (lines + (isVerbose ? notes.map { $0 + "\n" } : [])).joined() + (isOK ? "ok\n" : "not ok\n"),
            status: isOK ? .ok : .serviceUnavailable)
    }
}
