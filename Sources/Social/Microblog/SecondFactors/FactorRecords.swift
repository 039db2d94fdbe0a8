/// Keeps a `Ticket` from being used twice.
enum UsedTicket {
    enum Column: CaseIterable { case digest }
    static let layout = RecordLayout<Column>(
        "used ticket", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// One attempt to enter an app's code. `password` is the id of the password's tuple.
enum CodeAttempt {
    enum Column: CaseIterable { case key, password, number }
    static let layout = RecordLayout<Column>(
        "code attempt", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
        onAccountDeletion: .removeByKey(in: .key), afterRestore: .fromBackup
    )
}

/// Stops sign-ins until a restore has replaced the second factors, also at servers that join meanwhile.
enum FactorRestoreMark {
    enum Column: CaseIterable { case time, isDone }
    static let layout = RecordLayout<Column>(
        "restored factors", in: BlogSpaces.credentials, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .custom("replaced"))
}
