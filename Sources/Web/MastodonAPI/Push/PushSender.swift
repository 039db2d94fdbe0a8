import HTTPServer
import ServerLogging
import Microblog
import OutgoingHTTP
import Synchronization
import TupleSpace
import WebBasics

/// Sends messages to push services, and tells operators why that fails.
final class PushSender: ServiceUser {
    /// The result of one attempt.
    enum Outcome {
        /// The push service has accepted the message, or never will.
        case over
        /// The push service did not answer, or asks for at least this pause.
        case later(Duration)
        /// This server may not send requests to that host.
        case refused

        var hasAnswered: Bool { if case .over = self { true } else { false } }
    }

    let microblog: Microblog
    private let http: OutgoingHTTP
    private let log: PushLog
    /// The name of this server.
    private let server: @Sendable () async -> String
    private let services = Mutex(PushServices())
    /// The number of responses with each status.
    private let answers = Mutex<[String: Int]>([:])

    init(microblog: Microblog, http: OutgoingHTTP, log: PushLog, server: @escaping @Sendable () async -> String) {
        self.microblog = microblog
        self.http = http
        self.log = log
        self.server = server
    }

    /// - Parameter isFirst: whether no server has tried to send the message before.
    func send(_ message: OutgoingRequest, _ push: PushedNotification, isFirst: Bool) async -> Outcome {
        let host = message.url.host
        do throws(OutgoingFailure) {
            let reply = try await http.send(message)
            count(String(reply.status))
            return await outcome(of: reply, from: host, push)
        } catch {
            count("none")
            switch error.kind {
            case .refused: return .refused
            case .unknownName: await tell(of: host, .name, error.description)
            case .untrusted: await tell(of: host, .certificate, error.description)
            // A service that does not answer once may only be busy.
            case .unanswered:
                if services.withLock({ $0.isSilentAgain(host) }) || !isFirst {
                    await tell(of: host, .silence, error.description)
                }
            }
            return .later(.zero)
        }
    }

    private func outcome(of reply: OutgoingReply, from host: String, _ push: PushedNotification) async -> Outcome {
        let hasAcceptedOthers = services.withLock { $0.hasAccepted(host, at: .now) }
        switch reply.status {
        case 200...299: await noteAccepted(by: host)
        case 408, 429, 500...599: return .later(reply.retryAfter(now: clock.now.seconds))
        // This message is too large. Others may not be.
        case 413: break
        // The service refuses the cluster's signature. If the reason is a wrong clock or a new key of the cluster, this concerns all subscriptions.
        // Ending them would silence every phone until its app subscribes again. So this one ends only if the service has accepted others lately.
        case 401 where !hasAcceptedOthers, 403 where !hasAcceptedOthers:
            await tell(of: host, .signature, "it refuses the cluster's signature with the status \(reply.status)")
        // As in Mastodon, any other refusal means that the subscription is invalid or has ended.
        case 400...499:
            await log.trying { try await notifications.endPush(push.subscription, of: push.user) }
        default: break
        }
        return .over
    }

    // MARK: - Operators

    private func noteAccepted(by host: String) async {
        let (isKnown, causes) = services.withLock { ($0.knows(host), $0.accept(host, at: .now)) }
        guard !isKnown || !causes.isEmpty else { return }
        let server = await server()
        var solved = Set(causes.map { PushProblem(of: server, with: host, $0) })
        if !isKnown, let shown = await log.trying({ try await notifications.pushProblems() }) {
            solved.formUnion(shown.filter { $0.server == server && $0.host == host })
        }
        for problem in solved { await log.trying { try await notifications.forget(problem) } }
    }

    /// Tells operators why a push service gets no messages, in the log and on the servers page.
    /// - Parameter reason: must not contain the path of the device's address, which is a secret.
    private func tell(of host: String, _ cause: PushProblem.Cause, _ reason: String) async {
        let report = services.withLock { $0.fail(host, cause, at: .now) }
        guard report != .none else { return }
        if report == .pageAndLog {
            log.logger.warning(
                "phones get no notifications through the push service \(host): \(reason). To solve this, \(cause.remedy)"
            )
        }
        let problem = PushProblem(of: await server(), with: host, cause)
        await log.trying { try await notifications.remember(problem) }
    }

    private func count(_ status: String) { answers.withLock { $0[status, default: 0] += 1 } }

    var metrics: MetricFamily {
        let answers = answers.withLock { $0 }.sorted { $0.key < $1.key }
        return MetricFamily(
            name: "starling_push_requests_total",
            help: "Notifications sent to push services, by the status they answered.",
            kind: .counter,
            series: answers.map { .init(labels: [.init("status", $0.key)], value: .number(Double($0.value))) })
    }
}

extension OutgoingReply {
    /// The pause that the sender asks for, in seconds or until a date (RFC 9110, 10.2.3).
    /// - Parameter now: seconds since 1970.
    func retryAfter(now: UInt64) -> Duration { Timestamp.pause(retryAfter: header("Retry-After"), now: now) }
}
