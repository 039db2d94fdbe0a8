import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// A folded form that warns, limits or suspends, for `measures.mustache`.
struct MeasureForm: Encodable, Sendable {
    var action: String
    var button: String
    var hint: String
    var reasonLabel: String
    let reasonLength = BlogLimits.suspensionReasonLength
    var hasRules: Bool
    var rules: [Choice]
    var hasSpans: Bool
    var spans: [Choice]
    /// The reported posts, which the same form can delete.
    var deletable: [Choice] = []
}

/// The forms that warn, limit and suspend people, and that write notes. They are on a person's page and below reports.
extension ModerationPages {
    static let measures: [(path: String, kind: Decision.Kind)] = [
        ("warn", .warning), ("limit", .limit), ("suspend", .suspension),
    ]
    static let lifts: [(path: String, kind: Decision.Kind)] = [("unlimit", .limit), ("restore", .suspension)]

    /// The number of reported posts that a decision names.
    static let decidedPosts = 50

    static func moderationPath(of name: AccountName) -> String { "/admin/people/\(segment(name))" }

    /// A name as a part of a path.
    static func segment(_ name: AccountName) -> String { PercentCoding.encode(name.text).replacing("%40", with: "@") }

    func addDecisions(to routes: inout Routes) {
        for (path, kind) in Self.measures {
            routes.on(.post, "/admin/users/:name/\(path)") { context in
                try await lookAfter(context) { try await decide(kind, context, $0, $1) }
            }
        }
        for (path, kind) in Self.lifts {
            routes.on(.post, "/admin/users/:name/\(path)") { context in
                try await lookAfter(context) { user, _ in try await lift(kind, context, user) }
            }
        }
        routes.on(.post, "/admin/users/:name/warnings/:id/withdraw") { context in
            try await lookAfter(context) { user, _ in
                try await microblog.decisions.withdraw(
                    warning: Self.recordID(context), of: person(context).name, by: .user(user))
                let say = WebPages.language(context)
                return FlashMessage(say("The warning is withdrawn."))
            }
        }
        routes.on(.post, "/admin/users/:name/notes") { context in
            try await lookAfter(context) { user, form in
                try await microblog.decisions.addNote(form["note"] ?? "", about: person(context).name, by: .user(user))
                let say = WebPages.language(context)
                return FlashMessage(say("The note is saved."))
            }
        }
        routes.on(.post, "/admin/users/:name/notes/:id/delete") { context in
            try await lookAfter(context) { user, _ in
                try await microblog.decisions.deleteNote(Self.recordID(context), about: person(context).name, by: user)
                let say = WebPages.language(context)
                return FlashMessage(say("The note is deleted."))
            }
        }
    }

    static func recordID(_ context: RequestContext) throws(APIError) -> TupleID {
        guard let id = TupleID(context.parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is nothing at this address")
        }
        return id
    }

    /// - Parameter isReported: whether the decision also resolves the reports about the person. Then Undo reopens them.
    func decide(
        _ kind: Decision.Kind, _ context: RequestContext, _ user: SignedInUser, _ form: Parameters,
        isReported: Bool = false
    ) async throws -> FlashMessage {
        let (asked, say) = (AccountName(context.parameter("name")), WebPages.language(context))
        let account = microblog.accounts.account(named: asked)
        let name = account?.name ?? asked
        let wasInForce = kind == .limit ? microblog.decisions.isLimited(name) : account?.standing == .suspended
        if let lifted = try form.id("lifted") {
            try await microblog.decisions.reimpose(lifted, on: name, by: .user(user))
        } else {
            var measure = try Measure(kind, text: form["reason"] ?? "", form)
            if isReported {
                let reports = try await microblog.moderation.allReports(isResolved: false, for: user).filter {
                    $0.name == name
                }
                measure.reportedPosts = Array(Set(reports.flatMap(\.posts)).sorted().suffix(Self.decidedPosts))
            }
            try await microblog.decisions.decide(measure, about: name, by: .user(user), resolvingReports: isReported)
            for post in measure.reportedPosts where form.all("delete").contains(post.description) {
                do {
                    try await microblog.posts.delete(post, canUndo: false, rules: measure.rules, as: user)
                } catch let problem as BlogError where problem.kind == .notFound {
                    // Its author was faster.
                }
            }
        }
        let text =
            switch kind {
            case .warning, .deletedPost: say("\(name) has been warned.")
            case .limit: say("\(name) is limited.")
            case .suspension where name.isRemote:
                say("\(name) is suspended. Their posts are hidden, and will be deleted in 30 days.")
            case .suspension: say("\(name) is suspended, and signed out everywhere.")
            }
        var notice = FlashMessage(isReported ? text + " " + say("All reports about \(name) have been resolved.") : text)
        // Undo lifts the decision, which would be wrong if it only replaced an earlier one.
        if !wasInForce, let path = Self.lifts.first(where: { $0.kind == kind })?.path {
            notice.undo = .init(
                action: "/\(isReported ? "moderation" : "admin")/users/\(Self.segment(name))/\(path)",
                fields: isReported ? [.init(name: "reopen", value: "yes")] : [])
        }
        return notice
    }

