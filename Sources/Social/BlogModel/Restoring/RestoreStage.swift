import Localization
import RecordCoding
import TupleSpace

/// Keeps a restored site closed while it may let in people who were shut out after the backup. Sites in normal use have no such tuple.
package enum RestoreStage: String, Sendable {
    /// `RestoreService` has not finished.
    case running
    /// The restore does not know the last hour, or the cluster refused a restriction. So only an admin can know what has returned.
    case awaitsAdmin = "awaits admin"

    package static let layout = RecordLayout<ChoiceColumn>(
        "restoring", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .custom("replaced"))

    package var fields: [Value] { Self.layout.fields(choice: .string(rawValue)) }

    /// The steps that begin a stage, or open the site.
    package static func steps(to stage: RestoreStage?) -> [Transaction.Step] {
        let removal = Transaction.Step.takeIfAny(space: BlogSpaces.settings, .init(layout.template()))
        return [removal]
            + (stage.map { [.write($0.fields, to: BlogSpaces.settings)] } ?? [])
    }
}

extension BlogError {
    package static let restoring = BlogError(.notReady, "This site is being restored. Try again in a moment.")
    package static let awaitsReopening = BlogError(
        .outOfOrder,
        "This site was restored from a backup, and stays closed until an admin has signed in and opened it again.")
}
