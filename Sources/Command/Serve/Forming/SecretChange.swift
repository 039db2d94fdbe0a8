import Cluster
import ClusterStatus
import Raft
import StarlingClient

/// Gives a listed server the key that follows from a new secret, with the steps of `starling cluster rotate-key`.
///
/// The server runs with its former key, announces the new one, and starts again. Then it revokes the former key. The stored plan and the
/// configuration tell which step is next, so the server may stop at any time.
struct SecretChange: Sendable {
    let start: ListedStart
    /// The plan with which the server runs.
    let plan: ServerPlan
    let server: Server
    let log: ServerLog

    /// - Returns: whether the server must start again.
    func run() async -> Bool {
        let key = start.names.own.keys.publicKey
        guard plan.keys != start.names.own.keys else {
            guard member?.nextPublicKey == key.z85,
                await request(.adoptNextKey(server.node), until: { $0.publicKey == key.z85 })
            else { return false }
            log.say("the former secret no longer gives this server's key")
            return false
        }
        guard await request(.setNextKey(server.node, key.bytes), until: { $0.nextPublicKey == key.z85 }) else {
            return false
        }
        do {
            try plan.replacing(start.names.own.keys).write(to: PlanSource.pathOfJoined(start.data))
        } catch {
            log.warn("this server keeps the key of the former secret until its next start: \(error)")
            return false
        }
        log.say("the secret has changed: the server starts again with its new key")
        return true
    }

    private var member: MemberStatus? { server.status.cluster.members.first { $0.id == server.node } }

    /// Repeats a change until the cluster has committed it.
    /// - Returns: false if the task was cancelled.
    private func request(_ change: MemberChange, until isDone: (MemberStatus) -> Bool) async -> Bool {
        var own = start.names.own
        own.keys = plan.keys
        own.server.publicKey = plan.keys.publicKey
        var told: String?
        repeat {
            let obstacle: String?
            do {
                obstacle = try await own.address(timeout: 10_000).withClient { try await $0.cluster(.change([change])) }
                    .problem
            } catch {
                obstacle = "\(error)"
            }
            if obstacle == nil, member.map(isDone) == true { return true }
            if let obstacle, obstacle != told { log.warn("the change of the secret waits: \(obstacle)") }
            told = obstacle
            // Another server's change of the configuration may be in flight, and nothing tells when it ends.
        } while (try? await Task.sleep(for: .milliseconds(300))) != nil
        return false
    }
}
