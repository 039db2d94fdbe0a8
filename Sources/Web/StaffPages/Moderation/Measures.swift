import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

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

/// Warns, limits and suspends people, and makes the forms for that. They are on a person's page and below reports.
struct Measures: PagePart {
    static let kinds: [(path: String, kind: Decision.Kind)] = [
        ("warn", .warning), ("limit", .limit), ("suspend", .suspension),
    ]
    static let lifts: [(path: String, kind: Decision.Kind)] = [("unlimit", .limit), ("restore", .suspension)]
    /// The number of reported posts that a decision names.
    static let decidedPosts = 50

    let parts: PageParts

    /// - Parameter isReported: whether the decision also resolves the reports about the person. Then Undo reopens them.
    func decide(
        _ kind: Decision.Kind, _ context: RequestContext, _ user: SignedInUser, _ form: Parameters,
        isReported: Bool = false
    ) async throws -> FlashMessage {
        let (asked, say) = (AccountName(context.parameter("name")), context.language)
        let account = accounts.account(named: asked)
        let name = account?.name ?? asked
        let wasInForce = kind == .limit ? decisions.isLimited(name) : account?.standing == .suspended
        if let lifted = try form.id("lifted") {
            try await decisions.reimpose(lifted, on: name, by: .user(user))
        } else {
            var measure = try Measure(kind, text: form["reason"] ?? "", form)
            if isReported {
                let reports = try await moderation.allReports(isResolved: false, for: user).filter {
                    $0.name == name
                }
                measure.reportedPosts = Array(Set(reports.flatMap(\.posts)).sorted().suffix(Self.decidedPosts))
            }
            try await decisions.decide(measure, about: name, by: .user(user), resolvingReports: isReported)
            for post in measure.reportedPosts where form.all("delete").contains(post.description) {
                do {
                    try await posts.delete(post, canUndo: false, rules: measure.rules, as: user)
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
                action: "/\(isReported ? "moderation" : "admin")/users/\(PagePath.segment(name))/\(path)",
                fields: isReported ? [.init(name: "reopen", value: "yes")] : [])
        }
        return notice
    }

    func lift(_ kind: Decision.Kind, _ context: RequestContext, _ user: SignedInUser) async throws -> FlashMessage {
        let (name, say) = (try accounts.moderatedAccount(context).name, context.language)
        let reason = kind == .suspension ? try await auditLog.suspensionReason(of: name) : ""
        let lifted = try await decisions.lift(kind, of: name, by: .user(user))
        if name.isRemote,
            kind == .limit ? decisions.isLimited(name) : try accounts.moderatedAccount(context).standing == .suspended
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
                action: "/admin/users/\(PagePath.segment(name))/\(kind == .limit ? "limit" : "suspend")",
                fields: [field]))
    }

    static func limitOfSuspension(_ say: Language) -> String {
        say("Some instances, such as those that run GoToSocial, go on showing the posts of a suspended member.")
    }

    /// - Parameter base: `/admin` or `/moderation`.
    func forms(about account: Account, at base: String, cited: [CitedRule] = [], _ viewer: Viewer)
        -> [MeasureForm]
    {
        guard account.standing != .left else { return [] }
        let say = viewer.say
        let (isRemote, rules) = (account.remote != nil, site.ruleChoices(say, cited: cited))
        let spans =
            [Choice(value: "", label: say("Until a moderator lifts it"))]
            + [1, 3, 7, 14, 28].map { (days: Int) in
                Choice(value: String(days), label: say("\(days) days"))
            }
        func form(_ path: String, _ button: String, _ hint: String, hasSpans: Bool, hasRules: Bool = true)
            -> MeasureForm
        {
            MeasureForm(
                action: "\(base)/users/\(PagePath.segment(account.name))/\(path)", button: button, hint: hint,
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
                ) + (viewer.isFederated ? " " + Self.limitOfSuspension(say) : ""), hasSpans: true),
        ]
    }
}

extension PagePart {
    var measures: Measures { Measures(parts: parts) }
}
