import Cluster
import ClusterStatus
import Gateways
import HTTPServer
import ObjectStorage
import Raft
import TupleSpace

/// Shows the status of one server over HTTP.
struct ClusterAdapter: ClusterView {
    let server: Server
    private let startedAt = ContinuousClock.now

    /// Whether the server is ready only once it votes. Otherwise a rolling update would stop the next server too early.
    private let waitsForVote: Bool

    init(server: Server, waitsForVote: Bool = false) { (self.server, self.waitsForVote) = (server, waitsForVote) }

    func snapshot() async -> ClusterStatus {
        var status = server.status.cluster
        status.pictureStoreProblem = (server.blobs as? ObjectStorage)?.condition.shown
        return status
    }

    func metrics() async -> [MetricFamily] {
        let objectStore = (server.blobs as? ObjectStorage).map { ServerMetrics.objectStore($0.condition) }
        return ServerMetrics.families(server.status) + (objectStore ?? [])
    }

    func liveness() async -> HealthCheck {
        guard let nanoseconds = await server.probe() else {
            return HealthCheck(
                name: "replica-thread", isOK: false, detail: "the replica thread did not answer within 2 seconds")
        }
        return HealthCheck(
            name: "replica-thread", isOK: true,
            detail: "answered in \(Figures.decimal(Double(nanoseconds) / 1e6, 2)) ms")
    }

    func waiting(in space: String, limit: Int) async -> [WaitingCommand]? {
        await server.waiting(in: space, limit: limit)
    }

    // MARK: - What admins do

    func perform(_ action: ClusterAction) async -> ClusterActionOutcome {
        let id = NodeID(action.server)
        let request: ClusterRequest
        switch action.kind {
        case .lead: request = .transfer(to: id)
        case .promote: request = .change([.setPromoteWhenCaughtUp(id, true)])
        case .remove: request = .change([.remove(id)])
        case .add:
            guard
                var joiner = server.status.cluster.joining.first(where: {
                    $0.id == id && $0.publicKey == action.publicKey
                })?.member
            else {
                return .refused("this server no longer asks to join")
            }
            (joiner.role, joiner.promoteWhenCaughtUp) = (.learner, true)
            request = .change([.add(joiner)])
        }
        switch await server.request(request) {
        case .changed, .transferred: await see(action)
        case .refused(_, let sentence): return .refused(sentence)
        case .unknown(let sentence): return .uncertain(sentence)
        }
        return .done
    }

    /// Waits until this server's status shows the change. A follower learns of it a moment after the leader.
    private func see(_ action: ClusterAction) async {
        let deadline = ContinuousClock.now + .seconds(2)
        while ContinuousClock.now < deadline {
            let status = server.status
            let member = status.cluster.members.first { $0.id.rawValue == action.server }
            let isSeen =
                switch action.kind {
                case .lead: status.leader?.rawValue == action.server
                case .add: member != nil
                case .promote: member.map { $0.isVoter || $0.isPromoted } ?? false
                case .remove: member == nil
                }
            if isSeen { return }
            // The server publishes its status ten times a second and notifies nobody. If the HTTP client hangs up, `sleep` throws, and the wait ends.
            do { try await Task.sleep(for: .milliseconds(50)) } catch { return }
        }
    }

    /// A server counts as caught up if it trails by at most this number of entries (batches of commands).
    static let caughtUpWithin = 1_000

    func readiness() async -> [HealthCheck] {
        let status = server.status
        let checks = Self.readiness(status, uptime: ContinuousClock.now - startedAt)
        guard waitsForVote else { return checks }
        let votes = status.cluster.voters.contains { $0.id == status.node }
        return checks + [
            HealthCheck(name: "is-voter", isOK: votes, detail: votes ? "" : "this server is still joining")
        ]
    }

    /// How long a server that has just started waits to hear from every member. It then considers silent members dead.
    static let hearsAllWithin = Duration.seconds(5)

    static func readiness(_ status: ServerStatus, uptime: Duration) -> [HealthCheck] {
        // A member that has not reconnected to this server yet cannot lead it. If somebody stopped the next server now,
        // that could be the only member able to lead.
        let unheard = status.cluster.members.filter { $0.silentMilliseconds == nil }.map(\.name)
        let hasHeardAll = unheard.isEmpty || uptime > hearsAllWithin
        let leaderCommit = status.cluster.members.first { $0.id == status.leader }?.commitIndex ?? status.commit
        let behind = max(0, leaderCommit - status.applied)
        return [
            HealthCheck(
                name: "has-leader", isOK: status.leader != nil,
                detail: status.leader == nil ? "no leader is known in term \(status.term)" : ""),
            HealthCheck(name: "commits-in-time", isOK: status.commitProblem == nil, detail: status.commitProblem ?? ""),
            HealthCheck(
                name: "hears-all", isOK: hasHeardAll,
                detail: hasHeardAll ? "" : "not heard yet since this server's start: \(unheard.joined(separator: ", "))"
            ),
            HealthCheck(
                name: "disk-has-room", isOK: !status.isDiskFull,
                detail: status.isDiskFull ? "the disk is full: writes are refused until there is room" : ""),
            HealthCheck(
                name: "may-vote", isOK: status.mayVote,
                detail: status.mayVote
                    ? "" : "its log lost entries that it may have acknowledged; it is being repaired by the leader"),
            HealthCheck(
                name: "caught-up", isOK: behind <= caughtUpWithin,
                detail: behind <= caughtUpWithin ? "" : "\(behind) entries behind the leader's commit \(leaderCommit)"),
        ]
    }
}

extension ObjectStorage.Condition {
    /// The problem that matters most; nil if all is well.
    fileprivate var shown: PictureStoreProblem? {
        if let problem { return .outOfOrder(problem) }
        return otherMarks.isEmpty ? nil : .shared(marks: otherMarks)
    }
}
