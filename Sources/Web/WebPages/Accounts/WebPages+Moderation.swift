import HTTPServer
import MicroblogHTTP
import HTTPTypes
import HummingbirdCore
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The page with reports, and the actions that moderators take on them.
extension WebPages {
    func addModeration(to routes: inout Routes) {
        onPage(&routes, "/moderation", needs: .moderator) { context, viewer, user in
            let after = try context.query(allowing: "after")["after"].flatMap(UInt64.init).map(TupleID.init)
            return try await moderationPage(viewer, user, .none, after: after)
        }
        routes.on(.post, "/moderation/reports/:id/resolve") { context in
            let id = try Self.reportID(context)
            return try await moderate(context) { user, _ in
                try await microblog.moderation.resolve(report: id, by: user)
                let say = Self.language(context)
                return FlashMessage(
                    say("Report resolved."), undo: .init(action: "/moderation/reports/\(id)/reopen"))
            }
        }
        routes.on(.post, "/moderation/reports/:id/reopen") { context in
            let id = try Self.reportID(context)
            return try await moderate(context) { user, _ in
                try await microblog.moderation.reopen(report: id, by: user)
                let say = Self.language(context)
                return FlashMessage(say("Report reopened."))
            }
        }
        // The form carries the name, because some names cannot be part of an address.
        routes.on(.post, "/moderation/resolve") { context in
            try await moderate(context) { user, form in
                let (name, say) = (AccountName(form["name"] ?? ""), Self.language(context))
                try await microblog.moderation.resolveReports(about: name, by: user)
                return FlashMessage(
                    say("All reports about \(name.text.prefix(64)) have been resolved."),
                    undo: .init(action: "/moderation/reopen", fields: [.init(name: "name", value: name.text)]))
            }
        }
        routes.on(.post, "/moderation/reopen") { context in
            try await moderate(context) { user, form in
                try await microblog.moderation.reopenReports(about: AccountName(form["name"] ?? ""), by: user)
                let say = Self.language(context)
                return FlashMessage(say("Reports reopened."))
            }
        }
        routes.on(.post, "/moderation/posts/:id/delete") { try await deleteReported($0) }
        for (path, standing) in Self.standings {
            routes.on(.post, "/moderation/users/:name/\(path)") { context in
                try await moderate(context) { try await decide(standing, context, $0, $1) }
            }
        }
    }

    /// Deletes a post from the page with reports, or from the menu of any post.
    private func deleteReported(_ context: RequestContext) async throws -> Response {
        let (id, say) = (try Self.postID(context), Self.language(context))
        return try await moderate(context) { user, form in
            try await microblog.posts.delete(id, canUndo: true, as: user)
            return try await undoNotice(say("The post is deleted."), of: id, form, as: user)
        }
    }

    /// Suspends a reported person, which also resolves the reports about them, or lifts the suspension. Undo reopens the reports.
    private func decide(
        _ standing: Account.Standing, _ context: RequestContext, _ user: SignedInUser, _ form: Parameters
    ) async throws -> FlashMessage {
        var notice = try await set(standing, context, user, form, isReported: true)
        let name = AccountName(context.parameter("name"))
        let reported = microblog.accounts.account(named: name)?.name ?? name
        if standing == .suspended {
            let say = Self.language(context)
            notice.text += " " + say("All reports about \(reported) have been resolved.")
            notice.undo = .init(
                action: "/moderation/users/\(reported)/restore", fields: [.init(name: "reopen", value: "yes")])
        } else if form.flag("reopen") {
            do {
                try await microblog.moderation.reopenReports(about: reported, by: user)
            } catch let problem as BlogError where problem.kind == .notFound {
                // There were no reports, or it is too late to reopen them.
            }
        }
        return notice
    }

    private static func reportID(_ context: RequestContext) throws(APIError) -> TupleID {
        guard let id = UInt64(context.parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such report")
        }
        return TupleID(id)
    }

    private func moderate(
        _ context: RequestContext, _ body: (SignedInUser, Parameters) async throws -> FlashMessage
    ) async throws -> Response {
        try await reply(
            to: context, needs: .moderator, showing: { try await moderationPage($0, $1, $2, after: nil) }, body)
    }

    // MARK: - The page

    private static let shownReports = 50

