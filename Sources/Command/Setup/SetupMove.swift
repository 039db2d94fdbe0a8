import InputFiles
import Cluster
import ClusterStatus
import StarlingClient
import ZeroMQ

/// The part of `starling setup` that tells the cluster a member's new address.
struct SetupMove {
    private let plan: SetupPlan
    private let kept: ServerPlan
    private let changesHost: Bool
    /// Whether the pages have another port, because the site has got a certificate or given it up.
    private let changesPagePort: Bool

    /// Returns nil if the address stays. A repeated setup must not undo `starling cluster move`.
    /// - Parameter isRequested: whether `--address` was given.
    init?(_ plan: SetupPlan, _ draft: SetupDraft, isRequested: Bool) {
        let former = SetupPlan(name: plan.name, settings: draft.former, paths: plan.paths)
        guard let kept = draft.kept, plan.start == .member else { return nil }
        let port = Endpoint(kept.own.httpAddress)?.port
        let hasOtherPort: Bool
        if let former {
            changesHost = isRequested || former.address != plan.address
            hasOtherPort = plan.isEncrypted ? port == ServiceDefaults.pagePort : former.isEncrypted
        } else {
            // Restored data comes without settings.
            changesHost = false
            hasOtherPort = port != plan.httpAddress.port
        }
        // A server with `announce` tells the cluster its ports itself.
        changesPagePort = plan.listen == nil && hasOtherPort
        guard changesHost || changesPagePort else { return nil }
        self.plan = plan
        self.kept = kept
    }

    func moved(_ former: ServerAddresses) -> ServerAddresses {
        var addresses = changesHost ? former.at(plan.address) : former
        if changesPagePort, let host = Endpoint(addresses.http)?.host {
            addresses.http = Endpoint(host: host, port: plan.httpAddress.port).description
        }
        return addresses
    }

    /// Call this when the server listens at its new address. Afterwards, its plan file belongs to root.
    func perform() async throws {
        let local = try await plan.ownServer(kept).withClient { try await $0.clusterStatus() }
        let own = try local.member(plan.name)
        let addresses = moved(ServerAddresses(own.member))
        var client = try local.clientPlan()
        if addresses != ServerAddresses(own.member) {
            // This server may not hear the leader until the change is made.
            let others = client.servers.filter { $0.name != plan.name }
            let cluster =
                others.isEmpty || local.leader != nil
                ? plan.ownServer(kept) : ClusterAddress(servers: others, keys: kept.keys, timeout: 10_000)
            _ = try await cluster.withClient { client in
                try await ClusterChange(client: client).perform(addresses.request(moving: own.id)) { status in
                    status.find(plan.name).map { ServerAddresses($0.member) } == addresses
                }
            }
            Terminal.line(
                "The cluster knows server \(plan.name) at \(changesHost ? plan.address : addresses.http) now.")
        }
        let path = PlanSource.pathOfJoined(plan.paths.data(of: plan.name))
        try NewFile.replace(path, Array(try kept.moved(to: addresses).encoded()), mode: 0o600, forSameReaders: false)
        client.servers = client.servers.map { $0.name == plan.name ? addresses.server($0.name, $0.publicKey) : $0 }
        let file = try ClientPlan(cluster: client.cluster, servers: client.servers, tlsName: client.tlsName).encoded()
        try NewFile.replace(plan.paths.clientFile, Array(file), mode: 0o644, forSameReaders: false)
    }
}

extension SetupPlan {
    /// A connection to this machine's server, at the address where it listens.
    func ownServer(_ kept: ServerPlan) -> ClusterAddress {
        var own = kept.own
        own.clientAddress = localClientAddress.description
        return ClusterAddress(servers: [own], keys: kept.keys, timeout: 10_000)
    }
}
