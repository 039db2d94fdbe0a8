import RecordCoding
import TupleSpace

/// The secret for signatures that all servers share: see `BlogDatabase.clusterSecret`.
package enum ClusterSecret {
    package enum Column: Int, CaseIterable { case bytes }
    package static let layout = RecordLayout<Column>(
        "secret", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func fields(bytes: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .bytes: bytes
            }
        }
    }
}

/// Tuples in `BlogSpaces.limited` count only if they are newer than this one.
package enum LimitedSpaceMark {
    package static let layout = RecordLayout<ChoiceColumn>(
        "limited", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Expires at once, and is written only for its id.
package enum TimeProbe {
    package static let layout = RecordLayout<NoColumns>(
        "time", in: BlogSpaces.settings, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Asks all servers to rebuild their index. The tuple stays, so a server also finds it after a stop or a crash.
package enum RebuildRequest {
    package static let layout = RecordLayout<NoColumns>(
        "rebuild index", in: BlogSpaces.settings, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}
