import Sodium
import TupleSpace

/// Remembers activities, so that each one is applied once: `(SHA-256)` in `FederationSpaces.marks`.
///
/// The digest is that of the whole body, because some instances use one id for several activities. The tuple is written
/// in the same transaction as the effects of the activity.
package enum SeenActivity {
    /// The result of a transaction that these functions made.
    package enum Outcome: Sendable {
        case applied
        /// The activity was undone before it arrived, so it has no effect.
        case undone
    }

    /// Applies an activity.
    /// - Parameters:
    ///   - steps: the effects. The first one is step 1 of the transaction.
    ///   - digest: that of the body. The transaction fails if it is known (`statement-failed`).
    ///   - id: the activity's id. If an `Undo` of this id arrived earlier, the steps are left out.
    package static func apply(_ steps: [Transaction.Step], once digest: [UInt8], id: String) -> Transaction {
        guard !id.isEmpty else { return Transaction([.init(.always, steps + self.steps(for: digest))]) }
        let undone = Transaction.Guard.take(space: FederationSpaces.marks, .init(template(Self.digest(ofUndone: id))))
        return Transaction([.init(undone, self.steps(for: digest)), .init(.always, steps + self.steps(for: digest))])
    }

    /// Undoes an activity.
    /// - Parameters:
    ///   - guarded: takes the tuple that the activity wrote. If there is none, the activity has not arrived yet, and its id is remembered.
    ///   - steps: further effects if the tuple is there.
    package static func undo(
        _ guarded: Transaction.Guard, _ steps: [Transaction.Step], once digest: [UInt8], id: String
    ) -> Transaction {
        Transaction([
            .init(guarded, steps + self.steps(for: digest)),
            .init(.always, self.steps(toUndoInAdvance: id, once: digest)),
        ])
    }

    /// Remembers the id of an activity that has not arrived yet, so that it will have no effect.
    package static func steps(toUndoInAdvance id: String, once digest: [UInt8]) -> [Transaction.Step] {
        [write(Self.digest(ofUndone: id))] + steps(for: digest)
    }

    /// Writes the digest, and fails if it is there already.
    package static func steps(for digest: [UInt8]) -> [Transaction.Step] {
        [.absent(space: FederationSpaces.marks, .init(template(digest))), write(digest)]
    }

    private static func write(_ digest: [UInt8]) -> Transaction.Step {
        .write([.bytes(digest)], to: FederationSpaces.marks, lease: .milliseconds(FederationLimits.markMilliseconds))
    }

    private static func template(_ digest: [UInt8]) -> Template { Template([.literal(.bytes(digest))]) }
    private static func digest(ofUndone id: String) -> [UInt8] { SHA256.hash("undone \(id)") }
}
