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

    package static func founder(in fields: [Value]) -> AccountName? { layout.row(fields)?[.founder].name }
}

/// When the first account was made. It tells two sites apart that began with the same plan, and so have the same cluster id. Sites from before
/// release 0.5.0 have no such tuple.
package enum Founding {
    enum Column: Int, CaseIterable { case time }
    static let layout = RecordLayout<Column>(
        "founded", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static let template = layout.template()

    package static func fields(at time: WallTime) -> [Value] {
        layout.fields {
            switch $0 {
            case .time: .time(time)
            }
        }
    }

    package static func time(in fields: [Value]) -> WallTime? { layout.row(fields)?[.time].time }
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

/// Says that programs' spaces were closed to members once. An operator who opens them afterwards has chosen so.
package enum ProgramSpacesMark {
    package static let layout = RecordLayout<ChoiceColumn>(
        "program spaces", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .addedFromLatestState)

    package static let fields = layout.fields(choice: .string("closed once"))
}
