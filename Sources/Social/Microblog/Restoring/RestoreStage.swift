import Localization
import RecordCoding
import TupleSpace

/// Keeps a restored site closed while it may let in people who were shut out after the backup. Sites in normal use have no such tuple.
package enum RestoreStage: String, Sendable {
    /// `RestoreService` has not finished.
    case running
    /// There was no latest state, or the cluster refused a part of it. So only an admin can know what has returned.
    case awaitsAdmin = "awaits admin"

    static let layout = RecordLayout<ChoiceColumn>(
        "restoring", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .custom("replaced"))

    /// The steps that begin a stage, or open the site.
    static func steps(to stage: RestoreStage?) -> [Transaction.Step] {
        let removal = Transaction.Step.takeIfAny(space: BlogSpaces.settings, .init(layout.template()))
        return [removal] + (stage.map { [.write(layout.fields(choice: .string($0.rawValue)), to: BlogSpaces.settings)] } ?? [])
    }
}

extension RestoreService {
    /// Each request asks this, and it costs no question to the cluster. A cluster is restored only when it begins, so this stays true.
    package var isKnownToBeOver: Bool { isOver.value }

    /// Nil if the site is open.
    package func stage() async throws -> RestoreStage? {
        if isOver.value { return nil }
        // Read this first. Only a complete index shows that the reads below see the whole cluster's state.
        let isCurrent = index.view.isSettled
        if let restored, try await storedOrigin(.local)?.restored != restored.time { return .running }
        let stage = try await storedStage(.local)
        if stage == nil, isCurrent { isOver.set() }
        return stage
    }

    private func storedStage(_ consistency: Consistency) async throws -> RestoreStage? {
        let found = try await server.read(
            RestoreStage.layout.template(), from: BlogSpaces.settings, timeout: .none, consistency: consistency)
        // A stage of a later release must not open the site.
        return RestoreStage.layout.row(found.tuple).map { RestoreStage(rawValue: $0[.choice].text ?? "") ?? .running }
    }

    /// Opens a site that awaits its admin.
    /// - Returns: false if it is open already.
    @discardableResult
    package func reopen(by administrator: Administrator) async throws -> Bool {
        let steps = RestoreStage.steps(to: nil) + [.auditEntry("reopen the site", administrator.name, "")]
        let transaction = try BlogTransaction(by: administrator, atLeast: .admin, steps)
        guard let stage = try await storedStage(.linearizable) else { return false }
        guard stage == .awaitsAdmin else { throw BlogError.restoring }
        try await database.commit(transaction)
        return true
    }
}

extension BlogError {
    package static let restoring = BlogError(.notReady, "This site is being restored. Try again in a moment.")
    package static let awaitsReopening = BlogError(
        .outOfOrder,
        "This site was restored from a backup, and stays closed until an admin has signed in and opened it again.")
}
