import RecordCoding
import TupleSpace

/// The latest attempts to order a certificate. All servers share them, because authorities limit them for a name. Let's Encrypt allows five failures
/// in an hour, and five certificates in a week.
package struct OrderAttempts: Equatable, Sendable {
    /// The attempts since the last certificate, the oldest first. All times are by the cluster's clock.
    private var times: [WallTime] = []
    /// When the authority issued certificates, the oldest first.
    private var issued: [WallTime] = []
    /// Why there is no new certificate; empty while a server orders one.
    package private(set) var problem = ""
    /// There is no attempt before this time.
    private var notBefore: WallTime = .epoch

    package static let perHour = 4
    package static let perWeek = 4
    package static let week = TimeSpan.days(7)
    private static let firstPause = TimeSpan.minutes(2)
    private static let longestPause = TimeSpan.hours(12)
    /// After so many attempts, the pause does not get longer.
    private static let remembered = 6

    package init() {}

    /// Notes an attempt before it is made, so that it counts even if the server crashes meanwhile.
    package mutating func begin(at now: WallTime) {
        times = times.suffix(Self.remembered - 1) + [now]
        problem = ""
    }

    /// - Parameter pause: the time that the authority wants to pass before the next attempt.
    package mutating func fail(_ problem: String, at now: WallTime, pause: Duration?) {
        self.problem = problem
        notBefore = now + .seconds(min(UInt64(clamping: pause?.components.seconds ?? 0), Self.week.wholeSeconds))
    }

    /// Only a fault makes the servers order certificates without end. They stop before the authority refuses others for the name, too.
    /// - Parameter lifetime: the time for which the new certificate is valid.
    package mutating func succeed(at now: WallTime, validFor lifetime: TimeSpan) {
        times = []
        // Some authorities issue certificates for a day. The servers order two at most within a certificate's lifetime.
        let period = min(max(lifetime, .hours(1)), Self.week)
        issued = issued.filter { $0 <= now && $0 + period > now } + [now]
        guard issued.count >= Self.perWeek else { return }
        problem = "the servers got \(issued.count) certificates in a short time, and now wait"
        notBefore = issued[0] + period
    }

    /// - Parameter isPrompted: whether there is a reason to hope for another result. A server that has just started may answer the authority.
    /// - Returns: the earliest time of the next attempt; nil if it may be now.
    package func nextTry(at now: WallTime, isPrompted: Bool) -> WallTime? {
        // A wrong clock may have been set back.
        let past = times.filter { $0 <= now }
        var limits = notBefore <= now + Self.week ? [notBefore] : []
        if let oldest = past.dropLast(Self.perHour - 1).last { limits.append(oldest + .hours(1)) }
        if !isPrompted, let last = past.last {
            let pause = TimeSpan(milliseconds: Self.firstPause.milliseconds << UInt64(2 * (past.count - 1)))
            limits.append(last + min(pause, Self.longestPause))
        }
        return limits.filter { $0 > now }.max()
    }

    package func mayTry(at now: WallTime, isPrompted: Bool) -> Bool { nextTry(at: now, isPrompted: isPrompted) == nil }

    // MARK: - The tuple

    enum Column: Int, CaseIterable { case host, map }
    static let layout = RecordLayout<Column>(
        "certificate order", in: BlogSpaces.settings, limits: .servers(.full, .onePer("host")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let entries = row[.map].entries else { return nil }
        if case .list(let list)? = entries["times"] { times = list.compactMap(\.time) }
        if case .list(let list)? = entries["issued"] { issued = list.compactMap(\.time) }
        problem = entries["problem"]?.text ?? ""
        notBefore = entries["notBefore"]?.time ?? .epoch
    }

    package static func template(for name: String) -> Template {
        layout.template([.host: .string(name)], last: .map)
    }

    package func fields(for name: String) -> [Value] {
        Self.layout.fields {
            switch $0 {
            case .host: .string(name)
            case .map:
                .map([
                    "issued": .list(issued.map { .time($0) }), "notBefore": .time(notBefore),
                    "problem": .string(problem.clipped(to: 500)), "times": .list(times.map { .time($0) }),
                ])
            }
        }
    }
}
