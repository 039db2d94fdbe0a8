import Localization
import RecordCoding
import TupleSpace

/// Keeps a restored site closed while it may let in people who were shut out after the backup. Sites in normal use have no such tuple.
package enum RestoreStage: String, Sendable {
    /// `RestoreService` has not finished.
    case running
    /// There was no latest state, or the cluster refused a part of it. So only an admin can know what has returned.
    case awaitsAdmin = "awaits admin"

    package static let layout = RecordLayout<ChoiceColumn>(
        "restoring", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .custom("replaced"))

    /// The steps that begin a stage, or open the site.
    package static func steps(to stage: RestoreStage?) -> [Transaction.Step] {
        let removal = Transaction.Step.takeIfAny(space: BlogSpaces.settings, .init(layout.template()))
        return [removal]
            + (stage.map { [.write(layout.fields(choice: .string($0.rawValue)), to: BlogSpaces.settings)] } ?? [])
    }
}

extension BlogError {
    package static let restoring = BlogError(.notReady, "This site is being restored. Try again in a moment.")
    package static let awaitsReopening = BlogError(
        .outOfOrder,
        "This site was restored from a backup, and stays closed until an admin has signed in and opened it again.")
}
