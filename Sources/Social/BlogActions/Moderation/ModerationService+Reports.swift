import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import Localization
import RecordCoding
import TupleSpace

extension ModerationService {
    /// Reports a user to the moderators. There is one open report for each reporter, person and post: a second one is merged with the first.
    /// - Parameter isForwarded: whether to forward the report to the moderators of a remote user's instance. They do
    ///   not learn who reported this.
    package func report(
        _ name: AccountName, _ posts: [TupleID], category: String, comment: String, rules: [Int] = [],
        isForwarded: Bool = false,
        as user: SignedInUser
    ) async throws -> TupleID {
        guard comment.count <= 1_000, comment.utf8.count <= 8_000, posts.count <= BlogLimits.postsPerReport else {
            throw BlogError(.invalid, "A report has at most 1,000 characters and \(BlogLimits.postsPerReport) posts.")
        }
        let category = try Report.checked(category: rules.isEmpty ? category : "violation")
        let rules = try await database.cite(rules: rules)
        // Another server may have just written the posts.
        if !index.read({ state in posts.allSatisfy { state.isPresent($0) } }) {
            try await database.catchUp(.linearizable)
        }
        // Moderators see the reported posts, so the reporter must be allowed to see them, too. Posts of other people are not part of the report: not
        // every moderator handles reports about those.
        let posts = index.read { $0.reportRules.reportable(posts, of: name, by: user.name) }
        var transaction = try BlogTransaction(for: user, atLeast: .user)
        if isForwarded { try await addSteps(toForward: posts, by: name, comment, &transaction) }
        var new = Report(name: name, reporter: user.name, category: category, comment: comment, posts: posts)
        new.rules = rules
        let (report, written) = try await file(new, in: &transaction)
        try await copy(posts, about: name, by: user.name)
        let id = try await commit(transaction, writing: report, at: written)
        try await holdPosts(of: report, for: .longestLease)
        return id
    }

    /// Combines a new report with the open ones of the same reporter about the same posts.
    /// - Returns: the whole report, and the step that writes it.
    /// - Throws: `tooMany` if the reporter has too many open reports.
    package func file(
        _ new: Report, in transaction: inout BlogTransaction
    ) async throws -> (report: Report, written: BlogTransaction.StepReference) {
        let (name, posts) = (new.name, new.posts)
        let own = try await reports(by: new.reporter)
        var all = posts
        let former = own.filter { report in
            report.name == name
                && (report.posts.isEmpty && posts.isEmpty || report.posts.contains(where: posts.contains))
        }.prefix(BlogLimits.joinedReports).filter { report in
            // A report whose posts do not fit into the new one stays open beside it.
            let more = report.posts.filter { !all.contains($0) }
            guard all.count + more.count <= BlogLimits.postsPerReport else { return false }
            all += more
            return true
        }
        guard !former.isEmpty || own.count < BlogLimits.reportsPerPerson else {
            throw BlogError(
                .tooMany,
                "You have \(own.count) open reports, and the limit is \(BlogLimits.reportsPerPerson). Report this when the moderators have looked at some of them."
            )
        }
        var report = new
        report.posts = all
        for rule in former.flatMap(\.rules) where !report.rules.contains(where: { $0.number == rule.number }) {
            report.rules.append(rule)
        }
        let comments = former.map(\.comment).filter { !$0.isEmpty && $0 != new.comment }
        if report.comment.isEmpty {
            report.comment = comments.first ?? ""
        } else if new.server != nil {
            // Several people may have complained at that instance.
            report.comment = ([new.comment] + comments).joined(separator: "\n").clipped(to: 1_000)
        }
        for merged in former { transaction.add(.takeIfAny(space: BlogSpaces.reports, .init(merged.template))) }
        // If the same report is sent twice at once, write it only once.
        transaction.add(.absent(space: BlogSpaces.reports, .init(report.template)))
        let written = transaction.add(
            .write(report.fields, to: BlogSpaces.reports, lease: .milliseconds(Limits.leaseMilliseconds)))
        return (report, written)
    }

    private func commit(
        _ transaction: BlogTransaction, writing report: Report, at written: BlogTransaction.StepReference
    ) async throws -> TupleID {
        do {
            return try await database.commit(transaction).id(of: written)
        } catch let failure as Failure where failure.code == .statementFailed {
            let same = try await server.read(
                report.template, from: BlogSpaces.reports, timeout: .none, consistency: .linearizable)
            guard let id = same.tuple?.id else { throw failure }
            return id
        }
    }

    /// The person whom a user reports with this post. It may be a post that the user could read until its author blocked them.
    /// - Throws: `notFound` if the user may not read the post.
    package func author(ofReported id: TupleID, by user: SignedInUser) throws -> Account {
        let author = index.read { state -> Account? in
            state.reportRules.mayReport(id, user.name) ? state.publisher(of: id).map(state.author) : nil
        }
        guard let author else { throw BlogError.noPost }
        return author
    }

    /// The number of items that wait for the user on the page of reports, including appeals and sign-ups; 0 if they are no moderator.
    package func openReports(for user: SignedInUser) -> Int {
        let queue = queue(for: user)
        return queue.reports + queue.appeals + queue.applicants
    }

    /// Whether an account may read and resolve reports about a person.
    package func handlesReports(about name: AccountName, _ account: Account) -> Bool {
        index.read { $0.reportRules.handlesReports(about: name, account) }
    }

    /// - Throws: `notAllowed`, which names who may.
    private func checkReports(about name: AccountName, by user: SignedInUser) throws {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        guard !handlesReports(about: name, user.account) else { return }
        if let account = accounts.account(named: name) { try user.checkMayModerate(account) }
        try user.checkIsNot(name)
        throw BlogError.needs(.admin)
    }

