import BlogModel
import BlogSignIn
import BlogStore
import RecordCoding
import TupleSpace

/// Moderators can tell the others that they look after a report.
extension ModerationService {
    private static func assignment(of report: TupleID?) -> Template {
        ReportAssignment.layout.template([.report: report.map { .id($0) }])
    }

    /// The moderators who look after reports, by the ids of the reports.
    package func assignments() async throws -> [TupleID: AccountName] {
        let found = try await server.readAllPages(Self.assignment(of: nil), from: BlogSpaces.reports)
        let pairs = found.compactMap { stored -> (TupleID, AccountName)? in
            guard let row = ReportAssignment.layout.row(stored), let id = row[.report].tupleID,
                let name = row[.moderator].name
            else { return nil }
            return (id, name)
        }
        return Dictionary(pairs) { _, latest in latest }
    }

    /// Assigns a report to the user, or to nobody.
    package func assign(report id: TupleID, _ isSet: Bool, by user: SignedInUser) async throws {
        _ = try await openReport(id, for: user)
        let new = ReportAssignment.fields(report: .id(id), moderator: .name(user.name))
        try await database.commit(
            BlogTransaction(
                for: user, atLeast: .moderator,
                [.takeIfAny(space: BlogSpaces.reports, .init(Self.assignment(of: id)))]
                    + (isSet
                        ? [.write(new, to: BlogSpaces.reports, lease: .milliseconds(Limits.leaseMilliseconds))] : [])))
    }

    /// A step for the transaction that resolves a report.
    static func step(toRelease report: TupleID) -> Transaction.Step {
        .takeIfAny(space: BlogSpaces.reports, .init(assignment(of: report)))
    }

}

// MARK: - For apps

extension ModerationService {
    /// An open report that the user may resolve.
    package func openReport(_ id: TupleID, for user: SignedInUser) async throws -> Report {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        guard let report = try await report(id), handlesReports(about: report.name, user.account) else {
            throw BlogError.noRecord
        }
        return report
    }

    /// All reports that the user may resolve, the newest first.
    /// - Parameter isResolved: whether to return the resolved ones. They have their former ids.
    package func allReports(isResolved: Bool, for user: SignedInUser) async throws -> [Report] {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        let template = isResolved ? Report.resolvedLayout.template() : Report.layout.template()
        let found = try await server.readAllPages(
            template, from: BlogSpaces.reports)
        let reports = found.compactMap { isResolved ? Report.resolved($0) : Report($0) }
        return reports.filter { handlesReports(about: $0.name, user.account) }.sorted { $0.id > $1.id }
    }

    /// The log entry about the resolution of a report, which tells who resolved it, and when.
    package func resolution(of report: Report) async throws -> AuditRecord? {
        guard let resolved = report.resolved else { return nil }
        return try await auditLog.entries(about: report.name, limit: Limits.pageTuples).last {
            $0.what == "resolve" && $0.id > resolved
        }
    }

    /// Changes the category and the rules of a report. Nil leaves them as they are.
    package func classify(report id: TupleID, category: String?, rules: [Int]?, by user: SignedInUser) async throws
        -> Report
    {
        var report = try await openReport(id, for: user)
        let former = report.template
        if let category { report.category = try Report.checked(category: category) }
        if let rules {
            report.rules = try await database.cite(rules: rules)
        }
        var transaction = try BlogTransaction(for: user, atLeast: .moderator)
        transaction.replace(former, in: BlogSpaces.reports, with: report.fields)
        try await database.commit(transaction)
        return report
    }
}
