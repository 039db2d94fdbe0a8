import Cluster
import ClusterStatus
import Raft
import StarlingClient

/// Makes a listed server a member, as an operator would: it removes a predecessor that lost its disk, and adds this server as a learner. Both changes
/// need a majority of the present voters, of which this server is none.
struct SelfAdmission: Sendable {
    let start: ListedStart
    let server: Server
    let log: ServerLog

    /// Returns when the server is a member.
    /// - Returns: whether the server must start again first, because it does not know the leader and would drop its messages.
    func run() async -> Bool {
        var told: String?
        while !server.status.isMember, !Task.isCancelled {
            var obstacle: String? = "no listed server of cluster \(server.cluster) knows a leader: start the others"
            if let status = await RollCall.take(start.names).cluster, status.id == server.cluster {
                if server.status.leader == nil, let leader = status.leader.flatMap(status.find),
                    leader.name != server.name, !start.members.contains(where: { $0.id == leader.id })
                {
                    return true
                }
                obstacle = await advance(status)
            }
            if let obstacle, obstacle != told { log.warn("this server is not a member yet: \(obstacle)") }
            told = obstacle
            // Servers do not tell clients when their status changes.
            try? await Task.sleep(for: .milliseconds(300))
        }
        if !Task.isCancelled { checkList() }
        return false
    }

    /// Warns if the list lacks a member.
    private func checkList() {
        let listed = start.names.all.map(\.server.name)
        for member in server.status.cluster.members where !listed.contains(member.name) {
            log.warn(
                "the member \(member.name) is missing from \(start.names.listSetting), so empty servers would not ask it for the site's data: add it, or run `starling cluster remove \(member.name)`"
            )
        }
    }

    /// Requests the next change.
    /// - Returns: the reason why it was not made.
    private func advance(_ status: ClusterStatus) async -> String? {
        guard !status.members.contains(where: { $0.id == server.node }) else { return nil }
        let own = start.names.own
        // A second server with the same name must not displace the real one, even while that one is down.
        guard case .running(let found) = await own.ask(), found.server == server.name, found.members.isEmpty else {
            return start.names.wrongAddress
        }
        guard let former = status.members.first(where: { $0.name == server.name }) else {
            var member = own.server.member(id: server.node)
            member.role = .learner
            member.promoteWhenCaughtUp = true
            return await request(.add(member), at: status.server)
        }
        guard !former.isReachable else { return "another server \(former.name) still runs: give each its own name" }
        if let obstacle = await request(.remove(former.id), at: status.server) { return obstacle }
        log.warn(
            "the data of server \(former.name) (\(former.id)) is gone: this server replaces it, and copies the data")
        return nil
    }

    private func request(_ change: MemberChange, at name: String) async -> String? {
        guard let entry = start.names.others.first(where: { $0.server.name == name }) else {
            return "server \(name) is not listed"
        }
        do {
            return try await entry.address(timeout: 10_000).withClient { try await $0.cluster(.change([change])) }
                .problem
        } catch {
            return "\(error)"
        }
    }
}

extension ClusterOutcome {
    /// Nil if the request was done.
    var problem: String? {
        switch self {
        case .changed, .transferred: nil
        case .refused(_, let sentence), .unknown(let sentence): sentence
        }
    }
}
