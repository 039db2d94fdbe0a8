import Federation
import RecordCoding
import TupleSpace

/// A report for the moderators of another instance: `("forwarded", map)` in `BlogSpaces.reports`. The instance actor
/// sends it, and it does not say who complained. It is separate from the local report, which the moderators may resolve
/// before it is delivered.
package struct ForwardedReport: Equatable, Sendable {
    /// The id of the reported person, which is a URL.
    package var person: String
    /// The ids of the reported posts, which are URLs.
    package var posts: [String]
    package var comment: String

    static let layout = RecordLayout<MapColumn>(
        "forwarded", in: BlogSpaces.reports, limits: .servers(.full, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
    static let template = layout.template(last: .map)

    init(about person: String, _ posts: [String], comment: String) {
        self.person = person
        self.posts = posts
        self.comment = comment
    }

    init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let entries = row[.map].entries,
            let person = entries["person"]?.text, case .list(let posts)? = entries["posts"]
        else { return nil }
        self.init(about: person, posts.compactMap(\.text), comment: entries["comment"]?.text ?? "")
    }

    var fields: [Value] {
        Self.layout.fields(map: .map([
                "person": .string(person), "posts": .list(posts.map { .string($0) }), "comment": .string(comment),
            ]))
    }
}

extension ModerationService {
    /// The instance whose moderators can be sent a report about this person; nil for local users.
    package func instanceToNotify(about name: AccountName) -> String? {
        index.read { state in
            guard state.federation.isOn, let person = state.federation.account(named: name)?.remote,
                !state.federation.isBlocked(person)
            else { return nil }
            return person.host
        }
    }

    /// Adds the steps that send a report to the reported person's instance, if that is possible.
    func addSteps(
        toForward posts: [TupleID], by name: AccountName, _ comment: String, _ transaction: inout BlogTransaction
    ) async throws(Failure) {
        guard instanceToNotify(about: name) != nil,
            let person = index.read({ $0.federation.account(named: name)?.remote })
        else { return }
        let addresses = try await database.addresses(ofRemotePosts: posts)
        let report = ForwardedReport(about: person.id, addresses, comment: comment)
        var entry = OutboxEntry(.report, by: "", isByServer: true)
        entry.to = [name.text]
        let written = transaction.add(
            .write(report.fields, to: BlogSpaces.reports, lease: .milliseconds(FederationLimits.outboxMilliseconds)))
        transaction.add(entry.step(object: written.id))
    }

    /// The content of an `OutboxEntry` with the action `report`.
    /// - Parameter id: the outbox entry's object.
    package func forwardedReport(_ id: TupleID) async throws -> ForwardedReport? {
        let page = Page(only: id)
        return try await server.readAll(
            ForwardedReport.template, from: BlogSpaces.reports, page: page, consistency: .local
        ).tuples.first.flatMap { ForwardedReport($0.tuple.fields) }
    }
}

// MARK: - From other instances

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
            let others = state.openReports.values.count { $0.reporter.reportingServer != nil }
            return (
                state.federation.refusesReports(from: sender) || others >= BlogLimits.remoteReports,
                people.filter { state.isLocal($0) || $0.isRemote && posts[$0] != nil }
            )
        }
        guard !isIgnored else { return false }
        let reporter = AccountName(sender.host)
        let comment = RemoteText.cut(String(report.comment.prefix(1_000)), toBytes: 4_000)
        for name in known.prefix(BlogLimits.peoplePerReport) {
            let shown = index.read { $0.reportable(posts[name] ?? [], of: name, by: reporter) }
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

extension FederationIndex {
    /// Whether reports from an instance are ignored.
    func refusesReports(from sender: RemotePerson) -> Bool {
        [sender.host, String(HostRules.domain(of: sender.name.lowercased()))].contains {
            rules.rule(for: $0)?.refusesReports ?? false
        }
    }
}

extension BlogIndex.State {
    /// Whether somebody at another instance may read a post or boost, so that its moderators may report it.
    func isKnown(_ id: TupleID, at host: String) -> Bool {
        let post = boosts[id]?.post ?? id
        guard posts[post] != nil, let author = author(ofPost: post) else { return false }
        if isForAll(post) { return true }
        // Some posts never leave this site, whoever they mention. Another instance could only guess their ids.
        guard mayBeFederated(post), let limited = limited[post] else { return false }
        func isPresent(_ name: AccountName) -> Bool { federation.account(named: name)?.remote?.host == host }
        return limited.audience.contains(where: isPresent)
            || reachesRemoteFollowers(post) && (federation.followers[author] ?? [:]).keys.contains(where: isPresent)
    }
}
