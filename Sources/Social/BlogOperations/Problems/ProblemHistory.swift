import ClusterStatus

/// Decides from one server's looks at the list of problems which of them last, and which are over. It owns no clock.
struct ProblemHistory {
    private struct Episode {
        var problem: SiteProblem
        /// The times at which the problem was seen without a break. A single sighting has no length.
        var spans: [(start: Duration, end: Duration)]
        var isPresent = true
        var isLasting = false
        /// How long the problem must be absent to be over.
        var calm: Duration
    }

    /// A problem flaps if it comes this often.
    private static let flaps = 3

    private let times: ProblemTimes
    private var episodes: [String: Episode] = [:]
    /// When lasting problems ended, for a day.
    private var endedAt: [String: Duration] = [:]
    /// When this server last could not judge the site, and each other server.
    private var siteUnseenAt: Duration?
    private var unseenAt: [String: Duration] = [:]
    private var now = Duration.zero

    init(_ times: ProblemTimes) { self.times = times }

    /// Notes that this process was paused, and so has seen nothing.
    mutating func noteStandstill(at time: Duration) { siteUnseenAt = time }

    /// - Parameter time: of a monotonic clock.
    mutating func look(at status: ClusterStatus, time: Duration) {
        now = time
        if siteUnseenAt == nil || status.leader == nil || status.site == nil { siteUnseenAt = now }
        for member in status.members where !member.isReachable { unseenAt[member.name] = now }
        let problems = status.siteProblems
        for problem in problems { note(problem) }
        for (key, episode) in episodes where !problems.contains(where: { $0.key == key }) {
            episodes[key]?.isPresent = false
            guard let last = episode.spans.last, now - last.end >= episode.calm,
                hasSeen(episode.problem.serversThatKnow)
            else { continue }
            episodes[key] = nil
            if episode.isLasting { endedAt[key] = now }
        }
        if !unseenAt.isEmpty { unseenAt = unseenAt.filter { now - $0.value < times.lasting } }
        if !endedAt.isEmpty { endedAt = endedAt.filter { now - $0.value < .seconds(86_400) } }
    }

    private mutating func note(_ problem: SiteProblem) {
        // A problem that returns after its end may flap slowly, and must not be told twice each time.
        let calm = endedAt[problem.key] == nil ? times.lasting : times.long
        var episode = episodes[problem.key] ?? Episode(problem: problem, spans: [], isPresent: false, calm: calm)
        let start = episode.isPresent ? episode.spans.popLast()?.start ?? now : now
        // The admin of a new site needs some time for the first steps.
        let delay = problem.kind.isPassing || problem.kind == .adminUnreachable ? times.long : times.lasting
        episode.spans = episode.spans.filter { now - $0.end < delay * 2 } + [(start, now)]
        (episode.problem, episode.isPresent) = (problem, true)
        let present = episode.spans.reduce(Duration.zero) { $0 + ($1.end - $1.start) }
        // One slow sync is listed for up to ten seconds, so a few of them would look like a minute.
        let canFlap = !problem.kind.isPassing && problem.kind != .diskSlow
        let flaps =
            canFlap && episode.spans.count >= Self.flaps && present >= times.short
            && now - episode.spans[0].start >= delay
        if present >= delay || flaps { episode.isLasting = true }
        episodes[problem.key] = episode
    }

    /// The problems that are there now, and have lasted long enough to be told.
    var lasting: [SiteProblem] {
        episodes.values.filter { $0.isPresent && $0.isLasting }.map(\.problem).sorted { $0.key < $1.key }
    }

    /// Whether a problem has stayed away for long enough, while this server could have seen it. It cannot see the kinds of a later release.
    func isOver(_ key: String, of servers: [String]) -> Bool {
        episodes[key] == nil && SiteProblem.knows(key: key) && hasSeen(servers)
    }

    /// Whether the site and these servers have lately been in view without a break.
    private func hasSeen(_ servers: [String]) -> Bool {
        siteUnseenAt.map { now - $0 >= times.lasting } == true && servers.allSatisfy { unseenAt[$0] == nil }
    }
}

extension SiteProblem {
    /// The servers without which nobody knows whether the problem is solved. A majority can return without each of the silent ones.
    var serversThatKnow: [String] { kind == .noLeader ? [] : servers }
}

/// How long servers wait before they tell of a problem.
package struct ProblemTimes: Sendable {
    /// The time after which a problem is told, and for which it must be gone to be solved.
    var lasting = Duration.seconds(300)
    /// The same for problems that usually end by themselves, and for those that have returned after their end.
    var long = Duration.seconds(3_600)
    /// The least time for which a flapping problem must be there, and for which writes must fail before a server mails by itself.
    var short = Duration.seconds(60)

    /// - Parameter lapse: divides all times. More than 1 only for tests.
    package init(lapse: Int = 1) { (lasting, long, short) = (lasting / lapse, long / lapse, short / lapse) }
}
