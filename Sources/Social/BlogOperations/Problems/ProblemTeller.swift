import BlogModel
import BlogStore
import ClusterStatus

/// Tells the log and the admins of problems that last, and of their ends. Every server runs one.
///
/// Each server writes its own log. One of them tells the admins, and any other can take over at once, because all of them watch.
package struct ProblemTeller {
    /// The times between two reads of the site's data, and of the admins' addresses.
    private static let (factsPause, contactsPause) = (Duration.seconds(10), Duration.seconds(30))

    private let service: ProblemService
    private let times: ProblemTimes
    private let writeLog: @Sendable (_ line: String, _ isProblem: Bool) -> Void
    private var history: ProblemHistory
    private var direct: DirectMail
    private var logged: [ToldProblem] = []
    /// The stored records, as last read.
    private var told: [ToldProblem] = []
    /// The problems that lasted while nothing could be written.
    private var unstored: [ToldProblem] = []
    private var failingSince: Duration?
    private var next = (facts: Duration.zero, contacts: Duration.zero, write: Duration.zero, mail: Duration.zero)

    /// As last read; nil if this server cannot read them.
    package private(set) var facts: SiteFacts?

    package init(_ service: ProblemService, times: ProblemTimes, log: @escaping @Sendable (String, Bool) -> Void) {
        (self.service, self.times, writeLog) = (service, times, log)
        history = ProblemHistory(times)
        direct = DirectMail(service)
    }

    /// Whether a problem lasts that is more than a warning.
    package var stopsHeartbeat: Bool { history.lasting.contains { !$0.isMereWarning } }

    /// See `ProblemHistory.noteStandstill`.
    package mutating func noteStandstill(at time: Duration) { history.noteStandstill(at: time) }

    /// Call this every second or two.
    /// - Parameter time: of a monotonic clock.
    package mutating func look(at status: ClusterStatus, time: Duration) async {
        if time >= next.facts || facts == nil { await readSite(at: time) }
        if time >= next.contacts {
            next.contacts = time + Self.contactsPause
            await direct.refreshContacts()
        }
        var status = status
        status.site = facts
        history.look(at: status, time: time)
        let now = service.clock.now
        for news in ProblemNews.due(history, told: logged, now: now) {
            writeLog(news.logLine, news.record(at: now) != nil)
            news.note(in: &logged, at: now)
        }
        if unstored.isEmpty, !history.lasting.isEmpty, Self.able(in: status).isEmpty,
            Self.teller(in: status) != status.server
        {
            // Another server may be mailing by itself. When writes succeed again, it must store that before this one tells.
            next.write = time + times.short
        }
        if status.leader != nil, service.isServing, time >= next.write { await store(status, at: time) }
        let hasNoLeader = history.lasting.contains { $0.kind == .noLeader }
        if hasNoLeader || failingSince.map({ time - $0 >= times.short }) == true { await mailAlone(status, at: time) }
    }

    private mutating func readSite(at time: Duration) async {
        next.facts = time + Self.factsPause
        facts = await service.facts()
        guard facts != nil else { return }
        told = await service.log.attempt(to: "read the told problems", service.told) ?? told
    }

    private mutating func store(_ status: ClusterStatus, at time: Duration) async {
        guard !unstored.isEmpty || !ownNews(status).isEmpty else { return failingSince = nil }
        do {
            // If a mail's transaction timed out, it could still be committed after this server has sent that mail by itself.
            try await service.tryWriting()
            told = try await service.told()
            // If the others have missed this server, then it was the one that was cut off.
            let wasMissed = told.contains { $0.key == SiteProblem.key(ofServer: status.server) }
            let lasting = history.lasting.map(\.key)
            for problem in unstored where direct.hasMailed(problem.key) || !wasMissed && !lasting.contains(problem.key)
            {
                try await service.remember(problem, replacing: told.first { $0.key == problem.key })
            }
            told = try await service.told()
            for news in ownNews(status) { try await service.tell(news) }
            (unstored, failingSince) = ([], nil)
            direct.forget()
            told = try await service.told()
        } catch {
            service.log.record(error, failingTo: "tell the admins of a problem")
            failingSince = failingSince ?? time
            next.write = time + times.short / 6
        }
    }

    /// The news that this server must tell.
    private func ownNews(_ status: ClusterStatus) -> [ProblemNews] {
        ProblemNews.due(history, told: told, now: service.clock.now).filter { news in
            guard case .solved = news, status.members.count > 1,
                let subject = status.members.first(where: { SiteProblem.key(ofServer: $0.name) == news.key })
            else { return Self.teller(in: status) == status.server }
            // A server cannot see that it keeps failing.
            var others = status
            others.members.removeAll { $0.id == subject.id }
            return subject.name != status.server && Self.teller(in: others) == status.server
        }
    }

    private mutating func mailAlone(_ status: ClusterStatus, at time: Duration) async {
        guard Self.teller(in: status) == status.server else { return }
        let now = service.clock.now
        for news in ProblemNews.due(history, told: unstored + told, now: now) where news.isMailed {
            if case .problem = news { news.note(in: &unstored, at: now) }
        }
        guard time >= next.mail else { return }
        next.mail = time + times.short
        await direct.refreshContacts()
        await direct.send(history, told: told)
    }

    /// The name of the server that tells the admins: the leader, or else the first one that can write, or else the first one that runs.
    static func teller(in status: ClusterStatus) -> String {
        let able = able(in: status)
        return (able.first { $0.name == status.leader } ?? able.first ?? running(in: status).first)?.name
            ?? status.server
    }

    private static func running(in status: ClusterStatus) -> [MemberStatus] {
        status.members.filter { $0.isReachable && $0.report?.fails(.responds) == false }
    }

    /// The servers that can read the site, and write to it.
    private static func able(in status: ClusterStatus) -> [MemberStatus] {
        let hindrances: [CheckName] = [
            .started, .diskResponds, .hasLeader, .isHeard, .diskHasRoom, .caughtUp, .indexBuilt, .notStopping,
        ]
        return running(in: status).filter { member in !hindrances.contains { member.report?.fails($0) == true } }
    }
}
