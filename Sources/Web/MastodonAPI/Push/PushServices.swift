import Microblog

/// The push services that this server cannot use, and those that have accepted messages. Operators must hear of a problem, but not with every
/// notification.
struct PushServices: Sendable {
    private struct Problem: Hashable {
        var host: String
        var cause: PushProblem.Cause
    }

    /// How operators hear of a problem.
    enum Report {
        /// They know it.
        case none
        /// The servers page shows it again. The log had it less than an hour ago.
        case page
        case pageAndLog
    }

    /// How long the log does not repeat a problem, and how long an accepted message proves that the cluster's clock and key are right.
    static let memory = PushProblem.lifetime.duration
    /// People's apps choose the hosts, so somebody could name many. Services that have accepted messages do not count: operators must hear of their
    /// problems, too.
    private static let problemLimit = 10
    private static let hostLimit = 1_000

    /// When operators last heard of each problem, and whether they see it now.
    private var told: [Problem: (time: ContinuousClock.Instant, isShown: Bool)] = [:]
    /// Hosts that did not answer last time.
    private var silent: Set<String> = []
    private var accepted: [String: ContinuousClock.Instant] = [:]

    /// Notes that a service does not answer.
    /// - Returns: whether it did not answer last time, either.
    mutating func isSilentAgain(_ host: String) -> Bool {
        if silent.count >= Self.hostLimit { silent.removeAll() }
        return !silent.insert(host).inserted
    }

    /// Notes that a message could not be sent.
    mutating func fail(_ host: String, _ cause: PushProblem.Cause, at now: ContinuousClock.Instant) -> Report {
        told = told.filter { now - $0.value.time < Self.memory }
        let problem = Problem(host: host, cause: cause)
        if let known = told[problem] {
            told[problem]?.isShown = true
            return known.isShown ? .none : .page
        }
        let others = told.keys.count { accepted[$0.host] == nil }
        guard accepted[host] != nil || others < Self.problemLimit else { return .none }
        told[problem] = (now, true)
        return .pageAndLog
    }

    /// Whether this server has sent a message to the service. Before the first one, the servers page may show problems from before a restart.
    func knows(_ host: String) -> Bool { accepted[host] != nil }

    /// Notes that a service has accepted a message.
    /// - Returns: the problems with this service that operators still see.
    mutating func accept(_ host: String, at now: ContinuousClock.Instant) -> [PushProblem.Cause] {
        silent.remove(host)
        if accepted.count >= Self.hostLimit, accepted[host] == nil { accepted.removeAll() }
        accepted[host] = now
        let solved = told.filter { $0.key.host == host && $0.value.isShown }.keys
        for problem in solved { told[problem]?.isShown = false }
        return solved.map(\.cause)
    }

    /// Whether the service has accepted a message lately.
    func hasAccepted(_ host: String, at now: ContinuousClock.Instant) -> Bool {
        accepted[host].map { now - $0 < Self.memory } ?? false
    }
}

extension PushProblem.Cause {
    /// The advice for operators, as the end of a sentence.
    var remedy: String {
        switch self {
        case .name: "check the name server of this machine"
        case .certificate: "install the package ca-certificates, and check the clock of this machine"
        case .silence: "let this server connect to port 443 of the public Internet"
        case .signature: "check the clocks of all servers"
        }
    }
}
