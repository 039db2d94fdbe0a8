import ClusterStatus
import Microblog
import StarlingClient
import TupleSpace

/// The tuplespace as an operator sees it. An operator may also act as a server, so the command line manages
/// accounts with the same functions as the servers.
struct OperatorStore: SharedTupleStore, TupleStoreWrapper {
    /// The operator's own connection, which sets policies and adds tokens.
    private let own: StarlingClient
    private let server: StarlingClient
    let clock: ClusterClock
    private let featureLevel: UInt32?
    /// The public address of the server that answers, if it has one.
    private let served: ServedAddress?
    var base: any TupleStore { own }

    private init(_ settings: Settings) async throws {
        let address = try ClusterAddress(settings, as: .operator)
        own = try address.client()
        var speaking = address
        speaking.user = BlogSpaces.server
        server = try speaking.client()
        do {
            let status = try await Self.settledStatus(own)
            clock = status.clock
            featureLevel = status.featureLevel
            served = status.publicAddress.map { ServedAddress(server: status.server, address: $0) }
        } catch {
            await own.close()
            await server.close()
            throw error
        }
    }

    /// The level rises a moment after a cluster's first start, and after its last server's upgrade. This waits for that.
    private static func settledStatus(_ client: StarlingClient) async throws -> ClusterStatus {
        var status = try await client.clusterStatus()
        for _ in 0..<30 {
            guard let level = status.featureLevel, level < FeatureLevels.highest,
                level < FeatureLevels.released || status.members.allSatisfy({ $0.version == Version.number })
            else { break }
            // A server renews its status only at this interval.
            try await Task.sleep(for: ClusterStatus.renewedEvery)
            status = try await client.clusterStatus()
        }
        return status
    }

    /// - Parameters:
    ///   - needsAddress: whether the body reads the site's address, which a new server may not have recorded yet.
    ///   - duringUpgrade: whether the body also works with servers before the previous release.
    static func use<Result>(
        _ connection: ConnectionOptions, needsAddress: Bool = false, duringUpgrade: Bool = false,
        _ body: (Microblog) async throws -> Result
    ) async throws -> Result {
        let store = try await OperatorStore(try connection.settings())
        do {
            var settings = Microblog.Settings(featureLevel: { [level = store.featureLevel] in level })
            settings.onAbsentIndexRead = { location in
                Terminal.complain(
                    "internal error: \(location) read an index that only servers have, so check the result on the site, and report this"
                )
            }
            let microblog = Microblog(store: store, settings: settings)
            if !duringUpgrade, let refusal = microblog.view.upgradeRefusal {
                throw CLIError(
                    .unavailable, "\(refusal) Upgrade the other servers, and start or remove any that is down")
            }
            if needsAddress, let served = store.served,
                try await !microblog.site.awaitRecord(of: served, within: .seconds(30))
            {
                Terminal.complain(
                    "server \(served.server) has not recorded its address \(served.address) yet: see starling cluster status"
                )
            }
            let result = try await body(microblog)
            await store.close()
            return result
        } catch {
            await store.close()
            throw error
        }
    }

    /// Changes federation, and returns its state afterwards.
    static func federation(
        _ connection: ConnectionOptions, _ change: (FederationAdmin) async throws -> Void = { _ in }
    ) async throws -> FederationOverview {
        let status = try await connection.withClient(as: .operator) { try await $0.clusterStatus() }
        return try await use(connection, needsAddress: true) { microblog in
            try await change(microblog.federationAdmin)
            return try await microblog.federationAdmin.overview(among: status.members.map(\.name), in: "\(status.id)")
        }
    }

    /// Warns if there are no accounts yet. The first account will delete the change, as anybody could have made it until then.
    static func warnOfFirstAccount(_ microblog: Microblog) async throws {
        guard try await microblog.accounts.confirmNoAccounts() else { return }
        Terminal.complain(
            "there are no accounts yet, and the first one resets this: repeat it after starling admin user create"
        )
    }

    private func close() async {
        await own.close()
        await server.close()
    }

    func acting(as credential: Credential) -> any TupleStore { Credential.isServer(credential.text) ? server : own }
}
