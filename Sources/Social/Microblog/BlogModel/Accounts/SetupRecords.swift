import RecordCoding
import TupleSpace

/// Says that the first account exists.
enum SetupMark {
    enum Column: Int, CaseIterable { case founder }
    static let layout = RecordLayout<Column>(
        "set-up", in: BlogSpaces.settings, limits: .servers(.tiny, .one),
        onAccountDeletion: .keep(because: "it shows that the site has been set up"),
        afterRestore: .fromBackup)

    static let template = layout.template()

    static func fields(founder: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .founder: founder
            }
        }
    }
}

/// Lets one setup run at a time. Both columns are empty.
enum SetupTurn {
    enum Column: Int, CaseIterable { case first, second }
    static let layout = RecordLayout<Column>(
        "setting-up", in: BlogSpaces.settings, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    static func fields(first: Value, second: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .first: first
            case .second: second
            }
        }
    }
}

/// Who may sign up: a `SignUpRule`.
enum SignUpSetting {
    static let layout = RecordLayout<ChoiceColumn>(
        "sign-up", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
}
