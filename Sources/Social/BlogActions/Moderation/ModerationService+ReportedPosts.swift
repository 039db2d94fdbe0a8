import BlogIndexing
import BlogJobs
import BlogMedia
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Federation
import TupleSpace

/// Copies of reported posts. They stay until moderators have resolved the report, whoever deletes the posts, blocks somebody or leaves. Nobody but
/// the moderators who handle the report can see them.
extension ModerationService {
    /// Copies posts for a new report, except those that the reporter has reported before. If the report is never made, `pruneReports` lets them go.
    package func copy(_ ids: [TupleID], about name: AccountName, by reporter: AccountName) async throws {
        let ids = index.read { $0.reportRules.reportable(ids, of: name, by: reporter) }
        guard !ids.isEmpty else { return }
        let known = try await copies(ReportedPost.template(by: reporter))
        // No reporter may keep more pictures than there is free space left for all others.
        let maximum = min(BlogLimits.reportedPictureBytes, pictures.pictureRoom.map { Int(clamping: $0) } ?? .max)
        var room = maximum - known.reduce(0) { $0 + $1.pictureBytes }
        for id in ids where !known.contains(where: { $0.about == name && $0.id == id }) {
            guard var copy = try await copied(id, about: name, by: reporter) else { continue }
            if copy.pictureBytes > room { copy.pictures = [:] }
            room -= copy.pictureBytes
            let same = ReportedPost.template(about: name, by: reporter, id)
            do {
                try await database.commit(
                    BlogTransaction(
                        [
                            .absent(space: BlogSpaces.reports, .init(same)),
                            .write(copy.fields, to: BlogSpaces.reports, lease: .milliseconds(Limits.leaseMilliseconds)),
                        ]).charged(to: reporter.isRemote ? nil : reporter))
            } catch let failure as Failure where failure.code == .statementFailed {
                // The same report was sent twice at once.
            }
        }
    }

    /// - Returns: nil if the post is gone.
    private func copied(
        _ id: TupleID, about name: AccountName, by reporter: AccountName
    ) async throws -> ReportedPost? {
        let (original, author) = index.read { state in
            let original = state.facts.original(of: id)
            return (original, state.author(ofPost: original))
        }
        guard let author,
            var post = try await posts.timelines.posts([original], for: .custodian(of: author)).first ?? nil
        else {
            return nil
        }
        // Any program may write a megabyte.
        if !post.details.isOfUsualSize { post.details = PostDetails() }
        if post.topic.text.utf8.count > PostRules.topicBytes { post.topic = .none }
        if post.message.utf8.count > PostRules.messageBytes * 2 {
            post.message = String(decoding: post.message.utf8.prefix(PostRules.messageBytes), as: UTF8.self)
        }
        var copy = ReportedPost(about: name, by: reporter, id, post)
        for image in post.details.attachments {
            let record = try await pictures.image(image.id)
            if let record, record.owner == author, record.files != nil { copy.pictures[image.id] = record }
        }
        return copy
    }

    /// Keeps the copies of a report's posts for this time from now on.
    package func holdPosts(of report: Report, for lease: TimeSpan) async throws {
        guard !report.posts.isEmpty else { return }
        for copy in try await copies(ReportedPost.template(about: report.name, by: report.reporter))
        where report.posts.contains(copy.id) {
            _ = try await server.renew(copy.tuple, in: BlogSpaces.reports, lease: .lasting(lease))
        }
    }

    /// Lets those copies of a user's reported posts expire that are part of no open report. A moderator may reopen one that was just resolved.
    package func releasePosts(reportedBy reporter: AccountName) async throws {
        let copies = try await copies(ReportedPost.template(by: reporter))
        try await release(copies, unlessIn: try await reports(by: reporter))
    }

    private func release(_ copies: [ReportedPost], unlessIn reports: [Report]) async throws {
        for copy in copies where !reports.contains(where: copy.isPart) {
            _ = try await server.renew(
                copy.tuple, in: BlogSpaces.reports, lease: .lasting(posts.undoWindow * 3 / 2))
        }
    }

    private func copies(_ template: Template) async throws -> [ReportedPost] {
        try await server.readAllPages(template, from: BlogSpaces.reports).compactMap(ReportedPost.init)
    }

    /// The reported posts as they were when somebody reported them.
    /// - Parameter reports: reports about one person, which the caller may read.
    package func reportedPosts(in reports: [Report]) async throws -> [ReportedStatus] {
        guard let name = reports.first?.name else { return [] }
        let copies = try await copies(ReportedPost.template(about: name)).filter { copy in
            reports.contains(where: copy.isPart)
        }
        var versions: [ReportedPost] = []
        for copy in copies where !versions.contains(where: copy.isSame) { versions.append(copy) }
        // An earlier release does not copy posts.
        var others: [TupleID] = []
        for id in index.read({ state in
            reports.flatMap { state.reportRules.reportable($0.posts, of: name, by: $0.reporter) }
        }) where !others.contains(id) && !copies.contains(where: { $0.id == id }) { others.append(id) }
        let there = try await posts.timelines.statuses(others, for: .custodian(of: name))
        return index.read { state in versions.map(state.statuses.status) } + there.map { ReportedStatus(status: $0) }
    }

    /// Brings copies and reports together, because any server may crash between the two. Writes nothing if they belong together.
    package func pruneReports(_ permit: JobPermit) async throws {
        let now = permit.time
        let copies = Dictionary(grouping: try await copies(ReportedPost.template()), by: \.reporter)
        let reports = Dictionary(grouping: try await reports(), by: \.reporter)
        // An earlier release does not copy posts.
        for report in reports.values.joined() {
            let own = (copies[report.reporter] ?? []).filter { $0.isPart(of: report) }
            let others = report.posts.filter { id in !own.contains { $0.id == id } }
            try await log.leftOut.skipIfRefused("reported post", of: report.name, from: .job) {
                try await copy(others, about: report.name, by: report.reporter)
            }
        }
        // A server may have crashed just after somebody resolved a report there. Leave new copies alone: their report may be on its way.
        let before = clock.firstID(at: now - pictures.looseImageLifetime)
        for (reporter, copies) in copies {
            try await log.leftOut.skipIfRefused("reported post", of: nil, from: .job) {
                try await release(copies.filter { $0.tuple < before }, unlessIn: reports[reporter] ?? [])
            }
        }
    }
}

extension PostDetails {
    /// Whether the details are no longer than those of posts that people write here.
    fileprivate var isOfUsualSize: Bool {
        attachments.count
            <= (attachments.allSatisfy { $0.remote != nil }
                ? FederationLimits.attachments : BlogLimits.picturesPerClubPost)
            && value.encodedByteCount <= PostRules.messageBytes * 4
    }
}
