import RecordCoding
import TupleSpace

/// The id by which another instance knows a restored follow or block: `(user, tuple, id, "sent as")` in `FederationSpaces.people`.
///
/// An activity is named after its tuple, and a restore writes a new tuple. GoToSocial ignores an `Undo` that names another id than it got.
/// The record outlasts the tuple, because the `Undo` is delivered later.
package struct SentID: Sendable {
    package enum Column: Int, CaseIterable { case user, tuple, id }
    package static let format = RecordFormat<Column>("sent as", at: 3)

    package let tuple: TupleID
    package let id: TupleID

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let tuple = row[.tuple].tupleID, let id = row[.id].tupleID else {
            return nil
        }
        self.tuple = tuple
        self.id = id
    }

    /// Writes the record.
    /// - Parameter tuple: the id of the tuple that an earlier step of the same transaction writes.
    package static func step(_ id: TupleID, of tuple: Transaction.Field, by user: String) -> Transaction.Step {
        var fields = format.fields {
            switch $0 {
            case .user: .string(user)
            case .tuple: .null
            case .id: .id(id)
            }
        }.map { Transaction.Field.value($0) }
        fields[format.position(of: .tuple)] = tuple
        return .write(space: FederationSpaces.people, .init(fields), lease: .forever)
    }
}