    /// Groups the reports by the reported person, because they are decided together.
    private func moderationPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome, after: TupleID?
    ) async throws -> Response {
        let say = viewer.say
        let (found, next) = try await microblog.moderation.reports(for: user, after: after, limit: Self.shownReports)
        var names: [AccountName] = []
        for report in found where !names.contains(report.name) { names.append(report.name) }
        var people: [ModerationView.Person] = []
        for name in names {
            let reports = found.filter { $0.name == name }
            people.append(try await person(name, reports, viewer, user))
        }
        let view = ModerationView(
            frame: await frame(say("Reports"), at: "/moderation", viewer),
            tabs: AdminPage.tabs(.reports, viewer, reports: microblog.moderation.openReports(for: user)),
            token: viewer.formToken,
            problem: outcome.problem, reasonLength: BlogLimits.suspensionReasonLength, people: people,
            nextURL: next.map { "/moderation?after=\($0)" })
        return page(view, template: "moderation", status: outcome.status)
    }

    private func person(
        _ name: AccountName, _ reports: [Report], _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> ModerationView.Person {
        let (say, account) = (viewer.say, microblog.accounts.account(named: name))
        let records = try await microblog.database.audit(about: name, limit: Limits.pageTuples)
        return .init(
            name: account?.displayName ?? String(name.text.prefix(64)), user: name.text,
            face: Avatar.url(named: name, account),
            url: account.flatMap { $0.remote == nil ? "/admin/people/\($0.name)" : PagePath.person($0.name) },
            history: Self.history(records, say),
            isRemote: account?.remote != nil, isSuspended: account?.standing == .suspended,
            canSuspend: account.map { $0.name != user.name && ($0.role < user.role || user.role == .admin) } ?? false,
            hasSeveral: reports.count > 1,
            reports: reports.map { report in
                let time = microblog.clock.time(of: report.id)
                return .init(
                    id: report.id.description, category: Self.words(forCategory: report.category, say),
                    reporter: report.isByFormerUser
                        ? say("from somebody whose account is deleted")
                        : report.server.map { say("from the moderators of \($0.prefix(64))") }
                            ?? say("from \(report.reporter)"),
                    comment: report.comment.isEmpty ? nil : report.comment,
                    iso: Timestamp.iso8601(milliseconds: time),
                    relative: say.time(time, now: microblog.clock.now))
            },
            posts: Self.posts(try await microblog.moderation.reportedPosts(in: reports), microblog.clock, say))
    }

    private static func posts(
        _ reported: [ReportedStatus], _ clock: ClusterClock, _ say: Language
    ) -> [ModerationView.ReportedPost] {
        var shown: [String] = []
        return reported.map { reported in
            // Show the post as visitors see it: without buttons.
            var post = PostView(
                reported.status, clock, back: "/moderation", viewer: Viewer(hasAccounts: true, say: say))
            let id = post.id
            // Several versions of a post may have been reported, and ids on a page are unique.
            if shown.contains(id) { post.id += "-\(shown.count)" }
            shown.append(id)
            let change: String? =
                switch reported.change {
                case .deleted:
                    say("Deleted since then. Only moderators can see this copy, until the reports are resolved.")
                case .edited: say("Edited since then. This is what was reported.")
                case nil: nil
                }
            return .init(id: id, html: post.html, change: change, canDelete: reported.change != .deleted)
        }
    }

    static func words(forCategory category: String, _ say: Language) -> String {
        switch category {
        case "spam": say("Spam")
        case "violation": say("It breaks the rules")
        case "legal": say("It is illegal")
        default: say("Something else")
        }
    }

    /// Summarizes earlier decisions of moderators about a person.
    private static func history(_ records: [AuditRecord], _ say: Language) -> String {
        func count(_ what: String) -> Int { records.count { $0.what == what } }
        let (resolved, suspended) = (max(0, count("resolve") - count("reopen")), count("suspend"))
        let deleted = count("delete")
        let parts = [
            resolved > 0 ? say("\(resolved) earlier reports") : nil,
            suspended > 0 ? say("suspended \(suspended) times") : nil,
            deleted > 0 ? say("\(deleted) posts deleted by moderators") : nil,
        ].compactMap { $0 }
        return parts.isEmpty ? say("No earlier reports.") : parts.joined(separator: " · ")
    }
}

extension Avatar {
    /// The avatar of a person who may have no account, or no longer has one.
    fileprivate static func url(named name: AccountName, _ account: Account?) -> String {
        account.map { url(of: $0) } ?? "/avatars/\(PercentCoding.encode(name.text)).png"
    }
}

struct ModerationView: FramedView {
    struct Report: Sendable {
        var id: String
        var category: String
        var reporter: String
        var comment: String?
        var iso: String
        var relative: String
    }

    struct ReportedPost: Sendable {
        var id: String
        var html: String
        /// A sentence that says what happened to the post since it was reported.
        var change: String?
        var canDelete: Bool
    }

    /// A reported person.
    struct Person: Sendable {
        var name: String
        var user: String
        var face: String
        /// Nil if the person has no account.
        var url: String?
        var history: String
        /// Whether the account is on another instance. Then the person never signs in here.
        var isRemote: Bool
        var isSuspended: Bool
        /// Moderators can suspend people with a lower role, admins everybody except themselves.
        var canSuspend: Bool
        var hasSeveral: Bool
        var reports: [Report]
        var posts: [ReportedPost]
    }

    var frame: Frame
    var tabs: [PageTab]
    var token: String
    var problem: String?
    var reasonLength: Int
    /// The person who was reported first comes first.
    var people: [Person]
    /// The address of the page with later reports.
    var nextURL: String?
}