    /// A page of the reports that the user may resolve, oldest first.
    /// - Returns: `next` is the id after which the next page begins; nil if this was the last page.
    package func reports(
        for user: SignedInUser, after: TupleID? = nil, limit: Int = 200
    ) async throws -> (reports: [Report], next: TupleID?) {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        var page = Page(limit: limit, after: after)
        while true {
            let found = try await server.readOn(Self.anyReport, from: BlogSpaces.reports, page: page)
            let reports = found.tuples.compactMap(Report.init).filter { handlesReports(about: $0.name, user.account) }
            guard reports.isEmpty, let next = found.next else { return (reports, found.next) }
            page = page.behind(next)
        }
    }

    static let anyReport = Report.layout.template()

    /// All open reports, or those of one reporter.
    func reports(by reporter: AccountName? = nil) async throws -> [Report] {
        let template = Report.layout.template([.reporter: reporter.map { .name($0) }])
        return try await server.readAllPages(template, from: BlogSpaces.reports).compactMap(Report.init)
    }

    /// Returns nil for a resolved report.
    func report(_ id: TupleID) async throws -> Report? {
        let found = try await server.readAll(Self.anyReport, from: BlogSpaces.reports, page: Page(only: id)).tuples
        if let report = found.first.flatMap(Report.init) { return report }
        // A reopened report is in a later tuple.
        return try await reports().first { $0.id == id }
    }

    package func resolve(report id: TupleID, by user: SignedInUser) async throws {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        // If the reporter has added something meanwhile, the report has another id.
        guard let report = try await report(id) else {
            throw BlogError.justChanged
        }
        try checkReports(about: report.name, by: user)
        try await resolve(report, by: user)
    }

    /// Resolves all reports about a user.
    package func resolveReports(about name: AccountName, by user: SignedInUser) async throws {
        try checkReports(about: name, by: user)
        for report in try await reports(about: name) { try await resolve(report, by: user) }
    }

    private func reports(about name: AccountName) async throws -> [Report] {
        let template = Report.layout.template([.user: .name(name)])
        let page = Page(limit: Limits.pageTuples)
        return try await server.readAll(template, from: BlogSpaces.reports, page: page).tuples.compactMap(Report.init)
    }

    /// Resolves as many reports about a user as fit beside a decision. The caller releases their posts.
    package func resolveFirstReports(
        about name: AccountName, by user: SignedInUser, in transaction: inout BlogTransaction
    ) async throws -> [Report] {
        let first = try await reports(about: name).prefix((Limits.fewSteps - 4) / 4)
        transaction.add(contentsOf: first.flatMap { steps(toResolve: $0, by: user) })
        return Array(first)
    }

    private func resolve(_ report: Report, by user: SignedInUser) async throws {
        try await database.commit(BlogTransaction(for: user, atLeast: .moderator, steps(toResolve: report, by: user)))
        try await releasePosts(reportedBy: report.reporter)
    }

    /// Keeps the resolved report, with its id as a sixth field. The copies of its posts stay only as long as an undo needs them.
    private func steps(toResolve report: Report, by user: SignedInUser) -> [Transaction.Step] {
        // Nothing is kept about deleted accounts.
        let isKept = !accounts.isDeleted(report.name)
        let lease = isKept ? .days(BlogLimits.resolvedReportDays) : posts.undoWindow
        return [
            .takeIfAny(space: BlogSpaces.reports, .init(report.template)), Self.step(toRelease: report.id),
            .write(
                report.fields + [.id(report.id)], to: BlogSpaces.reports,
                lease: .lasting(lease)),
            .auditEntry("resolve", user.name, report.name, report.category),
        ]
    }

    private static let isResolvedForGood = BlogError(
        .notFound, "This report is already open again, or was resolved too long ago.")

    /// - Parameter id: the report's id before it was resolved.
    package func reopen(report id: TupleID, by user: SignedInUser) async throws {
        try await reopen(Report.resolvedLayout.template([.id: .id(id)]), by: user)
    }

    /// Reopens all reports about a user that were resolved within the last minutes.
    package func reopenReports(about name: AccountName, by user: SignedInUser) async throws {
        try await reopen(
            Report.resolvedLayout.template([.user: .name(name)]),
            after: clock.firstID(at: clock.now - posts.undoWindow), by: user)
    }

    private func reopen(_ resolved: Template, after: TupleID? = nil, by user: SignedInUser) async throws {
        let page = Page(limit: Limits.pageTuples, after: after)
        let found = try await server.readAll(resolved, from: BlogSpaces.reports, page: page).tuples
        guard !found.isEmpty else { throw Self.isResolvedForGood }
        let rows = found.compactMap { Report.resolvedLayout.row($0) }
        for row in rows { try checkReports(about: row[.user].name ?? "", by: user) }
        for row in rows {
            var report = Report.resolved(StoredTuple(id: .zero, tuple: Tuple(row.fields)))
            report?.isReopened = true
            if let report {
                try await copy(report.posts, about: report.name, by: report.reporter)
                try await holdPosts(of: report, for: .longestLease)
            }
            do {
                try await database.commit(
                    BlogTransaction(
                        for: user, atLeast: .moderator,
                        [
                            .take(space: BlogSpaces.reports, .init(exactly: row.fields)),
                            .write(
                                report?.fields ?? row.fields(before: .id), to: BlogSpaces.reports,
                                lease: .milliseconds(Limits.leaseMilliseconds)),
                            .auditEntry("reopen", user.name, row[.user].text ?? "", row[.category].text ?? ""),
                        ]))
            } catch let failure as Failure where failure.code == .statementFailed { throw Self.isResolvedForGood }
        }
    }
}
