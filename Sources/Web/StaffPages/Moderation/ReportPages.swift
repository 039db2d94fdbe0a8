import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics
import WebPages

/// The page with reports, and the actions that moderators take on them.
struct ReportPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/moderation", needs: .moderator) { context, viewer, user in
            let after = try context.query(allowing: "after")["after"].flatMap(TupleID.init)
            return try await moderationPage(viewer, user, .none, after: after)
        }
        routes.on(.post, "/moderation/reports/:id/resolve") { context in
            let id = try Self.reportID(context)
            return try await moderate(context) { user, _ in
                try await moderation.resolve(report: id, by: user)
                let say = context.language
                return FlashMessage(
                    say("Report resolved."), undo: .init(action: "/moderation/reports/\(id)/reopen"))
            }
        }
        routes.on(.post, "/moderation/reports/:id/reopen") { context in
            let id = try Self.reportID(context)
            return try await moderate(context) { user, _ in
                try await moderation.reopen(report: id, by: user)
                let say = context.language
                return FlashMessage(say("Report reopened."))
            }
        }
        // The form carries the name, because some names cannot be part of an address.
        routes.on(.post, "/moderation/resolve") { context in
            try await moderate(context) { user, form in
                let (name, say) = (AccountName(form["name"] ?? ""), context.language)
                try await moderation.resolveReports(about: name, by: user)
                return FlashMessage(
                    say("All reports about \(name.text.prefix(64)) have been resolved."),
                    undo: .init(action: "/moderation/reopen", fields: [.init(name: "name", value: name.text)]))
            }
        }
        routes.on(.post, "/moderation/reopen") { context in
            try await moderate(context) { user, form in
                try await moderation.reopenReports(about: AccountName(form["name"] ?? ""), by: user)
                let say = context.language
                return FlashMessage(say("Reports reopened."))
            }
        }
        routes.on(.post, "/moderation/posts/:id/delete") { try await deleteReported($0) }
        viewers.onPage(&routes, ModerationTab.resolved.rawValue, needs: .moderator) {
            try await resolvedPage($0, $1, $2)
        }
        addDecisionsAboutReports(to: &routes)
    }

    /// Deletes a post from the page with reports, or from the menu of any post.
    private func deleteReported(_ context: RequestContext) async throws -> Response {
        let (id, say) = (try context.postID(), context.language)
        return try await moderate(context) { user, form in
            try await posts.delete(
                id, canUndo: true, rules: CitedRule.numbers(form.all("rule_ids")), as: user)
            return try await posts.undoNotice(say("The post is deleted."), of: id, form, as: user)
        }
    }

    /// A decision about a reported person resolves the reports about them. Undo reopens the reports.
    private func addDecisionsAboutReports(to routes: inout Routes) {
        for (path, kind) in Measures.kinds {
            routes.on(.post, "/moderation/users/:name/\(path)") { context in
                try await moderate(context) { try await measures.decide(kind, context, $0, $1, isReported: true) }
            }
        }
        for (path, kind) in Measures.lifts {
            routes.on(.post, "/moderation/users/:name/\(path)") { context in
                try await moderate(context) { user, form in
                    let notice = try await measures.lift(kind, context, user)
                    guard form.flag("reopen") else { return notice }
                    do {
                        try await moderation.reopenReports(about: accounts.moderatedAccount(context).name, by: user)
                    } catch let problem as BlogError where problem.kind == .notFound {
                        // There were no reports, or it is too late to reopen them.
                    }
                    return notice
                }
            }
        }
    }

    private static func reportID(_ context: RequestContext) throws(APIError) -> TupleID {
        guard let id = TupleID(context.parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such report")
        }
        return id
    }

    private func moderate(
        _ context: RequestContext, _ body: (SignedInUser, Parameters) async throws -> FlashMessage
    ) async throws -> Response {
        try await forms.reply(
            to: context, needs: .moderator, showing: { try await moderationPage($0, $1, $2, after: nil) }, body)
    }

    // MARK: - The page

    private static let shownReports = 50

    /// Groups the reports by the reported person, because they are decided together.
    private func moderationPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome, after: TupleID?
    ) async throws -> Response {
        let say = viewer.say
        let (found, next) = try await moderation.reports(for: user, after: after, limit: Self.shownReports)
        var names: [AccountName] = []
        for report in found where !names.contains(report.name) { names.append(report.name) }
        var people: [ModerationView.Person] = []
        for name in names {
            let reports = found.filter { $0.name == name }
            people.append(try await person(name, reports, viewer, user))
        }
        var view = await moderationViews.view(.reports, viewer, user, outcome)
        view.people = people
        view.nextURL = next.map { "/moderation?after=\($0)" }
        if people.isEmpty { view.emptyText = say("No open reports.") }
        return .page(view, template: "moderation", status: outcome.status)
    }

    private static let shownResolvedReports = 20

    /// The resolved reports, newest first: all, or those about one person.
    private func resolvedPage(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws
        -> Response
    {
        let (query, say) = (try context.query(allowing: "before", "person"), viewer.say)
        let (before, name) = (query["before"].flatMap(TupleID.init) ?? .max, query["person"] ?? "")
        let found = try await moderation.allReports(isResolved: true, for: user).filter {
            $0.id < before && (name.isEmpty || $0.name.text == name)
        }
        let shown = found.prefix(Self.shownResolvedReports)
        var view = await moderationViews.view(.resolved, viewer, user, .none)
        for report in shown where !view.people.contains(where: { $0.user == report.name.text }) {
            let reports = shown.filter { $0.name == report.name }
            var person = try await person(report.name, reports, viewer, user)
            for (index, report) in reports.enumerated() {
                let record = try await moderation.resolution(of: report)
                person.reports[index].resolution =
                    record.map { say("Resolved by \($0.who) on \(say.date(clock.time(of: $0.id)))") }
                    ?? say("Resolved")
            }
            person.measures = []
            person.hasSeveral = false
            person.canSuspend = false
            person.lacksPosts = person.posts.count < Set(reports.flatMap(\.posts)).count
            view.people.append(person)
        }
        if found.isEmpty { view.emptyText = say("No resolved reports.") }
        if found.count > shown.count, let last = shown.last {
            view.olderURL = "\(ModerationTab.resolved.rawValue)?before=\(last.id)&person=\(PercentCoding.encode(name))"
        }
        return .page(view, template: "moderation")
    }

    private func person(
        _ name: AccountName, _ reports: [Report], _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> ModerationView.Person {
        let (say, account) = (viewer.say, accounts.account(named: name))
        let records = try await auditLog.entries(about: name, limit: Limits.pageTuples)
        let canSuspend = account.map { $0.name != user.name && ($0.role < user.role || user.role == .admin) } ?? false
        let cited = reports.flatMap(\.rules)
        let rules = account?.remote == nil ? site.ruleChoices(say, cited: cited) : []
        let reported = try await moderation.reportedPosts(in: reports)
        var deletable: [Choice] = []
        for (id, _, post) in reported.filter({ $0.change != .deleted }).map(\.status.original)
        where !deletable.contains(where: { $0.value == id.description }) {
            deletable.append(
                Choice(value: id.description, label: say("Also delete for good: “\(post.excerpt(say).prefix(80))”")))
        }
        var measures = account.map { self.measures.forms(about: $0, at: "/moderation", cited: cited, viewer) } ?? []
        for index in measures.indices where deletable.count <= Measures.decidedPosts {
            measures[index].deletable = deletable
        }
        return .init(
            name: account?.displayName ?? name.text.clipped(to: 64), user: name.text,
            face: Avatar.url(named: name, account),
            url: account.map { PagePath.moderation(of: $0.name) }, segment: PagePath.segment(name),
            history: Self.history(records, say), isLimited: decisions.isLimited(name),
            isSuspended: account?.standing == .suspended,
            canSuspend: canSuspend,
            measures: measures,
            hasRules: !rules.isEmpty, rules: rules,
            hasSeveral: reports.count > 1,
            reports: reports.map { report in
                let time = clock.time(of: report.id)
                return .init(
                    id: report.id.description, category: Self.label(forCategory: report.category, say),
                    reporter: report.isByFormerUser
                        ? say("from somebody whose account is deleted")
                        : report.server.map { say("from the moderators of \($0.prefix(64))") }
                            ?? say("from \(report.reporter)"),
                    comment: report.comment.isEmpty ? nil : report.comment,
                    citations: report.rules.map { say("Rule: \($0.text)") },
                    iso: Timestamp.iso8601(time),
                    relative: say.time(time, now: clock.now))
            },
            posts: Self.posts(reported, clock, say))
    }

    private static func posts(
        _ reported: [ReportedStatus], _ clock: BlogClock, _ say: Language
    ) -> [ModerationView.ReportedPost] {
        var shown: [String] = []
        return reported.map { reported in
            // Show the post as visitors see it: without buttons.
            var post = PostView(
                reported.status, clock, back: "/moderation", viewer: .visitor(say))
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

    private static func label(forCategory category: String, _ say: Language) -> String {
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
        let (deleted, warnings) = (count("delete"), count("warn") - count("withdraw warning"))
        let notes = count("note") - count("delete note")
        let parts = [
            resolved > 0 ? say("\(resolved) earlier reports") : nil,
            warnings > 0 ? say("warnings: \(warnings)") : nil, notes > 0 ? say("notes: \(notes)") : nil,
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
    struct Report: Encodable, Sendable {
        var id: String
        var category: String
        var reporter: String
        var comment: String?
        var citations: [String]
        var iso: String
        var relative: String
        /// Who resolved the report, and when; nil while it is open.
        var resolution: String?
    }

    struct Applicant: Encodable, Sendable {
        var id: String
        var user: String
        var name: String
        var reason: String
        var iso: String
        var relative: String
        var isChosen: Bool
    }

    struct ReportedPost: Encodable, Sendable {
        var id: String
        var html: HTML
        /// A sentence that says what happened to the post since it was reported.
        var change: String?
        var canDelete: Bool
    }

    /// A reported person.
    struct Person: Encodable, Sendable {
        var name: String
        var user: String
        var face: String
        /// Nil if the person has no account.
        var url: String?
        /// The name as a part of a path.
        var segment: String
        var history: String
        var isLimited: Bool
        var isSuspended: Bool
        /// Moderators can suspend people with a lower role, admins everybody except themselves.
        var canSuspend: Bool
        var measures: [MeasureForm]
        var hasRules: Bool
        /// The rules that the deletion of a post can name.
        var rules: [Choice]
        var hasSeveral: Bool
        var reports: [Report]
        var posts: [ReportedPost]
        /// Whether posts of resolved reports are gone.
        var lacksPosts = false
    }

    var frame: Frame
    var heading: String
    var tabs: [PageTab]
    var lists: [PageTab]
    var problem: String?
    var emptyText: String?
    /// The person who was reported first comes first.
    var people: [Person] = []
    var appeals: [DecisionView] = []
    var hasApplicants = false
    var applicants: [Applicant] = []
    var olderURL: String?
    /// The address of the page with later reports.
    var nextURL: String?
}
