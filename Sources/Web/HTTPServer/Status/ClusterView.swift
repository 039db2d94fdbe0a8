import ClusterStatus
import TupleSpace

/// The state of the cluster and of this server, as HTTP shows it. It is read for each request, and nothing is cached here.
package protocol ClusterView: Sendable {
    func snapshot() async -> ClusterStatus
    /// Two parts of the snapshot that pages need with each request. The whole snapshot costs much more.
    func clusterID() async -> String
    func hasLeader() async -> Bool
    /// The conditions under which this server is ready, and those under which it can write.
    func readiness() async -> [HealthCheck]
    /// Asks the replica thread. A server that cannot answer this must be restarted.
    func liveness() async -> HealthCheck
    /// Asks the other servers whether this one may stop now. A verdict serves all callers for a moment.
    func stopVerdict() async -> StopVerdict
    func metrics() async -> [MetricFamily]
    /// The takes and transactions that wait for tuples of a space, the longest waiting first. Nil if the replica does not answer.
    func waiting(in space: String, limit: Int) async -> [WaitingCommand]?
    /// Performs the action, or says why not, within a few seconds. The caller must check the user's rights.
    func perform(_ action: ClusterAction) async -> ClusterActionOutcome
    /// Whether further machines join by a pasted line. Servers of the demo and of containers do not.
    var invitesMachines: Bool { get }
    /// Lets one new server with this name join within an hour, once no member has it. The caller must check the user's rights.
    /// - Returns: nil unless `invitesMachines`.
    func invitation(for name: String) async throws -> MachineInvitation?
}

extension ClusterView {
    package var invitesMachines: Bool { false }
    package func invitation(for name: String) async throws -> MachineInvitation? { nil }

    package func clusterID() async -> String { "\(await snapshot().id)" }
    package func hasLeader() async -> Bool { await snapshot().leader != nil }

    /// The verdict of a view that cannot ask other servers.
    package func stopVerdict() async -> StopVerdict {
        let status = await snapshot()
        return StopVerdict(stopping: status.server, in: status, reports: [])
    }
}

/// An action of admins on the cluster's page.
package struct ClusterAction: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        /// Makes this server the leader.
        case lead
        /// Makes a server that asks to join a learner, and a voter when it has caught up.
        case add
        /// Makes a learner a voter when it has caught up.
        case promote
        case remove
    }

    package var kind: Kind
    /// The server's id.
    package var server: UInt64
    /// The key of a server to add. Another server with the same id would have another key.
    package var publicKey: String

    package init(_ kind: Kind, _ server: UInt64, publicKey: String = "") {
        self.kind = kind
        self.server = server
        self.publicKey = publicKey
    }
}

package enum ClusterActionOutcome: Sendable, Equatable {
    case done
    /// The action was certainly not done, for this reason.
    case refused(String)
    /// The action may have been done, or may still be done.
    case uncertain(String)
}

package struct HealthCheck: Sendable, Equatable {
    /// A question that a health check answers.
    package enum Question: Sendable, CaseIterable {
        /// Whether the server belongs to the one site, has its share of all data, and can serve readers.
        case ready
        /// Whether the cluster commits this server's writes in time.
        case writes
    }

    /// A short name in kebab case, such as `has-leader`.
    package var name: String
    package var isOK: Bool
    /// The reason, for people.
    package var detail: String
    /// The only question for which this check counts; nil if it counts for all.
    package var only: Question?

    /// - Parameter problem: why the check fails; nil if it passes.
    package init(_ name: CheckName, only: Question? = nil, problem: String?) {
        self.init(name: name.rawValue, isOK: problem == nil, detail: problem ?? "")
        self.only = only
    }

    package init(name: String, isOK: Bool, detail: String = "") {
        self.name = name
        self.isOK = isOK
        self.detail = detail
    }
}
