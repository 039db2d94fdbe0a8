import RecordCoding
import TupleSpace

/// Keeps a `Ticket` from being used twice.
package enum UsedTicket {
    enum Column: Int, CaseIterable { case digest }
    static let layout = RecordLayout<Column>(
        "used ticket", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func fields(digest: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .digest: digest
            }
        }
    }
}

/// One attempt to enter an app's code. `password` is the id of the password's tuple.
package enum CodeAttempt {
    package enum Column: Int, CaseIterable { case key, password, number }
    package static let layout = RecordLayout<Column>(
        "code attempt", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
        onAccountDeletion: .removeByKey(in: .key), afterRestore: .fromBackup
    )

    package static func fields(key: Value, password: Value, number: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .key: key
            case .password: password
            case .number: number
            }
        }
    }
}

/// Stops sign-ins until a restore has replaced the second factors, also at servers that join meanwhile.
package enum FactorRestoreMark {
    package enum Column: Int, CaseIterable { case time, isDone }
    package static let layout = RecordLayout<Column>(
        "restored factors", in: BlogSpaces.credentials, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .custom("replaced"))

    package static func fields(time: Value, isDone: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .time: time
            case .isDone: isDone
            }
        }
    }
}
