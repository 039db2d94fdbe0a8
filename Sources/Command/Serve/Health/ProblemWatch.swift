import Cluster
import ClusterStatus
import Gateways
import Microblog
import OutgoingHTTP
import Synchronization
import Timeouts

/// Has this server tell of lasting problems, and call the address of `heartbeat-url` while there are none but warnings.
final class ProblemWatch: Sendable {
    struct Settings {
        var heartbeat: OutgoingURL?
        /// See `ProblemTimes`.
        var lapse = 1
    }

    private static let heartbeatPause = Duration.seconds(120)
    private static let standstill = Duration.seconds(10)

    private let server: Server
    private let service: ProblemService
    private let settings: Settings
    private let log: ServerLog
    /// When the teller last found nothing that stops the heartbeat; nil if it has found something since.
    private let wellAt = Mutex<ContinuousClock.Instant?>(nil)
    /// Whether the address of `heartbeat-url` has answered since the start.
    private let hasAnswered = Mutex(false)

    init(_ server: Server, _ service: ProblemService, _ settings: Settings, log: ServerLog) {
        (self.server, self.service, self.settings, self.log) = (server, service, settings, log)
    }

    /// Runs until the task is cancelled.
    func run() async {
        async let calling: Void = callWhileWell()
        var teller = ProblemTeller(service, times: ProblemTimes(lapse: settings.lapse)) { [log] line, isProblem in
            isProblem ? log.warn(line) : log.say(line)
        }
        let began = ContinuousClock.now
        let pause = Duration.seconds(settings.lapse > 1 ? 0.5 : 2)
        var hasOverslept = false
        while !Task.isCancelled {
            if hasOverslept {
                // After a pause of this process, all other servers seem silent for a moment.
                teller.noteStandstill(at: .now - began)
            } else {
                await teller.look(at: server.status.cluster, time: .now - began)
                server.note(site: teller.facts)
                wellAt.withLock { [isWell = !teller.stopsHeartbeat] in $0 = isWell ? .now : nil }
                if let facts = teller.facts { await noteHeartbeat(facts) }
            }
            let asleepAt = ContinuousClock.now
            await Task.pause(for: pause)
            hasOverslept = .now - asleepAt > Self.standstill
        }
        await calling
    }

    /// A mistyped address must not count as a way to reach the admins, so a heartbeat is stored only once it has been answered.
    private func noteHeartbeat(_ facts: SiteFacts) async {
        let (name, hasHeartbeat) = (server.name, settings.heartbeat != nil)
        guard facts.heartbeats.contains(name) != hasHeartbeat, !hasHeartbeat || hasAnswered.withLock({ $0 }), isWell
        else { return }
        await service.note(hasHeartbeat: hasHeartbeat, of: name)
    }

    private var isWell: Bool {
        let isRecent = wellAt.withLock { $0.map { .now - $0 < .seconds(10) } } ?? false
        let status = server.status.cluster
        // An overload ends by itself.
        return isRecent && !status.conditions.contains(where: \.closesSite)
            && status.problems.allSatisfy { CheckName(ofFailure: $0) == .commitsInTime }
    }

    private func callWhileWell() async {
        guard let url = settings.heartbeat else { return }
        var limits = OutgoingHTTP.Limits()
        limits.cutsReplies = true
        let http = OutgoingHTTP(reach: .anywhere, limits: limits)
        var (pause, hasFailed) = (Duration.zero, false)
        while await Task.pause(for: pause) {
            pause = .seconds(2)
            guard isWell else { continue }
            let failure = await Self.call(url, http)
            // The address is a secret, so the log does not have it.
            if let failure, !hasFailed { log.warn("could not call the address of heartbeat-url: \(failure)") }
            if failure == nil, hasFailed { log.say("the address of heartbeat-url answers again") }
            hasFailed = failure != nil
            if !hasFailed { hasAnswered.withLock { $0 = true } }
            pause = Self.heartbeatPause / settings.lapse / (hasFailed ? 4 : 1)
        }
    }

    /// - Returns: why the call has failed.
    private static func call(_ url: OutgoingURL, _ http: OutgoingHTTP) async -> String? {
        do throws(OutgoingFailure) {
            let status = try await http.send(OutgoingRequest("GET", url)).status
            return (200..<300).contains(status) ? nil : "it answers with status \(status)"
        } catch {
            return error.description
        }
    }
}
