/// Tells the other moderators who looks after a report.
enum ReportAssignment {
    enum Column: CaseIterable { case report, moderator }
    static let layout = RecordLayout<Column>(
        "assigned", in: BlogSpaces.reports, limits: .servers(.tiny, .onePer("report")),
        onAccountDeletion: .remove(whereNamedIn: [.moderator]),
        afterRestore: .fromBackup)
}
