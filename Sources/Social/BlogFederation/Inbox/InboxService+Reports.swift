import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

extension InboxService {
    /// Adds the steps that store a report by another instance, as one report about each person.
    /// - Returns: false if the report is ignored, because a rule says so or there are too many.
    func store(
        _ report: RemoteReport, from sender: RemotePerson, _ transaction: inout BlogTransaction
    ) async throws -> Bool {
        var (posts, people) = ([AccountName: [TupleID]](), [AccountName]())
        for post in report.posts.prefix(BlogLimits.postsPerReport) {
            posts[AccountName(post.author), default: []].append(post.id)
        }
        for name in report.people.map({ AccountName($0) }) + posts.keys.sorted() where !people.contains(name) {
            people.append(name)
        }
        let (isIgnored, known) = index.read { state in
            let others = state.moderation.openReports.count { $0.reporter.reportingServer != nil }
            return (
                state.federation.rules.refusesReports(from: sender) || others >= BlogLimits.remoteReports,
                people.filter { state.isLocal($0) || $0.isRemote && posts[$0] != nil }
            )
        }
        guard !isIgnored else { return false }
        let reporter = AccountName(sender.host)
        let comment = RemoteText.cut(String(report.comment.prefix(1_000)), toBytes: 4_000)
        for name in known.prefix(BlogLimits.peoplePerReport) {
            let shown = index.read { $0.reportRules.reportable(posts[name] ?? [], of: name, by: reporter) }
            let new = Report(name: name, reporter: reporter, category: "other", comment: comment, posts: shown)
            do {
                let whole = try await moderation.file(new, in: &transaction).report
                try await moderation.copy(shown, about: name, by: reporter)
                try await moderation.holdPosts(of: whole, for: .longestLease)
            } catch let problem as BlogError where problem.kind == .tooMany {
                // The other instance knows that it has sent many.
                return !transaction.steps.isEmpty
            }
        }
        return !transaction.steps.isEmpty
    }
}
