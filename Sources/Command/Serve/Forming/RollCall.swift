import Cluster
import ClusterStatus
import Raft
import StarlingClient
import TupleSpace

/// The answers of the other listed servers, and the decision that an empty server draws from them.
///
/// As in `FirstStart`, a new cluster needs the word of **all** servers: a silent one may have the site's data. Each answer comes over a new connection
/// on which the server has proved its key, so nobody can forge or replay it.
struct RollCall: Sendable {
    enum Answer: Equatable, Sendable {
        /// The server has no data, and was started with this list.
        case empty(list: String)
        case running(ClusterStatus)
        case otherKey
        case silent
    }

    enum Decision: Equatable {
        case found
        case join(ClusterStatus)
        case wait(reasons: [String])
    }

    let names: ServerNames
    /// By the servers' names.
    var answers: [String: Answer] = [:]

    /// Asks servers at once.
    /// - Parameter entries: nil for all other servers.
    static func take(_ names: ServerNames, asking entries: [ServerNames.Entry]? = nil) async -> RollCall {
        await withTaskGroup(of: (String, Answer).self) { group in
            for entry in entries ?? names.others { group.addTask { (entry.server.name, await entry.ask()) } }
            var call = RollCall(names: names)
            for await (name, answer) in group { call.answers[name] = answer }
            return call
        }
    }

    /// The status of a cluster that has a leader; the leader's own if it has answered.
    var cluster: ClusterStatus? {
        let known = names.others.compactMap { entry -> ClusterStatus? in
            guard case .running(let status)? = answers[entry.server.name] else { return nil }
            return status.leader != nil && status.own != nil ? status : nil
        }
        return known.first { $0.leader == $0.server } ?? known.first
    }

    var decision: Decision {
        if let disagreement { return .wait(reasons: [disagreement]) }
        if let cluster { return .join(cluster) }
        let reasons = names.others.compactMap { objection(of: $0.server) }
        guard reasons.isEmpty else { return .wait(reasons: reasons) }
        return names.founder == names.own.server.name
            ? .found : .wait(reasons: ["server \(names.founder) has yet to found the cluster"])
    }

    /// An empty server must not choose between two sites.
    private var disagreement: String? {
        let running = names.others.compactMap { entry -> (name: String, cluster: ClusterID)? in
            guard case .running(let status)? = answers[entry.server.name] else { return nil }
            return (entry.server.name, status.id)
        }
        guard let first = running.first, let other = running.first(where: { $0.cluster != first.cluster }) else {
            return nil
        }
        return
            "server \(first.name) belongs to cluster \(first.cluster), and server \(other.name) to \(other.cluster), so they serve different sites: stop the servers of the unwanted cluster, and empty their data directories"
    }

    private func objection(of server: PlannedServer) -> String? {
        let subject = "server \(server.name) at \(server.clientAddress)"
        switch answers[server.name] ?? .silent {
        case .empty(let list):
            return list == names.text
                ? nil : "\(subject) has another list, \(list): give all servers the same \(names.listSetting)"
        case .running:
            return
                "\(subject) has data, but no leader: start the other servers. If most have lost their data, see `starling operator recover --help`"
        case .otherKey:
            return
                "\(subject) has another secret or name: give all servers the same \(names.secretSetting), and each its own name"
        case .silent: return "\(subject) does not answer: start it, or correct \(names.listSetting)"
        }
    }
}

extension ServerNames.Entry {
    /// A connection to this server with its own key, which makes the client an operator.
    func address(timeout: UInt64) -> ClusterAddress {
        ClusterAddress(servers: [server], keys: keys, timeout: timeout)
    }

    func ask() async -> RollCall.Answer {
        do {
            return .running(try await address(timeout: 1_200).withClient { try await $0.clusterStatus() })
        } catch {
            guard let failure = error as? Failure else { return .silent }
            if let list = EmptyServerPort.list(in: failure) { return .empty(list: list) }
            return failure.message.contains("does not have the expected key") ? .otherKey : .silent
        }
    }
}
