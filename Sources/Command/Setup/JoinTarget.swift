import Cluster
import ClusterStatus
import Foundation
import Glibc
import InputFiles
import Raft
import StarlingClient
import ZeroMQ

/// The cluster that an invitation leads to.
struct JoinTarget {
    let invitation: Invitation
    /// The client address of the member that checks the invitation.
    let address: Endpoint
    let status: ClusterStatus

    /// - Parameter text: the value of `--join`.
    static func find(_ text: String) async throws -> JoinTarget {
        guard let (invitation, address) = Invitation.read(text) else {
            throw CLIError(
                .wrongUsage,
                "--join: this is not a complete invitation: paste the line as it was printed, or make another with `starling cluster invite`"
            )
        }
        let status = try await withClient(of: invitation, at: address, keys: nil) { client in
            do {
                return try await client.clusterStatus()
            } catch {
                throw CLIError(
                    .unavailable,
                    "the member at \(address) does not answer: does it run, and does port \(address.port) let this machine in? (\(error))"
                )
            }
        }
        return JoinTarget(invitation: invitation, address: address, status: status)
    }

    /// How the server on this machine finds the cluster.
    /// - Parameter kept: the plan in its data directory, or nil if it is new.
    /// - Throws: if another server has its name, or if it belongs to another cluster.
    func start(of kept: ServerPlan?) throws(CLIError) -> SetupPlan.Start {
        if let kept, kept.cluster != status.id {
            throw CLIError(
                .failed,
                "server \(kept.name) of this machine belongs to another cluster: run `sudo starling setup --reset` first"
            )
        }
        if try status.isMember(invitation.name, key: kept?.keys.publicKey.z85) { return .member }
        return .joining(status.members.map(\.clientAddress).joined(separator: ","))
    }

    /// Gives a new server the key of an earlier attempt that was undone. An invitation that was used admits no other key.
    func reuseWithdrawnKey(_ paths: ServicePaths) throws {
        let (name, files) = (invitation.name, FileManager.default)
        let (withdrawn, data) = (paths.withdrawnPlan(of: name), paths.data(of: name))
        guard files.fileExists(atPath: withdrawn) else { return }
        var plan = try PlanSource.read(withdrawn, name: name)
        if plan.cluster == status.id, PlanSource.isEmpty(data) {
            // The server takes its addresses from the new settings when it starts.
            plan.operators = status.operators
            try files.createDirectory(
                atPath: data, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
            try plan.write(to: PlanSource.pathOfJoined(data))
        }
        try files.removeItem(atPath: withdrawn)
    }

    private static func withClient<Result>(
        of invitation: Invitation, at address: Endpoint, keys: CurveKeyPair?,
        _ body: (StarlingClient) async throws -> Result
    ) async throws -> Result {
        var settings = ClientSettings()
        settings.keys = keys
        // The client connects only to the owner of the key in the invitation.
        let client = try StarlingClient(
            servers: [ServerEndpoint(address, publicKey: invitation.member)], settings: settings)
        do {
            let result = try await body(client)
            await client.close()
            return result
        } catch {
            await client.close()
            throw error
        }
    }

    /// Asks the cluster to add the server that runs on this machine and waits to join.
    /// - Parameter plan: the plan that the server made at its first start.
    func add(_ plan: ServerPlan) async throws {
        let key = plan.keys.publicKey.z85
        let deadline = ContinuousClock.now + .seconds(60)
        var problem = "it has not asked"
        while ContinuousClock.now < deadline {
            let isMember = try await Self.withClient(of: invitation, at: address, keys: plan.keys) { client in
                let status = try await client.clusterStatus()
                // The status shows a new member only a moment after `add` has succeeded, so a later round finds it.
                if try status.isMember(plan.name, key: key) { return true }
                if let own = status.joining.first(where: { $0.publicKey == key }),
                    case .refused(_, let sentence) = try await client.add(own.member, invited: invitation.proof)
                {
                    problem = sentence
                }
                return false
            }
            if isMember { return }
            // The member does not tell clients when a server asks to join.
            try await Task.sleep(for: .milliseconds(300))
        }
        throw CLIError(
            .unavailable,
            "the cluster did not add server \(plan.name) within a minute: \(problem). Repeat this command.")
    }

    /// Removes the server again. As a member, it may do that with its own key.
    func remove(_ plan: ServerPlan) async throws {
        try await Self.withClient(of: invitation, at: address, keys: plan.keys) { client in
            let id = try await client.clusterStatus().member(plan.name).id
            _ = try await ClusterChange(client: client).perform(.change([.remove(id)])) { $0.find(plan.name) == nil }
        }
    }

    /// Waits until the server has all data and may vote.
    func follow(_ plan: ServerPlan) async throws {
        try await Self.withClient(of: invitation, at: address, keys: plan.keys) { client in
            try await Promotion(client: client, name: plan.name).wait(until: .now + .seconds(300))
        }
    }
}

extension ClusterStatus {
    /// Whether the server with this name and public key is a member.
    /// - Throws: if another server has the name.
    func isMember(_ name: String, key: String?) throws(CLIError) -> Bool {
        guard let member = members.first(where: { $0.name == name }) else { return false }
        if let key, member.publicKey == key || member.nextPublicKey == key { return true }
        throw CLIError(
            .failed,
            """
            the cluster has another server \(name) already, at \(member.peerAddress). On one of its machines, get a line \
            for another name: sudo starling cluster invite NAME
            If \(name) is lost, replace it: sudo starling cluster replace \(name)
            """)
    }
}
