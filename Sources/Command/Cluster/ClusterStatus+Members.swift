import Cluster
import ClusterStatus
import Raft
import StarlingClient
import TupleAPI
import TupleJSON
import TupleSpace
import ZeroMQ

extension StarlingClient {
    func clusterStatus() async throws -> ClusterStatus { try ClusterStatus.read(try await status()) }

    /// The cluster's clock, which converts the ids of posts to times.
    func clock() async throws -> ClusterClock { try await clusterStatus().clock }
}

extension ClusterStatus {
    var clock: ClusterClock {
        let clock = ClusterClock()
        // Earlier releases do not send the time.
        if let time { clock.set(now: time, clockCorrections) }
        return clock
    }

    /// - Parameter text: a server's answer to `GET /v1/cluster`, or to a native client.
    static func read(_ text: String) throws(CLIError) -> ClusterStatus {
        do throws(JSONText.Invalid) {
            return try JSONText.status(text)
        } catch {
            throw CLIError(.failed, "the server's status cannot be read: \(error)")
        }
    }

    /// - Parameter text: a member's name or its displayed id.
    func find(_ text: String) -> MemberStatus? {
        members.first { $0.name == text } ?? members.first { $0.id.description == text }
    }

    /// - Throws: an error with exit code 3 that lists the members.
    func member(_ text: String) throws(CLIError) -> MemberStatus {
        if let member = find(text) { return member }
        throw CLIError(
            .notFound,
            "no member of the cluster is called \(text); the members are \(members.map(\.name).joined(separator: ", "))"
        )
    }

    /// Servers that ask to be added, by their name or their displayed id.
    func joiners(_ text: String) -> [MemberStatus] {
        joining.filter { $0.name == text || $0.id.description == text }
    }

    /// The contents of the client file, with the current addresses and keys of the members.
    func clientPlan() throws(CLIError) -> ClientPlan {
        var servers: [PlannedServer] = []
        for member in members {
            guard let key = CurvePublicKey(z85: member.publicKey) else {
                throw CLIError(.failed, "\(member.name) has no key: without encryption there is no client file")
            }
            servers.append(
                .init(
                    name: member.name, peerAddress: member.peerAddress, clientAddress: member.clientAddress,
                    httpAddress: member.httpAddress, publicKey: key))
        }
        let tlsName = ClientPlan.tlsName(hasSecurePages: hasSecurePages, publicAddress: publicAddress)
        return ClientPlan(cluster: id, servers: servers, tlsName: tlsName)
    }
}
