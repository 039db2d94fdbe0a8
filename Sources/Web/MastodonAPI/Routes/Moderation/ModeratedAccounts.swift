import Federation
import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// The accounts that moderators see in apps, and the actions that they can take. Mastodon calls this the admin API.
extension MastodonAPI {
    /// A route for moderators.
    /// - Parameter scope: without `admin:`, such as `read:accounts`. The user's role counts only here: on other routes,
    ///   apps have the rights of ordinary users.
    func onModeration(
        _ routes: inout Routes, _ method: HTTPRequest.Method, _ path: String, needs scope: String,
        _ answer: @escaping @Sendable (Call, SignedInUser) async throws -> Response
    ) {
        on(&routes, method, "/api/\(path)", needs: "admin:\(scope)") { call, user in
            guard let moderator = user.moderating(by: "admin:\(scope)") else { throw APIError.notAllowed }
            return try await answer(call, moderator)
        }
    }

    func addModeratedAccounts(to routes: inout Routes) {
        for version in ["v1", "v2"] {
            onModeration(&routes, .get, "\(version)/admin/accounts", needs: "read:accounts") { call, _ in
                let wanted = try AccountSelection(call.parameters)
                if let domain = wanted.domain {
                    let accounts = microblog.spam.remoteAccounts(at: domain).filter {
                        $0.handle.text.lowercased().hasPrefix(wanted.name.lowercased()) && wanted.contains($0, in: call)
                            && (!wanted.isPending || microblog.spam.isHeld($0.name))
                            && (!wanted.isLimited || microblog.decisions.isLimited($0.name))
                    }
                    return try call.respond(accounts, \.id, call.entities.moderatedAccount)
                }
                if wanted.isPending {
                    let applicants = try await microblog.accounts.applicants().filter {
                        $0.name.key.hasPrefix(wanted.name.lowercased()) && wanted.contains($0.account, in: call)
                    }
                    return try call.respond(Array(applicants.reversed()), \.id, call.entities.pendingAccount)
                }
                let people = microblog.accounts.people(like: wanted.name, limit: .max).filter {
                    wanted.contains($0, in: call) && (!wanted.isLimited || microblog.decisions.isLimited($0.name))
                }
                return try call.respond(people, \.id, call.entities.moderatedAccount)
            }
        }
        onModeration(&routes, .get, "v1/admin/accounts/:id", needs: "read:accounts") { call, _ in
            if let applicant = try await applicant(call) {
                return call.respond(call.entities.pendingAccount(applicant))
            }
            return call.respond(call.entities.moderatedAccount(try call.account()))
        }
        addAccountActions(to: &routes)
        addApprovals(to: &routes)
    }

    private func applicant(_ call: Call) async throws -> Applicant? {
        let id = try call.id()
        return try await microblog.accounts.applicants().first { $0.id == id }
    }

    private func addApprovals(to routes: inout Routes) {
        for path in ["approve", "reject"] {
            onModeration(&routes, .post, "v1/admin/accounts/:id/\(path)", needs: "write:accounts") { call, user in
                guard let applicant = try await applicant(call) else {
                    let name = try call.account().name
                    guard microblog.spam.isHeld(name) else { throw APIError.notAllowed }
                    if path == "approve" {
                        try await microblog.spam.release(name, by: .user(user))
                    } else {
                        try await microblog.decisions.decide(Measure(.suspension), about: name, by: .user(user))
                    }
                    return call.respond(call.entities.moderatedAccount(try call.account()))
                }
                guard path == "approve" else {
                    try await microblog.accounts.reject(applicant, by: .user(user))
                    return call.respond(call.entities.pendingAccount(applicant))
                }
                let account = try await microblog.accounts.approve(applicant, by: .user(user))
                return call.respond(call.entities.moderatedAccount(account))
            }
        }
    }

    private func addAccountActions(to routes: inout Routes) {
        onModeration(&routes, .post, "v1/admin/accounts/:id/action", needs: "write:accounts") { call, user in
            try await act(on: try call.account(), call.parameters, as: user)
            return call.respond([:])
        }
        // Suspended people cannot sign in, as those whom Mastodon calls disabled.
        for path in ["unsuspend", "enable"] {
            onModeration(&routes, .post, "v1/admin/accounts/:id/\(path)", needs: "write:accounts") { call, user in
                let account = try call.account()
                guard account.standing == .suspended else {
                    if path == "unsuspend" { throw APIError.notAllowed }
                    return call.respond(call.entities.moderatedAccount(account))
                }
                try await microblog.decisions.lift(.suspension, of: account.name, by: .user(user))
                return call.respond(call.entities.moderatedAccount(try call.account()))
            }
        }
        // No account can be marked as sensitive, so there is nothing to undo.
        onModeration(&routes, .post, "v1/admin/accounts/:id/unsensitive", needs: "write:accounts") { call, _ in
            call.respond(call.entities.moderatedAccount(try call.account()))
        }
        onModeration(&routes, .post, "v1/admin/accounts/:id/unsilence", needs: "write:accounts") { call, user in
            try await microblog.decisions.lift(.limit, of: call.account().name, by: .user(user))
            return call.respond(call.entities.moderatedAccount(try call.account()))
        }
        onModeration(&routes, .delete, "v1/admin/accounts/:id", needs: "write:accounts") { call, user in
            let account = try call.account()
            guard account.standing == .suspended else { throw APIError.notAllowed }
            let posts = try await microblog.moderation.deletePosts(of: account.name, by: user)
            let pictures = try await microblog.moderation.deletePictures(of: account.name, by: user)
            guard posts.isAll, pictures.isAll else {
                throw APIError.busy(
                    "\(posts.count) posts are deleted, and there are more: delete the account's data again")
            }
            try await microblog.moderation.clearProfile(of: account.name, by: user)
            return call.respond(call.entities.moderatedAccount(account))
        }
    }

