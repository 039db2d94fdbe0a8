import BlogIndexing
import BlogModel
import BlogStore
import Federation
import RecordCoding
import Synchronization
import TupleSpace

/// The state of federation, and the remote users whom this site knows or looks for. `InboxService`, `OutboxService`,
/// `FederationAdmin` and `FederationMaintenance` build on it, and `FederationHTTP` does the requests.
package struct FederationService: BlogService {
    package let database: BlogDatabase
    /// Tells how remote instances reach this server; nil in commands.
    package let endpoint: @Sendable () async -> FederationEndpoint?
    package let memory = FederationMemory()

    package init(database: BlogDatabase, endpoint: @escaping @Sendable () async -> FederationEndpoint?) {
        self.database = database
        self.endpoint = endpoint
    }

    /// The setting as this server's index has it; nil if federation was never turned on.
    package var setting: FederationSetting? { index.read { $0.federation.setting } }

    /// The state of federation on this server.
    package func state() async -> FederationState { await endpoint().map(state(in:)) ?? .off }

    /// The state of federation for a server with this endpoint.
    func state(in endpoint: FederationEndpoint) -> FederationState {
        guard case (let id?, let setting?) = index.read({ ($0.federation.settingID, $0.federation.setting) }),
            let site = setting.site
        else {
            // Other instances would take a wrong "off" as permanent.
            return index.isServing ? .off : .paused(.starting)
        }
        let isCopy = setting.isCopy(in: endpoint.cluster)
        if setting.state == .off {
            let end = clock.time(of: id) + .milliseconds(FederationLimits.outboxMilliseconds)
            return isCopy || clock.now >= end ? .off : .ending(site)
        }
        guard let address = endpoint.address else { return .paused(.noAddress) }
        guard address == setting.address else {
            return .paused(.otherAddress(address, expected: setting.address))
        }
        return isCopy ? .paused(.copy) : .on(site)
    }

    /// The reason why this server does not federate although federation is on; nil if there is none.
    package func interruption() async -> FederationProblem? {
        guard let setting, setting.state == .on, let endpoint = await endpoint() else { return nil }
        if setting.isCopy(in: endpoint.cluster) { return .copy }
        guard case .paused(let problem) = state(in: endpoint) else { return nil }
        return problem
    }

    /// Whether this server's cluster is the real site, and not a restored copy.
    package func isRealSite() async -> Bool {
        switch await state() {
        case .on, .ending: true
        case .off, .paused: false
        }
    }

    /// The cluster's key; nil until a server has made it.
    package func signingKey() async throws -> SigningKey? {
        var sealed = index.read { $0.federation.sealedKey.value }
        if sealed == nil {
            let found = try await server.read(
                Self.keyTemplate, from: BlogSpaces.settings, timeout: .none, consistency: .local)
            sealed = found.tuple.flatMap { FederationIndex.sealedKey(in: $0.tuple.fields) }
        }
        guard let sealed else { return nil }
        if let known = memory.key, known.sealed == sealed { return known.key }
        let secrets = try await database.allSecrets()
        guard let key = secrets.lazy.compactMap({ SigningKey(sealed: sealed, $0) }).first else { return nil }
        memory.key = (sealed, key)
        return key
    }

    package static let keyTemplate = FederationKey.layout.template(last: .bytes)
}

/// The state that the service keeps in memory.
package final class FederationMemory: Sendable {
    /// The finder holds the microblog, so a strong reference would be a cycle.
    private struct WeakFinder: Sendable {
        weak var finder: (any RemoteFinder)?
    }

    private let lastKey = Mutex<(sealed: [UInt8], key: SigningKey)?>(nil)
    private let currentFinder = Mutex(WeakFinder())
    /// See `introduceEarlierMembers`.
    let hasIntroduced = Mutex(false)
    /// Only one `RetentionSweep` may run at a time.
    package let sweeping = Mutex(())
    /// The remote posts that were within a quota at the last sweep.
    package let retainedPosts = Mutex((count: 0, bytes: 0))
    /// See `FederationAdmin.quotaHolders`.
    package let quotaHolders = Mutex<[(name: String, bytes: Int)]>([])
    /// The posts that this server has yet to send again.
    let stalePosts = Mutex<Set<TupleID>>([])
    /// The ends of polls whose final totals may not have been sent, by post.
    let endedPolls = Mutex<[TupleID: WallTime]>([:])
    /// The searches of local users.
    let searches = Mutex(RecentRequests())
    /// The profiles and threads that were fetched. There may be too many to remember, and people must still be able to search.
    let refreshes = Mutex(RecentRequests())
    /// The ones among them whose posts may still come.
    let runningRefreshes = Mutex<Set<String>>([])
    let waits = Mutex(RemoteWaits())
    /// See `FederationService.picture(formerlyAt:)`.
    let pictureSubjects = Mutex<
        (listing: Task<FederationService.PictureSubjects, any Error>, end: ContinuousClock.Instant)?
    >(nil)

    package var finder: (any RemoteFinder)? {
        get { currentFinder.withLock { $0.finder } }
        set { currentFinder.withLock { $0.finder = newValue } }
    }

    /// The cluster's key, with the bytes from which it was opened. Each delivery needs the key.
    var key: (sealed: [UInt8], key: SigningKey)? {
        get { lastKey.withLock { $0 } }
        set { lastKey.withLock { $0 = newValue } }
    }
}
