import ClusterStatus
import HTTPServer
import Localization
import Microblog
import Raft
import WebPages

/// All figures of the servers as text, for operators. A dash stands for figures that this server cannot know.
struct ClusterFiguresView: FramedView {
    struct Member: Encodable, Sendable {
        var name: String
        var role: String
        var term: String
        var last: String
        var commit: String
        var applied: String
        var match: String
        var trailsBy: String
        var roundTrip: String
        var isReachable: Bool
        var logEnd: LogEnd?

        init(_ member: MemberStatus, _ status: ClusterStatus, _ say: Language) {
            (name, isReachable) = (member.name, member.isReachable)
            logEnd = LogEnd(of: member, in: status, say)
            role = member.roleText(say)
            term = Figures.count(member.term?.rawValue)
            last = Figures.count(member.lastIndex?.rawValue)
            commit = Figures.count(member.commitIndex?.rawValue)
            applied = Figures.count(member.appliedIndex?.rawValue)
            match = Figures.count(member.matchIndex?.rawValue)
            trailsBy = Figures.count(member.trailsBy)
            roundTrip = member.roundTripMilliseconds.map { "\(Figures.milliseconds($0)) ms" } ?? Figures.unknown
        }
    }

    var frame: Frame
    var members: [Member]
    var trends: [TrendChart]
    var charts: [BarChart]
    var tuples: String
    var waiters: String
    var sessions: String
    var clusterID: String
    var events: [ClusterPageView.Event]
    var showsQueues = false

    init(_ status: ClusterStatus, _ frame: Frame, now: WallTime, _ say: Language) {
        self.frame = frame
        members = status.members.map { Member($0, status, say) }
        trends = Self.trends(status, say)
        charts = Self.charts(status, say)
        tuples = Figures.count(UInt64(status.tuples))
        waiters = Figures.count(UInt64(status.waiters))
        sessions = Figures.count(UInt64(status.sessions))
        clusterID = status.id.description
        // Show all events in the words of the log.
        events = status.events.map { .init($0, $0.text, now: now, say) }
    }

    private static func trends(_ status: ClusterStatus, _ say: Language) -> [TrendChart] {
        let seconds = status.recentSeconds
        return [
            TrendChart(say("Throughput"), unit: say("changes per second"), seconds.map(\.changes), say) {
                Figures.count(UInt64(max(0, $0.rounded())))
            },
            TrendChart(
                say("Time to commit"), unit: "ms", seconds.map(\.commitMilliseconds), say, format: Figures.milliseconds),
        ].compactMap { $0 }
    }

    private static func charts(_ status: ClusterStatus, _ say: Language) -> [BarChart] {
        let roundTrips = status.members.compactMap { member in
            member.roundTripMilliseconds.map { (member.name, $0) }
        }
        func percentiles(_ values: [ClusterStatus.Percentile]) -> [(String, Double)] {
            values.map { ($0.name, $0.milliseconds) }
        }
        return [
            BarChart(say("Round trips"), firstColumn: say("To"), roundTrips),
            BarChart(
                say("Time to commit since the start"), firstColumn: say("Percentile"), percentiles(status.commitLatency)
            ),
            BarChart(say("Time to save"), firstColumn: say("Percentile"), percentiles(status.durableLatency)),
        ].compactMap { $0 }
    }
}
