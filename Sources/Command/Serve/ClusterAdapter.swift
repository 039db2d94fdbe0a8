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

    /// Nil unless the server was started with a list of servers.
    private let list: ListWatch?
    private let probe: ServerProbe
    private let recentVerdict = RecentVerdict()
    private let inquiry: StopInquiry
    /// The part of this server's setup that further machines repeat. Nil if they do not join by invitations.
    private let setup: SetupPlan?

    init(server: Server, list: ListWatch?, probe: ServerProbe, isEncrypted: Bool, setup: SetupPlan?) {
        self.setup = isEncrypted ? setup : nil
        inquiry = StopInquiry(isEncrypted: isEncrypted) { server.status.cluster }
        self.server = server
        self.list = list
        self.probe = probe
    }

    func snapshot() async -> ClusterStatus { server.status.cluster }

    func clusterID() async -> String { server.clusterID.description }
    func hasLeader() async -> Bool { server.hasLeader }

    func metrics() async -> [MetricFamily] {
        let objectStore = (server.blobs as? ObjectStorage).map { ServerMetrics.objectStore($0.condition) }
        let dropped = MetricFamily.counter(
            "starling_dropped_log_lines_total", "Lines of the log that were dropped, because nobody read it in time.",
            Double(LogWriter.shared.droppedLines))
        return ServerMetrics.families(server.status) + (objectStore ?? []) + [dropped]
    }

    func liveness() async -> HealthCheck {
        if let reason = probe.reasonToRestart { return HealthCheck(.responds, problem: reason) }
        guard let nanoseconds = await server.probe() else {
            return HealthCheck(
                name: "replica-thread", isOK: false, detail: "the replica thread did not answer within 2 seconds")
        }
        return HealthCheck(
            name: "replica-thread", isOK: true,
            detail: "answered in \(Figures.decimal(Double(nanoseconds) / 1e6, 2)) ms")
    }

    func stopVerdict() async -> StopVerdict {
        await recentVerdict.value { await inquiry.verdict(stopping: server.name, in: server.status.cluster) }
    }

    func waiting(in space: String, limit: Int) async -> [WaitingCommand]? {
        await server.waiting(in: space, limit: limit)
    }

    // MARK: - What admins do

    var invitesMachines: Bool { setup != nil }

    func invitation(for name: String) async throws -> MachineInvitation? {
        guard var setup else { return nil }
        setup.failover = try FailoverFolder(setup.paths).failover(of: server.name)
        var status = server.status.cluster
        status.members.removeAll { $0.name == name }
        let text = try ClusterInviteCommand.text(for: name, hours: 1, status, server.plan.keys)
        return MachineInvitation(
            line: ClusterInviteCommand.line(text, setup), files: setup.sharedFiles,
            needsObjectStore: setup.sharesObjectStore)
    }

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
            joiner.role = .learner
            joiner.promoteWhenCaughtUp = true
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

    func readiness() async -> [HealthCheck] {
        let status = server.status
        let checks = ServerChecks.all(status, uptime: ContinuousClock.now - startedAt)
        guard let list else { return checks }
        // Without the vote, a rolling update would stop the next server too early.
        let votes = status.cluster.voters.contains { $0.id == status.node }
        return checks + [
            HealthCheck(.isVoter, problem: votes ? nil : "this server is still joining"),
            HealthCheck(.oneSite, problem: list.problem),
        ]
    }
}
