import RecordCoding
import TupleSpace

/// Tells the other moderators who looks after a report.
package enum ReportAssignment {
    package enum Column: Int, CaseIterable { case report, moderator }
    package static let layout = RecordLayout<Column>(
        "assigned", in: BlogSpaces.reports, limits: .servers(.tiny, .onePer("report")),
        onAccountDeletion: .remove(whereNamedIn: [.moderator]),
        afterRestore: .fromBackup)

    package static func fields(report: Value, moderator: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .report: report
            case .moderator: moderator
            }
        }
    }
}
