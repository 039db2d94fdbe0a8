/// Tells the other moderators who looks after a report.
enum ReportAssignment {
    enum Column: CaseIterable { case report, moderator }
    static let layout = RecordLayout<Column>(
        "assigned", in: BlogSpaces.reports, onAccountDeletion: .remove(whereNamedIn: [.moderator]),
        afterRestore: .fromBackup)
}
