import BlogActions
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// The plan of the backups. Only an admin can shorten it: a site that goes back keeps the later plan, if that is longer.
extension BackupService {
    private var defaultPlan: BackupPlan { BackupPlan(isNightly: store?.isNamed ?? false) }

    package func plan() async throws -> BackupPlan { try await chosenPlan(.local) ?? defaultPlan }

    /// Nil if no admin has chosen one.
    func chosenPlan(_ consistency: Consistency) async throws -> BackupPlan? {
        try await storedPlan(consistency).flatMap { BackupPlan($0) }
    }

    private func storedPlan(_ consistency: Consistency) async throws -> [Value]? {
        try await server.read(BackupPlan.template, from: BlogSpaces.settings, timeout: .none, consistency: consistency)
            .tuple?.tuple.fields
    }

    package func set(_ plan: BackupPlan, by user: SignedInUser) async throws {
        guard BackupPlan.retentionRange.contains(plan.kept) else {
            let range = BackupPlan.retentionRange
            throw BlogError(.invalid, "You can keep \(range.lowerBound) to \(range.upperBound) backups.")
        }
        var plan = plan
        plan.revision = (try await chosenPlan(.linearizable)?.revision ?? 0) + 1
        try await database.commit(
            BlogTransaction(
                for: user, atLeast: .admin,
                [
                    .takeIfAny(space: BlogSpaces.settings, .init(BackupPlan.template)),
                    .write(plan.fields, to: BlogSpaces.settings), .auditEntry("backup plan", user.name, ""),
                ]))
    }

    /// Lengthens the plan if the site has gone back from a later one.
    /// - Returns: the plan that is stored now; nil if there is none.
    /// - Throws: also if an admin changes the plan meanwhile.
    @discardableResult
    func keepPlan(_ later: BackupPlan?) async throws -> BackupPlan? {
        let stored = try await storedPlan(.linearizable)
        let chosen = stored.flatMap { BackupPlan($0) }
        guard let later, let longer = (chosen ?? defaultPlan).afterGoingBack(from: later) else { return chosen }
        let isUnchanged: Transaction.Step =
            stored.map { .take(space: BlogSpaces.settings, .init(Template(exactly: $0))) }
            ?? .absent(space: BlogSpaces.settings, .init(BackupPlan.template))
        try await database.commit(BlogTransaction([isUnchanged, .write(longer.fields, to: BlogSpaces.settings)]))
        return longer
    }

    /// The plan by which this server's place may be rotated. The place remembers it for servers that are put back to an image.
    func planAgreedWithPlace(in history: SiteHistory) async throws -> BackupPlan {
        guard let store else { return try await plan() }
        let recorded = try await store.answer(within: timeout) {
            try await store.recordedPlan(of: history, inFormer: nil)
        }
        guard let chosen = try await keepPlan(recorded) else { return defaultPlan }
        if chosen != recorded {
            // A full place cannot record the shorter plan that makes room in it.
            await log.attempt(to: "record the plan beside the backups") {
                try await store.answer(within: timeout) { try await store.record(chosen, of: history) }
            }
        }
        return chosen
    }
}
