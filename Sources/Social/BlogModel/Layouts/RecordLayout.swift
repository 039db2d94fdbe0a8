import RecordCoding
import TupleSpace

/// The declaration of one kind of stored tuple: its space, its fields, its limits, and what the deletion of an account and a restore do to it.
///
///     enum Column: Int, CaseIterable { case digest, user, maker }
///     static let layout = RecordLayout<Column>(
///         "data", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
///         onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)
///
/// Its `RecordFormat` finds, reads and writes the tuples. Each layout must be in `Records.all`.
@usableFromInline package struct RecordLayout<Column: RecordColumn>: RecordCoder {
    @usableFromInline package let shape: RecordShape
    @usableFromInline package let format: RecordFormat<Column>

    init(
        _ format: RecordFormat<Column>, in space: String, limits: RecordLimits,
        onAccountDeletion: DeletionRule<Column>, afterRestore: RestoreRule
    ) {
        self.format = format
        shape = RecordShape(
            format.arrange(tag: { .tag($0) }, columns: { .column("\($0)") }), in: space, limits: limits,
            onAccountDeletion: onAccountDeletion.map { "\($0)" }, afterRestore: afterRestore)
    }

    /// Declares the format, too.
    init(
        _ tag: String?, at tagPosition: Int = 0, in space: String, limits: RecordLimits,
        onAccountDeletion: DeletionRule<Column>, afterRestore: RestoreRule
    ) {
        self.init(
            RecordFormat(tag, at: tagPosition), in: space, limits: limits, onAccountDeletion: onAccountDeletion,
            afterRestore: afterRestore)
    }

    @inlinable package var space: String { shape.space }
}

// The columns of the many tuples that have only a tag, or a tag and one value.

package enum NoColumns: CaseIterable, RawRepresentable {
    package init?(rawValue: Int) { nil }
    package var rawValue: Int { switch self {} }
}

package enum MapColumn: Int, CaseIterable { case map }
package enum ChoiceColumn: Int, CaseIterable { case choice }
package enum TimeColumn: Int, CaseIterable { case time }

extension RecordLayout {
    package func fields() -> [Value] where Column == NoColumns { shape.tag.map { [.string($0)] } ?? [] }
    package func fields(map: Value) -> [Value] where Column == MapColumn { fields { _ in map } }
    package func fields(choice: Value) -> [Value] where Column == ChoiceColumn { fields { _ in choice } }
    package func fields(time: Value) -> [Value] where Column == TimeColumn { fields { _ in time } }
}
