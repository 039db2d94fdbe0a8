import RecordCoding
import TupleSpace

/// The secret for signatures that all servers share: see `BlogDatabase.clusterSecret`.
enum ClusterSecret {
    enum Column: Int, CaseIterable { case bytes }
    static let layout = RecordLayout<Column>(
        "secret", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    static func fields(bytes: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .bytes: bytes
            }
        }
    }
}

/// Tuples in `BlogSpaces.limited` count only if they are newer than this one.
enum LimitedSpaceMark {
    static let layout = RecordLayout<ChoiceColumn>(
        "limited", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Expires at once, and is written only for its id.
enum TimeProbe {
    static let layout = RecordLayout<NoColumns>(
        "time", in: BlogSpaces.settings, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Asks all servers to rebuild their index. The tuple stays, so a server also finds it after a stop or a crash.
enum RebuildRequest {
    static let layout = RecordLayout<NoColumns>(
        "rebuild index", in: BlogSpaces.settings, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}
