import BlogIndexing
@testable import BlogOperations
import BlogStore
import ByteCoding
import Federation
import FederationHTTP
import Gateways
@testable import Microblog
import Synchronization
@testable import TestGateway
import TestKeys
import Testing
@testable import TupleSpace

/// A federating site with Ada and Bob, whose time a test moves forward, and which can be restored from a backup.
final class RestorableSite {
    /// The data with which each site begins. Its key and accounts take longer to make than a whole run.
    private struct Beginning: Sendable {
        var machine: StateMachine
        var cookie: String
        var token: String
    }

    private final class Offset: Sendable {
        let milliseconds = Atomic<UInt64>(0)
    }

    private static let beginning = Task { try await begin() }
    private static let hosts = [InstanceMock.beaHost, InstanceMock.carlHost]
    /// The time between a site's end and the start of its copy. All claims and caches expire meanwhile.
    private static let downtime: UInt64 = 600_000

    let clock: ClusterClock
    var peer: TestPeer?
    /// Nil while no server runs.
    private(set) var running: FederatedSite?
    private let offset = Offset()
    /// The first key is that of the beginning.
    private let makeKey = ReusedKeys.maker(from: 1)
    private let start: Beginning
    private var store: InMemoryTupleStore
    private var restores: UInt64 = 0
    private var restored: RestoredData?

    init() async throws {
        start = try await Self.beginning.value
        clock = ClusterClock { [offset] in MachineClock.wallMilliseconds + offset.milliseconds.load(ordering: .relaxed)
        }
        store = InMemoryTupleStore(holding: start.machine, clock: clock)
        await store.pass(milliseconds: Self.downtime)
    }

    private static func begin() async throws -> Beginning {
        let store = InMemoryTupleStore()
        var (cookie, token) = ("", "")
        try await FederatedSite.use(try await TestPeer.start(), hosts: hosts, store: store) { site in
            try await TestBrowser(site.client, "bob").signUp(invitedBy: site.ada)
            token = try await site.ada.application(scopes: "read write follow admin:write").token
            cookie = site.ada.cookie
        }
        return Beginning(machine: try await copy(of: store), cookie: cookie, token: token)
    }

    /// Leases keep their own time, so a jump does not take the claim from the server that delivers.
    func pass(milliseconds: UInt64) { offset.milliseconds.add(milliseconds, ordering: .relaxed) }

    /// The tuples that only servers can read.
    func tuples(_ template: Template, in space: String) async throws -> [StoredTuple] {
        try await store.acting(as: .user(BlogSpaces.server)).readAllPages(template, from: space)
    }

    func hasActivity(after entry: TupleID) async throws -> Bool {
        let found = try await store.acting(as: .user(BlogSpaces.server)).readAll(
            OutboxEntry.template, from: FederationSpaces.out, page: Page(limit: 1, after: entry),
            consistency: .local)
        return !found.tuples.isEmpty
    }

    /// Runs a server while the closure runs.
    func run(_ body: () async throws -> Void) async throws {
        let peer = try #require(peer)
        var cluster = FakeCluster()
        if restores > 0 { cluster.id = restores }
        try await withServer(
            store: store, cluster: cluster,
            configured: {
                FederatedSite.configure(&$0, peer, Self.hosts)
                $0.limitsRequests = false
                $0.microblog.restored = restored
                $0.microblog.makeSigningKey = makeKey
                Self.configure(&$0.federationTimes)
            }
        ) { client in
            let site = FederatedSite(
                client: client, ada: TestBrowser(client, "ada", headers: ["Cookie": start.cookie]),
                app: Application(client: client, id: "", token: start.token))
            running = site
            defer { running = nil }
            try await eventually("the site is open") {
                try await site.app.ask("GET", "/api/v1/accounts/verify_credentials").status == 200
            }
            if restores > 0 { try await site.administer("on") }
            try await body()
        }
    }

    /// The pauses on the site's clock are the real ones. Only the server looks at that clock more often.
    private static func configure(_ times: inout FederationHTTP.Times) {
        times.dependency = FederationHTTP.Times().dependency
        (times.tick, times.quiet, times.idle) = (.milliseconds(20), .zero, .milliseconds(20))
        // The clock may jump past several retries while a busy machine makes one, so they must not run out.
        times.thirdInstance = times.thirdInstance.prefix(3) + Array(repeating: .seconds(200), count: 1_000)
    }

    /// Does what `starling admin replace-secrets` does.
    func replaceSecrets() async throws {
        var settings = Microblog.Settings()
        settings.makeSigningKey = makeKey
        _ = try await Microblog(store: store, settings: settings).secrets.replace(byOperator: "operator")
    }

    // MARK: - Backups

    func backUp() async throws -> StateMachine {
        // Otherwise, the copy would not know that it is one.
        try await eventually("the setting names the cluster") {
            try await tuples(FederationSetting.template, in: BlogSpaces.settings)
                .contains { FederationSetting($0.tuple.fields)?.cluster != nil }
        }
        return try await Self.copy(of: store)
    }

    /// Replaces the site's data by a backup and the latest state. No server may run.
    func restore(_ backup: StateMachine) async throws {
        let observer = Microblog(store: store, settings: Microblog.Settings())
        let following = Task { [store] in await observer.index.follow(store) }
        defer { following.cancel() }
        try await eventually("the index is complete") { observer.index.isServing }
        let later = try await observer.restoring.latestState().encoded(try await observer.database.clusterSecret())
        pass(milliseconds: Self.downtime)
        restores += 1
        // The name of Ada's cookie has the id of the first cluster.
        restored = RestoredData(cluster: "00000000000000c1", time: WallTime(milliseconds: clock.now), later: later)
        store = InMemoryTupleStore(holding: backup, clock: clock)
        await store.pass(milliseconds: (restores + 1) * Self.downtime)
    }

    private static func copy(of store: InMemoryTupleStore) async throws -> StateMachine {
        var machine = try await store.follow([]).state
        // The store that holds the copy opens this session again.
        var (writer, batch, applied) = (ByteWriter(), BatchWriter(), Applied())
        TupleSpace.Operation.endSession.encode(into: &writer)
        writer.bytes.withUnsafeBytes {
            batch.append(CommandHeader(session: SessionID(.max), sequence: 0), operation: $0)
        }
        let next = machine.appliedIndex + 1
        batch.finish(leaseTime: 0, wallStamp: 1).withUnsafeBytes { machine.apply($0, at: next, into: &applied) }
        // The state of a feed has no feature level.
        machine.featureLevel = FeatureLevels.highest
        return machine
    }
}
