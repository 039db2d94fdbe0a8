import Federation
import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// The accounts that moderators see in apps, and the actions that they can take. Mastodon calls this the admin API.
struct AdminAccountRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        for version in ["v1", "v2"] {
            routes.onModeration(.get, "\(version)/admin/accounts", needs: "read:accounts") { call, _ in
                let wanted = try AccountSelection(call.parameters)
                if let domain = wanted.domain {
                    let remote = spam.remoteAccounts(at: domain).filter {
                        $0.handle.text.lowercased().hasPrefix(wanted.name.lowercased()) && wanted.contains($0)
                            && (!wanted.isPending || spam.isHeld($0.name))
                            && (!wanted.isLimited || decisions.isLimited($0.name))
                    }
                    return try call.respond(remote, \.id, call.entities.moderatedAccount)
                }
                if wanted.isPending {
                    let applicants = try await accounts.applicants().filter {
                        $0.name.key.hasPrefix(wanted.name.lowercased()) && wanted.contains($0.account)
                    }
                    return try call.respond(Array(applicants.reversed()), \.id, call.entities.pendingAccount)
                }
                let people = accounts.people(like: wanted.name, limit: .max).filter {
                    wanted.contains($0) && (!wanted.isLimited || decisions.isLimited($0.name))
                }
                return try call.respond(people, \.id, call.entities.moderatedAccount)
            }
        }
        routes.onModeration(.get, "v1/admin/accounts/:id", needs: "read:accounts") { call, _ in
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
        return try await accounts.applicants().first { $0.id == id }
    }

    private func addApprovals(to routes: inout APIRoutes) {
        for path in ["approve", "reject"] {
            routes.onModeration(.post, "v1/admin/accounts/:id/\(path)", needs: "write:accounts") { call, user in
                guard let applicant = try await applicant(call) else {
                    let name = try call.account().name
                    guard spam.isHeld(name) else { throw APIError.notAllowed }
                    if path == "approve" {
                        try await spam.release(name, by: .user(user))
                    } else {
                        try await decisions.decide(Measure(.suspension), about: name, by: .user(user))
                    }
                    return call.respond(call.entities.moderatedAccount(try call.account()))
                }
                guard path == "approve" else {
                    try await accounts.reject(applicant, by: .user(user))
                    return call.respond(call.entities.pendingAccount(applicant))
                }
                let account = try await accounts.approve(applicant, by: .user(user))
                return call.respond(call.entities.moderatedAccount(account))
            }
        }
    }

    private func addAccountActions(to routes: inout APIRoutes) {
        routes.onModeration(.post, "v1/admin/accounts/:id/action", needs: "write:accounts") { call, user in
            try await act(on: try call.account(), call.parameters, as: user)
            return call.respond([:])
        }
        // People who are suspended or have left cannot sign in, as those whom Mastodon calls disabled.
        for path in ["unsuspend", "enable"] {
            routes.onModeration(.post, "v1/admin/accounts/:id/\(path)", needs: "write:accounts") { call, user in
                let account = try call.account()
                if path == "enable", account.hasLeft {
                    try await accounts.formerMembers.bringBack(account.name, by: .user(user))
                } else if account.standing == .suspended {
                    try await decisions.lift(.suspension, of: account.name, by: .user(user))
                } else if path == "unsuspend" {
                    throw APIError.notAllowed
                }
                return call.respond(call.entities.moderatedAccount(try call.account()))
            }
        }
        // No account can be marked as sensitive, so there is nothing to undo.
        routes.onModeration(.post, "v1/admin/accounts/:id/unsensitive", needs: "write:accounts") { call, _ in
            call.respond(call.entities.moderatedAccount(try call.account()))
        }
        routes.onModeration(.post, "v1/admin/accounts/:id/unsilence", needs: "write:accounts") { call, user in
            try await decisions.lift(.limit, of: call.account().name, by: .user(user))
            return call.respond(call.entities.moderatedAccount(try call.account()))
        }
        routes.onModeration(.delete, "v1/admin/accounts/:id", needs: "write:accounts") { call, user in
            let account = try call.account()
            guard account.standing == .suspended else { throw APIError.notAllowed }
            let posts = try await moderation.deletePosts(of: account.name, by: user)
            let pictures = try await moderation.deletePictures(of: account.name, by: user)
            guard posts.isAll, pictures.isAll else {
                throw APIError.busy(
                    "\(posts.count) posts are deleted, and there are more: delete the account's data again")
            }
            try await moderation.clearProfile(of: account.name, by: user)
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
            let report = try await moderation.openReport(id, for: user)
            if report.name == account.name { measure.reportedPosts = report.posts }
            if !parameters.has("rule_ids") { measure.rules = site.current.numbers(of: report.rules) }
        }
        if !isDismissal {
            try await decisions.decide(
                measure, about: account.name, by: .user(user), resolvingReports: kind.lasts)
        }
        if let id, !kind.lasts { try await moderation.resolve(report: id, by: user) }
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
        if parameters.flag("disabled") || status == "disabled" { standing = .left }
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
            || parameters.flag("sensitized") || status == "sensitized"
    }

    func contains(_ account: Account) -> Bool {
        !isNobody && standing.map { $0 == account.standing } ?? true
            && roles?.contains(Entities.id(of: account.role)) ?? true
            && (displayName.isEmpty || Spelling.key(account.profile.displayName).contains(Spelling.key(displayName)))
    }
}
