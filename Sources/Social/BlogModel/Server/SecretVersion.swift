import RecordCoding
import TupleSpace

/// A secret that has replaced the site's first one: see `SecretService.replace`. The highest number is in use.
///
/// Signatures that give access count only under that version. Older versions stay, to open what was sealed with them. The first secret also goes
/// on signing what gives no access, but must stay valid: see `BlogDatabase.clusterSecret`.
package enum SecretVersion {
    package enum Column: Int, CaseIterable { case number, bytes }
    package static let layout = RecordLayout<Column>(
        "secret version", in: BlogSpaces.settings, limits: .servers(.small, .onePer("replacement of the secrets")),
        onAccountDeletion: .unaffected, afterRestore: .addedFromLatestState)

    package static func fields(number: Value, bytes: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .number: number
            case .bytes: bytes
            }
        }
    }

    package static func read(_ fields: [Value]) -> (number: Int, bytes: [UInt8])? {
        guard let row = layout.row(fields), let number = row[.number].int, let bytes = row[.bytes].bytes else {
            return nil
        }
        return (number, bytes)
    }
}
