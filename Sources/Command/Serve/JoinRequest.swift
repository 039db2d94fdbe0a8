import Cluster
import ClusterStatus
import Raft
import StarlingClient
import TupleSpace
import ZeroMQ

/// A server that joins a running cluster. It makes its keys, learns the addresses of the members, and asks them to add it until they do.
struct JoinRequest {
    /// The cluster's address, from `--join`.
    let address: ClusterAddress
    let log: ServerLog

    /// The status of the cluster, as one of its servers sees it.
    func status() async throws -> ClusterStatus {
        try await address.withClient { client in try await client.clusterStatus() }
    }

    /// Tells every member again and again that this server waits to be added, until it is a member.
    func announce(_ server: Server, _ member: Member, keys: CurveKeyPair, to status: ClusterStatus) async {
        let isEncrypted = address.endpoints.contains { $0.publicKey != nil }
        var settings = ClientSettings()
        settings.cluster = server.cluster.rawValue
        settings.operationTimeout = 2_000
        settings.keys = keys
        var clients: [StarlingClient] = []
        for other in status.members where other.id != server.node {
            let key = isEncrypted ? CurvePublicKey(z85: other.publicKey) : nil
            guard let endpoint = ServerEndpoint(other.clientAddress, publicKey: key), !isEncrypted || key != nil,
                let client = try? StarlingClient(servers: [endpoint], settings: settings)
            else { continue }
            clients.append(client)
        }
        await announce(server, member, clients)
        for client in clients { await client.close() }
    }

    private func announce(_ server: Server, _ member: Member, _ clients: [StarlingClient]) async {
        var told: Set<String> = []
        while !Task.isCancelled {
            if server.status.isMember {
                return log.say("server \(server.name) is a member of cluster \(server.cluster) now")
            }
            let refusals = await withTaskGroup(of: String?.self) { group in
                for client in clients {
                    group.addTask {
                        do throws(Failure) {
                            try await client.announce(member)
                            return nil
                        } catch {
                            // The loop asks an unreachable server again later.
                            return error.code == .noLeader || error.code == .outcomeUnknown ? nil : error.message
                        }
                    }
                }
                return await group.reduce(into: [String]()) { if let text = $1 { $0.append(text) } }
            }
            for refusal in refusals where told.insert(refusal).inserted {
                log.warn("this server cannot be added: \(refusal)")
            }
            // Servers remember a request for ten seconds, so some may be lost.
            try? await Task.sleep(for: .seconds(1))
        }
    }
}
