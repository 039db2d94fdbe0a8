import RecordCoding
import TupleSpace

/// Keeps an empty site closed, because a server has found backups: see `RestoreChoice`.
package enum FoundBackups {
    package enum Column: Int, CaseIterable { case server }
    package static let layout = RecordLayout<Column>(
        "found backups", in: BlogSpaces.settings, limits: .servers(.small, .onePer("server")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)

    package static func fields(server: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .server: server
            }
        }
    }
}

/// One of `count` parts of the list of tokens that came with a backup. `time` is that of the restore.
package enum RestoredTokenList {
    package enum Column: Int, CaseIterable { case time, number, count, digests }
    package static let layout = RecordLayout<Column>(
        "restored tokens", in: BlogSpaces.settings, limits: .servers(.full, .onePer("part of the list")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)

    package static func fields(time: Value, number: Value, count: Value, digests: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .time: time
            case .number: number
            case .count: count
            case .digests: digests
            }
        }
    }
}
