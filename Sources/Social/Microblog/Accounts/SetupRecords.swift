import TupleSpace

/// Says that the first account exists.
enum SetupMark {
    enum Column: CaseIterable { case founder }
    static let layout = RecordLayout<Column>(
        "set-up", in: BlogSpaces.settings, limits: .servers(.tiny, .one),
        onAccountDeletion: .keep(because: "it shows that the site has been set up"),
        afterRestore: .fromBackup)

    static let template = layout.template()
}

/// Lets one setup run at a time. Both columns are empty.
enum SetupTurn {
    enum Column: CaseIterable { case first, second }
    static let layout = RecordLayout<Column>(
        "setting-up", in: BlogSpaces.settings, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Who may sign up: a `SignUpRule`.
enum SignUpSetting {
    static let layout = RecordLayout<ChoiceColumn>(
        "sign-up", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)
}
