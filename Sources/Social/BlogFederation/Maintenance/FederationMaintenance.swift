import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Federation
import RecordCoding
import TupleSpace

/// The maintenance that the servers do while federation is on, and for a week after it was turned off. Each transaction
/// checks the present state, so all servers may do this at once.
package struct FederationMaintenance: BlogService {
    package let database: BlogDatabase
    let federation: FederationService
    let federationAdmin: FederationAdmin
    let keys: FederationKeys

    package init(
        database: BlogDatabase, federation: FederationService, federationAdmin: FederationAdmin,
        keys: FederationKeys
    ) {
        self.database = database
        self.federation = federation
        self.federationAdmin = federationAdmin
        self.keys = keys
    }

    /// Makes the key and names the cluster after federation was turned on, rejects remote followers after it was turned off, and carries out
    /// blocks and moves.
    package func runMaintenance(_ permit: JobPermit) async throws {
        try await nameCluster()
        let isRealSite = await federation.isRealSite()
        if isRealSite, federation.setting?.state == .on { try await keys.makeFirst() }
        if isRealSite, federation.setting?.state == .off { try await dismissFollowers() }
        for id in index.read(\.federation.rules.unfinishedImports) { try await federationAdmin.finishImport(id) }
        try await federationAdmin.settleSuspensions()
        try await releaseFollowed()
        if isRealSite, federation.setting?.state == .on {
            try await federation.introduceEarlierMembers()
            try await database.announceFollowersOnly()
            try await acceptWaitingFollowers()
            try await moveFollows()
            try await federation.sendRefreshes()
        }
        try await limitPosts(permit)
    }

    // MARK: - After turning on

    /// Adds this cluster to the setting, so that copies of the site know that they are copies.
    private func nameCluster() async throws {
        guard let setting = federation.setting, setting.state == .on, setting.cluster == nil,
            let endpoint = await federation.endpoint(), endpoint.address == setting.address
        else { return }
        var named = setting
        named.cluster = endpoint.cluster
        let known = Template(exactly: setting.fields)
        try await database.commitIfMatched(
            BlogTransaction(if: .read(space: BlogSpaces.settings, .init(known)), [.replace(.guard, with: named.fields)])
        )
    }

    // MARK: - After turning off

    /// The follows that one transaction ends.
    private static let followsAtOnce = 100

    /// Ends the follows by remote actors, and sends each of them a `Reject`.
    private func dismissFollowers() async throws {
        let follows = index.read { $0.federation.follows.incoming(upTo: Self.followsAtOnce) }
        try await database.reject(follows)
    }

    // MARK: - Limits

    /// Deletes the remote data that has expired or exceeds a limit. Writes nothing otherwise.
    package func prune(_ permit: JobPermit) async throws {
        try await removeLeases()
        try await federationAdmin.purgeSuspended(permit)
        try await sweepPosts(retentionLimits(), permit)
        try await sweepPeople(permit)
        try await pruneReviews()
        try await federationAdmin.outbox.noteDelayedMessages(at: permit.clockTime)
        for marks in [FederationMark.layout.template(last: .bytes), InboxService.undoRecords] { try await limit(marks) }
        try await pruneOutbox(at: permit.time)
        try await keys.eraseExpired(permit)
    }

    private func limit(_ marks: Template) async throws {
        let count = Int(clamping: try await server.count(marks, in: FederationSpaces.marks, consistency: .local).count)
        var excess = count - FederationLimits.marks
        while excess > 0 {
            let page = Page(limit: min(excess, Limits.pageTuples))
            let taken = try await server.takeAll(marks, from: FederationSpaces.marks, page: page).tuples.count
            guard taken > 0 else { break }
            excess -= taken
        }
    }

    /// Users can write outbox entries that never expire. None is delivered after a week.
    private func pruneOutbox(at now: WallTime) async throws {
        let old = Page(
            limit: 1, before: clock.firstID(at: now - .milliseconds(2 * FederationLimits.outboxMilliseconds)))
        guard
            try await !server.readAll(
                OutboxEntry.template, from: FederationSpaces.out, page: old, consistency: .local
            ).tuples.isEmpty
        else { return }
        let page = Page(limit: Limits.pageTuples, before: old.before)
        while try await server.takeAll(OutboxEntry.template, from: FederationSpaces.out, page: page).more {}
    }
}
