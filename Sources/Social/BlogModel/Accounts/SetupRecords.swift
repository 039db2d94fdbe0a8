import RecordCoding
import TupleSpace

/// Says that the first account exists.
package enum SetupMark {
    enum Column: Int, CaseIterable { case founder }
    static let layout = RecordLayout<Column>(
        "set-up", in: BlogSpaces.settings, limits: .servers(.tiny, .one),
        onAccountDeletion: .keep(because: "it shows that the site has been set up"),
        afterRestore: .fromBackup)

    package static let template = layout.template()

    package static func fields(founder: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .founder: founder
            }
        }
    }
}

/// Lets one setup run at a time. Both columns are empty.
package enum SetupTurn {
    package enum Column: Int, CaseIterable { case first, second }
    package static let layout = RecordLayout<Column>(
        "setting-up", in: BlogSpaces.settings, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func fields(first: Value, second: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .first: first
            case .second: second
            }
        }
    }
}

/// Who may sign up: a `SignUpRule`.
package enum SignUpSetting {
    package static let layout = RecordLayout<ChoiceColumn>(
        "sign-up", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
}