    private func act(on account: Account, _ parameters: Parameters, as user: SignedInUser) async throws {
        let kinds: [String: Decision.Kind] = [
            "none": .warning, "silence": .limit, "disable": .suspension, "suspend": .suspension,
        ]
        let type = try parameters.required("type")
        guard let kind = kinds[type] else {
            throw APIError.invalid("'type' is none, silence, disable or suspend, and not '\(type.prefix(32))'")
        }
        var measure = try Measure(kind, text: parameters.text("text") ?? "", parameters)
        // Without a message, `none` only resolves the report.
        let isDismissal = kind == .warning && measure.text.trimmed.isEmpty && measure.rules.isEmpty
        let id = try parameters.id("report_id")
        if let id {
            let report = try await microblog.moderation.openReport(id, for: user)
            if report.name == account.name { measure.reportedPosts = report.posts }
            if !parameters.has("rule_ids") { measure.rules = microblog.site.current.numbers(of: report.rules) }
        }
        if !isDismissal {
            try await microblog.decisions.decide(
                measure, about: account.name, by: .user(user), resolvingReports: kind.lasts)
        }
        if let id, !kind.lasts { try await microblog.moderation.resolve(report: id, by: user) }
    }
}

/// The accounts that a moderator looks for, in the parameters of both versions.
private struct AccountSelection {
    /// The beginning of the user name.
    var name: String
    var isPending: Bool
    var isLimited: Bool
    /// Nil for local accounts, and empty for those of all other instances.
    var domain: String?
    private var displayName: String
    private var standing: Account.Standing?
    private var roles: Set<String>?
    private var isNobody: Bool

    init(_ parameters: Parameters) throws(APIError) {
        func value(_ name: String) -> String { (parameters[name] ?? "").trimmed }
        (name, displayName) = (value("username"), value("display_name"))
        let status = value("status")
        isPending = parameters.flag("pending") || status == "pending"
        isLimited = parameters.flag("silenced") || status == "silenced"
        if parameters.flag("active") || status == "active" { standing = .active }
        if parameters.flag("suspended") || status == "suspended" { standing = .suspended }
        let ids = parameters.all("role_ids")
        if !ids.isEmpty { roles = Set(ids) }
        if parameters.flag("staff") || value("permissions") == "staff" {
            roles = Set([Account.Role.moderator, .admin].map(Entities.id))
        }
        if parameters.flag("remote") || value("origin") == "remote" || !value("by_domain").isEmpty {
            domain = value("by_domain")
        }
        // This list has no addresses of people, and no other standings.
        isNobody =
            ["email", "ip", "invited_by"].contains { !value($0).isEmpty }
            || ["disabled", "sensitized"].contains { parameters.flag($0) || status == $0 }
    }

    func contains(_ account: Account, in call: MastodonAPI.Call) -> Bool {
        !isNobody && standing.map { $0 == account.standing } ?? true
            && roles?.contains(Entities.id(of: account.role)) ?? true
            && (displayName.isEmpty || Spelling.key(account.profile.displayName).contains(Spelling.key(displayName)))
    }
}

extension MastodonAPI.Call {
    /// Responds with a page of a complete list, which is sorted from the newest to the oldest entry. Moderators get
    /// longer pages.
    func respond<Item>(_ all: [Item], _ id: (Item) -> TupleID, _ json: (Item) -> JSON) throws -> Response {
        let page = try self.page(of: all, id)
        let oldest = page.last.map(id)
        return respond(
            page.map(json), oldest: oldest, newest: page.first.map { id($0) },
            hasOlder: oldest.map { oldest in all.contains { id($0) < oldest } } ?? false)
    }

    /// The part of a complete list for which a moderator asks.
    func page<Item>(of all: [Item], _ id: (Item) -> TupleID) throws -> [Item] {
        let (bounds, limit) = (try parameters.page(), parameters.limit(default: 100, maximum: 200))
        let within = all.filter { bounds.contains(id($0)) }
        return Array(bounds.minID == nil ? within.prefix(limit) : within.suffix(limit))
    }
}

extension APIError {
    /// Mastodon's response to people without the right role.
    static let notAllowed = APIError(.forbidden, "not-allowed", "This action is not allowed")
}