    func lift(_ kind: Decision.Kind, _ context: RequestContext, _ user: SignedInUser) async throws -> FlashMessage {
        let (name, say) = (try person(context).name, WebPages.language(context))
        let reason = kind == .suspension ? try await microblog.auditLog.suspensionReason(of: name) : ""
        let lifted = try await microblog.decisions.lift(kind, of: name, by: .user(user))
        if name.isRemote,
            kind == .limit ? microblog.decisions.isLimited(name) : try person(context).standing == .suspended
        {
            return FlashMessage(
                say("\(name) is still restricted, by their own instance or by this site’s federation settings."))
        }
        let text =
            kind == .limit
            ? say("\(name) is no longer limited.")
            : name.isRemote ? say("\(name) is no longer blocked.") : say("\(name) can sign in again.")
        let field: FlashMessage.Undo.Field =
            lifted.map { .init(name: "lifted", value: $0.id.description) } ?? .init(name: "reason", value: reason)
        return FlashMessage(
            text,
            undo: .init(
                action: "/admin/users/\(Self.segment(name))/\(kind == .limit ? "limit" : "suspend")", fields: [field]))
    }

    // MARK: - The forms

    /// The site's rules, after an option for none. It is empty if the site has no rules.
    /// - Parameter cited: the first of these that the site still has is chosen.
    func ruleChoices(_ say: Language, cited: [CitedRule] = []) -> [Choice] {
        let site = microblog.site.current
        let chosen = site.numbers(of: cited).first
        let rules = zip(1..., site.plainRules).map {
            Choice(value: String($0), label: "\($0). \($1)", isChosen: $0 == chosen)
        }
        return rules.isEmpty ? [] : [Choice(value: "", label: say("No particular rule"))] + rules
    }

    /// - Parameter base: `/admin` or `/moderation`.
    func measureForms(about account: Account, at base: String, cited: [CitedRule] = [], _ say: Language)
        -> [MeasureForm]
    {
        let (isRemote, rules) = (account.remote != nil, ruleChoices(say, cited: cited))
        let spans =
            [Choice(value: "", label: say("Until a moderator lifts it"))]
            + [1, 3, 7, 14, 28].map { (days: Int) in
                Choice(value: String(days), label: say("\(days) days"))
            }
        func form(_ path: String, _ button: String, _ hint: String, hasSpans: Bool, hasRules: Bool = true)
            -> MeasureForm
        {
            MeasureForm(
                action: "\(base)/users/\(Self.segment(account.name))/\(path)", button: button, hint: hint,
                reasonLabel: isRemote ? say("Comment for other admins") : say("Message to them"),
                hasRules: hasRules && !rules.isEmpty, rules: rules, hasSpans: hasSpans, spans: spans)
        }
        let limit = form("limit", say("Limit the account"), DecisionView.effectOfLimit(say), hasSpans: true)
        guard !isRemote else {
            let hint = say("Their follows end. Their posts are hidden, and deleted after 30 days.")
            return account.standing == .suspended
                ? [] : [limit, form("suspend", say("Suspend"), hint, hasSpans: false, hasRules: false)]
        }
        return [
            form(
                "warn", say("Warn"), say("They get your message, without your name. Nothing else changes."),
                hasSpans: false), limit,
            form(
                "suspend", say("Suspend"),
                say(
                    "They are signed out, and cannot sign in. Their profile and posts are hidden until the suspension ends."
                ), hasSpans: true),
        ]
    }
}
