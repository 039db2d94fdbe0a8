import RecordCoding

/// The tuples of imports that go on in the background: see `ImportRow` and `ImportRun`.
package enum ImportRecords {
    /// The waiting and failed entries of one account.
    package static let rowLimit = 30_000
    package static let retryDays = 7
    package static let keptDays = 30

    package enum RowColumn: Int, CaseIterable { case user, state, kind, subject, detail, map }
    package static let row = RecordLayout<RowColumn>(
        "import row", in: BlogSpaces.settings, limits: .servers(.small, .atMost(rowLimit, per: "account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .custom("backup; waiting rows fail"))

    package enum RunColumn: Int, CaseIterable { case user, total, progressed, due }
    package static let run = RecordLayout<RunColumn>(
        "import run", in: BlogSpaces.settings, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)
}
