import Cluster
import ClusterStatus
import ServerLogging
import Raft
import Synchronization

/// Keeps checking that all listed servers belong to one cluster. After a restore or a recovery, servers that kept their data go on as the former one.
///
/// A cluster that a recovery has superseded serves nothing. Of two unrelated clusters, only one that has most of the listed servers stays ready. So a
/// load balancer never serves two sites, and one stray server does not take the site down.
final class ListWatch: Sendable {
    private static let interval = Duration.seconds(2)
    private static let warningInterval = Duration.seconds(60)

    private let names: ServerNames
    private let server: Server
    private let log: ServerLog
    private let latestProblem = Mutex<String?>("this server has yet to ask the other listed servers")

    init(_ names: ServerNames, _ server: Server, log: ServerLog) {
        self.names = names
        self.server = server
        self.log = log
    }

    /// Why this server must not count as ready; nil if it may.
    var problem: String? { latestProblem.withLock { $0 } }

    /// Runs until the task is cancelled, or this server turns out to be replaced.
    /// - Parameter found: is called after each round with the listed server that has a newer history, if any.
    /// - Returns: whether the cluster has another member under this server's name. Its leader no longer tells such a server that it was removed.
    func run(found: (_ successor: String?) -> Void) async -> Bool {
        var clusters = ListedClusters(own: server.status.cluster, count: names.all.count)
        var warned: (text: String, at: ContinuousClock.Instant)?
        repeat {
            // Messages of other clusters are dropped, so a member that was heard just now needs no question.
            let status = server.status
            let heard = status.cluster.members.filter { $0.isReachable && $0.silentMilliseconds != nil }
                .map(\.name)
            let (known, unknown) = (
                names.others.filter { heard.contains($0.server.name) },
                names.others.filter { !heard.contains($0.server.name) }
            )
            for entry in known { clusters.byName[entry.server.name] = status.cluster }
            let call = await RollCall.take(names, asking: unknown)
            if let theirs = call.cluster, Self.isReplaced(status, in: theirs) { return true }
            clusters.own = status.cluster
            clusters.note(call.answers)
            server.setSuccessor(clusters.successor)
            found(clusters.successor)
            let warning = clusters.warning(list: names.listSetting)
            latestProblem.withLock { $0 = clusters.isReady ? nil : warning }
            server.note(foreignServers: clusters.foreign.map(\.name))
            if let warning, warned.map({ $0.text != warning || .now - $0.at >= Self.warningInterval }) ?? true {
                log.logger.error("\(warning)")
                warned = (warning, .now)
            } else if warning == nil, warned.take() != nil {
                log.say("no listed server belongs to another cluster any more")
            }
            // Servers of another cluster notify nobody, so this polls. The sleep throws only if the task is cancelled.
        } while (try? await Task.sleep(for: Self.interval)) != nil
        return false
    }

    /// Only a leader that has committed more than this server's log holds knows the members better.
    static func isReplaced(_ own: ServerStatus, in theirs: ClusterStatus) -> Bool {
        own.isMember && theirs.id == own.cluster.id && theirs.leader == theirs.server
            && theirs.own?.commitIndex ?? .zero > own.last
            && theirs.members.contains { $0.name == own.cluster.server && $0.id != own.node }
    }
}
