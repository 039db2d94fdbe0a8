import BlogIndexing
import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

extension RestoreService {
    /// Each request asks this, and it costs no question to the cluster. A cluster is restored only when it begins, so this stays true.
    package var isKnownToBeOver: Bool { isOver.value }

    /// Nil if the site is open.
    package func stage() async throws -> RestoreStage? {
        if isOver.value { return nil }
        // Read this first. Only a complete index shows that the reads below see the whole cluster's state.
        let isCurrent = index.view.isSettled
        if let restored, try await storedOrigin(.local)?.restored != restored.time { return .running }
        let stage = try await database.restoreStage(.local)
        if stage == nil, isCurrent { isOver.set() }
        return stage
    }

    /// How far the last restore came; nil if there was none, or if it did not record that.
    package func lastRestore() async throws -> (time: WallTime, reach: RestoreReach)? {
        guard let origin = try await storedOrigin(.local), let reach = origin.reach else { return nil }
        return (origin.restored, reach)
    }

    /// Opens a site that awaits its admin.
    /// - Returns: false if it is open already.
    @discardableResult
    package func reopen(by administrator: Administrator) async throws -> Bool {
        let steps = RestoreStage.steps(to: nil) + [.auditEntry("reopen the site", administrator.name, "")]
        let transaction = try BlogTransaction(by: administrator, atLeast: .admin, steps)
        guard let stage = try await database.restoreStage(.linearizable) else { return false }
        guard stage == .awaitsAdmin else { throw BlogError.restoring }
        try await database.commit(transaction)
        return true
    }
}

extension RestoreService {
    /// The id by which browsers and feed readers know this site: that of its first cluster. A restored site has a new cluster, and must keep its
    /// id. Otherwise everybody would be signed out, and feed readers would show all posts as new.
    /// - Parameter cluster: the id of the present cluster.
    package func siteID(in cluster: String) async -> String {
        var known = index.read { $0.settings.origin.value }
        if !index.isServing {
            known = await log.attempt(to: "read the site's origin") { try await storedOrigin(.local) } ?? nil
        }
        return known?.cluster ?? restored?.cluster ?? cluster
    }

    func storedOrigin(_ consistency: Consistency) async throws -> SiteOrigin? {
        try await database.siteOrigin(consistency)
    }
}

extension BlogDatabase {
    func siteOrigin(_ consistency: Consistency) async throws -> SiteOrigin? {
        let found = try await server.read(
            SiteOrigin.template, from: BlogSpaces.settings, timeout: .none, consistency: consistency)
        return found.tuple.flatMap { SiteOrigin($0.tuple.fields) }
    }

    func restoreStage(_ consistency: Consistency) async throws -> RestoreStage? {
        let found = try await server.read(
            RestoreStage.layout.template(), from: BlogSpaces.settings, timeout: .none, consistency: consistency)
        // A stage of a later release must not open the site.
        return RestoreStage.layout.row(found.tuple).map { RestoreStage(rawValue: $0[.choice].text ?? "") ?? .running }
    }
}
